// judge() of judgement.h: searches a history, and then its other readings.
#include <algorithm>
#include <atomic>
#include <format>
#include <map>
#include <mutex>
#include <new>
#include <system_error>
#include <thread>
#include <utility>

#include "check/cores.h"
#include "check/judgement.h"

namespace raft::check {
namespace {

using linear::Operation;
using linear::Verdict;
using std::chrono::steady_clock;

// Checks all parts on all cores. Each thread has its share of `memory`.
void search(const JudgeOptions& options, std::uint64_t memory, steady_clock::time_point begin,
            const linear::ObjectTraits& traits, Judgement& out) {
  out.found.resize(out.parts.size());
  const std::uint64_t parts = out.parts.size();
  const std::uint64_t workers = std::clamp<std::uint64_t>(parts, 1, cores());
  std::atomic<std::uint64_t> next = 0;
  std::atomic<bool> decided = false;
  std::atomic<bool> outOfMemory = false;
  std::mutex telling;
  std::int64_t told = 0;  // seconds
  const auto tell = [&](steady_clock::duration spent) {
    const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(spent).count();
    const std::unique_lock lock(telling, std::try_to_lock);
    if (!lock || seconds <= told) return;
    told = seconds;
    options.onWait(std::format("{} of {} keys begun, {} s", std::min<std::uint64_t>(next, parts),
                               parts, seconds));
  };
  const auto stop = [&] {
    const auto spent = steady_clock::now() - begin;
    if (options.onWait) tell(spent);
    return options.interrupted() || decided || (options.timeout && spent >= *options.timeout);
  };
  const auto work = [&] {
    for (std::uint64_t i = next++; i < parts && !decided; i = next++) {
      try {
        const auto model = linear::modelOf(traits, out.parts[i], out.history.values);
        out.found[i] = linear::linearize(linear::intervalsOf(out.parts[i]), *model,
                                         {.bytes = memory / workers, .stop = stop});
      } catch (const std::bad_alloc&) {
        outOfMemory = true;
      }
      if (options.firstAlone && out.found[i].verdict == Verdict::NotLinearizable) decided = true;
    }
  };
  std::vector<std::jthread> threads;
  for (std::uint64_t i = 1; i < workers; ++i) {
    try {
      threads.emplace_back(work);
    } catch (const std::system_error&) {
      break;  // the system has no room for another thread, so the others do its work
    }
  }
  work();
  threads.clear();
  out.outOfMemory = outOfMemory;
  for (std::uint32_t i = 0; i < parts; ++i) {
    if (out.found[i].verdict == Verdict::NotLinearizable) out.violated.push_back(i);
  }
}

// Finds out whether a verdict holds in all readings of the history.
class Rereader {
 public:
  Rereader(JudgeOptions options, std::uint64_t memory, steady_clock::time_point begin,
           Judgement& out)
      : options_(std::move(options)), memory_(memory), begin_(begin), out_(out) {
    options_.firstAlone = true;
  }

  void settle() {
    // Each doubt doubles the number of searches.
    constexpr std::size_t mostReadable = 6;
    const bool passes = out_.violated.empty();
    std::vector<const Doubt*> doubts;
    for (const Doubt& doubt : history_.doubts.all) {
      const bool counts = doubt.hasReading() && (passes || doubt.kind == Doubt::Kind::Either);
      if (counts) doubts.push_back(&doubt);
      if ((passes && doubt.kind == Doubt::Kind::Open) || doubts.size() > mostReadable) {
        out_.refusal = doubt.refusal();
        return;
      }
    }
    if (passes && out_.unknown() != 0) return;
    for (std::uint32_t choice = 1; choice < 1u << doubts.size(); ++choice) {
      std::vector<const Doubt*> chosen;
      for (std::size_t i = 0; i < doubts.size(); ++i) {
        if ((choice >> i & 1) != 0) chosen.push_back(doubts[i]);
      }
      // The search has agreed without the last doubt, so that one makes any difference.
      if (!agrees(judged(chosen), *chosen.back())) return;
    }
  }

