#include "torment/summary.h"

#include <format>

#include "serve/flags/subcommand.h"
#include "serve/json.h"
#include "text/text.h"

namespace raft::torment {
namespace {

FaultKinds kindsWithoutEffect(const Summary& summary) {
  FaultKinds kinds = summary.kinds;
  for (const auto& [kind, count] : summary.faults) {
    if (count.effective > 0) kinds.erase(kind);
  }
  return kinds;
}

Conclusion inconclusive(const std::string& why) {
  return {exitInconclusive, "? Inconclusive.", why};
}

double secondsIn(Duration time) { return std::chrono::duration<double>(time).count(); }

std::string sentenceAbout(const std::vector<Election>& withoutCause) {
  const Election& first = withoutCause.front();
  return std::format(
      "{} had no cause: no disruptive fault acted, and the machine was not overloaded. {} won the "
      "first, at {:.1f} s.",
      text::counted(withoutCause.size(), "election"), letterOf(first.winner),
      secondsIn(first.time));
}

std::string noteAbout(const ElectionTally& tally) {
  return std::format(
      "The run had {}, {} without a cause. It was calm for {:.1f} s, of which {:.1f} s were "
      "judged.",
      text::counted(tally.count, "election"), tally.withoutCause.size(), secondsIn(tally.calm),
      secondsIn(tally.judged));
}

Nemesis::Count countOf(FaultKind kind, const Summary& summary) {
  return summary.faults.contains(kind) ? summary.faults.at(kind) : Nemesis::Count();
}

std::string tableOf(const std::vector<Outcomes>& operations) {
  if (operations.empty()) return {};
  constexpr const char* row = "{:<24}{:>9}{:>10}{:>10}{:>9}\n";
  std::string lines = std::format(row, "operations", "done", "conflict", "not done", "unknown");
  for (const Outcomes& each : operations) {
    lines +=
        std::format(row, "  " + each.kind, each.done, each.conflict, each.notDone, each.unknown);
  }
  return lines;
}

const char* verdictOf(const Conclusion& conclusion) {
  switch (conclusion.exitCode) {
    case serve::exitSuccess: return "passed";
    case serve::exitFailure: return "failed";
    case exitInconclusive: return "inconclusive";
    default: return "interrupted";
  }
}

}  // namespace

Conclusion conclusionOf(const Summary& summary) {
  if (summary.failure) return {serve::exitFailure, "✗ Failed.", *summary.failure};
  if (summary.isInterrupted) return {serve::exitInterrupted, "Interrupted, without a verdict."};
  if (summary.inconclusiveReason) return inconclusive(*summary.inconclusiveReason);
  if (!summary.elections.withoutCause.empty()) {
    return {serve::exitFailure, "✗ Failed.", sentenceAbout(summary.elections.withoutCause)};
  }
  if (kindsWithoutEffect(summary) == summary.kinds) {
    return inconclusive("No fault took effect. Give a longer --time.");
  }
  if (!summary.hasEnoughOperations) {
    return inconclusive("Too few operations succeeded. Give a longer --time, or fewer --faults.");
  }
  return {serve::exitSuccess, "✓ Passed.",
          std::format("The histories of {} are linearizable. At the end, all {} members "
                      "are available, and have the same {}.",
                      text::counted(summary.objects, "object"), summary.members,
                      text::counted(summary.keys, "key"))};
}

std::string tablesOf(const Summary& summary) {
  constexpr const char* row = "{:<24}{:>9}{:>13}\n";
  std::string lines = std::format(row, "faults", "drawn", "took effect");
  for (const FaultKind kind : summary.kinds) {
    const Nemesis::Count count = countOf(kind, summary);
    lines += std::format(row, "  " + nameOf(kind), count.tried, count.effective);
  }
  return lines + "\n" + tableOf(summary.operations);
}

std::vector<std::string> notesOf(const Summary& summary) {
  const auto [begin, end] = summary.longestOutage;
  std::vector<std::string> notes = {
      std::format("{} had a result, and the members saved {}.",
                  text::counted(summary.answered, "operation"),
                  text::counted(summary.snapshots, "snapshot")),
      std::format("The longest time without service was {:.1f} s, from {:.1f} s on.",
                  secondsIn(end - begin), secondsIn(begin)),
      noteAbout(summary.elections),
      std::format("{} ended on time, and TIME was at most {:.1f} s behind.",
                  text::counted(summary.locks.locks, "lock"), secondsIn(summary.locks.maxLag)),
      std::format("Consumers got {} from {}, and {} went with the lost replies of plain pops.",
                  text::counted(summary.queues.delivered, "job"),
                  text::counted(summary.queues.queues, "queue"), summary.queues.lostWithReplies),
      std::format("Subscribers got {}.", text::counted(summary.messages, "message")),
      std::format("A caching client got {}.", text::counted(summary.invalidations, "invalidation")),
      std::format("The cache had {}, and lost {} to eviction.",
                  text::counted(summary.cache.hits, "hit"),
                  text::counted(summary.cache.evicted, "key"))};
  if (const FaultKinds missed = kindsWithoutEffect(summary); !missed.empty()) {
    notes.push_back("Faults that never took effect: " + text::andList(namesOf(missed)) + ".");
  }
  notes.insert(notes.end(), summary.leftOut.begin(), summary.leftOut.end());
  return notes;
}

serve::Json jsonOf(const Summary& summary) {
  auto faults = serve::Json::array();
  for (const FaultKind kind : summary.kinds) {
    const Nemesis::Count count = countOf(kind, summary);
    faults.push_back(
        {{"kind", nameOf(kind)}, {"drawn", count.tried}, {"tookEffect", count.effective}});
  }
  auto operations = serve::Json::array();
  for (const Outcomes& each : summary.operations) {
    operations.push_back({{"kind", each.kind},
                          {"done", each.done},
                          {"conflict", each.conflict},
                          {"notDone", each.notDone},
                          {"unknown", each.unknown}});
  }
  const Conclusion conclusion = conclusionOf(summary);
  const auto [begin, end] = summary.longestOutage;
  return {{"verdict", verdictOf(conclusion)},
          {"sentence", conclusion.text()},
          {"faults", faults},
          {"leftOut", summary.leftOut},
          {"operations", operations},
          {"objects", summary.objects},
          {"snapshots", summary.snapshots},
          {"longestOutage", {{"begin", begin.count()}, {"end", end.count()}}},
          {"elections",
           {{"count", summary.elections.count},
            {"withoutCause", summary.elections.withoutCause.size()},
            {"calm", summary.elections.calm.count()},
            {"judged", summary.elections.judged.count()}}},
          {"locks", summary.locks.locks},
          {"maxTimeLag", summary.locks.maxLag.count()},
          {"jobs",
           {{"delivered", summary.queues.delivered},
            {"lostWithReplies", summary.queues.lostWithReplies}}},
          {"messages", summary.messages},
          {"invalidations", summary.invalidations},
          {"cache", {{"hits", summary.cache.hits}, {"evicted", summary.cache.evicted}}}};
}

}  // namespace raft::torment
