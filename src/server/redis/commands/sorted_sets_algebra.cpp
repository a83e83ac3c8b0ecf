// The unions, intersections and differences of sorted sets. An input may also be a set, whose
// members then have the score 1.
#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <vector>

#include "redis/commands/doubles.h"
#include "redis/commands/groups.h"
#include "redis/commands/intersections.h"
#include "redis/commands/sorted_sets.h"
#include "redis/keyspace/hashed.h"

namespace raft::redis {
namespace zsets {
namespace {

enum class Operation : std::uint8_t { Union, Intersection, Difference };
enum class Output : std::uint8_t { Reply, Store, Count };
enum class Aggregate : std::uint8_t { Sum, Min, Max };

struct Input : Members {
  double weight = 1;
};

struct Combination {
  Operation operation = Operation::Union;
  std::vector<Input> inputs = {};
  Aggregate aggregate = Aggregate::Sum;
  bool hasScores = false;
  std::uint64_t limit = 0;  // counting stops here; 0: no limit
};

// A member's name in the inputs, after its hash. A large input has its members in that order.
using Name = std::pair<std::uint32_t, std::string_view>;
using Scores = std::map<Name, double>;

Name nameIn(const Element& element) { return {hashed::hashOf(element), hashed::nameOf(element)}; }

Parsed<Aggregate> parseAggregate(std::string_view word) {
  if (equalsIgnoreCase(word, "sum")) return Aggregate::Sum;
  if (equalsIgnoreCase(word, "min")) return Aggregate::Min;
  if (equalsIgnoreCase(word, "max")) return Aggregate::Max;
  return std::unexpected(syntaxError);
}

// Reads the first option. Returns the number of its words.
Parsed<std::size_t> parseOption(Args words, Output output, Combination& combination) {
  std::vector<Input>& inputs = combination.inputs;
  const bool combinesScores = combination.operation != Operation::Difference;
  if (combinesScores && words.size() > inputs.size() && equalsIgnoreCase(words[0], "weights")) {
    for (std::size_t i = 0; i < inputs.size(); ++i) {
      const std::optional<double> weight = parseDouble(words[1 + i]);
      if (!weight) return std::unexpected("ERR weight value is not a float");
      inputs[i].weight = *weight;
    }
    return 1 + inputs.size();
  }
  if (combinesScores && words.size() > 1 && equalsIgnoreCase(words[0], "aggregate")) {
    const auto aggregate = parseAggregate(words[1]);
    if (!aggregate) return std::unexpected(aggregate.error());
    combination.aggregate = *aggregate;
    return 2;
  }
  if (output != Output::Reply || !equalsIgnoreCase(words[0], "withscores")) {
    return std::unexpected(syntaxError);
  }
  combination.hasScores = true;
  return 1;
}

Parsed<Combination> withOptions(Combination combination, Args words, Output output) {
  if (output == Output::Count) {
    const auto limit = parseCardinalityLimit(words);
    if (!limit) return std::unexpected(limit.error());
    combination.limit = *limit;
    return combination;
  }
  while (!words.empty()) {
    const auto taken = parseOption(words, output, combination);
    if (!taken) return std::unexpected(taken.error());
    words = words.subspan(*taken);
  }
  return combination;
}

// If it returns nothing, it has replied with an error.
std::optional<Combination> parseCombination(const ReadCall& call, Operation operation,
                                            Output output) {
  const auto refuse = [&](std::string_view error) {
    call.reply.error(error);
    return std::nullopt;
  };
  const Args words = call.args.subspan(output == Output::Store ? 2 : 1);
  const std::optional<std::int64_t> keyCount = parseInteger(words[0]);
  if (!keyCount) return refuse(notAnInteger);
  if (*keyCount < 1) {
    return refuse("ERR at least 1 input key is needed for '" + lowerCase(call.args[0]) +
                  "' command");
  }
  if (*keyCount >= std::ssize(words)) return refuse(syntaxError);
  const Args keys = words.subspan(1, static_cast<std::size_t>(*keyCount));
  std::vector<Input> inputs;
  for (const std::string_view key : keys) {
    const Item* item = call.find(key);
    const bool isSet = item != nullptr && item->type() == ValueType::Set;
    if (!isSet && call.findElements(key, ValueType::SortedSet) == nullptr) return std::nullopt;
    inputs.push_back({Members::of(item)});
  }
  auto parsed = withOptions({operation, std::move(inputs)}, words.subspan(1 + keys.size()), output);
  if (!parsed) return refuse(parsed.error());
  return std::move(*parsed);
}

double zeroIfNan(double score) { return std::isnan(score) ? 0 : score; }

double weightedScore(const Input& input, double score) {
  // Some processors would fuse this with the sum that follows, and round differently.
  const volatile double product = input.weight * score;
  return product;
}

double aggregateScores(Aggregate aggregate, double soFar, double next) {
  if (aggregate == Aggregate::Sum) return zeroIfNan(soFar + next);
  return (aggregate == Aggregate::Min ? next < soFar : next > soFar) ? next : soFar;
}

void addMembers(Scores& scores, const Input& input, Aggregate aggregate) {
  input.elements->visit(0, input.size, [&](Element element) {
    const double score =
        zeroIfNan(weightedScore(input, input.isSorted ? sorted_set::scoreIn(element) : 1));
    const auto [place, isNew] = scores.try_emplace(nameIn(element), score);
    if (!isNew) place->second = aggregateScores(aggregate, place->second, score);
    return true;
  });
}

void keepCommon(Scores& scores, const Input& input, Aggregate aggregate) {
  for (auto place = scores.begin(); place != scores.end();) {
    const std::optional<double> value = input.scoreOf(place->first.second);
    if (value) {
      place->second = aggregateScores(aggregate, place->second, weightedScore(input, *value));
    }
    place = value ? std::next(place) : scores.erase(place);
  }
}

// Iterates over the smaller of the two sets.
void removeCommon(Scores& scores, const Input& input) {
  if (scores.size() <= input.size) {
    std::erase_if(scores, [&](const auto& one) { return input.scoreOf(one.first.second); });
    return;
  }
  input.elements->visit(0, input.size, [&](Element element) {
    scores.erase(nameIn(element));
    return true;
  });
}

// A key may be named many times, so each input is charged by itself. If it returns nothing, it has
// replied with an error.
std::optional<Scores> combineInputs(const ReadCall& call, Combination& combination) {
  auto& [operation, inputs, aggregate, hasScores, limit] = combination;
  // This is Redis's order, which decides how a sum is rounded.
  if (operation != Operation::Difference) std::ranges::stable_sort(inputs, {}, &Input::size);
  // sortedEntries() charges for the lookups of the first input.
  if (!call.request.allows(workPerLookup * inputs[0].size, call.reply)) return std::nullopt;
  const std::uint64_t elements = inputs[0].size * (inputs[0].isSorted ? 2 : 1);
  if (!call.request.spend((workPerVisit * elements) + inputs[0].elements->bytes(), call.reply))
    return std::nullopt;
  Scores scores;
  addMembers(scores, inputs[0], aggregate);
  for (const Input& input : std::span(inputs).subspan(1)) {
    const bool visitsInput = operation == Operation::Union || input.size < scores.size();
    const std::uint64_t work = workPerLookup * (visitsInput ? input.size : scores.size()) +
                               (visitsInput ? input : inputs[0]).elements->bytes();
    if (!call.request.spend(work, call.reply)) return std::nullopt;
    switch (operation) {
      case Operation::Union: addMembers(scores, input, aggregate); break;
      case Operation::Intersection: keepCommon(scores, input, aggregate); break;
      case Operation::Difference: removeCommon(scores, input); break;
    }
  }
  return scores;
}

// Sorting is charged but never refused: its work is proportional to that of the accepted inputs.
std::vector<Entry> sortedEntries(const Scores& scores, RequestState& request) {
  request.work += workPerLookup * scores.size();
  std::vector<Entry> entries;
  entries.reserve(scores.size());
  for (const auto& [name, score] : scores) entries.push_back({score, name.second});
  std::sort(entries.begin(), entries.end());
  return entries;
}

template <Operation operation>
void replyWithCombined(const ReadCall& call) {
  std::optional<Combination> combination = parseCombination(call, operation, Output::Reply);
  if (!combination) return;
  const std::optional<Scores> scores = combineInputs(call, *combination);
  if (!scores) return;
  const Shape shape = shapeFor(call.reply, combination->hasScores);
  beginEntries(call.reply, shape, scores->size());
  for (const Entry& entry : sortedEntries(*scores, call.request)) {
    replyWithEntry(call.reply, shape, entry);
  }
}

template <Operation operation>
void storeCombined(const WriteCall& call) {
  auto combination = parseCombination(call.asRead(), operation, Output::Store);
  if (!combination) return;
  const std::optional<Scores> scores = combineInputs(call.asRead(), *combination);
  if (scores) storeEntries(call, sortedEntries(*scores, call.request));
}

void zintercard(const ReadCall& call) {
  auto combination = parseCombination(call, Operation::Intersection, Output::Count);
  if (!combination) return;
  if (pricesByAnswer(call.request.version)) {
    const Args keys = call.args.subspan(2, combination->inputs.size());
    return replyWithCommonCount(call, keys, combination->limit);
  }
  const std::optional<Scores> scores = combineInputs(call, *combination);
  if (!scores) return;
  const std::uint64_t count = scores->size();
  replyWithCount(call.reply, combination->limit == 0 ? count : std::min(combination->limit, count));
}

constexpr KeyRange targetAndInputs = {.first = 1, .last = 1, .step = 1, .countAt = 2};

constexpr auto algebraRows = std::to_array<CommandSpec>({
    {.name = "zunion",
     .arity = -3,
     .flags = CommandSpec::ReadOnly | CommandSpec::MovableKeys,
     .keys = {.countAt = 1},
     .needs = {"read sortedset slow", Access::Read},
     .handler = replyWithCombined<Operation::Union>,
     .summary = "Returns the members that any of the sorted sets has.",
     .syntax = "#(zset|set) [WEIGHTS float{n}] [AGGREGATE (SUM|MIN|MAX)] [WITHSCORES]",
     .since = 2,
     .visitedBytes = bytesOfEachKey},
    {.name = "zinter",
     .arity = -3,
     .flags = CommandSpec::ReadOnly | CommandSpec::MovableKeys,
     .keys = {.countAt = 1},
     .needs = {"read sortedset slow", Access::Read},
     .handler = replyWithCombined<Operation::Intersection>,
     .summary = "Returns the members that all of the sorted sets have.",
     .syntax = "#(zset|set) [WEIGHTS float{n}] [AGGREGATE (SUM|MIN|MAX)] [WITHSCORES]",
     .since = 2,
     .visitedBytes = bytesOfEachKey},
    {.name = "zdiff",
     .arity = -3,
     .flags = CommandSpec::ReadOnly | CommandSpec::MovableKeys,
     .keys = {.countAt = 1},
     .needs = {"read sortedset slow", Access::Read},
     .handler = replyWithCombined<Operation::Difference>,
     .summary = "Returns the members that only the first sorted set has.",
     .syntax = "#(zset|set) [WITHSCORES]",
     .since = 2,
     .visitedBytes = bytesOfEachKey},
    {.name = "zintercard",
     .arity = -3,
     .flags = CommandSpec::ReadOnly | CommandSpec::MovableKeys,
     .keys = {.countAt = 1},
     .needs = {"read sortedset slow", Access::Read},
     .handler = zintercard,
     .summary = "Counts what ZINTER would return.",
     .syntax = "#(zset|set) [LIMIT count]",
     .since = 2,
     .visitedBytes = bytesOfCommonCount},
    {.name = "zunionstore",
     .arity = -4,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::MovableKeys,
     .keys = targetAndInputs,
     .needs = {"write sortedset slow", Access::Write, Access::Read},
     .handler = storeCombined<Operation::Union>,
     .summary = "Stores what ZUNION would return.",
     .syntax = "zset #(zset|set) [WEIGHTS float{n}] [AGGREGATE (SUM|MIN|MAX)]",
     .since = 2},
    {.name = "zinterstore",
     .arity = -4,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::MovableKeys,
     .keys = targetAndInputs,
     .needs = {"write sortedset slow", Access::Write, Access::Read},
     .handler = storeCombined<Operation::Intersection>,
     .summary = "Stores what ZINTER would return.",
     .syntax = "zset #(zset|set) [WEIGHTS float{n}] [AGGREGATE (SUM|MIN|MAX)]",
     .since = 2},
    {.name = "zdiffstore",
     .arity = -4,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::MovableKeys,
     .keys = targetAndInputs,
     .needs = {"write sortedset slow", Access::Write, Access::Read},
     .handler = storeCombined<Operation::Difference>,
     .summary = "Stores what ZDIFF would return.",
     .syntax = "zset #(zset|set)",
     .since = 2},
});

}  // namespace
}  // namespace zsets

std::span<const CommandSpec> sortedSetAlgebraCommands() { return zsets::algebraRows; }

}  // namespace raft::redis
