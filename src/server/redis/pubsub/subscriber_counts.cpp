#include "redis/pubsub/subscriber_counts.h"

#include <algorithm>

#include "raft/little_endian.h"
#include "redis/commands/glob.h"
#include "redis/keyspace/snapshot.h"
#include "redis/limits.h"

namespace raft::redis::pubsub {
namespace counts {
namespace {

constexpr std::size_t memberBytes = 4;

std::uint64_t numberIn(std::string_view word) {
  return static_cast<std::uint64_t>(parseInteger(word).value_or(0));
}

std::string prefixOf(std::uint64_t member) {
  std::string prefix;
  appendLittleEndian<memberBytes>(prefix, member);
  return prefix;
}

// The index after the member's last key.
std::uint64_t endOf(const Elements& all, std::uint64_t member) {
  return all.countBelow(prefixOf(member) + '\xff');
}

bool isCounted(std::string_view key) {
  return key.starts_with(channelLetter) || key.starts_with(patternLetter) ||
         key.starts_with(shardChannelLetter);
}

// Visits the patterns whose literal beginning fits the channel, until `visit` returns false.
bool visitCandidates(const VisitKeys& visitKeys, std::string_view channel,
                     const Elements::Visitor& visit) {
  constexpr std::string_view wildcards = "*?[\\";
  std::string prefix(1, patternLetter);
  for (const char next :
       channel.substr(0, std::min(channel.find_first_of(wildcards), maxPatternPrefixBytes))) {
    const bool hasNone = visitKeys(prefix, [](Element) { return false; });
    if (hasNone) return true;
    if (!std::ranges::all_of(wildcards, [&](char each) { return visitKeys(prefix + each, visit); }))
      return false;
    prefix += next;
  }
  return visitKeys(prefix, visit);
}

}  // namespace
}  // namespace counts

bool countByPatterns(const VisitKeys& visitKeys, std::string_view channel, std::uint64_t& count,
                     std::uint64_t& steps) {
  bool hasSteps = true;
  counts::visitCandidates(visitKeys, channel, [&](Element pattern) {
    // As in Redis, only the empty pattern matches an empty name. It comes first.
    const std::optional<bool> isMatch =
        channel.empty() ? pattern.key.size() == 1
                        : globMatchesInSteps(pattern.key.text.substr(1), channel, steps);
    if (isMatch.value_or(false)) count += counts::numberIn(pattern.value);
    hasSteps = isMatch.has_value();
    return hasSteps && !channel.empty();
  });
  if (!hasSteps) count = std::max<std::uint64_t>(count, 1);
  return hasSteps;
}

void SubscriberCounts::apply(Args report) {
  const std::uint64_t member = counts::numberIn(report[2]);
  const std::string prefix = counts::prefixOf(member);
  const std::uint64_t begin = counts_.countBelow(prefix);
  const std::uint64_t end = counts::endOf(counts_, member);
  if (report[3] != "changes" && begin != end) counts_.erase(begin, end - begin);
  for (Args pair = report.subspan(4); pair.size() >= 2; pair = pair.subspan(2)) {
    if (!counts::isCounted(pair[0])) continue;
    const std::string key = prefix + std::string(pair[0]);
    pair[1].empty() ? counts_.remove(key) : counts_.put(key, pair[1]);
  }
}

std::set<std::uint32_t> SubscriberCounts::members() const {
  std::set<std::uint32_t> members;
  for (std::uint64_t index = 0; index < counts_.size();) {
    const std::uint64_t member = loadLittleEndian<counts::memberBytes>(counts_.at(index).key.text);
    members.insert(static_cast<std::uint32_t>(member));
    index = counts::endOf(counts_, member);
  }
  return members;
}

std::uint64_t SubscriberCounts::ofName(char letter, std::string_view name) const {
  std::uint64_t count = 0;
  for (const std::uint32_t member : members()) {
    const std::string key = (counts::prefixOf(member) + letter).append(name);
    count += counts::numberIn(counts_.find(key).value_or(""));
  }
  return count;
}

std::uint64_t SubscriberCounts::byPatterns(std::string_view channel, std::uint64_t& steps) const {
  std::uint64_t count = 0;
  for (const std::uint32_t member : members()) {
    const auto visitKeys = [&](const std::string& prefix, const Elements::Visitor& visit) {
      const std::string first = counts::prefixOf(member) + prefix;
      bool goesOn = true;
      counts_.visit(counts_.countBelow(first), counts_.size(), [&](Element each) {
        if (!each.key.text.starts_with(first)) return false;
        return goesOn = visit({each.key.text.substr(counts::memberBytes), each.value});
      });
      return goesOn;
    };
    if (!countByPatterns(visitKeys, channel, count, steps)) break;
  }
  return count;
}

void SubscriberCounts::save(SnapshotSink& sink) const {
  saveElements(sink, counts_);
  if (!counts_.isIntact()) sink.isCorrupt = true;
}

bool SubscriberCounts::load(SnapshotSource& source) {
  const auto isValid = [](Element each) {
    return each.key.text.size() > counts::memberBytes &&
           counts::isCounted(each.key.text.substr(counts::memberBytes));
  };
  return loadElements(source, counts_) && !empty() && keysAscend(counts_) && counts_.visit(isValid);
}

}  // namespace raft::redis::pubsub
