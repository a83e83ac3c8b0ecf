// Each function is a table: the first line that applies decides.
#include "node/state/store_start.h"

#include <format>

namespace raft::node {

namespace store_start {
namespace {

using enum StoreVerdict::Action;
using StoreMark = StoreFacts::Mark;

StoreVerdict staleDirectory(const StoreFacts& it) {
  return {Refuse, std::format("has entry {}, which the log lacks. So this data directory is a "
                              "stale copy. Put the right one back, or replace the member.",
                              it.markIndex)};
}

StoreVerdict lostSync(const StoreFacts& it) {
  return {Refuse,
          std::format("lacks the entries up to {}, which it had synced, and the data directory has "
                      "no copy. Put the right store back, or replace the member.",
                      it.snapshotIndex)};
}

StoreVerdict cannotFound(const OptionNames& names) {
  return {
      Refuse,
      std::format("has data of its own. To make that the first state of a new cluster, start this "
                  "member once with a new data directory and only its own address in {}, and from "
                  "then on with {}. To join a cluster, move the store away. Its data is untouched.",
                  names.cluster, names.bootstrap)};
}

constexpr const char* otherData =
    "has data of its own, which would be overwritten. To make that the first state of a new "
    "cluster, start with a new data directory. Otherwise move the store away. Its data is "
    "untouched.";
constexpr const char* otherDirectory =
    "belongs to another data directory. Start the member with that directory, or move the store "
    "away.";
constexpr const char* otherSeed =
    "is not the one that this member began with. Put that back, or replace the member. Its data is "
    "untouched.";

// A store gets only entries that the log has synced, and a committed one never leaves the log.
StoreVerdict withSnapshot(const StoreFacts& it) {
  const bool isWhole = it.snapshot == StoreFacts::Snapshot::Whole;
  if (it.mark == StoreMark::Beyond) return staleDirectory(it);
  if (it.mark == StoreMark::InLog) return {it.mustRewrite && isWhole ? Load : Resume};
  if (!isWhole) return lostSync(it);
  if (!it.keepsState || it.mark == StoreMark::Behind || it.hasData == false) return {Load};
  if (it.isFirst || it.equalsSnapshot()) return {Load};
  if (it.hasData == true && !it.mayHaveUnmarkedLoad) return {Refuse, otherData};
  return {CopyAndLoad};
}

StoreVerdict withMarkAlone(const StoreFacts& it) {
  if (it.newFounders != 0 && it.hasFoundersMark) return {Found};  // it has crashed in that
  if (it.mark == StoreMark::Beyond) return staleDirectory(it);
  if (it.mark == StoreMark::Foreign) return {Refuse, otherDirectory};
  return {Resume};
}

StoreVerdict withNeither(const StoreFacts& it, const OptionNames& names) {
  if (!it.keepsState) return {Begin};
  if (it.hasEntries && it.isSeeded && it.knowsFirst && !it.isFirst) return {Refuse, otherSeed};
  if (it.hasData == false || (it.isRecovery && it.isFirst)) return {Begin};
  if (it.isRecovery && it.hasData == true) return {Refuse, otherData};
  if (it.isRecovery) return {CopyAndBegin};
  // If the class cannot tell, a snapshot of an empty store does no harm to an only founder.
  if (!it.hasData.has_value()) return {it.newFounders == 1 && it.savesBytes() ? Found : Begin};
  if (it.newFounders == 1 || (it.newFounders != 0 && it.listsFounders)) return {Found};
  // The data may be what all members begin with (founder_check.h). hasData() names no type of
  // ours, so only sync() proves that the class was written for that hook.
  if (it.syncs) return cannotFound(names);
  if (!it.hasEntries || (it.knowsFirst ? it.isFirst : it.mayHaveUnmarkedLoad)) return {Begin};
  return cannotFound(names);
}

}  // namespace
}  // namespace store_start

StoreVerdict judgeStore(const StoreFacts& facts, const OptionNames& names) {
  if (facts.snapshot != StoreFacts::Snapshot::None) return store_start::withSnapshot(facts);
  if (facts.mark != StoreFacts::Mark::None) return store_start::withMarkAlone(facts);
  return store_start::withNeither(facts, names);
}

}  // namespace raft::node
