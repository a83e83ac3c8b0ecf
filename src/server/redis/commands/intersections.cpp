#include "redis/commands/intersections.h"

#include <algorithm>

#include "redis/commands/collections.h"
#include "redis/keyspace/hashed.h"
#include "redis/keyspace/sorted_set.h"

namespace raft::redis {
namespace {

struct CommonCount {
  std::uint64_t count = 0;
  std::uint64_t work = 0;
};

// It goes through the smallest input, and stops as soon as the work exceeds `mostWork`. The order
// of the hashes meets common members soonest. A sorted set that may be folded has only its ranks.
CommonCount countCommon(const Keyspace& data, Args keys, std::uint64_t limit,
                        std::uint64_t mostWork) {
  std::vector<Members> inputs;
  for (const std::string_view key : keys) inputs.push_back(Members::of(data.find(key)));
  std::ranges::stable_sort(inputs, {}, &Members::size);
  CommonCount common;
  const Elements& smallest = *inputs[0].elements;
  const std::uint64_t size = inputs[0].size;
  const std::uint64_t first = size <= sorted_set::maxFoldedMembers ? smallest.size() - size : 0;
  smallest.visit(first, first + size, [&](const Element& member) {
    const std::string_view name = hashed::nameOf(member);
    common.work += workPerVisit;
    const auto hasIt = [&](const Members& other) {
      common.work += workPerLookup + name.size();
      return common.work <= mostWork && other.scoreOf(name);
    };
    if (std::ranges::all_of(std::span(inputs).subspan(1), hasIt)) ++common.count;
    return common.work <= mostWork && (limit == 0 || common.count < limit);
  });
  return common;
}

}  // namespace

Members Members::of(const Item* item) {
  static const Elements none;
  if (item != nullptr && item->type() == ValueType::SortedSet)
    return {&item->elements(), sorted_set::sizeOf(item->elements()), true};
  const Elements& set = item != nullptr && item->type() == ValueType::Set ? item->elements() : none;
  return {&set, set.size()};
}

std::optional<double> Members::scoreOf(std::string_view name) const {
  if (isSorted) return sorted_set::scoreOf(*elements, name);
  return elements->find(hashed::keyOf(name)) ? std::optional(1.0) : std::nullopt;
}

void replyWithCommonCount(const ReadCall& call, Args keys, std::uint64_t limit) {
  const CommonCount common = countCommon(call.keys(), keys, limit, call.request.mostWork());
  if (call.request.spend(common.work, call.reply)) return replyWithCount(call.reply, common.count);
  call.request.work += common.work;  // it was done
}

// Only a try tells whether the limit comes soon.
std::uint64_t bytesOfCommonCount(Args args, const Keyspace& keys) {
  const std::uint64_t all = bytesOfEachKey(args, keys);
  const std::int64_t count = parseInteger(args[1]).value_or(0);
  if (count < 1 || count >= std::ssize(args) - 2) return all;
  const Args names = args.subspan(2, static_cast<std::size_t>(count));
  const std::uint64_t limit = parseCardinalityLimit(args.subspan(2 + names.size())).value_or(0);
  if (limit == 0 || all <= maxCheapWork) return all;
  return std::min(all, countCommon(keys, names, limit, maxShortReadVisitedBytes).work);
}

}  // namespace raft::redis
