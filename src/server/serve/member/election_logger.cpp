#include "serve/member/election_logger.h"

#include <cctype>
#include <set>
#include <utility>
#include <vector>

#include "serve/member/log.h"
#include "trace/sentence.h"
#include "trace/step_facts.h"

namespace raft::serve {
namespace {

// For a fact of the core, or of trace/. The reason of BecameCandidate sums up the pre-votes.
bool isWorthLogging(const auto& fact) {
  return fact.template is<ElectionTimedOut, PreVoteRefused, BecameCandidate, VoteGranted,
                          VoteRefused, BecameLeader, LeaderHeard, BecameFollower, SteppedDown,
                          TransferBegun, TransferGivenUp, EntriesTruncated>();
}

// Equal for all repetitions of one attempt: the kind of the fact, and whom or what it is about.
using DeduplicationKey = std::pair<std::string_view, std::uint64_t>;

DeduplicationKey deduplicationKey(const trace::Fact& fact) {
  std::uint64_t about = 0;
  if (const auto* it = fact.as<ElectionTimedOut>()) about = it->preVoted ? 1 : 0;
  if (const auto* it = fact.as<PreVoteRefused>()) about = it->candidate.value;
  if (const auto* it = fact.as<VoteGranted>()) about = it->candidate.value;
  if (const auto* it = fact.as<VoteRefused>()) about = it->candidate.value;
  if (const auto* it = fact.as<TransferBegun>()) about = it->to.value;
  if (const auto* it = fact.as<TransferGivenUp>()) about = it->to.value;
  if (const auto* it = fact.as<EntriesTruncated>()) about = it->first.value;
  return {trace::kindName(fact), about};
}

std::string capitalized(std::string text) {
  text[0] = static_cast<char>(std::toupper(text[0]));
  return text;
}

class ElectionLogger final : public StepListener {
 public:
  void started(Time now, const raft::Server& server) override {
    known_ = {.timerSet = now};
    known_.remember(server);
    writeLog(logEntryOf(trace::Fact{.time = now,
                                    .server = server.id,
                                    .term = server.currentTerm,
                                    .what = trace::Started{.again = server.currentTerm != Term{0},
                                                           .votedFor = server.votedFor,
                                                           .lastIndex = server.log.lastIndex(),
                                                           .lastTerm = server.log.lastTerm()}}));
  }

  // Nearly all steps have nothing to report, and cost only this loop.
  void stepped(Time now, const Input& input, const Effects& effects,
               const raft::Server& after) override {
    if (after.currentTerm != known_.term) reported_.clear();
    const ElectionTimerSet* timer = nullptr;
    for (const Fact& fact : effects.facts) {
      if (const auto* it = fact.as<ElectionTimerSet>()) timer = it;
      const bool isHint = timer && !timer->down.empty();
      if (isHint || isWorthLogging(fact)) return reportStep({now, input, effects, after});
    }
    if (timer) known_.remember(now, *timer);
    known_.remember(after);
  }

 private:
  void reportStep(const trace::Step& step) {
    for (const trace::Fact& fact : trace::factsOf(step, memberNames(), known_)) {
      if (fact.is<LeaderHeard>()) reported_.clear();
      const bool isHint = fact.is<trace::Said>();
      if ((isHint || isWorthLogging(fact)) && reported_.insert(deduplicationKey(fact)).second)
        writeLog(logEntryOf(fact));
    }
  }

  trace::Remembered known_;
  // Keys reported since the last new term or leader. Without a majority, pre-votes keep the term
  // from rising.
  std::set<DeduplicationKey> reported_;
};

}  // namespace

const trace::Names& memberNames() {
  static const trace::Names names = [] {
    std::vector<std::string> all;
    while (all.size() < ServerSet::maxServers) {
      all.push_back("member " + std::to_string(all.size() + 1));
    }
    return trace::Names(std::move(all), true);
  }();
  return names;
}

LogEntry logEntryOf(const trace::Fact& fact) {
  const bool changesRole =
      fact.is<trace::Started, BecameCandidate, BecameLeader, BecameFollower, SteppedDown>();
  // "started" is the name of the runtime's event.
  const std::string_view name = fact.is<trace::Started>() ? "becameFollower"
                                : fact.is<trace::Said>()  ? "leaderSuspected"
                                                          : kindName(fact);
  return {.kind = changesRole ? "role" : "election",
          .event = std::string(name),
          .message = capitalized(trace::sentence(fact, memberNames())) + ".",
          .headline = capitalized(trace::deed(fact, memberNames())),
          .reason = fact.reason};
}

std::shared_ptr<StepListener> makeElectionLogger() { return std::make_shared<ElectionLogger>(); }

}  // namespace raft::serve
