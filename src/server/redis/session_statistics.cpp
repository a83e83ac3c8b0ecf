// How a session adds its commands to the member's statistics.
#include <array>

#include "redis/acl/permission.h"
#include "redis/session.h"

namespace raft::redis {

namespace {

std::int64_t countReplies(std::string_view answer) {
  std::int64_t count = 0;
  while (!takeReply(answer).empty()) ++count;
  return count;
}

// Only the client's own member counts, and it has nothing but the reply.
void countIfDenied(Statistics& statistics, std::string_view error) {
  if (!error.starts_with("NOPERM ") && !error.starts_with(acl::deniedInScript) &&
      !(error.starts_with("EXECABORT ") && error.contains(": NOPERM "))) {
    return;
  }
  if (error.contains("access a key")) return statistics.addDenied(Denied::Key);
  if (error.contains("access a channel")) return statistics.addDenied(Denied::Channel);
  statistics.addDenied(error.contains("access database") ? Denied::Database : Denied::Command);
}

void countReply(Statistics& statistics, const CommandSpec& command, std::string_view reply,
                std::chrono::nanoseconds time) {
  const bool hasFailed = isErrorReply(reply);
  statistics.commands.addCall(command, hasFailed, time);
  if (!hasFailed) return;
  const std::string_view text = reply.substr(1, std::min(reply.size() - 3, fixedErrorBytes));
  if (text.starts_with("OOM ") || (text.starts_with("EXECABORT ") && text.contains(" OOM "))) {
    statistics.hasRefusedForMemory |= !text.contains(disksAreFull);
  }
  countIfDenied(statistics, text);
  if (text.ends_with(nothingHasChanged)) statistics.addLimitError(text);
}

// As in Redis, EXEC has the whole time, and its commands have it again.
void countTransaction(Statistics& statistics, const CommandSpec& exec, const Transaction& multi,
                      std::string_view answer, std::chrono::nanoseconds time) {
  const std::string_view outcome = takeReply(answer);
  countReply(statistics, exec, outcome, time);
  if (!isStatusReply(outcome)) return;
  const auto share = time / std::max<std::int64_t>(countReplies(answer), 1);
  for (const CommandSpec* row : multi.rows) {
    std::holds_alternative<CommandSpec::SessionHandler>(row->handler)
        ? statistics.commands.addCall(*row, false, {})
        : countReply(statistics, *row, takeReply(answer), share);
  }
}

// They are those that the store has run, so no AUTH is among them.
std::vector<std::string> slowWordsOf(const Transaction& multi) {
  const std::string request = beginRequest({}) + multi.commands;
  RequestReader reader = RequestReader::open(request).value_or(RequestReader());
  SlowWords words;
  words.add(std::array<std::string_view, 1>{"MULTI"});
  std::uint64_t commands = 2;
  for (Args args = reader.next(); !args.empty(); args = reader.next(), ++commands) {
    if (!words.isFull()) words.add(args);
  }
  if (!words.isFull()) words.add(std::array<std::string_view, 1>{"EXEC"});
  return words.take(commands);
}

// Requires that the input begins with so many whole commands.
std::vector<std::string> slowWordsOf(std::string_view input, std::uint64_t commands) {
  SlowWords words;
  Parser parser;
  for (std::uint64_t i = 0; i < commands && !words.isFull(); ++i) {
    if (parser.parse(input, maxItemBytes, true) != Parser::Outcome::Complete) break;
    words.add(parser.words());
    input.remove_prefix(parser.length());
  }
  return words.take(commands);
}

}  // namespace

void RespSession::countAnswer(std::string_view answer, Duration time) {
  if (answer.empty() || pending_.empty()) return;
  Statistics& statistics = server_.statistics;
  if (std::exchange(address_, Address::NotNeeded) == Address::Missing) logSenders(answer);
  if (user()) logDenials(answer);
  if (transaction) {
    countTransaction(statistics, *pending_[0].command, *transaction, answer, time);
    return logIfSlow(1, time);
  }
  const std::int64_t done = std::clamp<std::int64_t>(countReplies(answer), 1, std::ssize(pending_));
  const auto share = std::chrono::nanoseconds(time) / done;
  for (const PendingCommand& pending : std::span(pending_).first(done)) {
    countReply(statistics, *pending.command, takeReply(answer), share);
  }
  logIfSlow(done, time);
}

// The store's error does not name the key, so the session judges the command once more.
void RespSession::logDenials(std::string_view answer) {
  if (transaction) {
    if (!isErrorReply(takeReply(answer))) return;
    const std::string request = beginRequest({}) + transaction->commands;
    const std::optional<RequestReader> reader = RequestReader::open(request);
    RequestState state = {
        .version = server_.version(), .database = client.database, .user = user().get()};
    if (const auto rejection = reader ? acl::checkTransaction(*reader, state) : std::nullopt)
      logDenial(acl::attemptOf(rejection->denial, "multi"), userName());
    return;
  }
  const acl::Caller caller = {user().get(), client.database, server_.version()};
  std::uint64_t work = 0;
  std::uint64_t next = answered_;
  for (const PendingCommand& pending : pending_) {
    const auto input = std::string_view(input_).substr(std::exchange(next, pending.end));
    if (!takeReply(answer).starts_with("-NOPERM ")) continue;
    Parser parser;
    if (parser.parse(input, maxItemBytes, true) != Parser::Outcome::Complete) continue;
    if (const auto rejection = acl::checkCommand(caller, *pending.command, parser.words(), work))
      logDenial(acl::attemptOf(rejection->denial, "toplevel"), userName());
  }
}

void RespSession::logDenial(const acl::DeniedAttempt& attempt, std::string_view user) {
  std::string line = describeClient(*this);
  line.pop_back();
  Statistics& statistics = server_.statistics;
  statistics.denials.add(attempt, user, std::move(line), statistics.slowLog.wallClock());
}

// A script's reply does not tell what it has done.
void RespSession::logSenders(std::string_view answer) {
  std::set<std::string_view> names;
  const auto note = [&](const CommandSpec& command) {
    if (isStatusReply(takeReply(answer)) && command.has(CommandSpec::Audited) &&
        groupOf(command) != scriptingGroup) {
      names.insert(command.name);
    }
  };
  for (const PendingCommand& pending : pending_) note(*pending.command);
  if (transaction) {
    for (const CommandSpec* row : transaction->rows) {
      if (!std::holds_alternative<CommandSpec::SessionHandler>(row->handler)) note(*row);
    }
  }
  for (const std::string_view name : names) server_.logSender(name, client.address);
}

void RespSession::countFailure(Duration time) {
  const auto share = std::chrono::nanoseconds(time) / std::ssize(pending_);
  for (const PendingCommand& pending : pending_) {
    server_.statistics.commands.addCall(*pending.command, true, share);
  }
  // That request did not have the command, which may even be one to queue.
  if (catchUp_ != CatchUp::Pending) logIfSlow(pending_.size(), time);
}

void RespSession::countLocally(const ResolvedCommand& command, bool isRejected,
                               std::string_view reply) {
  CommandStats& stats = server_.statistics.commands;
  if (!isRejected) return countReply(server_.statistics, **command, reply, {});
  countIfDenied(server_.statistics, reply.substr(1));
  const CommandSpec* row = command ? *command : findCommand(command.error().command, latestVersion);
  if (row != nullptr) stats.addRejection(*row);
}

void RespSession::logIfSlow(std::uint64_t commands, Duration time) {
  SlowLog& log = server_.statistics.slowLog;
  if (!log.isSlow(time) || time == Duration()) return;  // the latter was not measured
  const std::string_view input = std::string_view(input_).substr(answered_);
  log.add({.time = time,
           .words = transaction ? slowWordsOf(*transaction) : slowWordsOf(input, commands),
           .address = client.address,
           .clientName = client.name,
           .user = userId()});
}

}  // namespace raft::redis
