// SORT and SORT_RO. They compare bytes, and break ties by the element, so all members agree.
#include "redis/commands/sort.h"

#include <algorithm>
#include <bit>
#include <tuple>
#include <vector>

#include "redis/commands/collections.h"
#include "redis/commands/doubles.h"
#include "redis/commands/groups.h"
#include "redis/keyspace/hash_fields.h"
#include "redis/keyspace/hashed.h"
#include "redis/keyspace/sorted_set.h"

namespace raft::redis {

namespace sorting {
namespace {

struct Options {
  std::optional<std::string_view> by = {};
  std::vector<std::string_view> gets = {};
  std::int64_t offset = 0;
  std::int64_t count = -1;
  bool isDescending = false;
  bool isAlpha = false;
  bool keepsOrder = false;  // BY has no star
  Args destination = {};
};

Parsed<Options> parseOptions(Args args) {
  Options options;
  for (std::size_t i = 2; i < args.size(); ++i) {
    const auto is = [&](std::string_view name, std::size_t operands = 0) {
      return equalsIgnoreCase(args[i], name) && i + operands < args.size();
    };
    if (is("asc") || is("desc")) {
      options.isDescending = is("desc");
    } else if (is("alpha")) {
      options.isAlpha = true;
    } else if (is("limit", 2)) {
      const std::optional<std::int64_t> offset = parseInteger(args[++i]);
      const std::optional<std::int64_t> count = parseInteger(args[++i]);
      if (!offset || !count) return std::unexpected(notAnInteger);
      options.offset = *offset;
      options.count = *count;
    } else if (is("by", 1)) {
      options.by = args[++i];
      options.keepsOrder |= !args[i].contains('*');
    } else if (is("get", 1)) {
      options.gets.push_back(args[++i]);
    } else if (is("store", 1)) {
      options.destination = args.subspan(++i, 1);
    } else {
      return std::unexpected(syntaxError);
    }
  }
  if (options.gets.empty()) options.gets = {"#"};
  return options;
}

struct Range {
  std::uint64_t first;
  std::uint64_t count;
};

// The ranks that LIMIT chooses, in ascending order.
Range pageOf(const Options& options, std::uint64_t size) {
  const auto skipped = std::min<std::uint64_t>(std::max<std::int64_t>(options.offset, 0), size);
  const std::uint64_t rest = size - skipped;
  const auto count = options.count < 0 ? rest : std::min<std::uint64_t>(rest, options.count);
  return {options.isDescending ? rest - count : skipped, count};
}

using Value = std::optional<std::string_view>;

// Each function that returns false has replied with an error.
class Sorter {
 public:
  Sorter(const ReadCall& call, const Options& options) : call_(call), options_(options) {}

  bool run() {
    const Item* item = call_.find(call_.args[1]);
    if (item == nullptr) return true;
    const ValueType type = item->type();
    if (type != ValueType::List && type != ValueType::Set && type != ValueType::SortedSet)
      return fail(wrongType);
    const std::uint64_t size = type == ValueType::SortedSet ? sorted_set::sizeOf(item->elements())
                                                            : item->elements().size();
    const Range page = pageOf(options_, size);
    // A set has no order of its own.
    if (options_.keepsOrder && type != ValueType::Set) return collect(*item, page) && gather(rows_);
    if (!collect(*item, {0, size}) || !weigh()) return false;
    std::ranges::sort(rows_, {},
                      [](const Row& it) { return std::tie(it.score, it.text, it.element); });
    return gather(std::span(rows_).subspan(page.first, page.count));
  }

  std::vector<Value> result = {};  // valid until the next change

 private:
  struct Row {
    std::string_view element;
    double score = 0;
    Value text = {};
  };

  bool fail(std::string_view error) const {
    call_.reply.error(error);
    return false;
  }

  // The limit counts for the whole command, since its steps add up.
  bool spend(std::uint64_t steps) {
    spent_ += steps;
    if (spent_ <= limit_) call_.request.work += steps;
    return spent_ <= limit_ || call_.request.allows(UINT64_MAX, call_.reply);
  }

  bool collect(const Item& item, Range range) {
    const ValueType type = item.type();
    const std::uint64_t end = range.first + range.count;
    if (!spend(workPerLookup * range.count)) return false;
    rows_.reserve(range.count);
    const auto add = [&](std::string_view element) {
      rows_.push_back({element});
      return true;
    };
    if (type == ValueType::SortedSet) {
      sorted_set::visit(item.elements(), range.first, end, false,
                        [&](auto entry) { return add(entry.member); });
    } else {
      item.elements().visit(range.first, end, [&](Element it) {
        return add(type == ValueType::Set ? hashed::nameOf(it) : it.value);
      });
    }
    return true;
  }

  // The element takes the place of the pattern's first star. `->` after that names a hash's field.
  bool lookUp(std::string_view pattern, std::string_view element, Value& value) {
    value = pattern == "#" ? Value(element) : std::nullopt;
    const std::size_t star = pattern.find('*');
    if (!spend(workPerVisit + pattern.size())) return false;
    if (star == std::string_view::npos) return true;
    const std::string_view tail = pattern.substr(star + 1);
    const std::size_t arrow = tail.substr(0, tail.size() - 1).find("->");
    key_.assign(pattern.substr(0, star)).append(element).append(tail.substr(0, arrow));
    std::uint64_t work = workPerLookup + key_.size();
    const acl::User* user = call_.request.user;
    const bool isAllowed =
        user == nullptr || acl::allowsKey(user->rules, key_, Access::Read, work) == true;
    if (!spend(work)) return false;
    if (!isAllowed) return fail(acl::Denial{acl::Denial::Reason::Key}.text({}));
    const Item* item = call_.find(key_);
    const bool isField = arrow != std::string_view::npos;
    if (item == nullptr || item->type() != (isField ? ValueType::Hash : ValueType::String))
      return true;
    value = isField ? fields::Live(item, call_.keys().now()).find(tail.substr(arrow + 2))
                    : item->value();
    return true;
  }

