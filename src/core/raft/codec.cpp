// The format: a byte with the version, a byte with the kind of value, then the value (wire.h).
//
// Writes and snapshots have version 1, so an older program can read the files of a newer one.
// codec_versions.h says which fields each version of a message has.
#include "raft/codec.h"

#include <algorithm>

#include "raft/wire.h"

namespace raft {

namespace {

enum class Kind : std::uint8_t { Envelope = 1, Write, Snapshot };

constexpr std::uint8_t storedVersion = 1;  // of writes and snapshots

constexpr bool isKnown(Kind kind, std::uint8_t version) {
  if (kind != Kind::Envelope) return version == storedVersion;
  return oldestCodecVersion <= version && version <= codecVersion;
}

template <class T>
void encodeAs(Kind kind, std::uint8_t version, const T& value, std::string& out) {
  out += static_cast<char>(version);
  out += static_cast<char>(kind);
  wire::Writer{out, version}.put(value);
}

template <class T>
Decoded<T> decodeAs(Kind kind, std::string_view bytes) {
  wire::Reader reader{bytes};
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
void encode(const Envelope& envelope, std::string& out) { encode(envelope, out, codecVersion); }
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
