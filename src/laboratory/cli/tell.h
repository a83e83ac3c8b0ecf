// Plays scenarios one after another, and prints them as stories, as JSON lines or in short.
#pragma once
#include <functional>
#include <string>
#include <vector>

#include "cli/play.h"

namespace raft::cli {

// Passes facts on, except those of an election that change nothing: a request that is repeated or
// meets a server that is down, and an answer that does not decide.
class WithoutAsides final : public trace::FactSink {
 public:
  explicit WithoutAsides(trace::FactSink& sink) : sink_(sink) {}
  void told(const trace::Fact& fact) override {
    if (!isAside(fact)) sink_.told(fact);
  }

 private:
  static bool isAside(const trace::Fact& fact) {
    if (const auto* asked = fact.as<trace::VotesRequested>()) return asked->again;
    if (const auto* vote = fact.as<VoteCounted>()) return vote->votes.size() < vote->need;
    const auto* lost = fact.as<trace::MessageLost>();
    return lost != nullptr && lost->why == trace::Lost::ReceiverDown &&
           std::holds_alternative<RequestVote::Request>(lost->envelope.message);
  }

  trace::FactSink& sink_;
};

// The scenario's title, or its path if it has none.
std::string titleOf(const Loaded& loaded);
// The outcome without the story.
std::string inShort(const Loaded& loaded, const Outcome& outcome, const Options& options);
// Prints each run in the form that `options` choose, then a summary. Returns the exit code.
// If `inPlaceOfStory` returns a text, that and the run's failures replace the story.
int playAll(const std::vector<Loaded>& scenarios, const Options& options,
            const std::function<void(const Loaded&, const Outcome&)>& afterEach = {},
            const std::function<std::string(const Loaded&)>& inPlaceOfStory = {});

}  // namespace raft::cli
