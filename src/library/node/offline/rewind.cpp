#include "node/offline/rewind.h"

#include <algorithm>
#include <format>
#include <ranges>
#include <utility>

#include "node/state/snapshot_stream.h"
#include "node/storage/restore_points.h"
#include "node/words.h"
#include "raft/wire.h"
#include "wal/log_replay.h"
#include "wal/survey.h"

namespace raft::node {

namespace {

std::optional<Duration> timeSetBy(const Entry& entry) {
  if (entry.type != EntryType::Command) return std::nullopt;
  const auto stamp = wire::valueOf<machine::StampedPayload>(entry.command.bytes());
  const auto payload = stamp ? wire::valueOf<machine::Payload>(stamp->payload) : std::nullopt;
  const auto* set = payload ? std::get_if<machine::SetTime>(&*payload) : nullptr;
  return set ? std::optional(Duration(static_cast<Duration::rep>(set->time))) : std::nullopt;
}

class Rewinder {
 public:
  Rewinder(wal::Folder& folder, machine::Machine& machine, const RewindTarget& target,
           const std::function<void(Index)>& onApplied)
      : folder_(folder), state_(machine), target_(target), onApplied_(onApplied) {}

  wal::Result<Rewound> run(const RosterFile& member) {
    const auto present = readPresentLog(member.roster.self.identity);
    if (!present) return std::unexpected(present.error());
    const Index end = present->log.lastIndex();
    if (target_.index > end && !present->stoppedAt)
      return refusal(std::format(" ends at entry {}.", end));
    findTimeSet(present->log, end);
    wal::Result<> result = loadSnapshot(present->committed);
    while (result && !isDone() && last_ < generations_.back().base.index) result = applyRetired();
    if (result) result = apply(*present, end);
    if (!result) return std::unexpected(result.error());
    if (!isDone() && (present->stoppedAt || last_ < end)) return gapIn(*present);
    if (last_ == Index{0}) return refusal(" has no entries.");
    return Rewound{member, last_, state_.time(), present->committed, end};
  }

 private:
  bool isDone() const { return isAtTime_ || target_.index == last_; }
  bool isTooLate(Index index, Duration time) const {
    return index > timeSet_ && time > target_.time;
  }

  const wal::Generation& generationAfter(Index index) const {
    const wal::Generation* generation = wal::generationAfter(generations_, index);
    RAFT_ASSERT(generation != nullptr, "a log leads on from each restore point");
    return *generation;
  }

  std::unexpected<wal::Error> refusal(const std::string& why) const {
    return std::unexpected(wal::Error(wal::Error::Code::Refused, folder_.pathOf("") + why));
  }

  std::unexpected<wal::Error> gapIn(const wal::GenerationLog& read) const {
    const std::string advice =
        std::format("Use another member's directory{}.",
                    last_ == Index{0} ? "" : std::format(", or choose an entry up to {}", last_));
    if (read.stoppedAt) return std::unexpected(read.stoppedAt->followedBy(advice));
    return refusal(
        std::format(" lacks entry {}, which a later snapshot includes. {}", last_ + 1, advice));
  }

  wal::Result<wal::GenerationLog> readPresentLog(std::uint64_t identity) {
    const auto headers = wal::readHeaders(folder_, identity);
    auto generations = wal::listGenerations(folder_, identity);
    if (!generations) return std::unexpected(generations.error());
    generations_ = std::move(*generations);
    std::optional<wal::Error> lost = whyNotNewest(headers);
    if (lost && (generations_.empty() || !lost->isDamage())) return std::unexpected(*lost);
    auto read = wal::readGeneration(folder_, generations_.back(), {});
    if (read && read->stoppedAt && isGrowing(*read, identity)) read->stoppedAt.reset();
    if (read && lost) read->stoppedAt = std::move(lost);
    return read;
  }

  // A retired log must not pass for the present one.
  std::optional<wal::Error> whyNotNewest(
      const wal::Result<std::vector<wal::SegmentHeader>>& headers) const {
    if (!headers) return headers.error();
    if (headers->empty()) return wal::missingLog(folder_).error();
    const wal::SegmentHeader& first = headers->front();
    if (!generations_.empty() && generations_.back().firstSegment() >= first.number) return {};
    return wal::damage(folder_.pathOf(first.name()), wal::SegmentHeader::bytes,
                       "its checkpoint is broken or cut")
        .error();
  }

  // A record that is being written looks like damage, but only for a moment.
  bool isGrowing(const wal::GenerationLog& first, std::uint64_t identity) {
    const auto now = wal::listGenerations(folder_, identity, generations_);
    if (!now) return false;
    const auto same =
        std::ranges::find(*now, generations_.back().firstSegment(), &wal::Generation::firstSegment);
    if (same == now->end()) return false;
    const auto second = wal::readGeneration(folder_, *same, {});
    return first.stoppedAt && first.stoppedAt->code == wal::Error::Code::Damaged && second &&
           (!second->stoppedAt || second->log.lastIndex() > first.log.lastIndex());
  }

