#include "redis/commands/sampling.h"

#include <algorithm>
#include <ranges>
#include <set>

#include "redis/commands/hashes.h"
#include "redis/keyspace/hashed.h"
#include "redis/keyspace/sorted_set.h"

namespace raft::redis {
namespace {

// The members that one call may repeat: as many as the work of a transaction allows.
constexpr std::uint64_t maxRepeatedMembers = maxWork / workPerLookup;

struct Sample {
  std::uint64_t count = 0;
  bool mayRepeat = false;
  bool hasValues = false;
};

Parsed<Sample> parseSample(Args words, std::string_view valuesOption) {
  if (valuesOption.empty() && words.size() > 1) return std::unexpected(syntaxError);
  const std::optional<std::int64_t> count = parseInteger(words[0]);
  if (!count) return std::unexpected(notAnInteger);
  if (*count == INT64_MIN) return std::unexpected(notNegatable);
  const Sample sample = {.count = static_cast<std::uint64_t>(std::abs(*count)),
                         .mayRepeat = (*count < 0),
                         .hasValues = words.size() > 1};
  if (words.size() > 2 || (sample.hasValues && !equalsIgnoreCase(words[1], valuesOption))) {
    return std::unexpected(syntaxError);
  }
  if (sample.hasValues && sample.count > INT64_MAX / 2)
    return std::unexpected("ERR value is out of range");
  return sample;
}

// The elements among which a command draws.
struct Candidates {
  Element at(std::uint64_t index) const {
    return byHash.empty() ? elements.at(first + index) : byHash[index];
  }

  Elements elements = {};
  std::uint64_t first = 0;
  std::uint64_t names = 0;
  // Before version 7, it also counts the deadlines of fields named by up to two zero bytes.
  std::uint64_t drawn = names;
  std::vector<Element> byHash = {};  // stands for the first half of a folded sorted set
};

std::vector<Element> sortedByHash(const Elements& set) {
  std::vector<Element> members;
  std::vector<std::pair<std::uint32_t, std::uint32_t>> places;  // each with its hash first
  set.visit([&](const Element& member) {
    places.emplace_back(hashed::hashOf(member), members.size());
    members.push_back(member);
    return true;
  });
  std::ranges::sort(places, [&](auto one, auto other) {
    if (one.first != other.first) return one.first < other.first;
    return hashed::nameOf(members[one.second]) < hashed::nameOf(members[other.second]);
  });
  return places | std::views::transform([&](auto place) { return members[place.second]; }) |
         std::ranges::to<std::vector>();
}

std::vector<std::uint64_t> drawAmong(Random& random, std::uint64_t size, const Sample& sample) {
  if (!sample.mayRepeat || size == 0)
    return sampleIndexes(random, size, std::min(sample.count, size));
  std::vector<std::uint64_t> indexes(sample.count);
  for (std::uint64_t& index : indexes) index = random.below(size);
  return indexes;
}

// A draw that has met only names is stored data. Any other gave no reply, and is repeated.
std::vector<std::uint64_t> drawNames(RequestState& request, const Candidates& elements,
                                     const Sample& sample) {
  const std::uint64_t names = elements.names;
  auto indexes = drawAmong(request.random, elements.drawn, sample);
  if (std::ranges::all_of(indexes, [&](std::uint64_t it) { return it < names; })) return indexes;
  return drawAmong(request.random, names, sample);
}

void replyWithSample(const ReadCall& call, const Candidates& elements, const Sample& sample,
                     const RandomMembers& kind) {
  const std::uint64_t size = elements.drawn;
  const std::uint64_t count =
      sample.mayRepeat && size > 0 ? sample.count : std::min(sample.count, size);
  if (sample.mayRepeat && count > maxRepeatedMembers) {
    call.request.notePassed(PassedLimit::Work);
    return call.reply.error("ERR value is out of range: ask for at most " +
                            std::to_string(maxRepeatedMembers) + " members that may repeat");
  }
  if (!call.request.spend(workPerLookup * count, call.reply)) return;
  const std::vector<std::uint64_t> indexes = drawNames(call.request, elements, sample);
  const bool hasPairs = sample.hasValues && call.reply.protocol() == Protocol::Resp3;
  call.reply.array(sample.hasValues && !hasPairs ? 2 * indexes.size() : indexes.size());
  for (const std::uint64_t index : indexes) {
    const Element element = elements.at(index);
    if (hasPairs) call.reply.array(2);
    call.reply.bulk(hashed::nameOf(element));
    if (sample.hasValues) kind.writeValue(call.reply, element);
  }
}

// If it returns nothing, it has replied with an error.
std::optional<Elements> findMembers(const ReadCall& call, ValueType type) {
  if (type == ValueType::Hash) {
    const std::optional<fields::Live> hash = hashes::findFields(call);
    return hash ? hashes::withoutExpired(call, *hash) : std::nullopt;
  }
  const Elements* elements = call.findElements(call.args[1], type);
  return elements != nullptr ? std::optional(*elements) : std::nullopt;
}

Candidates candidatesOf(const Elements& elements, ValueType type, MachineVersion version) {
  const bool isSorted = type == ValueType::SortedSet;
  if (isSorted && samplesByRank(version))
    return {elements, sorted_set::firstRankAt(elements), sorted_set::sizeOf(elements)};
  if (isSorted && sorted_set::firstRankAt(elements) == 0)
    return {.elements = elements, .names = elements.size(), .byHash = sortedByHash(elements)};
  Candidates candidates = {elements, 0, fields::count(elements)};
  if (version.value < 7)
    candidates.drawn = elements.countBelow(hashed::lowestKey(hashed::maxHash + 1));
  return candidates;
}

}  // namespace

// Robert Floyd's algorithm.
std::vector<std::uint64_t> sampleIndexes(Random& random, std::uint64_t size, std::uint64_t count) {
  std::set<std::uint64_t> chosen;
  for (std::uint64_t last = size - count; last < size; ++last) {
    if (!chosen.insert(random.below(last + 1)).second) chosen.insert(chosen.end(), last);
  }
  return {chosen.begin(), chosen.end()};
}

void replyWithRandomMembers(const ReadCall& call, const RandomMembers& kind) {
  const bool hasCount = call.args.size() > 2;
  const auto sample = hasCount ? parseSample(call.args.subspan(2), kind.valuesOption) : Sample();
  if (!sample) return call.reply.error(sample.error());
  const std::optional<Elements> elements = findMembers(call, kind.type);
  if (!elements) return;
  const Candidates candidates = candidatesOf(*elements, kind.type, call.request.version);
  if (hasCount) return replyWithSample(call, candidates, *sample, kind);
  if (elements->empty()) return call.reply.null();
  const std::uint64_t index =
      drawNames(call.request, candidates, {.count = 1, .mayRepeat = true})[0];
  call.reply.bulk(hashed::nameOf(candidates.at(index)));
}

std::uint64_t bytesOfRandomMembers(Args args, const Keyspace& keys) {
  const auto sample = args.size() > 2 ? parseSample(args.subspan(2, 1), {}) : Sample();
  if (!sample) return 0;
  const Item* item = keys.find(args[1]);
  const std::uint64_t expired =
      item != nullptr && item->hasFieldDeadlines() ? fields::Live(item, keys.now()).expired() : 0;
  return (expired + std::min(sample->count, maxRepeatedMembers)) *
         (workPerLookup + bytesOfElements(keys, args[1], 1));
}

}  // namespace raft::redis
