// The search of linearizability.h, which places operations one after another and removes them
// again.
//
// A *configuration* is the set of placed operations and their state. The *frontier* is the first
// response of an operation that is not placed. All operations that responded earlier are placed,
// and none that was called later. So the frontier and a bit for each operation in progress there
// describe the whole set, in a few words for a history of any length. The bit's place is the
// operation's *slot*. After the response, another operation can use the slot.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "linear/configuration_set.h"

namespace raft::linear {
namespace {

class Search {
 public:
  // `watched` is for statesAroundWatched().
  Search(const std::vector<Interval>& operations, Model& model, const Limits& limits,
         OperationId watched = never)
      : operations_(operations), model_(model), limits_(limits), watched_(watched) {
    order();
    seen_ = ConfigurationSet(key_.size(), limits.bytes);
  }

  // Finds an order, or finds that there is none.
  Linearization decide() {
    if (limits_.stop && limits_.stop()) return result(Verdict::Unknown, GaveUp::Stopped);
    if (!begin(false)) return result(Verdict::NotLinearizable);
    best_ = frontier_;
    Link cursor = next_[calls_];
    while (frontier_ < responses_.size()) {
      const GaveUp gaveUp = shouldGiveUp();
      if (gaveUp != GaveUp::No) return result(Verdict::Unknown, gaveUp);
      const OperationId operation = candidate(cursor);
      if (operation == never) {
        if (!backtrack(cursor)) return result(Verdict::NotLinearizable);
        continue;
      }
      cursor = next_[cursor];
      const StateId after = tryOut(operation);
      if (after == noState) continue;
      const std::uint64_t depth = stack_.size();
      if (place(operation, after, false)) {
        absorb(false);
        switch (note()) {
          case ConfigurationSet::Noted::New:
            best_ = std::max(best_, frontier_);
            cursor = next_[calls_];
            continue;
          case ConfigurationSet::Noted::OutOfMemory:
            return result(Verdict::Unknown, GaveUp::OutOfMemory);
          case ConfigurationSet::Noted::Known: break;
        }
      }
      takeBackTo(depth);
    }
    return result(Verdict::Linearizable);
  }

  // The states in which `watched`, whose response is unknown, can have taken effect, over all
  // orders of the other operations. None if there are too many orders.
  //
  // Depth first as above, but through all orders. A configuration *completes* if an order from
  // there places all operations with a response. This is known when the search leaves it.
  std::vector<StateId> statesAroundWatched() {
    constexpr std::uint64_t most = 50'000;
    std::map<std::vector<std::uint64_t>, bool> left;  // configurations, and whether they complete
    std::set<StateId> found;
    std::vector<Visit> visits;
    const auto arrive = [&](std::uint64_t depth) {
      key_[0] = std::uint64_t{frontier_} << 32 | state_;
      const Link cursor = left.contains(key_) ? pending_ : next_[calls_];
      visits.push_back({depth, cursor, key_, frontier_ == responses_.size()});
    };
    if (!begin(true)) return {};
    arrive(stack_.size());
    while (!visits.empty()) {
      if (shouldGiveUp() != GaveUp::No || left.size() > most) return {};
      Visit& visit = visits.back();
      const OperationId next = candidate(visit.cursor);
      if (next == never) {
        const Visit done = std::move(visit);
        visits.pop_back();
        if (left.emplace(done.key, done.completes).first->second && !visits.empty()) {
          const Frame& choice = stack_[done.depth];
          if (choice.operation == watched_) found.insert(choice.before);
          visits.back().completes = true;
        }
        takeBackTo(done.depth);
        continue;
      }
      visit.cursor = next_[visit.cursor];
      const StateId after = tryOut(next);
      if (after == noState) continue;
      const std::uint64_t depth = stack_.size();
      place(next, after, false);
      absorb(true);
      arrive(depth);
    }
    return {found.begin(), found.end()};
  }

 private:
  using Link = std::uint32_t;  // 2i: the call of operation i; 2i + 1: its response
  struct Frame {
    OperationId operation;
    std::uint32_t frontier;  // before this operation
    StateId before;
    bool forced;  // no need to try without it
  };
  struct Visit {
    std::uint64_t depth;  // of the choice that led here
    Link cursor;
    std::vector<std::uint64_t> key;
    bool completes;
  };

  bool responds(OperationId i) const { return operations_[i].response != never; }
  // Links all events in order of time, and gives slots to their operations.
  void order() {
    std::vector<std::pair<std::uint32_t, Link>> events;
    for (OperationId i = 0; i < operations_.size(); ++i) {
      const Interval& operation = operations_[i];
      onlyReads_[i] = i != watched_ && model_.onlyReads(i);
      if (operation.call == never || (!responds(i) && onlyReads_[i])) continue;
      events.emplace_back(operation.call, 2 * i);
      if (responds(i)) events.emplace_back(operation.response, 2 * i + 1);
    }
    std::sort(events.begin(), events.end());
    Link last = calls_;
    Link lastPending = pending_;
    std::vector<std::uint32_t> free;  // slots
    std::uint32_t slots = 0;
    for (const auto& [when, at] : events) {
      const OperationId operation = at / 2;
      Link& before = responds(operation) ? last : lastPending;
      next_[before] = at;
      previous_[at] = before;
      before = at;
      if (at % 2 == 1) {
        responses_.push_back(operation);
        free.push_back(slots_[operation]);
      } else if (free.empty()) {
        slots_[operation] = slots++;
      } else {
        slots_[operation] = free.back();
        free.pop_back();
      }
    }
    next_[last] = calls_;
    previous_[calls_] = last;
    next_[lastPending] = pending_;
    previous_[pending_] = lastPending;
    key_.assign(1 + (slots + 63) / 64, 0);
  }

