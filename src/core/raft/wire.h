// Values as bytes and back, for the codec and the runtime. Internal.
//
//   a number, an enumerator   seven bits a byte, the lowest first; a set high bit: another follows
//   true, false               a byte, 1 or 0
//   an optional value         a byte, 1 or 0, then the value if it is there
//   bytes, entries, a vector  their number, then each of them
//   a set of servers          as one number of bytes and those: a bit a server, from the lowest on
//   a variant                 the place of its alternative, then that
//   a struct                  its fields in the order of their declaration, without names
//
// Each value has one form. The reader refuses all others.
#pragma once
#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "raft/codec_versions.h"
#include "raft/fields.h"
#include "raft/rare.h"

namespace raft::wire {

constexpr std::uint64_t mostElements = 4096;  // per vector

struct Writer {
  std::string& out;
  std::uint8_t version;

  void put(std::uint64_t number) {
    for (; number >= 0x80; number >>= 7) out += static_cast<char>(number | 0x80);
    out += static_cast<char>(number);
  }
  template <class Tag, class Rep>
  void put(Number<Tag, Rep> number) {
    put(std::uint64_t{number.value});
  }
  template <class T>
    requires std::is_enum_v<T>
  void put(T value) {
    put(static_cast<std::uint64_t>(value));
  }
  void put(std::string_view bytes) {
    put(bytes.size());
    out += bytes;
  }
  void put(const Command& command) { put(command.bytes()); }
  template <class T>
  void put(const std::vector<T>& values) {
    put(values.size());
    for (const T& value : values) put(value);
  }
  void put(const Entries& entries) {
    put(entries.size());
    for (const Entry& entry : entries) put(entry);
  }
  void put(const ServerSet& servers) { encode(servers, out); }
  template <class T, template <class> class Optional>
    requires std::same_as<Optional<T>, std::optional<T>> || std::same_as<Optional<T>, Rare<T>>
  void put(const Optional<T>& value) {
    put(value.has_value());
    if (value) put(*value);
  }
  template <class... Kinds>
  void put(const std::variant<Kinds...>& one) {
    put(one.index());
    std::visit([&](const auto& value) { put(value); }, one);
  }
  template <PlainStruct T>
  void put(const T& value) {
    eachFieldIn(version, value, [&](const auto& field) { put(field); });
  }
};

// Removes values from the front of `rest`. Stops at the first mistake.
struct Reader {
  std::string_view rest;
  const char* problem = nullptr;
  std::uint8_t version = 0;

  void refuse(const char* why) {
    if (!problem) problem = why;
  }
  std::uint8_t byte() {
    if (rest.empty()) {
      refuse("The bytes end early.");
      return 0;
    }
    const auto first = static_cast<std::uint8_t>(rest.front());
    rest.remove_prefix(1);
    return first;
  }
  // A number above `most` is refused.
  std::uint64_t number(std::uint64_t most = UINT64_MAX) {
    std::uint64_t value = 0;
    std::uint8_t next = 0x80;
    for (std::uint32_t shift = 0; next & 0x80; shift += 7) {
      next = byte();
      const std::uint64_t bits = next & 0x7f;
      if (shift > 63 || (bits << shift) >> shift != bits || (next == 0 && shift > 0)) {
        refuse("A number is not written in the one way that is allowed.");
        return 0;
      }
      value |= bits << shift;
    }
    if (value > most) refuse("A number is too high.");
    return problem ? 0 : value;
  }

  void take(bool& value) { value = number(1) != 0; }
  void take(std::uint32_t& value) { value = static_cast<std::uint32_t>(number(UINT32_MAX)); }
  void take(std::uint64_t& value) { value = number(); }
  template <class Tag, class Rep>
  void take(Number<Tag, Rep>& value) {
    take(value.value);
  }
  template <class T>
    requires std::is_enum_v<T>
  void take(T& value) {
    value = static_cast<T>(number(enumeratorCount<T> - 1));
  }
  void take(std::string_view& bytes) {  // a part of the input, not a copy
    const std::uint64_t size = number(UINT32_MAX);
    if (size > rest.size()) refuse("The bytes end early.");
    if (problem) return;
    bytes = rest.substr(0, size);
    rest.remove_prefix(size);
  }
  template <class Bytes>
    requires std::same_as<Bytes, Command> || std::same_as<Bytes, std::string>
  void take(Bytes& copy) {
    std::string_view bytes;
    take(bytes);
    copy = bytes;
  }
  template <class T>
  void take(std::vector<T>& values) {
    for (std::uint64_t count = number(mostElements); count > 0 && !problem; --count) {
      take(values.emplace_back());
    }
  }
  void take(Entries& entries) {
    Log log;
    for (std::uint64_t count = number(); count > 0 && !problem; --count) {
      Entry entry;
      take(entry);
      log.append(std::move(entry));
    }
    entries = log.from(1);
  }
  void take(ServerSet& servers) {
    if (!problem && !decode(rest, servers)) refuse("A set of servers is damaged.");
  }
  template <class T, template <class> class Optional>
    requires std::same_as<Optional<T>, std::optional<T>> || std::same_as<Optional<T>, Rare<T>>
  void take(Optional<T>& optional) {
    if (number(1) == 0) return;
    T value;
    take(value);
    optional = std::move(value);
  }
  template <class... Kinds>
  void take(std::variant<Kinds...>& one) {
    const std::uint64_t place = number(sizeof...(Kinds) - 1);
    [&]<std::uint64_t... i>(std::integer_sequence<std::uint64_t, i...>) {
      ((i == place ? take(one.template emplace<i>()) : void()), ...);
    }(std::make_integer_sequence<std::uint64_t, sizeof...(Kinds)>());
  }
  template <PlainStruct T>
  void take(T& value) {
    eachFieldIn(version, value, [&](auto& field) { take(field); });
  }
};

template <class T>
std::string bytesOf(const T& value) {
  std::string out;
  Writer{out, UINT8_MAX}.put(value);
  return out;
}

// Nothing unless bytesOf() can have made the bytes. A std::string_view in the value refers to them.
template <class T>
std::optional<T> valueOf(std::string_view bytes) {
  Reader reader{.rest = bytes, .version = UINT8_MAX};
  T value;
  reader.take(value);
  if (reader.problem || !reader.rest.empty()) return std::nullopt;
  return value;
}

}  // namespace raft::wire
