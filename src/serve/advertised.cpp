// The metadata is a line `NAME=ADDRESS` for each address. A later release may add names.
#include "serve/advertised.h"

#include <string_view>

#include "runtime/address.h"

namespace raft::serve {
namespace {

std::string advertisedAddress(const std::string& metadata, std::string_view name) {
  const std::string prefix = "\n" + std::string(name) + "=";
  const std::string lines = "\n" + metadata;
  const std::size_t found = lines.find(prefix);
  if (found == std::string::npos) return {};
  const std::size_t begin = found + prefix.size();
  std::string address = lines.substr(begin, lines.find('\n', begin) - begin);
  return runtime::parseMemberAddress(address) ? address : std::string();
}

}  // namespace

std::string toMetadata(const AdvertisedAddresses& addresses) {
  return "clients=" + addresses.clients + "\nhttp=" + addresses.http +
         "\nsentinel=" + addresses.sentinel + "\n";
}

AdvertisedAddresses advertisedBy(const MemberStatus& member) {
  if (!member.details) return {};
  const std::string& metadata = member.details->metadata;
  return {advertisedAddress(metadata, "clients"), advertisedAddress(metadata, "http"),
          advertisedAddress(metadata, "sentinel")};
}

}  // namespace raft::serve
