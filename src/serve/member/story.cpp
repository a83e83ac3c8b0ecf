#include "serve/member/story.h"

#include <cctype>
#include <set>
#include <utility>
#include <vector>

#include "trace/sentence.h"
#include "trace/step_facts.h"

namespace raft::serve {
namespace {

const trace::Names& memberNames() {
  static const trace::Names names = [] {
    std::vector<std::string> all;
    while (all.size() < ServerSet::maxServers) {
      all.push_back("member " + std::to_string(all.size() + 1));
    }
    return trace::Names(std::move(all));
  }();
  return names;
}

// For a fact of the core, or of trace/. The reason of BecameCandidate sums up the pre-votes.
bool isWorthLogging(const auto& fact) {
  return fact.template is<ElectionTimedOut, PreVoteRefused, BecameCandidate, VoteGranted,
                          VoteRefused, BecameLeader, LeaderHeard, BecameFollower, SteppedDown,
                          TransferBegun, TransferGivenUp, EntriesTruncated>();
}

// A text that is equal for all repetitions of one attempt.
std::string deduplicationKey(trace::Fact fact) {
  if (const auto* timedOut = fact.as<ElectionTimedOut>()) {
    return timedOut->preVoted ? "no majority" : "no leader";
  }
  if (const auto* granted = fact.as<VoteGranted>()) fact.what = VoteGranted{granted->candidate};
  return trace::deed(fact, memberNames());
}

class StoryListener final : public StepListener {
 public:
  explicit StoryListener(std::function<void(const trace::Fact&)> report)
      : report_(std::move(report)) {}

  void started(Time now, const raft::Server& server) override {
    known_ = {.timerSet = now};
    known_.remember(server);
    report_({.time = now,
             .server = server.id,
             .term = server.currentTerm,
             .what = trace::Started{.again = server.currentTerm != Term{0},
                                    .votedFor = server.votedFor,
                                    .lastIndex = server.log.lastIndex(),
                                    .lastTerm = server.log.lastTerm()}});
  }

  // Nearly all steps have nothing to report, and cost only this loop.
  void stepped(Time now, const Input& input, const Effects& effects,
               const raft::Server& after) override {
    if (after.currentTerm != known_.term) reported_.clear();
    bool setsTimer = false;
    for (const Fact& fact : effects.facts) {
      if (isWorthLogging(fact)) return reportStep({now, input, effects, after});
      setsTimer = setsTimer || fact.is<ElectionTimerSet>();
    }
    if (setsTimer) known_.timerSet = now;
    known_.remember(after);
  }

 private:
  void reportStep(const trace::Step& step) {
    for (const trace::Fact& fact : trace::factsOf(step, memberNames(), known_)) {
      if (fact.is<LeaderHeard>()) reported_.clear();
      if (isWorthLogging(fact) && reported_.insert(deduplicationKey(fact)).second) report_(fact);
    }
  }

  const std::function<void(const trace::Fact&)> report_;
  trace::Remembered known_;
  // Keys reported since the last new term or leader. Without a majority, pre-votes keep the term from rising.
  std::set<std::string> reported_;
};

}  // namespace

std::shared_ptr<StepListener> listenForStory(std::function<void(const trace::Fact&)> report) {
  return std::make_shared<StoryListener>(std::move(report));
}

std::string storySentence(const trace::Fact& fact) {
  std::string sentence = trace::sentence(fact, memberNames()) + ".";
  sentence[0] = static_cast<char>(std::toupper(sentence[0]));
  return sentence;
}

std::string_view storyKind(const trace::Fact& fact) {
  const bool changesRole =
      fact.is<trace::Started, BecameCandidate, BecameLeader, BecameFollower, SteppedDown>();
  return changesRole ? "role" : "election";
}

}  // namespace raft::serve
