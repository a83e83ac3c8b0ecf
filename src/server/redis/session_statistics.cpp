// How a session adds its commands to the member's statistics.
#include <array>

#include "redis/acl/permission.h"
#include "redis/session.h"

namespace raft::redis {

namespace {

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
  const auto share =
      time / std::max<std::int64_t>(static_cast<std::int64_t>(multi.storeReplies), 1);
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

// `done` is countAnswered().
void RespSession::noteAnswer(std::string_view answer, std::size_t done, Duration time) {
  if (done == 0) return;
  if (std::exchange(address_, Address::NotNeeded) == Address::Missing) logSenders(answer);
  logIfSlow(done, time);
}

// Call it for each pending command, before the session acts on its replies.
void RespSession::countAnswer(std::size_t index, std::string_view answer,
                              std::chrono::nanoseconds time) {
  const PendingCommand& pending = pending_[index];
  std::string_view rest = answer;
  const std::string_view reply = takeReply(rest);
  if (user() && (pending.multi ? isErrorReply(reply) : reply.starts_with("-NOPERM ")))
    logDenied(index);
  pending.multi
      ? countTransaction(server_.statistics, *pending.command, *pending.multi, answer, time)
      : countReply(server_.statistics, *pending.command, reply, time);
}

// The store's error does not name the key, so the session judges the command once more.
void RespSession::logDenied(std::size_t index) {
  const PendingCommand& pending = pending_[index];
  RequestState state = {
      .version = server_.version(), .database = client.database, .user = user().get()};
  std::optional<Rejection> rejection;
  const auto log = [&](const char* context) {
    if (rejection) logDenial(acl::attemptOf(rejection->denial, context), userName());
  };
  if (pending.multi) {
    const std::string request = beginRequest({}) + pending.multi->commands;
    const std::optional<RequestReader> reader = RequestReader::open(request);
    if (reader) rejection = acl::checkTransaction(reader->part(0), state);
    return log("multi");
  }
  const auto input =
      std::string_view(input_).substr(index == 0 ? answered_ : pending_[index - 1].end);
  Parser parser;
  if (parser.parse(input, maxItemBytes, true) != Parser::Outcome::Complete) return;
  rejection = acl::checkCommand(acl::callerOf(state), *pending.command, parser.words(), state.work);
  log("toplevel");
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
  if (const Transaction* multi = pendingTransaction()) {
    for (const CommandSpec* row : multi->rows) {
      if (!std::holds_alternative<CommandSpec::SessionHandler>(row->handler)) note(*row);
    }
  }
  for (const std::string_view name : names) server_.logSender(name, client.address);
}

void RespSession::countFailure(Duration time) {
  const auto share = std::chrono::nanoseconds(time) / std::ssize(pending_);
  for (const PendingCommand& pending : pending_) {
    server_.statistics.commands.addCall(*pending.command, !pending.selects, share);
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

void RespSession::logIfSlow(std::size_t done, Duration time) {
  SlowLog& log = server_.statistics.slowLog;
  if (!log.isSlow(time) || time == Duration()) return;  // the latter was not measured
  const std::string_view input = std::string_view(input_).substr(answered_);
  std::uint64_t commands = done;
  for (const PendingCommand& pending : std::span(pending_).first(done))
    commands += pending.multi ? 1 + pending.multi->rows.size() : 0;
  // The input no longer has the commands of a transaction that was acknowledged.
  const Transaction* first = pendingTransaction();
  const bool isGone = first != nullptr && (first->isAcknowledged || done == 1);
  log.add({.time = time,
           .words = isGone ? slowWordsOf(*first) : slowWordsOf(input, commands),
           .address = client.address,
           .clientName = client.name,
           .user = userId()});
}

}  // namespace raft::redis
