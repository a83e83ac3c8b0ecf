// Messages, writes and snapshots as bytes and back: for sockets, and for files.
//
// Equal values have equal bytes, on every machine. The bytes contain neither their length nor a
// checksum: add the length on a stream, and both on a disk. Every release reads the writes and
// snapshots of earlier ones, and reads and writes messages of each version from oldestCodecVersion
// to its codecVersion.
#pragma once
#include <cstdint>
#include <expected>
#include <string>
#include <string_view>

#include "raft/effects.h"

namespace raft {

constexpr std::uint8_t codecVersion = 3;
constexpr std::uint8_t oldestCodecVersion = 2;

// Append the value's bytes to `out`. A message has codecVersion.
void encode(const Envelope& envelope, std::string& out);
void encode(const Write& write, std::string& out);
void encode(const Snapshot& snapshot, std::string& out);

// Appends a message for a peer whose own codecVersion is `peerVersion`, in the lower of the two
// versions. Fields that this version lacks are left out, and the peer sees their defaults. A
// `peerVersion` below oldestCodecVersion counts as that one.
void encode(const Envelope& envelope, std::string& out, std::uint8_t peerVersion);

// The value from which encode() made the bytes, or a sentence that says what is wrong with them.
// Any bytes are safe: the memory used is proportional to their number. Nothing shows that a message
// comes from the server that it names: the host must authenticate senders.
template <class T>
using Decoded = std::expected<T, const char*>;
[[nodiscard]] Decoded<Envelope> decodeEnvelope(std::string_view bytes);
[[nodiscard]] Decoded<Write> decodeWrite(std::string_view bytes);
[[nodiscard]] Decoded<Snapshot> decodeSnapshot(std::string_view bytes);

}  // namespace raft
