#include "redis/commands/scan.h"

#include <algorithm>
#include <charconv>
#include <string>

#include "redis/commands/glob.h"
#include "redis/keyspace/hash_fields.h"
#include "redis/keyspace/hashed.h"
#include "redis/keyspace/sorted_set.h"

namespace raft::redis {
namespace {

// As in Redis, one call returns all of a small value.
constexpr std::uint64_t maxScannedAtOnce = 128;
constexpr std::uint64_t maxOrderedScanBytes = std::uint64_t{128} << 10;

// Redis accepts what strtoul() accepts: a sign, leading zeros, and the empty string.
std::optional<std::uint64_t> parseScanCursor(std::string_view word) {
  if (word.empty()) return 0;
  const bool isNegative = word.starts_with('-');
  if (isNegative || word.starts_with('+')) word.remove_prefix(1);
  std::uint64_t cursor = 0;
  const auto [end, error] = std::from_chars(word.begin(), word.end(), cursor);
  if (error != std::errc() || end != word.end()) return std::nullopt;
  return isNegative ? 0 - cursor : cursor;
}

std::uint64_t countBelowHash(const Elements& elements, std::uint64_t hash) {
  const std::uint64_t bounded = std::min(hash, std::uint64_t{hashed::maxHash} + 1);
  return elements.countBelow(hashed::lowestKey(static_cast<std::uint32_t>(bounded)));
}

struct ScanStep {
  IndexRange range = {};
  std::uint64_t nextCursor = 0;
};

// `size` also counts the deadlines of fields whose names are up to two zero bytes. The cursors that
// follow from it are stored data, but no range may include those records.
ScanStep nextScanStep(const Elements& elements, const ScanOptions& options) {
  const std::uint64_t size = countBelowHash(elements, UINT64_MAX);
  const std::uint64_t names = fields::count(elements);
  if (size == 0) return {{0, elements.size()}};  // a folded sorted set, or nothing
  const bool isSmallHash = elements.bytes() <= maxOrderedScanBytes && fields::haveOrder(elements);
  if (size <= maxScannedAtOnce || isSmallHash) return {{0, names}};
  const std::uint64_t begin = std::min(countBelowHash(elements, options.cursor), names);
  if (options.count >= size - begin || options.count > names - begin) return {{begin, names}};
  // Names that share a hash must be returned by the same call.
  const std::uint64_t next =
      hashed::hashOf(elements.at(begin + options.count - 1)) + std::uint64_t{1};
  const std::uint64_t end = countBelowHash(elements, next);
  return {{begin, std::min(end, names)}, end < size ? next : 0};
}

// If it returns nothing, it has replied with an error.
std::optional<std::vector<Element>> matchingElements(const ReadCall& call, const Elements& elements,
                                                     IndexRange range, std::string_view pattern) {
  // The cost is known only afterwards, so a search always counts as expensive.
  if (!call.request.spend(maxCheapWork + 1, call.reply)) return std::nullopt;
  std::vector<Element> found;
  std::uint64_t stepBudget = globStepBudget;
  const auto match = [&](const Element& element) {
    const std::string_view name = hashed::nameOf(element);
    call.request.work += workPerVisit + freeGlobStepsPerByte * hashed::keyOf(name).size();
    const auto isMatch = globMatchesWithin(pattern, name, stepBudget);
    if (isMatch.value_or(false)) found.push_back(element);
    return isMatch.has_value();
  };
  const bool isWholeHash = fields::haveOrder(elements) && range.size() == fields::count(elements);
  const bool isComplete =
      isWholeHash ? fields::visit(elements, match) : elements.visit(range.begin, range.end, match);
  // After a failure this exceeds each budget, so the order of the visits does not show.
  call.request.work += 4 * (globStepBudget - stepBudget);
  if (isComplete) return found;
  call.reply.error(patternTooCostly);
  call.request.notePassed(PassedLimit::Pattern);
  return std::nullopt;
}

// Gives all of a small value the order that it has in Redis.
void sortAsRedis(std::vector<Element>& found, ValueType type) {
  if (type == ValueType::Set) {
    std::ranges::stable_sort(found, {},
                             [](Element member) { return parseInteger(hashed::nameOf(member)); });
  } else if (type == ValueType::SortedSet) {
    std::ranges::sort(found, {}, [](Element member) {
      return std::pair(sorted_set::scoreIn(member), hashed::nameOf(member));
    });
  }
}

}  // namespace

Parsed<ScanOptions> parseScanOptions(Args words, bool takesType, bool takesNoValues) {
  const std::optional<std::uint64_t> cursor = parseScanCursor(words[0]);
  if (!cursor) return std::unexpected("ERR invalid cursor");
  ScanOptions search = {.cursor = *cursor};
  for (Args rest = words.subspan(1); !rest.empty();) {
    if (takesNoValues && equalsIgnoreCase(rest[0], "novalues")) {
      search.hasValues = false;
      rest = rest.subspan(1);
      continue;
    }
    if (rest.size() < 2) return std::unexpected(syntaxError);
    if (equalsIgnoreCase(rest[0], "match")) {
      search.pattern = rest[1];
    } else if (takesType && equalsIgnoreCase(rest[0], "type")) {
      search.type = rest[1];
    } else if (equalsIgnoreCase(rest[0], "count")) {
      const std::optional<std::int64_t> count = parseInteger(rest[1]);
      if (!count || *count < 1) return std::unexpected(count ? syntaxError : notAnInteger);
      search.count = static_cast<std::uint64_t>(*count);
    } else {
      return std::unexpected(syntaxError);
    }
    rest = rest.subspan(2);
  }
  return search;
}

namespace {

void scanElementsOf(const ReadCall& call, const Elements& elements, ValueType type,
                    void (*writeValue)(Reply& reply, const Element& element)) {
  const auto onlyCursor = parseScanOptions(call.args.subspan(2, 1), false);
  const bool isHashOf74 = type == ValueType::Hash && followsRedis74(call.request.version);
  const auto options =
      elements.empty() ? onlyCursor : parseScanOptions(call.args.subspan(2), false, isHashOf74);
  if (!options) return call.reply.error(options.error());
  const ScanStep step = nextScanStep(elements, *options);
  auto found = matchingElements(call, elements, step.range, options->pattern);
  if (!found) return;
  if (!options->hasValues) writeValue = nullptr;
  if (const Millis now = call.keys().now();
      isHashOf74 && fields::countExpired(elements, now) != 0) {
    call.request.work += workPerLookup * found->size();
    std::erase_if(
        *found, [&](Element it) { return fields::deadlineOf(elements, hashed::nameOf(it)) < now; });
  }
  if (call.request.version.value >= 3 && found->size() <= maxScannedAtOnce)
    sortAsRedis(*found, type);
  call.reply.array(2);
  call.reply.bulk(std::to_string(step.nextCursor));
  call.reply.array(found->size() * (writeValue != nullptr ? 2 : 1));
  for (const Element& element : *found) {
    call.reply.bulk(hashed::nameOf(element));
    if (writeValue != nullptr) writeValue(call.reply, element);
  }
}

}  // namespace

void scanElements(const ReadCall& call, ValueType type,
                  void (*writeValue)(Reply& reply, const Element& element)) {
  const auto onlyCursor = parseScanOptions(call.args.subspan(2, 1), false);
  if (!onlyCursor) return call.reply.error(onlyCursor.error());
  const Elements* found = call.findElements(call.args[1], type);
  if (found == nullptr) return;
  // Version 2 replies in the order of the hashes.
  const bool unfolds = type == ValueType::SortedSet && call.request.version.value < 3;
  scanElementsOf(call, unfolds ? sorted_set::unfolded(*found) : *found, type, writeValue);
}

std::uint64_t bytesOfElementScan(Args args, const Keyspace& keys) {
  const auto options = parseScanOptions(args.subspan(2), false, true);
  return options ? bytesOfElements(keys, args[1], std::max(options->count, maxScannedAtOnce)) : 0;
}

}  // namespace raft::redis