  // Returns false if the model finds at once that there is no order.
  bool begin(bool readsAlone) {
    std::vector<Known> known(operations_.size());
    std::ranges::transform(operations_, known.begin(), [](const Interval& its) {
      if (its.call == never) return Known::Nothing;
      return its.response == never ? Known::Call : Known::CallAndResponse;
    });
    state_ = model_.initial();
    if (!model_.begins(known)) return false;
    absorb(readsAlone);
    return true;
  }

  void unlink(Link at) {
    next_[previous_[at]] = next_[at];
    previous_[next_[at]] = previous_[at];
  }
  void link(Link at) {
    next_[previous_[at]] = at;
    previous_[next_[at]] = at;
  }
  void flip(OperationId i) { key_[1 + slots_[i] / 64] ^= std::uint64_t{1} << (slots_[i] % 64); }

  bool place(OperationId operation, StateId after, bool forced) {
    const StateId before = state_;
    stack_.push_back({operation, frontier_, before, forced});
    unlink(2 * operation);
    if (responds(operation)) unlink(2 * operation + 1);
    placed_[operation] = 1;
    flip(operation);
    while (frontier_ < responses_.size() && placed_[responses_[frontier_]]) {
      flip(responses_[frontier_++]);
    }
    state_ = after;
    return model_.placed(operation, before, after);
  }

  void takeBack() {
    const Frame frame = stack_.back();
    stack_.pop_back();
    model_.takenBack(frame.operation, frame.before, state_);
    while (frontier_ > frame.frontier) flip(responses_[--frontier_]);
    flip(frame.operation);
    placed_[frame.operation] = 0;
    if (responds(frame.operation)) link(2 * frame.operation + 1);
    link(2 * frame.operation);
    state_ = frame.before;
  }

  void takeBackTo(std::uint64_t depth) {
    while (stack_.size() > depth) takeBack();
  }
  // Places all operations that do no harm, or only those that change nothing.
  void absorb(bool readsAlone) {
    // A placed operation may allow a read with an earlier call.
    for (bool changes = true; changes;) {
      changes = false;
      for (Link at = next_[calls_]; at != calls_ && at % 2 == 0;) {
        const Link before = previous_[at];
        const OperationId operation = at / 2;
        if (onlyReads_[operation] || (!readsAlone && model_.harmless(state_, operation))) {
          const StateId after = model_.step(state_, operation, true);
          changes = changes || (after != noState && after != state_);
          if (after != noState) place(operation, after, true);
        }
        at = placed_[operation] ? next_[before] : next_[at];
      }
    }
  }

  // Whether to try an interchangeable operation and not this one.
  bool isSecond(OperationId operation) const {
    const OperationId equal = operations_[operation].equal;
    if (equal == never || equal == watched_ || operation == watched_ || placed_[equal])
      return false;
    const std::uint32_t now = responds(operation) ? operations_[responses_[frontier_]].response
                                                  : operations_[operation].call;
    return responds(equal) == responds(operation) && operations_[equal].call < now;
  }
  // The state after an operation, if it is worth a try now.
  StateId tryOut(OperationId operation) {
    // If a read was possible, it has already been absorbed.
    if (onlyReads_[operation] || isSecond(operation)) return noState;
    const StateId after = model_.step(state_, operation, responds(operation));
    // Without a response it may have had no effect, so skip a useless one.
    const bool mayBeUseless = !responds(operation) && operation != watched_;
    return mayBeUseless && after == state_ ? noState : after;
  }

  // The operation at `cursor`, or the next one that can be placed. `never` if there is none.
  OperationId candidate(Link& cursor) const {
    if (cursor == calls_ || (cursor < calls_ && cursor % 2 == 1)) cursor = next_[pending_];
    if (cursor == pending_) return never;
    const OperationId operation = cursor / 2;
    if (responds(operation) || frontier_ == responses_.size()) return operation;
    const Interval& first = operations_[responses_[frontier_]];
    return operations_[operation].call < first.response ? operation : never;
  }
  // Undoes the last choice. Returns false if there is none. Sets `cursor` to the operation after
  // it.
  bool backtrack(Link& cursor) {
    while (!stack_.empty()) {
      const Frame frame = stack_.back();
      takeBack();
      if (frame.forced) continue;
      cursor = next_[2 * frame.operation];
      return true;
    }
    return false;
  }

