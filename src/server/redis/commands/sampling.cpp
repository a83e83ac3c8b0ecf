#include "redis/commands/sampling.h"

#include <algorithm>
#include <set>

#include "redis/commands/hashes.h"
#include "redis/keyspace/hashed.h"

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

// Before version 7, this also counts the deadlines of fields whose names are up to two zero bytes.
std::uint64_t countNames(const Elements& elements, MachineVersion version) {
  if (version.value >= 7) return fields::count(elements);
  return elements.countBelow(hashed::lowestKey(hashed::maxHash + 1));
}

std::vector<std::uint64_t> drawAmong(Random& random, std::uint64_t size, const Sample& sample) {
  if (!sample.mayRepeat || size == 0)
    return sampleIndexes(random, size, std::min(sample.count, size));
  std::vector<std::uint64_t> indexes(sample.count);
  for (std::uint64_t& index : indexes) index = random.below(size);
  return indexes;
}

// A draw that has met only names is stored data. Any other gave no reply, and is repeated.
std::vector<std::uint64_t> drawNames(RequestState& request, const Elements& elements,
                                     const Sample& sample) {
  const std::uint64_t names = fields::count(elements);
  auto indexes = drawAmong(request.random, countNames(elements, request.version), sample);
  if (std::ranges::all_of(indexes, [&](std::uint64_t it) { return it < names; })) return indexes;
  return drawAmong(request.random, names, sample);
}

void replyWithSample(const ReadCall& call, const Elements& elements, const Sample& sample,
                     const RandomMembers& kind) {
  const std::uint64_t size = countNames(elements, call.request.version);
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
    if (sample.hasValues) kind.writeValue(call.reply, element.value);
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
  if (hasCount) return replyWithSample(call, *elements, *sample, kind);
  if (elements->empty()) return call.reply.null();
  const std::uint64_t index =
      drawNames(call.request, *elements, {.count = 1, .mayRepeat = true})[0];
  call.reply.bulk(hashed::nameOf(elements->at(index)));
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
