#include "autograder/story/causes.h"

#include <algorithm>
#include <map>

#include "autograder/judge/rules.h"

namespace raft::autograder::story {
namespace {

struct Delivery {
  std::size_t passage;
  const Step* step;
  const Message* message;
  const Step* sending;
  bool isCopy;
  bool isOvertaken;  // a later message of its sender has arrived before it
  bool isOfOlderTerm;
};

std::vector<Delivery> deliveriesIn(const Record& record, const Narration& narration) {
  std::vector<Delivery> all;
  std::vector<bool> arrived(record.messages.size());
  std::map<std::pair<ServerId, ServerId>, std::uint64_t> newest;
  for (std::size_t i = 0; i < narration.passages.size(); ++i) {
    const Step* step = std::get_if<Step>(&record.events[narration.passages[i].event].what);
    if (!step || step->cause != Step::Cause::Message) continue;
    const Message& message = record.messages[step->message];
    const Step& sending = record.stepOf(message);
    std::uint64_t& latest = newest[{message.from, message.to}];
    all.push_back({i, step, &message, &sending, arrived[message.id], message.id < latest,
                   sending.after.term && sending.after.term < step->before.term});
    arrived[message.id] = true;
    latest = std::max(latest, message.id);
  }
  return all;
}

bool hasAction(const Passage& passage, ActionKind kind) {
  return std::ranges::count(passage.actions, kind, &Action::kind) != 0;
}

// Whether a stale message has done what only a new one should do.
bool hasDoneHarm(const Delivery& each, const Passage& passage) {
  if (each.isOfOlderTerm) return passage.kind < ActionKind::Stored;
  if (each.isCopy && hasAction(passage, ActionKind::Appended)) return true;
  return (each.isCopy || each.isOvertaken) &&
         (hasAction(passage, ActionKind::Truncated) || hasAction(passage, ActionKind::Snapshot));
}

// How much a stale message could add to a count of votes, or of entries. 0: nothing.
std::uint64_t claimOf(const Record& record, const Delivery& each, bool countsVotes) {
  const Rpc* rpc = rpcOf(record.lineOf(*each.message));
  const Rpc::Kind counted = countsVotes ? Rpc::Kind::VoteResponse : Rpc::Kind::AppendResponse;
  if (rpc && (rpc->kind != counted || !rpc->accepted)) return 0;
  const Step& sending = *each.sending;
  if (sending.cause != Step::Cause::Message) return countsVotes ? 0 : 1;
  const Step& asking = record.stepOf(record.messages[sending.message]);
  if (asking.after.role != (countsVotes ? RoleName::Candidate : RoleName::Leader)) return 0;
  if (countsVotes) return sending.after.votedFor.value_or(asking.server) == asking.server ? 1 : 0;
  if (rpc && rpc->matchIndex) return *rpc->matchIndex;
  // Among equal logs, the one that has just grown was certainly acknowledged.
  const std::uint64_t length = sending.after.log ? sending.after.log->size() : 1;
  return 2 * length + (sending.after.log != sending.before.log ? 1 : 0);
}

// For a server that has counted too much: the stale message of each sender that claims most.
void addMiscounted(const Record& record, const std::vector<Delivery>& all, const Step& culprit,
                   bool countsVotes, std::set<std::size_t>& out) {
  std::map<ServerId, std::pair<std::uint64_t, std::size_t>> best;
  for (const Delivery& each : all) {
    const bool isCounting = each.step->server == culprit.server &&
                            each.step->before.term == culprit.before.term &&
                            each.step->before.role == culprit.before.role;
    if (!isCounting || !(each.isOfOlderTerm || each.isCopy)) continue;
    const std::uint64_t claim = claimOf(record, each, countsVotes);
    if (claim == 0) continue;
    auto& most = best[each.message->from];
    most = std::max(most, std::pair(claim, each.passage));
  }
  for (const auto& [sender, most] : best) out.insert(most.second);
}

// For a stall that is blamed on one or two servers: their last change of role, and the last
// message between them.
std::set<std::size_t> evidenceOfStall(const Narration& narration, const std::vector<Delivery>& all,
                                      const ServerSet& servers) {
  if (servers.size() > 2) return {};
  std::map<ServerId, std::size_t> roles;
  std::map<ServerId, std::size_t> messages;
  for (std::size_t i = 0; i < narration.passages.size(); ++i) {
    const Passage& passage = narration.passages[i];
    const bool changesRole = hasAction(passage, ActionKind::BecameLeader) ||
                             hasAction(passage, ActionKind::BecameCandidate) ||
                             hasAction(passage, ActionKind::BecameFollower);
    if (changesRole && servers.contains(passage.server)) roles[passage.server] = i;
  }
  for (const Delivery& each : all) {
    if (servers == ServerSet{each.message->from, each.message->to})
      messages[each.message->to] = each.passage;
  }
  std::set<std::size_t> out;
  for (const auto& [server, passage] : roles) out.insert(passage);
  for (const auto& [server, passage] : messages) out.insert(passage);
  return out;
}

}  // namespace

std::set<std::size_t> evidenceOf(const Record& record, const Narration& narration) {
  if (!record.finding || record.finding->rule == rule::protocol.name) return {};
  const std::string& broken = record.finding->rule;
  const std::vector<Delivery> all = deliveriesIn(record, narration);
  std::set<std::size_t> out;
  for (const Delivery& each : all) {
    if (!hasDoneHarm(each, narration.passages[each.passage])) continue;
    out.insert(each.passage);
    if (out.size() > 2) out.erase(out.begin());
  }
  for (std::size_t i = 0; record.finding->falseMessage && i < narration.passages.size(); ++i) {
    if (narration.passages[i].event == record.messages[*record.finding->falseMessage].step)
      out.insert(i);
  }
  if (broken == rule::aLeader.name || broken == rule::progress.name) {
    out.merge(evidenceOfStall(narration, all, record.finding->servers));
    return out;
  }
  const bool countsVotes = broken == rule::elected.name || broken == rule::oneLeader.name;
  const bool countsCopies = broken == rule::majority.name || broken == rule::ownTerm.name;
  if (narration.culprit && (countsVotes || countsCopies)) {
    const Event& culprit = record.events[narration.passages[*narration.culprit].event];
    addMiscounted(record, all, std::get<Step>(culprit.what), countsVotes, out);
  }
  return out;
}

}  // namespace raft::autograder::story
