// The metadata is lines of the form `NAME=VALUE`. A later release may add names.
#include "serve/advertised.h"

#include <string_view>

#include "redis/protocol/words.h"
#include "runtime/address.h"

namespace raft::serve {
namespace {

std::string advertisedValue(const std::string& metadata, std::string_view name) {
  const std::string prefix = "\n" + std::string(name) + "=";
  const std::string lines = "\n" + metadata;
  const std::size_t found = lines.find(prefix);
  if (found == std::string::npos) return {};
  const std::size_t begin = found + prefix.size();
  return lines.substr(begin, lines.find('\n', begin) - begin);
}

std::string advertisedAddress(const std::string& metadata, std::string_view name) {
  std::string address = advertisedValue(metadata, name);
  return runtime::parseMemberAddress(address) ? address : std::string();
}

}  // namespace

std::string toMetadata(const AdvertisedAddresses& addresses,
                       std::optional<std::uint64_t> memoryCeiling) {
  return "clients=" + addresses.clients + "\nhttp=" + addresses.http +
         "\nsentinel=" + addresses.sentinel + "\n" +
         (memoryCeiling ? "memory=" + std::to_string(*memoryCeiling) + "\n" : "");
}

AdvertisedAddresses advertisedBy(const MemberStatus& member) {
  if (!member.details) return {};
  const std::string& metadata = member.details->metadata;
  return {advertisedAddress(metadata, "clients"), advertisedAddress(metadata, "http"),
          advertisedAddress(metadata, "sentinel")};
}

std::optional<std::uint64_t> memoryCeilingOf(const MemberStatus& member) {
  if (!member.details) return std::nullopt;
  return redis::parseInteger(advertisedValue(member.details->metadata, "memory"));
}

}  // namespace raft::serve
