#include "torment/messaging/caller.h"

#include <format>
#include <fstream>

#include "text/text.h"
#include "torment/clients.h"
#include "torment/history.h"

namespace raft::torment {

void MessagingEnvironment::fail(const std::string& mistake, const std::string& file,
                                const std::string& history) const {
  const bool isSaved = static_cast<bool>(std::ofstream(folder / file) << history << std::flush);
  run.fail(isSaved ? std::format("{} All calls are in {}.", mistake, file) : mistake);
}

bool Caller::connect() {
  if (connection_) return true;
  if (!env_.testbed.isListening(server_)) return false;
  auto opened = serve::RespClient::open({env_.testbed.clientAddress(server_)}, replyTimeout);
  if (opened) connection_ = std::move(*opened);
  return opened.has_value();
}

Caller::Answer Caller::call(const Commands& commands) {
  const Duration begin = env_.run.now();
  if (!connection_) return {{server_, begin, begin, linear::Outcome::NotDone}};
  for (const serve::RespClient::Words& command : commands) connection_->send(command);
  return finish(commands, begin);
}

Caller::Answer Caller::callAndWait(const serve::RespClient::Words& command) {
  const Duration begin = env_.run.now();
  if (!connection_) return {{server_, begin, begin, linear::Outcome::NotDone}};
  connection_->send(command);
  awaitEndOfBlocking(command[0], begin);
  return finish({command}, begin);
}

Caller::Answer Caller::callAndLeave(const serve::RespClient::Words& command, Duration patience) {
  const bool isOpen = call({{"ECHO", "hello"}}).call.isDone();
  const Duration begin = env_.run.now();
  if (!isOpen) return {{server_, begin, begin, linear::Outcome::NotDone}};
  connection_->send(command);
  connection_->awaitInput(patience);
  connection_->endSending();
  awaitEndOfBlocking(command[0], begin);
  Answer answer = finish({command}, begin);
  connection_.reset();
  return answer;
}

// A pop that its client gives up excuses a lost job, so a client waits long. Time alone proves no
// hang, since faults and a busy machine can stop a member for any time. But one that takes write
// after write is running, has a majority and has applied its log, so it can also end a wait.
void Caller::awaitEndOfBlocking(const std::string& command, Duration begin) {
  constexpr Duration pollTime = std::chrono::milliseconds(100);
  constexpr Duration maxSilence = std::chrono::minutes(1);
  constexpr int maxLaterWrites = 200;
  for (int writes = 0; writes < maxLaterWrites;) {
    if (connection_->awaitInput(pollTime) || env_.run.isAborted()) return;
    const Duration silence = env_.run.now() - begin;
    if (silence > maxSilence) return;
    if (silence > replyTimeout && callServer(env_.testbed, server_, {"DEL", "none"})) ++writes;
  }
  env_.run.fail(std::format(
      "A client of {} hangs: its {} at {} has no reply at {}. Its connection is open, and its "
      "member has acknowledged {} later writes.",
      letterOf(server_), command, secondsOf(begin), secondsOf(env_.run.now()), maxLaterWrites));
}

Caller::Answer Caller::finish(const Commands& commands, Duration begin) {
  using enum linear::Outcome;
  Answer answer = {{server_, begin}};
  bool wasRefused = false;
  for (const serve::RespClient::Words& command : commands) {
    Result<serve::RespReply> reply = connection_->receive(replyTimeout);
    answer.call.end = env_.run.now();
    if (!reply) {
      connection_.reset();
      answer.call.outcome = reply.error().kind == Error::Kind::NotDone ? NotDone : Unknown;
      break;
    }
    const bool isAborted = wasRefused && reply->errorCode() == "EXECABORT";
    answer.call.outcome = isAborted ? NotDone : outcomeOf(*reply, env_.run, begin);
    wasRefused = wasRefused || answer.call.outcome == NotDone;
    expect(answer.call.outcome != Unknown || reply->errorCode() == "UNKNOWN", command[0], *reply);
    answer.reply = std::move(*reply);
  }
  if (mayEndConnection(answer.reply)) connection_.reset();
  return answer;
}

bool Caller::expect(bool fits, const std::string& command, const serve::RespReply& reply) const {
  if (fits) return true;
  std::string words = reply.text;
  for (const serve::RespReply& each : reply.elements)
    words += (words.empty() ? "" : " ") + each.text;
  env_.run.fail(std::format("A client of {} got an unexpected reply to {} at {}: {}",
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
