#include "node/state/divergence.h"

#include <algorithm>
#include <utility>

#include <xxhash.h>

#include "node/limits.h"
#include "raft/quorum.h"

namespace raft::node {

namespace {

ServerSet membersIn(const std::map<ServerId, Index>& found) {
  ServerSet members;
  for (const auto& [member, index] : found) members.insert(member);
  return members;
}

}  // namespace

DivergenceDetector::DivergenceDetector(Host& host, const Settings& settings, Roster& roster,
                                       const Server& server, Links& links, const Applier& applier,
                                       Provenance& provenance)
    : host_(host),
      settings_(settings),
      roster_(roster),
      server_(server),
      links_(links),
      applier_(applier),
      provenance_(provenance),
      hasDigest_(applier.state().digest().has_value()) {
  if (applier.lastApplied() == Index{0}) replyHash_ = 0;
  if (!hasDiverged()) return;
  outvoted_[roster.self.id] = roster.divergedAt;
  diverged_ = {roster.self.id};
  alarm_ = currentAlarm({});  // for calls before the first update(), which reports it
}

// The exchange of digests.

// Only some members may still have the reply to a retry.
void DivergenceDetector::onCommandsApplied(const machine::ReplicatedState::Applied& applied,
                                           const std::vector<std::string>& replies) {
  needsCheck_ = true;
  if (hasDigest_ || !replyHash_) return;
  for (std::size_t i = 0; i < replies.size(); ++i) {
    if (i < applied.verdicts.size() && applied.verdicts[i] != machine::ClientTable::Verdict::New)
      continue;
    *replyHash_ = XXH3_64bits_withSeed(replies[i].data(), replies[i].size(), *replyHash_);
  }
}

void DivergenceDetector::onComparisonApplied(Index index) {
  needsCheck_ = false;
  const std::optional<std::uint64_t> value = hasDigest_ ? applier_.state().digest() : replyHash_;
  replyHash_ = 0;
  if (!hasDigest_) provenance_.confirm(index);  // replies cannot vouch for a whole copy
  if (!value) return;
  const Testimony own{*value, hasDigest_ && provenance_.isUnconfirmed()};
  record(roster_.self.id, {index, own.value}, own.isUnconfirmed);
  for (const ServerId peer : links_.connected()) send(peer, index, own);
}

void DivergenceDetector::send(ServerId peer, Index index, const Testimony& own) {
  if (mayBeAhead_) return;
  const Digest digest{index, own.value};
  if (own.isUnconfirmed) {
    links_.send(links_.to(peer), UnconfirmedDigest{digest});
  } else if (hasDigest_) {
    links_.send(links_.to(peer), digest);
  } else {
    links_.send(links_.to(peer), ReplyHash{digest});
  }
}

void DivergenceDetector::receive(ServerId peer, const Digest& digest) {
  if (hasDigest_) record(peer, digest);
}

void DivergenceDetector::receive(ServerId peer, const ReplyHash& hash) {
  if (!hasDigest_) record(peer, hash.ofReplies);
}

void DivergenceDetector::receive(ServerId peer, const UnconfirmedDigest& digest) {
  if (hasDigest_) record(peer, digest.ofCopy, true);
}

void DivergenceDetector::record(ServerId member, const Digest& digest, bool isUnconfirmed) {
  std::map<Index, Testimony>& kept = digests_[member];
  kept[digest.index] = {digest.value, isUnconfirmed};
  if (kept.size() > host_.budgets().keptDigests) kept.erase(kept.begin());
  hasNews_ = true;
}

// A member that has restarted applies old comparisons again, so it needs the others' old digests.
// It may also start from a later snapshot, so another comparison follows.
void DivergenceDetector::followConnections() {
  const ServerId self = roster_.self.id;
  const auto isGone = [&](const auto& each) {
    return each.first != self && links_.to(each.first) == 0;
  };
  std::erase_if(connections_, isGone);
  std::erase_if(judgedAt_, isGone);
  std::erase_if(outvoted_, isGone);
  std::erase_if(disputed_, isGone);
  hasNews_ |= std::erase_if(digests_, isGone) != 0;
  // A new member may get the digests before it knows whose make a majority.
  if (!server_.configuration.voters.empty()) hasNews_ |= !std::exchange(knowsVoters_, true);
  for (const ServerId peer : links_.connected()) {
    if (std::exchange(connections_[peer], links_.to(peer)) == links_.to(peer)) continue;
    needsCheck_ |= hasDigest_;
    for (const auto& [index, own] : digests_[self]) send(peer, index, own);
  }
}

bool DivergenceDetector::takeDueCheck(Time now) {
  const bool mayHeal = hasDigest_ && alarm_;
  if (!(needsCheck_ || mayHeal) || now < nextCheckAt_) return false;
  nextCheckAt_ = now + timeoutsBetweenDigests * settings_.electionTimeout;
  return true;
}

// The verdicts.

std::optional<std::uint64_t> DivergenceDetector::digestOf(ServerId member, Index index) const {
  const auto kept = digests_.find(member);
  if (kept == digests_.end() || !kept->second.contains(index)) return std::nullopt;
  return kept->second.at(index).value;
}

bool DivergenceDetector::hasMajority(const Digest& digest) const {
  ServerSet witnesses;
  ServerSet members;
  for (const auto& [member, kept] : digests_) {
    if (digestOf(member, digest.index) != digest.value) continue;
    members.insert(member);
    if (!kept.at(digest.index).isUnconfirmed) witnesses.insert(member);
  }
  const bool isUnanimous = (server_.configuration.allVoters() - members).empty();
  return isMajority(isUnanimous ? members : witnesses, server_.configuration);
}

// Nothing unless a majority has one digest at that entry.
std::optional<std::uint64_t> DivergenceDetector::majorityAt(Index index) const {
  for (const auto& [member, kept] : digests_) {
    const std::optional<std::uint64_t> value = digestOf(member, index);
    if (value && hasMajority({index, *value})) return value;
  }
  return std::nullopt;
}

bool DivergenceDetector::isSplitAt(Index index) const {
  std::map<std::uint64_t, ServerSet> sides;
  for (const ServerId voter : server_.configuration.allVoters()) {
    const std::optional<std::uint64_t> value = digestOf(voter, index);
    if (!value) return false;
    sides[*value].insert(voter);
  }
  const auto prevails = [&](const auto& side) {
    return isMajority(side.second, server_.configuration);
  };
  return sides.size() > 1 && std::ranges::none_of(sides, prevails);
}

// The member's latest digest that has a reference decides. A hash of replies covers only the time
// since the one before, so there any difference does.
DivergenceDetector::Comparison DivergenceDetector::compare(ServerId member,
                                                           const Reference& referenceAt) const {
  const std::map<Index, Testimony>& kept = digests_.at(member);
  for (auto each = kept.rbegin(); each != kept.rend(); ++each) {
    const std::optional<std::uint64_t> reference = referenceAt(each->first);
    if (!reference) continue;
    const bool agrees = *reference == each->second.value;
    if (hasDigest_ || !agrees) return {each->first, agrees};
  }
  return {};
}

// An agreement before the difference proves nothing. A comparison loses its majority when a witness
// leaves, and an earlier one must not take its place.
void DivergenceDetector::judge(ServerId member) {
  const Comparison last = compare(member, [this](Index index) { return majorityAt(index); });
  if (last.index < judgedAt_[member]) return;
  judgedAt_[member] = last.index;
  if (last.agrees && member == roster_.self.id) provenance_.confirm(last.index);
  if (!last.agrees) {
    outvoted_.try_emplace(member, last.index);
  } else if (outvoted_.contains(member) && last.index >= outvoted_.at(member)) {
    outvoted_.erase(member);
  }
}

// The digests that make a majority may still be on their way, so the report waits.
void DivergenceDetector::findDisputes(Time now) {
  for (const auto& [peer, kept] : digests_) {
    const Comparison last =
        compare(peer, [this](Index index) { return digestOf(roster_.self.id, index); });
    const bool isDecided = outvoted_.contains(peer) || outvoted_.contains(roster_.self.id);
    if (isDecided || (last.index != Index{0} && last.agrees)) {
      disputed_.erase(peer);
    } else if (!last.agrees) {
      disputed_.try_emplace(peer, last.index);
    }
  }
  const auto splits = [this](const auto& own) { return isSplitAt(own.first); };
  isSplit_ =
      !disputed_.empty() && (isSplit_ || std::ranges::any_of(digests_[roster_.self.id], splits));
  const Time later = isSplit_ ? now : now + timeoutsToGatherDigests * settings_.electionTimeout;
  reportDisputeAt_ = disputed_.empty() ? Time::max() : std::min(reportDisputeAt_, later);
}

void DivergenceDetector::update(Time now) {
  if (mayBeAhead_) {
    if (!server_.leader() || server_.log.term(server_.commitIndex) != server_.currentTerm) return;
    mayBeAhead_ = false;
    connections_.clear();  // so that each peer gets the digests
  }
  const bool isDisputeDue = !alarm_ && now >= reportDisputeAt_;
  if (!std::exchange(hasNews_, false) && !isDisputeDue) return;
  for (const auto& [member, kept] : digests_) judge(member);
  findDisputes(now);
  const auto own = outvoted_.find(roster_.self.id);
  diverged_ = membersIn(outvoted_);
  roster_.divergedAt = own == outvoted_.end() ? 0 : own->second;
  alarm_ = currentAlarm(now);
  if (std::exchange(reported_, alarm_) == alarm_) return;
  host_.report(alarm_ ? Event(*alarm_) : event::StatesAgree{});
}

std::optional<event::StateDiverged> DivergenceDetector::currentAlarm(Time now) const {
  using enum event::StateDiverged::Verdict;
  event::StateDiverged alarm{.isOfReplies = !hasDigest_, .manual = settings_.names.manual};
  if (const auto own = outvoted_.find(roster_.self.id); own != outvoted_.end()) {
    alarm.verdict = SelfWrong;
    alarm.index = own->second;
    alarm.members = server_.configuration.allVoters() - membersIn(outvoted_);
  } else if (!outvoted_.empty() || now >= reportDisputeAt_) {
    const std::map<ServerId, Index>& others = outvoted_.empty() ? disputed_ : outvoted_;
    if (others.empty()) return std::nullopt;
    alarm.verdict = outvoted_.empty() ? NoMajority : OthersWrong;
    alarm.index = others.begin()->second;
    alarm.members = membersIn(others);
  } else {
    return std::nullopt;
  }
  if (!alarm.members.empty()) alarm.member = *alarm.members.begin();
  return alarm;
}

}  // namespace raft::node
