#include "kv/session.h"

#include <algorithm>

namespace raft::kv {

namespace {

auto placeOf(std::uint64_t sequence, const std::vector<Session::Kept>& kept) {
  return std::ranges::lower_bound(kept, sequence, {}, &Session::Kept::sequence);
}

Sessions::Answer answerIn(Session& session, const Request& request, std::uint32_t outstanding,
                          const std::function<Reply()>& carryOut) {
  // "With each request, the client includes the lowest sequence number for which it has not yet
  // received a response, and the state machine then discards all responses for lower sequence
  // numbers" (thesis §6.3). A late copy of an older request has an older, lower number.
  if (session.firstUnanswered < request.firstUnanswered) {
    session.firstUnanswered = request.firstUnanswered;
    session.kept.erase(session.kept.begin(), placeOf(request.firstUnanswered, session.kept));
  }
  // 4. If sequenceNum already processed from client, reply OK with stored response (thesis §6.3)
  const auto at = placeOf(request.sequence, session.kept);
  if (at != session.kept.end() && at->sequence == request.sequence) return {at->reply, true};
  if (request.sequence < session.firstUnanswered) return {{.status = Reply::Status::Discarded}};
  // Not in the thesis: a limit on the responses that one client makes the servers keep.
  if (request.sequence - session.firstUnanswered >= outstanding) {
    return {{.status = Reply::Status::TooMany}};
  }
  // 6. Save state machine output with sequenceNum for client, discard any prior response for client
  //    (thesis §6.3)
  // With concurrent requests, the client decides above which responses to discard.
  const Reply reply = carryOut();
  session.kept.insert(at, {request.sequence, reply});
  return {reply};
}

}  // namespace

std::uint64_t hashOf(const Session& session) {
  std::uint64_t hash = hashWith(session.lastUsed.value, session.firstUnanswered);
  for (const auto& [sequence, reply] : session.kept) {
    const auto status = static_cast<std::uint64_t>(reply.status);
    hash = hashWith(hashWith(hash, sequence), hashWith(status, hashOf(reply.value)));
  }
  return hash;
}

// 3. Apply command in log order, allocating session for new client
// 4. Reply OK with unique client identifier (the log index of this register command can be used)
//
// "One option is to set an upper bound on the number of sessions and remove entries using an LRU
// (least recently used) policy" (thesis §6.3). The log gives the order of use, not a clock.
std::optional<std::uint64_t> Sessions::open(Index entry) {
  std::optional<std::uint64_t> expired;
  if (all_.size() >= limits_.sessions) {
    Index oldest = Index(UINT64_MAX);
    all_.each([&](std::uint64_t number, const Session& session) {
      if (session.lastUsed >= oldest) return;
      oldest = session.lastUsed;
      expired = number;
    });
    all_.erase(*expired);
  }
  all_.set(entry.value, Session{.lastUsed = entry});
  return expired;
}

Sessions::Answer Sessions::answer(Index entry, const Request& request,
                                  const std::function<Reply()>& carryOut) {
  // 3. Reply SESSION_EXPIRED if no record of clientId or if response for client's sequenceNum
  //    already discarded (thesis §6.3)
  // Here these are two replies: Discarded means that the client has confirmed the response.
  if (!all_.find(request.session)) return {{.status = Reply::Status::NoSession}};
  Answer out;
  all_.change(request.session, [&](Session& session) {
    session.lastUsed = entry;
    out = answerIn(session, request, limits_.outstanding, carryOut);
  });
  return out;
}

bool Sessions::restore(std::uint64_t number, Session session, Index lastApplied) {
  const bool used = 0 < number && number <= session.lastUsed.value;
  if (!used || session.lastUsed > lastApplied || session.firstUnanswered == 0) return false;
  if (all_.find(number) || all_.size() >= limits_.sessions) return false;
  std::uint64_t lowest = session.firstUnanswered;
  for (const Session::Kept& each : session.kept) {
    const bool ahead = each.sequence - session.firstUnanswered >= limits_.outstanding;
    if (each.sequence < lowest || ahead || each.reply.refused()) return false;
    if (each.sequence == UINT64_MAX) return false;
    lowest = each.sequence + 1;
  }
  all_.set(number, std::move(session));
  return true;
}

}  // namespace raft::kv
