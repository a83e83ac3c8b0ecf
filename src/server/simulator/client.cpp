#include "simulator/client.h"

#include <algorithm>
#include <format>
#include <utility>

#include "redis/protocol/reply.h"
#include "redis/protocol/words.h"
#include "simulator/world.h"

namespace raft::simulator {
namespace {

// Returns false if bytes are missing. What is no RESP becomes an error that nobody expects.
bool parseReply(std::string_view& input, RespReply& reply) {
  using Kind = RespReply::Kind;
  const std::size_t end = input.find("\r\n");
  if (end == std::string_view::npos) return false;
  const std::string line(input.substr(0, end));
  input.remove_prefix(end + 2);
  if (line == "_") return true;
  const bool isMap = line[0] == '%';
  const std::size_t type = std::string_view("+-:$*").find(isMap || line[0] == '>' ? '*' : line[0]);
  reply = type == std::string_view::npos ? RespReply{Kind::Error, "NOTRESP " + line}
                                         : RespReply{static_cast<Kind>(type + 1), line.substr(1)};
  if (reply.kind < Kind::Bulk) return true;
  const std::int64_t size = redis::parseInteger(std::exchange(reply.text, {})).value_or(0);
  if (size < 0) reply.kind = Kind::Null;
  if (reply.kind == Kind::Bulk) {
    if (std::ssize(input) < size + 2) return false;
    reply.text = input.substr(0, size);
    input.remove_prefix(size + 2);
    return true;
  }
  while (std::ssize(reply.elements) < (isMap ? 2 * size : size)) {
    if (!parseReply(input, reply.elements.emplace_back())) return false;
  }
  return true;
}

std::string textOf(const RespReply& reply) {
  std::string text = reply.kind == RespReply::Kind::Null ? "(nil)" : reply.text.substr(0, 200);
  for (const RespReply& each : reply.elements) text += "[" + textOf(each) + "]";
  return text;
}

// After these, no later command runs. Like a stock client, this one knows them by their words.
bool endsConnection(const RespReply& reply) {
  return reply.isError() && (reply.text.starts_with("ERR max number of clients") ||
                             reply.text.starts_with("ERR this client has too many unread replies"));
}

// A library sends these as it connects, and survives a closed connection, but not an error.
bool setsUpConnection(std::string_view command) {
  return command == "AUTH" || command == "HELLO" || command == "SELECT" ||
         command.ends_with("SUBSCRIBE");
}

}  // namespace

void Client::call(const Commands& commands, Then then) {
  if (!isConnected()) connect();
  ++calls_;
  then_ = std::move(then);
  command_ = commands.back().front();
  commandCount_ = commands.size();
  answer_ = {.call = {.server = server_, .begin = world_.now()}, .socket = socket_};
  if (!socket_) return finish(linear::Outcome::NotDone);
  queuedBefore_ = socket_->queuedBytes();
  std::string bytes;
  redis::Reply writer(bytes, redis::Protocol::Resp2);
  for (const Words& command : commands) {
    writer.array(command.size());
    for (const std::string& word : command) writer.bulk(word);
  }
  socket_->write(bytes);
  if (!departures.empty() && world_.timeline.oneIn(4)) planDeparture();
}

void Client::connect() {
  disconnect();
  server_ = onlyServer.value_or(world_.timeline.random.below(world_.servers.size()));
  Process* process = world_.servers[server_].process.get();
  if (process == nullptr) return;
  socket_ = std::make_shared<Socket>(world_.timeline, world_.path);
  socket_->onBytes = [this](std::string_view bytes) { receive(bytes); };
  socket_->onEnd = [this] {
    answer_.isUnanswered = socket_->queuedBytes() == queuedBefore_;
    leave(Departure::Close);
  };
  process->connect(socket_);
}

void Client::disconnect() {
  if (socket_) std::exchange(socket_, nullptr)->close();
  input_.clear();
  isLeaving_ = false;
}

void Client::planDeparture() {
  Timeline& timeline = world_.timeline;
  const Duration longest = 1ms * (1 << timeline.random.below(7));
  timeline.after(timeline.upTo(longest), [this, call = calls_] {
    if (call == calls_ && isCalling()) leave(world_.timeline.oneOf(departures));
  });
}

void Client::leave(Departure departure) {
  if (!socket_) return;
  isLeaving_ = true;
  if (departure == Departure::HalfClose) return socket_->halfClose();
  if (departure == Departure::Vanish) {
    ++world_.timeline.counters["clients vanished"];
    socket_->vanish();
  }
  disconnect();
  if (isCalling()) finish(linear::Outcome::Unknown);
}

void Client::stopReadingFor(Duration time) {
  if (socket_) socket_->stopReadingFor(time);
}

void Client::receive(std::string_view bytes) {
  input_ += bytes;
  while (true) {
    std::string_view rest = input_;
    RespReply reply;
    if (!parseReply(rest, reply)) return;
    const bool isPush = input_.starts_with('>');
    input_.erase(0, input_.size() - rest.size());
    isPush&& onPush ? onPush(reply) : take(reply);
  }
}

void Client::take(const RespReply& reply) {
  if (!isCalling()) {
    if (expect(onPush != nullptr, reply)) onPush(reply);
    return;
  }
  const linear::Outcome outcome = outcomeOf(reply);
  answer_.replies.push_back(reply);
  answer_.reply = reply;
  if (endsConnection(reply)) {
    ++world_.timeline.counters["clients refused"];
    disconnect();
  }
  if (!socket_ || answer_.replies.size() == commandCount_) finish(outcome);
}

linear::Outcome Client::outcomeOf(const RespReply& reply) const {
  if (!reply.isError() || (isResult != nullptr && isResult(reply))) return linear::Outcome::Ok;
  const std::string code = reply.errorCode();
  const bool isAborted =
      code == "EXECABORT" && std::ranges::any_of(answer_.replies, &RespReply::isError);
  if (isAborted || endsConnection(reply) || meetsFullDisk(reply)) return linear::Outcome::NotDone;
  expect(code != "CLUSTERDOWN" || commandCount_ > 1 || !setsUpConnection(command_), reply);
  expect(acceptsAnyError || ((code == "CLUSTERDOWN" || code == "UNKNOWN") && hasCauseToFail()),
         reply);
  return code == "CLUSTERDOWN" ? linear::Outcome::NotDone : linear::Outcome::Unknown;
}

// An error must come from the node, whose judge demands a cause, or from a stop. That judge accepts
// any call that has waited until its deadline, but without a fault only a short timeout runs out.
bool Client::hasCauseToFail() const {
  node::simulator::CauseJudge& causes = world_.swarm.causes;
  const SimulatedServer& server = world_.servers[server_];
  const Time begin = answer_.call.begin;
  if (!server.process || !server.process->owns(socket_) || server.process->isStopping())
    return true;
  if (world_.settings.member.timeout < 1s || !causes.isCalmSince(begin) ||
      !server.member.isEstablished() || server.member.mayStop)
    return causes.hasFailedSince(server.member, begin);
  return causes.hasFailedSince(server.member, begin, Error::Code::ReplyLost) ||
         causes.hasFailedSince(server.member, begin, Error::Code::Overloaded);
}

bool Client::meetsFullDisk(const RespReply& reply) const {
  return reply.text.contains("OOM command not allowed while the disks are full") &&
         world_.swarm.causes.hasCause(world_.servers[server_].member, Error::Code::NoRoom);
}

void Client::finish(linear::Outcome outcome) {
  Answer answer = std::exchange(answer_, {});
  answer.call.end = world_.now();
  answer.call.outcome = outcome;
  const char* failure = outcome == linear::Outcome::Unknown ? "calls unknown" : "calls not done";
  ++world_.timeline.counters[answer.call.isDone() ? "calls done" : failure];
  std::exchange(then_, nullptr)(answer);
  scheduleStep();
}

void Client::repeat(Duration maxPause, std::function<void()> step) {
  maxPause_ = maxPause;
  step_ = std::move(step);
  scheduleStep();
}

void Client::scheduleStep() {
  if (!step_ || isCalling() || std::exchange(isStepDue_, true)) return;
  const Duration longest = world_.timeline.oneIn(4) ? 1ms : maxPause_;
  world_.timeline.after(1us + world_.timeline.upTo(longest), [this] {
    isStepDue_ = false;
    if (world_.isOver()) return;
    step_();
    scheduleStep();
  });
}

bool Client::expect(bool fits, const RespReply& reply) const {
  if (fits) return true;
  world_.timeline.fail(std::format("{} at m{} gets a reply to {} that does not fit: {}", name,
                                   server_ + 1, command_, textOf(reply)));
  return false;
}

std::string Client::whyBusy() const {
  if (!isCalling()) return {};
  return std::format("{} at m{} has no reply to its {} of {} ms", name, server_ + 1, command_,
                     answer_.call.begin / 1ms);
}

}  // namespace raft::simulator
