#include "scenario/answers/elections.h"

#include <algorithm>
#include <iterator>

#include "raft/server.h"
#include "scenario/answers/causes.h"

namespace raft::scenario {

Elections::Candidacy* Elections::find(Term term, ServerId candidate) {
  const auto found = terms_.find(term);
  if (found == terms_.end() || !found->second.contains(candidate)) return nullptr;
  return &found->second.at(candidate);
}

void Elections::note(const trace::Fact& fact, const trace::Step* step, const trace::Names& names) {
  constexpr std::size_t maxTerms = 200;
  const auto told = [&](Candidacy& its) {
    its.time = fact.time;
    return sentenceOf(fact, names);
  };
  if (fact.is<BecameCandidate>() && step) {
    const Configuration& used = step->after.configuration;
    terms_[fact.term][fact.server] = {used, fact.time, used.allVoters() & ServerSet{fact.server}};
    standing_[fact.server] = fact.term;
    if (terms_.size() > maxTerms) terms_.erase(std::next(terms_.begin(), maxTerms / 2));
  }
  if (Candidacy* own = find(standing_[fact.server], fact.server); own && own->end.empty()) {
    if (const auto* counted = fact.as<VoteCounted>()) own->votes = counted->votes;
    own->won = fact.is<BecameLeader>();
    if (own->won || fact.is<ElectionTimedOut, BecameFollower, SteppedDown, trace::Crashed>()) {
      own->end = told(*own);
    }
  }
  const auto* lost = fact.as<trace::MessageLost>();
  const bool isAnswer = step && fact.is<VoteGranted, VoteRefused>();
  const Envelope* sent = isAnswer ? std::get_if<Envelope>(&step->input) : nullptr;
  if (lost) sent = &lost->envelope;
  if (!sent) return;
  if (const auto* request = std::get_if<RequestVote::Request>(&sent->message)) {
    Candidacy* its = find(request->term, sent->from);
    if (!its || its->answered.contains(sent->to)) return;
    its->reasons[sent->to] = told(*its);
    if (isAnswer) its->answered.insert(sent->to);
  } else if (const auto* vote = std::get_if<RequestVote::Response>(&sent->message)) {
    Candidacy* its = find(vote->term, sent->to);
    if (its && vote->voteGranted) its->reasons[sent->from] = told(*its);
  }
}

void Elections::tell(ServerId candidate, const Candidacy& its, const trace::Phrase& say,
                     Loss& out) {
  const ServerSet voters = its.configuration.allVoters();
  const std::string need = its.configuration.isJoint() ? "a majority of each configuration"
                                                       : std::to_string(voters.size() / 2 + 1);
  out.tally.push_back(say("% has % of % votes, from %, and needs % (§5.2).", candidate,
                          its.votes.size(), voters.size(), its.votes, need));
  for (ServerId voter : voters - its.votes - ServerSet{candidate}) {
    const auto reason = its.reasons.find(voter);
    out.tally.push_back(reason == its.reasons.end() ? say("% has not answered %.", voter, candidate)
                                                    : reason->second);
  }
  out.tally.push_back(its.end.empty() ? say("% still waits for votes.", candidate) : its.end);
  out.time = std::max(out.time, its.time);
}

std::optional<Elections::Loss> Elections::lost(const ServerSet& candidates, bool first,
                                               const trace::Names& names) const {
  std::optional<Loss> out;
  for (const auto& [term, all] : terms_) {
    Loss loss{term, Time(0)};
    bool isWon = false;
    bool isOpen = false;
    for (const auto& [id, its] : all) {
      if (!candidates.empty() && !candidates.contains(id)) continue;
      isWon |= its.won;
      isOpen |= its.end.empty();
      tell(id, its, trace::Phrase(names), loss);
    }
    if (!isWon && !loss.tally.empty() && !(out && (first || isOpen))) out = std::move(loss);
  }
  return out;
}

}  // namespace raft::scenario
