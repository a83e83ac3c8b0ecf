#include "explore/search.h"

#include <deque>
#include <new>

namespace raft::explore {
namespace {

// A queue of states, without an allocation for each.
class StateQueue {
 public:
  bool empty() const { return clusters_.empty(); }
  void push(const State& state) {
    clusters_.push_back(state.cluster);
    networks_.push_back(static_cast<Id>(state.network.size()));
    for (const Id message : state.network) networks_.push_back(message);
  }
  void pop(State& state) {
    state.cluster = takeFirst(clusters_);
    state.network.resize(takeFirst(networks_));
    for (Id& message : state.network) message = takeFirst(networks_);
  }
  std::uint64_t bytes() const {
    return clusters_.size() * sizeof(State::Cluster) + networks_.size() * sizeof(Id);
  }

 private:
  template <class T>
  static T takeFirst(std::deque<T>& queue) {
    const T first = queue.front();
    queue.pop_front();
    return first;
  }

  std::deque<State::Cluster> clusters_;
  std::deque<Id> networks_;  // each after its size
};

class Search {
 public:
  Search(const SearchOptions& options, Reductions reductions)
      : options_(options),
        model_(options.bounds, options.judges, reductions),
        result_{.reductions = reductions} {}

  // If an audit fails, the result has only the reductions that are left.
  Result run() try {
    add({.state = model_.initial()}, {});
    State state;
    Origin origin;
    const Model::Visit visit = [&](const Model::Successor& next) {
      ++result_.counts.transitions;
      if (!isFound_) add(next, origin);
      ++origin.successor;
    };
    for (std::uint64_t levelEnd = 1; !isFound_ && !queue_.empty();
         origin = {origin.parent + 1, 0}) {
      if (origin.parent == levelEnd) {
        levelEnd = origins_.size();
        ++result_.counts.depth;
      }
      if (origin.parent % statesBetweenChecks == 0 && mustStop()) break;
      queue_.pop(state);
      model_.eachSuccessor(state, visit);
      const Reductions sound = model_.audit();
      if (sound != result_.reductions && !isFound_) return {.reductions = sound};
    }
    if (isFound_) result_.path = pathToLast();
    return result_;
  } catch (const std::bad_alloc&) {
    return {Ending::MemoryLimit, result_.counts, result_.reductions};
  }

 private:
  static constexpr Id statesBetweenChecks = 256;
  static constexpr std::uint64_t maxStates = 4'000'000'000;  // an Id can number them

  // How a state was first reached. States are numbered in that order.
  struct Origin {
    Id parent = 0;
    Id successor = 0;  // the position among the parent's successors
  };

  void add(const Model::Successor& next, Origin origin) {
    if (!next.violated && !seen_.insert(model_.fingerprint(next.state))) return;
    ++result_.counts.states;
    origins_.push_back(origin);
    queue_.push(next.state);
    if (!next.violated && !isGoal(next.state)) return;
    isFound_ = true;
    result_.ending = next.violated ? Ending::Violation : Ending::Goal;
    result_.violated = next.violated;
  }

  bool isGoal(const State& state) {
    if (!options_.goal) return false;
    const auto [a, b, c] = state.cluster.hosts;
    return triedForGoal_.insert(hashWith(hashWith(hashOf(a), b), c)) &&
           options_.goal({&model_.server(a), &model_.server(b), &model_.server(c)});
  }

  bool mustStop() {
    Counts& counts = result_.counts;
    counts.bytes = seen_.bytes() + triedForGoal_.bytes() + queue_.bytes() + model_.bytes() +
                   origins_.size() * sizeof(Origin);
    if (options_.stop && options_.stop(counts)) result_.ending = Ending::Stopped;
    if (counts.bytes > options_.maxBytes || counts.states > maxStates) {
      result_.ending = Ending::MemoryLimit;
    }
    return result_.ending != Ending::Complete;
  }

  // Visited states are not kept, so this takes the same choices again.
  std::vector<Move> pathToLast() {
    std::deque<Origin> origins;
    for (std::size_t i = origins_.size() - 1; i != 0; i = origins_[i].parent) {
      origins.push_front(origins_[i]);
    }
    std::vector<Move> path;
    State state = model_.initial();
    for (const Origin& origin : origins) {
      Id place = 0;
      model_.eachSuccessor(State(state), [&](const Model::Successor& next) {
        if (place++ != origin.successor) return;
        path.push_back(model_.moveOf(*next.by));
        state = next.state;
      });
    }
    return path;
  }

  const SearchOptions& options_;
  Model model_;
  Result result_;
  FingerprintSet seen_ = {};
  FingerprintSet triedForGoal_ = {};  // many states have the same hosts
  StateQueue queue_ = {};
  std::deque<Origin> origins_ = {};
  bool isFound_ = false;  // the last state is a violation or the goal
};

}  // namespace

Result search(const SearchOptions& options) {
  Reductions reductions = options.reductions;
  for (;;) {
    Result result = Search(options, reductions).run();
    if (result.reductions == reductions) return result;
    reductions = result.reductions;
  }
}

}  // namespace raft::explore
