#include "trace/opening.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "trace/phrase.h"

namespace raft::trace {

namespace {

bool isRoutine(const Fact& fact) {
  return fact
      .is<Started, ElectionTimedOut, BecameCandidate, VotesRequested, VoteGranted, VoteCounted,
          BecameLeader, TermAdopted, LeaderHeard, HeartbeatsSent, ProposalAccepted, EntriesAppended,
          EntriesSent, AppendAccepted, MatchIndexRaised, CommitAdvanced, Applied, WriteAsked,
          WriteDurable, MessageSent, MessageDelivered, MessageIgnored>();
}

}  // namespace

bool isCheck(const Fact& fact) {
  if (const auto* expected = fact.as<Expected>()) return expected->holds;
  const auto* said = fact.as<Said>();
  return said != nullptr && said->text.starts_with(namingRemark);
}

bool Opening::add(const std::vector<Fact>& group, Notions explained) {
  if (!std::ranges::all_of(group, isRoutine) || !explanationsOf(group, explained).empty()) {
    return false;
  }
  for (const Fact& fact : group) {
    if (const auto* started = fact.as<Started>()) {
      ends_[fact.server] = {.index = started->lastIndex,
                            .entry = entryText(started->lastIndex, started->lastTerm)};
    } else if (const auto* appended = fact.as<EntriesAppended>()) {
      const std::uint64_t last = appended->entries.size() - 1;
      const Entry& entry = appended->entries[last];
      const Index index = appended->first + last;
      ends_[fact.server] = {
          .index = index, .entry = entryText(index, entry.term) + " (" + entryMeaning(entry) + ")"};
    } else if (const auto* commit = fact.as<CommitAdvanced>()) {
      committed_ = std::max(committed_, commit->after);
    }
  }
  return true;
}

std::string Opening::summary(const std::vector<Lane>& lanes, const Names& names) const {
  if (ends_.empty()) return {};
  const Phrase say(names);
  std::vector<std::string> leaders;
  for (std::uint32_t i = 0; i < lanes.size(); ++i) {
    if (lanes[i].shown != Lane::Shown::Leader) continue;
    leaders.push_back(say("% leads term %", ServerId(i + 1), lanes[i].term));
  }
  return (leaders.empty() ? "There is no leader yet" : "By now, " + text::andList(leaders)) + ". " +
         logs(names) + ".";
}

std::string Opening::logs(const Names& names) const {
  const Phrase say(names);
  const End& first = ends_.begin()->second;
  const auto isSame = [&](const auto& each) { return each.second.entry == first.entry; };
  const std::string committed =
      committed_ == Index{0} ? "" : say("; all is committed up to index %", committed_);
  if (std::ranges::all_of(ends_, isSame)) {
    if (first.index == Index{0}) return "All logs are empty";
    return say("All logs end in %%", first.entry,
               first.index == committed_ ? ", which is committed" : committed);
  }
  std::vector<std::string> each;
  each.reserve(ends_.size());
  for (const auto& [server, end] : ends_) {
    each.push_back(
        say("%'s log %", server, end.index == Index{0} ? "is empty" : "ends in " + end.entry));
  }
  return text::andList(each) + committed;
}

}  // namespace raft::trace
