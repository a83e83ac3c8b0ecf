// | bytes | holds, the lowest byte first        |
// | 4     | the length of the body              |
// | 8     | XXH3 of the body                    |
// | 4     | XXH3 of the two, its lower half     |
// | …     | the body                            |
#include "node/wire/frame.h"

#include <xxhash.h>

#include "raft/little_endian.h"

namespace raft::node {

namespace {

constexpr std::uint64_t checkedBytes = 12;  // the header's checksum covers these

std::uint64_t checksumOf(std::string_view bytes) { return XXH3_64bits(bytes.data(), bytes.size()); }

}  // namespace

std::uint64_t beginFrame(std::string& out) {
  out.append(frameHeaderBytes, '\0');
  return out.size() - frameHeaderBytes;
}

void endFrame(std::string& out, std::uint64_t begin) {
  const std::string_view body = std::string_view(out).substr(begin + frameHeaderBytes);
  char* header = &out[begin];
  storeLittleEndian<4>(header, body.size());
  storeLittleEndian<8>(header + 4, checksumOf(body));
  storeLittleEndian<4>(header + checkedBytes, checksumOf({header, checkedBytes}));
}

std::expected<std::optional<std::string_view>, const char*> takeFrame(std::string_view& bytes,
                                                                      std::uint64_t maxBytes) {
  if (bytes.size() < frameHeaderBytes) return std::nullopt;
  // The length is trusted only after this check.
  const std::uint64_t expected = checksumOf(bytes.substr(0, checkedBytes)) & UINT32_MAX;
  if (loadLittleEndian<4>(bytes.substr(checkedBytes)) != expected) {
    return std::unexpected("it does not speak the peer protocol, or only one side has TLS");
  }
  const std::uint64_t length = loadLittleEndian<4>(bytes);
  if (length > maxBytes) return std::unexpected("it sends a message that is too large");
  if (bytes.size() - frameHeaderBytes < length) return std::nullopt;
  const std::string_view body = bytes.substr(frameHeaderBytes, length);
  if (loadLittleEndian<8>(bytes.substr(4)) != checksumOf(body)) {
    return std::unexpected("a message from it is damaged");
  }
  bytes.remove_prefix(frameHeaderBytes + length);
  return body;
}

}  // namespace raft::node