  // The times before a SetTime may be far ahead. Such an entry is never evicted.
  void findTimeSet(const Log& log, Index end) {
    for (Index index = std::max(log.baseIndex(), timeSet_) + 1; index <= end; ++index) {
      if (const auto time = timeSetBy(log[index]); time && *time <= target_.time) timeSet_ = index;
    }
  }

  wal::Result<> findTimeSet(std::span<const RestorePoint> points) {
    for (std::size_t i = 1; i < points.size(); ++i) {
      if (points[i - 1].time <= std::max(points[i].time, target_.time)) continue;
      const wal::Generation& generation = generationAfter(points[i - 1].snapshot);
      if (&generation == &generations_.back()) continue;  // run() has searched that one
      if (const auto read = readRetired(generation); !read) return std::unexpected(read.error());
    }
    return {};
  }

  // Its uncommitted entries may have been replaced, so a SetTime among them does not count.
  wal::Result<wal::GenerationLog> readRetired(const wal::Generation& generation) {
    auto read = wal::readGeneration(folder_, generation, std::next(&generation)->base);
    if (read) findTimeSet(read->log, read->committed);
    return read;
  }

  // The log may not continue a snapshot beyond `committed`: a fetched one replaces it.
  wal::Result<> loadSnapshot(Index committed) {
    const auto points = findRestorePoints(folder_, generations_);
    if (!points) return std::unexpected(points.error());
    if (wal::Result<> found = findTimeSet(*points); !found) return found;
    std::optional<wal::Error> damage;
    for (const RestorePoint& point : *points | std::views::reverse) {
      last_ = point.snapshot;
      if (last_ > std::min(committed, target_.index.value_or(committed))) continue;
      if (isTooLate(last_ + 1, point.time)) continue;
      if (last_ == Index{0}) return {};
      if (const wal::Result<> whole = wal::verifySnapshot(folder_, last_); !whole) {
        damage = whole.error();
        continue;
      }
      const auto loaded = readSnapshot(folder_, last_, state_);
      return loaded ? wal::Result<>() : std::unexpected(loaded.error());
    }
    if (damage) return std::unexpected(*damage);
    if (points->empty()) return refusal(" lacks a whole snapshot. Use another member's directory.");
    const auto tooEarly =
        std::chrono::ceil<std::chrono::seconds>(points->front().time - target_.time);
    return refusal(std::format(
        " does not reach back that far: its oldest state is that after entry {}{}. Try another "
        "member's directory, or a backup.",
        std::max(last_, Index{1}),
        tooEarly.count() > 0 ? std::format(", which is {} s later", tooEarly.count()) : ""));
  }

  wal::Result<> applyRetired() {
    const wal::Generation& generation = generationAfter(last_);
    const wal::EntryId next = std::next(&generation)->base;
    const auto read = readRetired(generation);
    if (!read) return std::unexpected(read.error());
    if (wal::Result<> applied = apply(*read, read->committed); !applied) return applied;
    return isDone() || last_ >= next.index ? wal::Result<>() : gapIn(*read);
  }

  wal::Result<> apply(const wal::GenerationLog& read, Index end) {
    wal::EntryReader reader(folder_, read.index);
    std::vector<std::string> replies;
    while (!isDone() && read.log.baseIndex() <= last_ && last_ < end) {
      const wal::Result<Entry> entry = reader.read(read.log, last_ + 1);
      if (!entry) return std::unexpected(entry.error());
      isAtTime_ = isTooLate(last_ + 1, timeOfEntry(*entry));
      if (isAtTime_) break;
      ++last_;
      if (entry->type != EntryType::Command) continue;
      const auto applied = state_.apply(last_, entry->command.bytes(), replies);
      if (applied.effect == machine::ReplicatedState::Effect::Unreadable)
        return refusal(std::format(
            ": {}", cannotApply(last_, applied.needs, state_.machine().knownVersion())));
      onApplied_(last_);
    }
    return {};
  }

  wal::Folder& folder_;
  machine::ReplicatedState state_;
  const RewindTarget& target_;
  const std::function<void(Index)>& onApplied_;
  std::vector<wal::Generation> generations_ = {};
  Index last_ = 0;     // that the state includes
  Index timeSet_ = 0;  // the last SetTime before the target
  bool isAtTime_ = false;
};

}  // namespace

wal::Result<Rewound> rewind(wal::Folder& folder, machine::Machine& machine,
                            const RewindTarget& target,
                            const std::function<void(Index)>& onApplied) {
  const auto file = readRosterFile(folder);
  if (!file) return std::unexpected(file.error());
  const std::optional<RosterFile>& member = *file;
  if (!member)
    return std::unexpected(std::format("{} is not a data directory.", folder.pathOf("")));
  if (member->marker == Marker::Recovery || member->marker == Marker::Restore)
    return std::unexpected(std::format(
        "{} has an unfinished recovery or restore. Finish that first.", folder.pathOf("")));
  return Rewinder(folder, machine, target, onApplied).run(*member);
}

}  // namespace raft::node
