#include "torment/messaging/caller.h"

#include <fstream>

#include <fmt/core.h>

#include "text/text.h"
#include "torment/clients.h"
#include "torment/history.h"

namespace raft::torment {

void MessagingEnvironment::fail(const std::string& mistake, const std::string& file,
                                const std::string& history) const {
  const bool isSaved = static_cast<bool>(std::ofstream(folder / file) << history << std::flush);
  run.fail(isSaved ? fmt::format("{} All calls are in {}.", mistake, file) : mistake);
}

bool Caller::connect() {
  if (connection_) return true;
  if (!env_.testbed.isListening(server_)) return false;
  auto opened = serve::RespClient::open({env_.testbed.clientAddress(server_)}, replyTimeout);
  if (opened) connection_ = std::move(*opened);
  return opened.has_value();
}

Caller::Answer Caller::call(const Commands& commands, Duration blockTime) {
  const Duration begin = env_.run.now();
  if (!connection_) return {{server_, begin, begin, linear::Outcome::NotDone}};
  for (const serve::RespClient::Words& command : commands) connection_->send(command);
  return finish(commands, begin, blockTime);
}

Caller::Answer Caller::callAndLeave(const serve::RespClient::Words& command, Duration patience) {
  const bool isOpen = call({{"ECHO", "hello"}}).call.isDone();
  const Duration begin = env_.run.now();
  if (!isOpen) return {{server_, begin, begin, linear::Outcome::NotDone}};
  connection_->send(command);
  connection_->awaitInput(patience);
  connection_->endSending();
  Answer answer = finish({command}, begin, {});
  connection_.reset();
  return answer;
}

Caller::Answer Caller::finish(const Commands& commands, Duration begin, Duration blockTime) {
  using enum linear::Outcome;
  Answer answer = {{server_, begin}};
  bool wasRefused = false;
  for (const serve::RespClient::Words& command : commands) {
    Result<serve::RespReply> reply = connection_->receive(blockTime + replyTimeout);
    answer.call.end = env_.run.now();
    if (!reply) {
      connection_.reset();
      answer.call.outcome = reply.error().kind == Error::Kind::NotDone ? NotDone : Unknown;
      break;
    }
    const bool isAborted = wasRefused && reply->errorCode() == "EXECABORT";
    answer.call.outcome = isAborted ? NotDone : outcomeOf(*reply);
    wasRefused = wasRefused || answer.call.outcome == NotDone;
    expect(answer.call.outcome != Unknown || reply->errorCode() == "UNKNOWN", command[0], *reply);
    answer.reply = std::move(*reply);
  }
  return answer;
}

linear::Outcome Caller::outcomeOf(const serve::RespReply& reply) const {
  if (!reply.isError()) return linear::Outcome::Ok;
  const std::string code = reply.errorCode();
  const bool hasNoRoom = (code == "OOM" || code == "EXECABORT") && env_.run.hadFullDisk();
  return hasNoRoom || code == "CLUSTERDOWN" ? linear::Outcome::NotDone : linear::Outcome::Unknown;
}

bool Caller::expect(bool fits, const std::string& command, const serve::RespReply& reply) const {
  if (fits) return true;
  std::string words = reply.text;
  for (const serve::RespReply& each : reply.elements)
    words += (words.empty() ? "" : " ") + each.text;
  env_.run.fail(fmt::format("A client of {} got a reply to {} at {} that does not fit: {}",
                            letterOf(server_), command, secondsOf(env_.run.now()),
                            text::quoted(words)));
  return false;
}

bool Caller::awaitInput(Duration timeout) {
  return !connection_ || connection_->awaitInput(timeout);
}

std::optional<serve::RespReply> Caller::receive() {
  if (!connection_) return std::nullopt;
  Result<serve::RespReply> reply = connection_->receive(replyTimeout);
  if (reply) return std::move(*reply);
  connection_.reset();
  return std::nullopt;
}

}  // namespace raft::torment
