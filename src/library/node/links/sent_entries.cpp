#include "node/links/sent_entries.h"

#include <utility>
#include <variant>

namespace raft::node {

std::optional<Envelope> SentEntries::replace(LinkId link, const Envelope& envelope) {
  if (std::holds_alternative<InstallSnapshot::Request>(envelope.message)) forget();
  const auto* request = std::get_if<AppendEntries::Request>(&envelope.message);
  if (request == nullptr) return std::nullopt;
  if (link != link_ || request->term != term_) forget();
  link_ = link;
  term_ = request->term;
  const auto heartbeatAfter = [&](Index index, Term term) {
    AppendEntries::Request heartbeat = *request;
    heartbeat.prevLogIndex = index;
    heartbeat.prevLogTerm = term;
    heartbeat.entries = {};
    return Envelope{envelope.from, envelope.to, std::move(heartbeat)};
  };

  const Entries& entries = request->entries;
  if (entries.empty()) {
    // While a follower gets entries from the backlog, the server's heartbeats name the end of its
    // snapshot. It would take each late refusal of those for a loss.
    const bool isAhead = last_ != Index{0} && request->prevLogIndex > last_;
    return isAhead ? std::optional(heartbeatAfter(last_, lastTerm_)) : std::nullopt;
  }
  const Index last = request->prevLogIndex + entries.size();
  const Term lastTerm = entries[entries.size() - 1].term;
  if (last <= last_) return heartbeatAfter(last, lastTerm);  // draws the same answer as a resend
  last_ = last;
  lastTerm_ = lastTerm;
  return std::nullopt;
}

}  // namespace raft::node
