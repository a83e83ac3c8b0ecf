#include "raft/server_set.h"

namespace raft {

void encode(const ServerSet& servers, std::string& out) {
  const std::uint64_t sizeAt = out.size();
  out += '\0';
  for (ServerId server : servers) {
    const std::uint32_t place = server.value - 1;
    out.resize(sizeAt + 2 + place / 8);
    out.back() = static_cast<char>(out.back() | 1 << place % 8);
  }
  out[sizeAt] = static_cast<char>(out.size() - sizeAt - 1);
}

bool decode(std::string_view& bytes, ServerSet& servers) {
  if (bytes.empty()) return false;
  const std::uint32_t size = static_cast<unsigned char>(bytes[0]);
  const bool whole = size <= ServerSet::maxServers / 8 && size < bytes.size();
  if (!whole || (size > 0 && bytes[size] == 0)) return false;
  for (std::uint32_t place = 0; place < size * 8; ++place) {
    if (bytes[1 + place / 8] >> place % 8 & 1) servers.insert(place + 1);
  }
  bytes.remove_prefix(size + 1);
  return true;
}

}  // namespace raft
