#include "scenario/answers/chronicle.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include "trace/phrase.h"

namespace raft::scenario {

void Chronicle::note(const trace::Fact& fact, const Before& before, const trace::Step* step,
                     const Causes& causes) {
  const auto told = [&] { return causes.briefly(fact, before.log, step); };
  noteFault(fact);
  noteSplit(fact);
  noteUncommitted(fact, before);
  if (fact.server == ServerId{0}) return;
  Past& past = servers_[fact.server];
  if (const auto* start = fact.as<trace::Started>(); start != nullptr && start->again) {
    past.role.push_back(sentenceOf(fact, names_));  // after its crash
    past.restarted = fact.time;
  }
  if (fact.is<BecameLeader, BecameCandidate, BecameFollower, SteppedDown, trace::Crashed>())
    past.role = told();
  if (fact.is<BecameCandidate, TermAdopted>()) {
    past.term = told();
    past.vote.clear();
  }
  if (endsLeadership(fact)) deposal_ = past.role;
  if (fact.is<trace::DiskLost>()) past.term = past.vote = told();
  if (fact.is<VoteGranted>() || (fact.is<VoteRefused>() && !step->after.votedFor))
    past.vote = told();
  if (fact.is<trace::ProposalAccepted>()) {
    for (Mishap& each : mishaps_) each.isSinceLastCommand = false;
  }
  if (const auto* cut = fact.as<EntriesTruncated>(); cut && cut->first > before.log.baseIndex())
    add({fact.server, before.log.from(cut->first), told()});
  if (fact.is<trace::ProposalRefused>()) {
    Log refused;
    for (const Command& command : std::get<raft::Propose>(step->input).commands)
      refused.append(Entry{.term = 0, .command = command});
    add({fact.server, refused.from(1), told()});
  }
}

void Chronicle::noteFault(const trace::Fact& fact) {
  using namespace trace;
  const auto set = [&](Fault fault, bool isInForce) {
    faults_.erase(fault);
    if (isInForce) faults_.emplace(fault, fact);
  };
  if (fact.is<Crashed, Paused, Started, Resumed>())
    set({Kind::Process, fact.server, 0}, fact.is<Crashed, Paused>());
  if (fact.is<DiskStalled, WritesFail, BitFlipped, DiskLost, DiskWorks>())
    set({Kind::Disk, fact.server, 0}, !fact.is<DiskWorks>());
  if (fact.is<Partitioned>()) set({Kind::Partition, 0, 0}, true);
  if (const auto* link = fact.as<LinkChanged>())
    set({Kind::Link, link->from, link->to}, !link->after.up);
  if (fact.is<Healed>())
    std::erase_if(faults_,
                  [](const auto& it) { return std::get<Kind>(it.first) >= Kind::Partition; });
}

void Chronicle::noteSplit(const trace::Fact& fact) {
  if (fact.is<BecameLeader>()) {
    won_ = std::max(won_, fact.term);
    outvoted_.erase(fact.term);
  }
  const auto* refusal = fact.as<VoteRefused>();
  if (refusal == nullptr || refusal->why != VoteRefusal::AlreadyVoted || fact.term <= won_) return;
  outvoted_[fact.term].insert(refusal->candidate);
  constexpr std::size_t maxTerms = 8;
  if (outvoted_.size() > maxTerms) outvoted_.erase(outvoted_.begin());
}

explain::Answer Chronicle::splitVote(Term since) const {
  for (const auto& [term, rivals] : outvoted_ | std::views::reverse) {
    if (term < since || rivals.size() < 2) continue;
    return {trace::Phrase(names_)(
        "In term %, the vote was split: % stood at once, and each server has one vote (§5.2).",
        term, rivals)};
  }
  return {};
}

void Chronicle::noteUncommitted(const trace::Fact& fact, const Before& before) {
  if (!endsLeadership(fact)) return;
  Index first = before.log.lastIndex() + 1;
  while (first > before.commitIndex + 1 && before.log.term(first - 1) == before.term)
    first = first - 1;
  const Entries entries = before.log.from(first);
  if (std::ranges::count(entries, EntryType::Command, &Entry::type) == 0) return;
  add({fact.server,
       entries,
       {trace::Phrase(names_)("% % at %, before it heard that a majority had %. So it had neither "
                              "committed nor acknowledged that.",
                              fact.server, fact.is<trace::Crashed>() ? "crashed" : "stepped down",
                              fact.time, trace::entriesInFull(first, entries))}});
}

void Chronicle::add(Mishap mishap) {
  constexpr std::size_t maxMishaps = 32;
  mishaps_.push_back(std::move(mishap));
  if (mishaps_.size() > maxMishaps) mishaps_.pop_front();
}

Chronicle::Past Chronicle::of(ServerId server) const {
  const auto found = servers_.find(server);
  return found == servers_.end() ? Past() : found->second;
}

explain::Answer Chronicle::faultsInForce() const {
  std::multimap<std::uint64_t, std::string> byStep;
  for (const auto& [fault, fact] : faults_) byStep.emplace(fact.step, sentenceOf(fact, names_));
  explain::Answer out;
  for (const auto& [step, sentence] : byStep) out.push_back(sentence);
  return out;
}

}  // namespace raft::scenario
