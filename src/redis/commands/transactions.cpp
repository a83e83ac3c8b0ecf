// MULTI, EXEC and WATCH. The session queues the commands, and the store runs them as one request.
#include <array>

#include "raft/wire.h"
#include "redis/session.h"

namespace raft::redis {

namespace {

// With these, a transaction and its watches fit into an entry.
constexpr std::size_t mostWatches = wire::mostElements;
constexpr std::size_t mostWatchedBytes = std::size_t{512} << 10;
constexpr std::string_view tooManyWatches =
    "ERR a connection watches at most 4096 keys, of 512 KiB together";

void multi(RespSession& session, Args, Reply& reply) {
  if (session.transaction) return reply.error("ERR MULTI calls can not be nested");
  session.transaction.emplace();
  reply.ok();
}

// The session sends a transaction that can run to the store, and calls this for the others.
void refuseExec(RespSession& session, Args, Reply& reply) {
  if (!session.transaction) return reply.error("ERR EXEC without MULTI");
  endTransaction(session);
  reply.error("EXECABORT Transaction discarded because of previous errors.");
}

void discard(RespSession& session, Args, Reply& reply) {
  if (!session.transaction) return reply.error("ERR DISCARD without MULTI");
  endTransaction(session);
  reply.ok();
}

// The reply is for noteWatched(): a plus, and the watches.
void watch(const Query& query) {
  if (query.args.size() > mostWatches + 1) return query.reply.error(tooManyWatches);
  std::vector<Watch> watches;
  for (const std::string_view key : query.args.subspan(1)) {
    watches.push_back({std::string(key), query.data.keys.revision(), query.find(key) != nullptr});
  }
  query.reply.raw('+' + wire::bytesOf(watches));
}

void unwatch(RespSession& session, Args, Reply& reply) {
  session.watches.clear();
  session.hasLostWatch = false;
  reply.ok();
}

bool addWatches(std::vector<Watch>& watches, std::vector<Watch> added) {
  std::size_t bytes = 0;
  for (const Watch& old : watches) bytes += old.key.size();
  for (Watch& one : added) {
    if (std::ranges::find(watches, one.key, &Watch::key) != watches.end()) continue;
    bytes += one.key.size();
    if (watches.size() == mostWatches || bytes > mostWatchedBytes) return false;
    watches.push_back(std::move(one));
  }
  return true;
}

}  // namespace

void noteWatched(RespSession& session, std::string_view stored, Reply& reply) {
  auto added =
      stored.starts_with('+') ? wire::valueOf<std::vector<Watch>>(stored.substr(1)) : std::nullopt;
  if (added && addWatches(session.watches, std::move(*added))) return reply.ok();
  session.hasLostWatch = true;
  added ? reply.error(tooManyWatches) : reply.raw(stored);
}

void endTransaction(RespSession& session) {
  session.transaction.reset();
  session.watches.clear();
  session.hasLostWatch = false;
}

std::span<const Command> transactionCommands() {
  constexpr int quick = Command::NoScript | Command::Fast;
  static constexpr std::array<Command, 5> rows = {{
      {"multi", 1, quick, 0, 0, 0, multi, "Begins to queue commands for a transaction."},
      {"exec", 1, Command::NoScript, 0, 0, 0, refuseExec, "Runs the queued commands as one."},
      {"discard", 1, quick, 0, 0, 0, discard, "Drops the queued commands and the watches."},
      {"watch", -2, quick, 1, -1, 1, watch, "Lets the next EXEC run only if keys stay unchanged."},
      {"unwatch", 1, quick, 0, 0, 0, unwatch, "Drops the watches."},
  }};
  return rows;
}

}  // namespace raft::redis
