// The format: a byte with the version, a byte with the kind of value, then its fields in
// the order in which their struct declares them, without names.
//
//   a number, an enumerator   seven bits a byte, the lowest first; a set high bit: another follows
//   true, false               a byte, 1 or 0
//   an optional value         a byte, 1 or 0, then the value if it is there
//   a command, entries        their number, then each byte or entry
//   a set of servers          as one number of bytes and those: a bit a server, from the lowest on
//   a message                 its place in `Message`, then its fields
//
// Each value has one form. The decoder refuses all others.
//
// Writes and snapshots have version 1, so an older program can read the files of a newer one.
// codec_versions.h says which fields each version of a message has.
#include "raft/codec.h"

#include <algorithm>
#include <concepts>
#include <type_traits>
#include <utility>
#include <variant>

#include "raft/codec_versions.h"
#include "raft/fields.h"

namespace raft {

namespace {

enum class Kind : std::uint8_t { Envelope = 1, Write, Snapshot };

constexpr std::uint8_t storedVersion = 1;  // of writes and snapshots

constexpr bool isKnown(Kind kind, std::uint8_t version) {
  if (kind != Kind::Envelope) return version == storedVersion;
  return oldestCodecVersion <= version && version <= codecVersion;
}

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
  void put(T value) { put(static_cast<std::uint64_t>(value)); }
  void put(const Command& command) {
    put(command.bytes().size());
    out += command.bytes();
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
  void put(const Message& message) {
    put(message.index());
    std::visit([this](const auto& rpc) { put(rpc); }, message);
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
  void take(T& value) { value = static_cast<T>(number(enumeratorCount<T> - 1)); }
  void take(Command& command) {
    const std::uint64_t size = number(UINT32_MAX);
    if (size > rest.size()) refuse("The bytes end early.");
    if (problem) return;
    command = rest.substr(0, size);
    rest.remove_prefix(size);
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
  void take(Message& message) {
    const std::uint64_t place = number(std::variant_size_v<Message> - 1);
    [&]<std::uint64_t... i>(std::integer_sequence<std::uint64_t, i...>) {
      ((i == place ? take(message.emplace<i>()) : void()), ...);
    }
    (std::make_integer_sequence<std::uint64_t, std::variant_size_v<Message>>());
  }
  template <PlainStruct T>
  void take(T& value) {
    eachFieldIn(version, value, [&](auto& field) { take(field); });
  }
};

template <class T>
void encodeAs(Kind kind, std::uint8_t version, const T& value, std::string& out) {
  out += static_cast<char>(version);
  out += static_cast<char>(kind);
  Writer{out, version}.put(value);
}

template <class T>
Decoded<T> decodeAs(Kind kind, std::string_view bytes) {
  Reader reader{bytes};
  reader.version = reader.byte();
  if (reader.byte() != static_cast<std::uint8_t>(kind)) {
    reader.refuse("The bytes stand for a value of another kind.");
  }
  if (!isKnown(kind, reader.version)) reader.refuse("The bytes are of another version.");
  T value;
  if (!reader.problem) reader.take(value);
  if (!reader.rest.empty()) reader.refuse("More bytes follow the value.");
  if (reader.problem) return std::unexpected(reader.problem);
  return value;
}

}  // namespace

void encode(const Envelope& envelope, std::string& out, std::uint8_t peerVersion) {
  const std::uint8_t version = std::clamp(peerVersion, oldestCodecVersion, codecVersion);
  encodeAs(Kind::Envelope, version, envelope, out);
}
void encode(const Envelope& envelope, std::string& out) {
  encode(envelope, out, oldestCodecVersion);
}
void encode(const Write& write, std::string& out) {
  encodeAs(Kind::Write, storedVersion, write, out);
}
void encode(const Snapshot& snapshot, std::string& out) {
  encodeAs(Kind::Snapshot, storedVersion, snapshot, out);
}

Decoded<Envelope> decodeEnvelope(std::string_view bytes) {
  return decodeAs<Envelope>(Kind::Envelope, bytes);
}
Decoded<Write> decodeWrite(std::string_view bytes) { return decodeAs<Write>(Kind::Write, bytes); }
Decoded<Snapshot> decodeSnapshot(std::string_view bytes) {
  return decodeAs<Snapshot>(Kind::Snapshot, bytes);
}

}  // namespace raft