 private:
  Judgement judged(const std::vector<const Doubt*>& doubts) const {
    const std::vector<Operation> operations = inOtherReading(history_.operations, doubts);
    linear::ObjectTraits traits =
        linear::traitsOf(history_.traits.kind, operations, history_.values);
    traits.initial = history_.traits.initial;
    traits.nothingMayBeEmpty = history_.traits.nothingMayBeEmpty;
    Judgement other(history_);
    other.parts = linear::partsOf(operations);
    search(options_, memory_, begin_, traits, other);
    return other;
  }

  // If the other verdict differs, withdraws the first one.
  bool agrees(const Judgement& other, const Doubt& doubt) {
    const bool passes = out_.violated.empty();
    if (passes ? other.violated.empty() && other.unknown() == 0 : !other.violated.empty()) {
      return true;
    }
    if (passes && other.violated.empty() && giveUp(other)) return false;
    const Judgement& failed = passes ? other : out_;
    out_.refusal = failed.violated.empty() ? doubt.refusal()
                                           : doubt.refusal(failed.parts[failed.violated[0]][0].key);
    return false;
  }

  // A key is unknown if its other reading is. Returns false if the first reading has no such key.
  bool giveUp(const Judgement& other) {
    std::map<linear::ValueId, std::size_t> placeOfKey;
    for (std::size_t i = 0; i < out_.parts.size(); ++i) placeOfKey[out_.parts[i][0].key] = i;
    for (std::size_t i = 0; i < other.parts.size(); ++i) {
      const auto place = placeOfKey.find(other.parts[i][0].key);
      if (other.found[i].verdict != Verdict::Unknown || place == placeOfKey.end()) continue;
      out_.found[place->second] = other.found[i];
      out_.found[place->second].order.clear();
    }
    out_.outOfMemory = other.outOfMemory;
    return out_.unknown() != 0;
  }

  JudgeOptions options_;
  const std::uint64_t memory_;
  const steady_clock::time_point begin_;
  Judgement& out_;
  const History& history_ = out_.history;
};

}  // namespace

std::uint32_t Judgement::unknown() const {
  return static_cast<std::uint32_t>(
      std::ranges::count(found, Verdict::Unknown, &linear::Linearization::verdict));
}

Judgement judge(const History& history, const JudgeOptions& options) {
  Judgement out(history);
  out.parts = linear::partsOf(history.operations);
  const std::uint64_t memory = options.memory - std::min(options.memory, history.bytes());
  const auto begin = steady_clock::now();
  search(options, memory, begin, history.traits, out);
  if (!options.interrupted()) Rereader(options, memory, begin, out).settle();
  const auto isOpen = [](const Operation& its) { return its.outcome == linear::Outcome::Unknown; };
  if (!out.refusal && std::ranges::all_of(history.operations, isOpen)) {
    out.refusal = Mistake{{history.told.empty() ? 1 : history.told[0].callLine, 1},
                          "each operation failed or has an unknown outcome, so nothing is checked: "
                          "expected one that succeeded; did the clients reach the system?"};
  }
  out.interrupted = options.interrupted();
  if (out.interrupted || out.refusal || options.firstAlone) return out;
  // An explanation may take some time, even if the search had little.
  const auto end = steady_clock::now();
  const auto due = end + std::chrono::seconds(10) + (end - begin);
  const auto stop = [&] { return options.interrupted() || steady_clock::now() >= due; };
  try {
    out.culprit = linear::firstCulprit(history.traits, out.parts, out.found, history.values,
                                       {.bytes = memory, .stop = stop});
  } catch (const std::bad_alloc&) {
    out.outOfMemory = true;  // the verdict holds without its explanation
  }
  return out;
}

}  // namespace raft::check