  ConfigurationSet::Noted note() {
    key_[0] = std::uint64_t{frontier_} << 32 | model_.canonical(state_);
    return seen_.note(key_.data());
  }
  GaveUp shouldGiveUp() {
    if (++steps_ % 1024 != 0) return GaveUp::No;
    if (limits_.stop && limits_.stop()) return GaveUp::Stopped;
    const std::uint64_t others = bytes() - seen_.bytes();
    if (others > limits_.bytes) return GaveUp::OutOfMemory;
    seen_.limit(limits_.bytes - others);
    return GaveUp::No;
  }
  Linearization result(Verdict verdict, GaveUp gaveUp = GaveUp::No) const {
    Linearization out{.verdict = verdict,
                      .gaveUp = gaveUp,
                      .configurations = seen_.size(),
                      .steps = steps_,
                      .bytes = bytes(),
                      .responsesPlaced = best_};
    if (verdict != Verdict::Linearizable) return out;
    out.order.reserve(stack_.size());
    for (const Frame& frame : stack_) out.order.push_back(frame.operation);
    return out;
  }

  std::uint64_t bytes() const {
    return bytesOf(next_, previous_, responses_, slots_, placed_, onlyReads_, stack_) +
           seen_.bytes() + model_.bytes();
  }

  const std::vector<Interval>& operations_;
  Model& model_;
  const Limits& limits_;
  const OperationId watched_;
  // Before the first event: calls of operations with a response.
  const Link calls_ = static_cast<Link>(2 * operations_.size());
  const Link pending_ = calls_ + 1;  // before the first call without a response
  std::vector<Link> next_ = std::vector<Link>(pending_ + 1);
  std::vector<Link> previous_ = next_;
  std::vector<OperationId> responses_ = {};  // operations in the order of their responses
  std::vector<std::uint32_t> slots_ = std::vector<std::uint32_t>(operations_.size());
  std::vector<std::uint8_t> placed_ = std::vector<std::uint8_t>(operations_.size());
  std::vector<std::uint8_t> onlyReads_ = placed_;

  // The configuration: a word for the frontier and the state, then the bits of the slots.
  std::vector<std::uint64_t> key_ = {};
  std::uint32_t frontier_ = 0;  // of responses_
  StateId state_ = 0;
  std::vector<Frame> stack_ = {};
  ConfigurationSet seen_{1, 0};
  std::uint64_t steps_ = 0;
  std::uint32_t best_ = 0;
};

// The history up to the event `last`. Operations without a response by then have only a call.
std::vector<Interval> cutAfter(std::vector<Interval> operations, std::uint32_t last) {
  for (Interval& operation : operations) {
    if (operation.call > last) operation = {.call = never};
    if (operation.response > last) operation.response = never;
  }
  return operations;
}

}  // namespace

Linearization linearize(const std::vector<Interval>& operations, Model& model,
                        const Limits& limits) {
  // A Link has 32 bits.
  if (operations.size() >= std::uint64_t{1} << 30) return {.gaveUp = GaveUp::OutOfMemory};
  return Search(operations, model, limits).decide();
}

std::optional<Explanation> explain(const std::vector<Interval>& operations, Model& model,
                                   const Linearization& found, const Limits& limits) {
  if (found.verdict != Verdict::NotLinearizable) return std::nullopt;
  std::vector<std::pair<std::uint32_t, OperationId>> responses;
  for (OperationId i = 0; i < operations.size(); ++i) {
    const auto& [call, response, equal] = operations[i];
    if (call != never && response != never) responses.emplace_back(response, i);
  }
  std::ranges::sort(responses);
  const auto orderFirst = [&](std::uint64_t count) {
    return linearize(cutAfter(operations, responses[count - 1].first), model, limits);
  };
  // An order exists for `good` responses, and none for `bad`. Later operations may have hidden from
  // the search how far an order can go.
  std::uint64_t good = found.responsesPlaced;
  std::uint64_t bad = responses.size();
  Explanation out;
  bool bisects = false;  // until then in growing strides: it is mostly near
  for (std::uint64_t stride = 1; good + 1 < bad && out.exact; stride *= 2) {
    const std::uint64_t middle =
        bisects ? good + (bad - good) / 2 : std::min(good + stride, bad - 1);
    Linearization some = orderFirst(middle);
    out.exact = some.verdict != Verdict::Unknown;
    if (some.verdict == Verdict::NotLinearizable) {
      bad = middle;
      bisects = true;
    } else if (out.exact) {
      good = middle;
      out.order = std::move(some.order);
    }
  }
  out.culprit = responses[bad - 1].second;
  if (good > 0 && out.order.empty()) out.order = orderFirst(good).order;
  if (!out.exact) return out;
  // The culprit's call came before the previous operation's response, or comes directly after it.
  const std::vector<Interval> before = cutAfter(operations, responses[bad - 1].first - 1);
  out.possible = Search(before, model, limits, out.culprit).statesAroundWatched();
  return out;
}

}  // namespace raft::linear