  bool weigh() {
    const auto comparisons = static_cast<std::uint64_t>(std::bit_width(rows_.size()));
    for (Row& row : rows_) {
      Value weight;
      if (!options_.keepsOrder && !lookUp(options_.by.value_or("#"), row.element, weight))
        return false;
      if (!spend(comparisons * (weight.value_or("").size() + row.element.size()))) return false;
      const auto score = weight && !options_.isAlpha ? parseSortWeight(*weight) : 0;
      if (!score) return fail("ERR One or more scores can't be converted into double");
      row.score = *score;
      if (options_.isAlpha) row.text = weight;
    }
    return true;
  }

  bool gather(std::span<Row> page) {
    if (options_.isDescending) std::ranges::reverse(page);
    if (!spend(workPerLookup * page.size() * options_.gets.size())) return false;
    for (const Row& row : page) {
      for (const std::string_view pattern : options_.gets) {
        if (!lookUp(pattern, row.element, result.emplace_back())) return false;
      }
    }
    return true;
  }

  const ReadCall call_;
  const Options& options_;
  const std::uint64_t limit_ = call_.request.work < maxWork ? maxWorkAtOnce : maxCheapWork;
  std::uint64_t spent_ = 0;
  std::vector<Row> rows_ = {};
  std::string key_ = {};  // reused, to save allocations
};

// execute() gives a SORT without STORE, or with wrong words, to sortAsRead().
void sortAndStore(const WriteCall& call) {
  const Options options = parseOptions(call.args).value();
  Sorter sorter(call.asRead(), options);
  if (!sorter.run()) return;
  const std::string_view key = options.destination[0];
  std::uint64_t bytes = 0;
  for (const Value& value : sorter.result) bytes += value.value_or("").size();
  if (!call.request.spend(bytes, call.reply)) return;
  const Item* old = call.keys().find(key);
  Elements list;
  for (const Value& value : sorter.result) {
    list.insert(list.size(), {{}, value.value_or("")});
    if (!fitsInPlaceOf(call, old, std::max(bytes, list.bytes()))) return refuseAtMemoryLimit(call);
  }
  replyWithCount(call.reply, list.size());
  if (list.empty()) return void(deleteKey(call, key));
  call.keys().set(key, ValueType::List, std::move(list));
  notify(call, EventClass::List, "sortstore", key);
}

// Each word may add a lookup for each element. The weights of BY can have any size, while the
// limit on replies bounds the values of GET.
std::uint64_t bytesOfSort(Args args, const Keyspace& keys) {
  const Parsed<Options> options = parseOptions(args);
  const Item* item = keys.find(args[1]);
  if (!options || item == nullptr) return 0;
  if (options->by && !options->keepsOrder) return maxShortReadVisitedBytes + 1;
  const bool isPage = options->keepsOrder && item->type() != ValueType::Set && options->count >= 0;
  return 4 * args.size() * bytesOfElements(keys, args[1], isPage ? options->count : INT64_MAX);
}

constexpr auto rows = std::to_array<CommandSpec>({
    {.name = "sort",
     .arity = -2,
     .flags = CommandSpec::Write | CommandSpec::DenyOom | CommandSpec::MovableKeys,
     .keys = oneKey,
     .needs = {"write set sortedset list slow dangerous", Access::Read, Access::Write},
     .operands = Operands::Sort,
     .handler = sortAndStore,
     .summary = "Sorts a list, a set or a sorted set, and can store the result.",
     .syntax = "(list|set|zset) [BY lookup] [LIMIT index index] [(GET lookup)...] [ASC|DESC] "
               "[ALPHA] [STORE list]",
     .since = 6,
     .visitedBytes = bytesOfSort},
    {.name = "sort_ro",
     .arity = -2,
     .flags = CommandSpec::ReadOnly | CommandSpec::MovableKeys,
     .keys = oneKey,
     .needs = {"read set sortedset list slow dangerous", Access::Read},
     .handler = sortAsRead,
     .summary = "Sorts a list, a set or a sorted set.",
     .syntax =
         "(list|set|zset) [BY lookup] [LIMIT index index] [(GET lookup)...] [ASC|DESC] [ALPHA]",
     .since = 6,
     .visitedBytes = bytesOfSort},
});

}  // namespace
}  // namespace sorting

Args destinationOfSort(Args args) {
  const Parsed<sorting::Options> options = sorting::parseOptions(args);
  return options ? options->destination : Args();
}

void sortAsRead(const ReadCall& call) {
  const Parsed<sorting::Options> options = sorting::parseOptions(call.args);
  if (!options) return call.reply.error(options.error());
  if (!options->destination.empty()) return call.reply.error(syntaxError);
  sorting::Sorter sorter(call, *options);
  if (!sorter.run()) return;
  call.reply.array(sorter.result.size());
  for (const sorting::Value& value : sorter.result)
    value ? call.reply.bulk(*value) : call.reply.null();
}

std::span<const CommandSpec> sortCommands() { return sorting::rows; }

}  // namespace raft::redis
