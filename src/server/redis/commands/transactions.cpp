// MULTI, EXEC and WATCH. The session queues the commands, and the store runs them as one request.
#include <array>

#include "raft/wire.h"
#include "redis/commands/groups.h"
#include "redis/pubsub/commands.h"
#include "redis/session.h"

namespace raft::redis {

namespace {

constexpr std::string_view tooManyWatches =
    "ERR a connection watches at most 4096 keys, of 512 KiB together";

void multi(RespSession& session, Args, Reply& reply) {
  if (session.transaction) return reply.error("ERR MULTI calls can not be nested");
  session.transaction.emplace();
  reply.ok();
}

// Handles only an EXEC that fails. The session sends a valid transaction to the store instead.
void rejectExec(RespSession& session, Args, Reply& reply) {
  if (!session.transaction) return reply.error("ERR EXEC without MULTI");
  const PassedLimit limit = session.transaction->passedLimit;
  endTransaction(session);
  reply.error(limit == PassedLimit::None
                  ? "EXECABORT Transaction discarded because of previous errors."
                  : limitErrorText(limit, session.server().limits, true));
}

void discard(RespSession& session, Args, Reply& reply) {
  if (!session.transaction) return reply.error("ERR DISCARD without MULTI");
  endTransaction(session);
  reply.ok();
}

// The size of its encoding is stored data, since it counts against the budget of an answer.
struct WatchReply {
  std::string key = {};
  std::uint64_t revision = 0;
  bool existed = false;
};

// The reply is internal: a plus and the encoded watches. completeWatch() makes the client's from
// it.
void watch(const ReadCall& call) {
  if (call.args.size() > maxWatches + 1) return call.reply.error(tooManyWatches);
  std::vector<WatchReply> watches;
  for (const std::string_view key : call.args.subspan(1)) {
    watches.push_back({std::string(key), call.keys().revision(), call.find(key) != nullptr});
  }
  call.reply.raw('+' + wire::bytesOf(watches));
}

void unwatch(RespSession& session, Args, Reply& reply) {
  session.watches.clear();
  session.hasFailedWatch = false;
  reply.ok();
}

bool addWatches(std::vector<Watch>& watches, std::vector<WatchReply> added,
                DatabaseIndex database) {
  std::size_t bytes = 0;
  for (const Watch& old : watches) bytes += old.key.size();
  for (WatchReply& one : added) {
    const auto isSame = [&](const Watch& old) {
      return old.database == database && old.key == one.key;
    };
    if (std::ranges::any_of(watches, isSame)) continue;
    bytes += one.key.size();
    if (watches.size() == maxWatches || bytes > maxWatchedBytes) return false;
    watches.push_back({std::move(one.key), one.revision, one.existed, database});
  }
  return true;
}

constexpr auto transactionRows = std::to_array<CommandSpec>({
    {.name = "multi",
     .arity = 1,
     .flags = CommandSpec::NoScript | CommandSpec::Fast,
     .needs = {"fast transaction"},
     .traits = trait::neverQueued,
     .kind = CommandKind::Multi,
     .handler = multi,
     .summary = "Begins to queue commands for a transaction."},
    {.name = "exec",
     .arity = 1,
     .flags = CommandSpec::NoScript,
     .needs = {"slow transaction"},
     .traits = trait::neverQueued,
     .kind = CommandKind::Exec,
     .handler = rejectExec,
     .summary = "Runs the queued commands as one."},
    {.name = "discard",
     .arity = 1,
     .flags = CommandSpec::NoScript | CommandSpec::Fast,
     .needs = {"fast transaction"},
     .traits = trait::neverQueued,
     .handler = discard,
     .summary = "Drops the queued commands and the watches."},
    {.name = "watch",
     .arity = -2,
     .flags = CommandSpec::NoScript | CommandSpec::Fast,
     .keys = allKeys,
     .needs = {"fast transaction"},
     .traits = trait::neverQueued,
     .kind = CommandKind::Watch,
     .handler = watch,
     .summary = "Lets the next EXEC run only if keys stay unchanged.",
     .syntax = "key..."},
    {.name = "unwatch",
     .arity = 1,
     .flags = CommandSpec::NoScript | CommandSpec::Fast,
     .needs = {"fast transaction"},
     .handler = unwatch,
     .summary = "Drops the watches."},
});

}  // namespace

void completeWatch(RespSession& session, std::string_view stored, Reply& reply) {
  auto added = isStatusReply(stored) ? wire::valueOf<std::vector<WatchReply>>(stored.substr(1))
                                     : std::nullopt;
  if (added && addWatches(session.watches, std::move(*added), session.client.database))
    return reply.ok();
  session.hasFailedWatch = true;
  added ? reply.error(tooManyWatches) : reply.raw(stored);
}

PassedLimit findSessionLimit(RespSession& session, const Transaction& multi) {
  if (!pubsub::hasRoomFor(session.subscriber, multi.queued)) return PassedLimit::Subscriptions;
  std::string replies;
  for (std::size_t i = 0; i < multi.rows.size(); ++i) {
    if (!multi.rows[i]->has(CommandSpec::Report)) continue;
    const std::vector<std::string_view> args(multi.queued[i].begin(), multi.queued[i].end());
    Reply reply(replies, session.client.protocol);
    std::get<CommandSpec::SessionHandler>(multi.rows[i]->handler)(session, args, reply);
    if (multi.passedLimit != PassedLimit::None) return multi.passedLimit;  // by refuseAtLimit()
    if (replies.size() > session.server().limits.replyBytes) return PassedLimit::Reply;
  }
  return PassedLimit::None;
}

void refuseAtLimit(RespSession& session, PassedLimit limit, Reply& reply) {
  if (session.transaction) session.transaction->passedLimit = limit;
  reply.error(limitErrorText(limit, session.server().limits, false));
}

void endTransaction(RespSession& session) {
  session.transaction.reset();
  session.watches.clear();
  session.hasFailedWatch = false;
}

std::span<const CommandSpec> transactionCommands() { return transactionRows; }

}  // namespace raft::redis
