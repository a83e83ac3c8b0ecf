// The commands that read and write single bits of a string, or integers of any width in it.
#include <string>
#include <vector>

#include "redis/commands/bits.h"
#include "redis/commands/collections.h"

namespace raft::redis::bits {
namespace {

// An integer within a value, with its highest bit first. Each of its numbers fits an int64_t.
struct Field {
  std::uint64_t offset = 0;
  std::uint64_t width = 1;
  bool isSigned = false;

  std::uint64_t end() const { return offset + width; }
  std::uint64_t endByte() const { return (end() + 7) / 8; }
  std::int64_t max() const { return INT64_MAX >> ((isSigned ? 64 : 63) - width); }
  std::int64_t min() const { return isSigned ? -max() - 1 : 0; }
  // The number that the lowest `width` bits stand for.
  std::int64_t wrap(std::uint64_t bits) const {
    const std::uint64_t unused = 64 - width;
    return isSigned ? static_cast<std::int64_t>(bits << unused) >> unused
                    : static_cast<std::int64_t>(bits << unused >> unused);
  }
};

std::int64_t readField(std::string_view value, Field field) {
  std::uint64_t bits = 0;
  for (std::uint64_t at = field.offset; at < field.end(); ++at) {
    bits = 2 * bits + (bitAt(value, at) ? 1 : 0);
  }
  return field.wrap(bits);
}

// Requires that the first key's value has the field.
void writeField(const WriteCall& call, Field field, std::int64_t number) {
  const std::uint64_t first = field.offset / 8;
  std::string bytes(
      valueOrEmpty(call.keys().find(call.args[1])).substr(first, field.endByte() - first));
  for (std::uint64_t at = field.offset; at < field.end(); ++at) {
    const bool hasValidHeader = ((number >> (field.end() - 1 - at)) & 1) != 0;
    const int mask = 0x80 >> (at % 8);
    char& byte = bytes[at / 8 - first];
    byte = static_cast<char>(hasValidHeader ? byte | mask : byte & ~mask);
  }
  call.keys().write(call.args[1], first, bytes);
}

// Appends zeros to the first key's value until it has this size, and charges these further steps.
// If it returns false, it has replied with an error.
bool growValue(const WriteCall& call, std::uint64_t size, std::uint64_t steps) {
  const auto item = call.findString(call.args[1]);
  if (!item) return false;
  const std::uint64_t growth = size - std::min<std::uint64_t>(size, valueOrEmpty(*item).size());
  if (!call.request.spend(growth + steps, call.reply)) return false;
  if (growth == 0) return true;
  if (*item == nullptr) call.keys().set(call.args[1], "");
  call.keys().write(call.args[1], size, "");
  return true;
}

enum class Action : std::uint8_t { Get, Set, Increment };
enum class Overflow : std::uint8_t { Wrap, Saturate, Fail };

struct FieldOperation {
  Action action = Action::Get;
  Field field = {};
  std::int64_t operand = 0;
  Overflow overflow = Overflow::Wrap;
};

// Returns nothing if the result does not fit, and the operation then fails.
std::optional<std::int64_t> newNumber(const FieldOperation& operation, std::int64_t old) {
  const auto& [action, field, operand, overflow] = operation;
  std::int64_t sum = 0;
  const bool isHuge = __builtin_add_overflow(action == Action::Set ? 0 : old, operand, &sum);
  if (!isHuge && sum >= field.min() && sum <= field.max()) return sum;
  if (overflow == Overflow::Fail) return std::nullopt;
  if (overflow == Overflow::Wrap) return field.wrap(static_cast<std::uint64_t>(sum));
  // As in Redis, SET takes a negative number for a large one if the field has no sign.
  return operand > 0 || (action == Action::Set && !field.isSigned) ? field.max() : field.min();
}

// Requires that the key has no other type, and that its value has each field that is written.
// Returns whether it is a write that has not failed.
bool perform(const WriteCall& call, const FieldOperation& operation) {
  const std::int64_t old = readField(valueOrEmpty(call.keys().find(call.args[1])), operation.field);
  const bool isGet = operation.action == Action::Get;
  const std::optional<std::int64_t> number = isGet ? std::nullopt : newNumber(operation, old);
  if (!number) {
    isGet ? call.reply.integer(old) : call.reply.null();
    return false;
  }
  call.reply.integer(operation.action == Action::Set ? old : *number);
  // As in Redis, a write that changes nothing aborts no transaction that watches the key.
  if (*number != old) writeField(call, operation.field, *number);
  return true;
}

// `revision` is the database's from before the command.
void notifyIfChanged(const WriteCall& call, std::uint64_t revision) {
  if (call.keys().revision() != revision) notify(call, EventClass::String, "setbit", call.args[1]);
}

// Reads a type such as i16, and an offset, which counts in fields if it begins with #.
Parsed<Field> parseField(std::string_view type, std::string_view place, RequestState& request) {
  const bool isSigned = type.starts_with('i');
  const std::int64_t width =
      isSigned || type.starts_with('u') ? parseInteger(type.substr(1)).value_or(0) : 0;
  if (width < 1 || width > (isSigned ? 64 : 63)) {
    return std::unexpected(
        "ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but "
        "i64 is.");
  }
  const auto unit = static_cast<std::uint64_t>(width);
  const std::optional<std::uint64_t> offset = place.starts_with('#')
                                                  ? parseOffset(place.substr(1), request, unit)
                                                  : parseOffset(place, request);
  if (!offset) return std::unexpected(badOffset);
  return Field{*offset, unit, isSigned};
}

std::optional<Overflow> parseOverflow(std::string_view word) {
  if (equalsIgnoreCase(word, "wrap")) return Overflow::Wrap;
  if (equalsIgnoreCase(word, "sat")) return Overflow::Saturate;
  if (equalsIgnoreCase(word, "fail")) return Overflow::Fail;
  return std::nullopt;
}

// Reads the GET, SET or INCRBY with which the words begin.
Parsed<FieldOperation> parseOperation(Args words, Overflow overflow, RequestState& request) {
  const bool isGet = equalsIgnoreCase(words[0], "get");
  const bool isSet = equalsIgnoreCase(words[0], "set");
  if (words.size() < (isGet ? 3 : 4) || !(isGet || isSet || equalsIgnoreCase(words[0], "incrby"))) {
    return std::unexpected(syntaxError);
  }
  const auto field = parseField(words[1], words[2], request);
  if (!field) return std::unexpected(field.error());
  if (isGet) return FieldOperation{Action::Get, *field};
  if (!checkOffset(field->end() - 1, request)) return std::unexpected(badOffset);
  const std::optional<std::int64_t> operand = parseInteger(words[3]);
  if (!operand) return std::unexpected(notAnInteger);
  return FieldOperation{isSet ? Action::Set : Action::Increment, *field, *operand, overflow};
}

struct FieldOperations {
  std::vector<FieldOperation> all = {};
  std::uint64_t writtenSize = 0;  // the value must be this long to hold each written field
};

Parsed<FieldOperations> parseOperations(Args words, RequestState& request) {
  FieldOperations operations;
  Overflow overflow = Overflow::Wrap;
  while (!words.empty()) {
    if (words.size() >= 2 && equalsIgnoreCase(words[0], "overflow")) {
      const std::optional<Overflow> named = parseOverflow(words[1]);
      if (!named) return std::unexpected("ERR Invalid OVERFLOW type specified");
      overflow = *named;
      words = words.subspan(2);
      continue;
    }
    const auto operation = parseOperation(words, overflow, request);
    if (!operation) return std::unexpected(operation.error());
    operations.all.push_back(*operation);
    const bool writes = operation->action != Action::Get;
    if (writes)
      operations.writtenSize = std::max(operations.writtenSize, operation->field.endByte());
    words = words.subspan(writes ? 4 : 3);
  }
  return operations;
}

}  // namespace

void getbit(const ReadCall& call) {
  const std::optional<std::uint64_t> offset = parseOffset(call.args[2], call.request);
  if (!offset) return call.reply.error(badOffset);
  const auto item = call.findString(call.args[1]);
  if (item) call.reply.integer(bitAt(valueOrEmpty(*item), *offset) ? 1 : 0);
}

void setbit(const WriteCall& call) {
  const std::optional<std::uint64_t> offset = parseOffset(call.args[2], call.request);
  if (!offset) return call.reply.error(badOffset);
  const bool hasValidHeader = call.args[3] == "1";
  if (!hasValidHeader && call.args[3] != "0") {
    return call.reply.error("ERR bit is not an integer or out of range");
  }
  const Field bit = {.offset = *offset};
  const std::uint64_t revision = call.asRead().keys().revision();
  if (!growValue(call, bit.endByte(), 0)) return;
  perform(call, {Action::Set, bit, hasValidHeader ? 1 : 0});
  notifyIfChanged(call, revision);
}

void bitfield(const WriteCall& call) {
  const auto operations = parseOperations(call.args.subspan(2), call.request);
  if (!operations) return call.reply.error(operations.error());
  // Each operation finds the key again, which takes longer if the key is long.
  const std::uint64_t steps = (workPerLookup + call.args[1].size()) * operations->all.size();
  // One command must not take longer than a whole transaction may.
  if (steps > maxWork) {
    call.request.notePassed(PassedLimit::Work);
    return call.reply.error("ERR this BITFIELD has too many operations for its key: split it");
  }
  const std::uint64_t revision = call.asRead().keys().revision();
  if (!growValue(call, operations->writtenSize, steps)) return;
  call.reply.array(operations->all.size());
  bool hasWritten = false;
  for (const FieldOperation& operation : operations->all) hasWritten |= perform(call, operation);
  if (hasWritten) notifyIfChanged(call, revision);
}

void bitfieldRo(const ReadCall& call) {
  const auto operations = parseOperations(call.args.subspan(2), call.request);
  if (!operations) return call.reply.error(operations.error());
  if (operations->writtenSize > 0) {
    return call.reply.error("ERR BITFIELD_RO only supports the GET subcommand");
  }
  const auto item = call.findString(call.args[1]);
  if (!item) return;
  call.reply.array(operations->all.size());
  for (const FieldOperation& operation : operations->all) {
    call.reply.integer(readField(valueOrEmpty(*item), operation.field));
  }
}

}  // namespace raft::redis::bits
