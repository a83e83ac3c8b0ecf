#include "runtime/address.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <memory>
#include <optional>
#include <string_view>

#include <arpa/inet.h>
#include <netdb.h>

namespace raft::runtime {
namespace {

constexpr std::string_view nameCharacters =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_";

bool consistsOf(std::string_view text, std::string_view characters) {
  return !text.empty() && text.find_first_not_of(characters) == std::string_view::npos;
}

std::optional<Address> numericHost(int family, const std::string& host) {
  std::array<unsigned char, 16> bytes = {};
  if (!consistsOf(host, "0123456789abcdefABCDEF.:")) return std::nullopt;
  if (::inet_pton(family, host.c_str(), bytes.data()) != 1) return std::nullopt;
  return Address{.host = host, .isNumeric = true, .isWildcard = bytes == decltype(bytes){}};
}

std::optional<Address> parseHost(const std::string& host) {
  if (host.starts_with('[') && host.ends_with(']')) {
    return numericHost(AF_INET6, host.substr(1, host.size() - 2));
  }
  if (consistsOf(host, "0123456789.")) return numericHost(AF_INET, host);
  if (consistsOf(host, nameCharacters)) return Address{.host = host};
  return std::nullopt;
}

std::unexpected<Error> badAddress(std::string text, const std::string& why) {
  std::ranges::replace_if(text, [](unsigned char c) { return c < ' ' || c > '~'; }, '?');
  return notDone(
      Error::Code::BadAddress,
      "'" + text + "' " + why + ". Write an address as db1:8001, 127.0.0.1:8001 or [::1]:8001.");
}

}  // namespace

Result<Address> parseAddress(const std::string& text) {
  if (text.size() > node::maxAddressBytes) {
    return badAddress(text.substr(0, 20) + "...",
                      "has more than " + std::to_string(node::maxAddressBytes) + " bytes");
  }
  const std::size_t colon = text.rfind(':');
  if (colon == std::string::npos || text.ends_with(']')) return badAddress(text, "has no port");
  std::optional<Address> address = parseHost(text.substr(0, colon));
  if (!address) return badAddress(text, "begins with neither a host name nor an IP address");
  const char* end = text.data() + text.size();
  const auto [rest, error] = std::from_chars(text.data() + colon + 1, end, address->port);
  if (error != std::errc() || rest != end || address->port == 0) {
    return badAddress(text, "has no port from 1 to 65535");
  }
  return *address;
}

Result<Address> parseMemberAddress(const std::string& text, const node::OptionNames& names) {
  Result<Address> address = parseAddress(text);
  if (address && address->isWildcard) {
    return notDone(Error::Code::BadAddress,
                   "'" + text + "' names no host that others can reach. Give the member's own " +
                       "name or IP address; only " + names.prefix + names.listen +
                       " takes a wildcard.");
  }
  return address;
}

Result<std::vector<std::string>> resolveHost(const std::string& host) {
  addrinfo hints = {};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* first = nullptr;
  if (const int error = ::getaddrinfo(host.c_str(), nullptr, &hints, &first); error != 0) {
    return notDone(Error::Code::BadAddress, ::gai_strerror(error));
  }
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(first, ::freeaddrinfo);
  std::vector<std::string> found;
  for (const addrinfo* one = first; one != nullptr; one = one->ai_next) {
    std::array<char, NI_MAXHOST> ip = {};
    const int error = ::getnameinfo(one->ai_addr, one->ai_addrlen, ip.data(), ip.size(), nullptr, 0,
                                    NI_NUMERICHOST);
    if (error == 0 && std::ranges::count(found, ip.data()) == 0) found.emplace_back(ip.data());
  }
  if (found.empty()) return notDone(Error::Code::BadAddress, "The name has no IP address");
  return found;
}

}  // namespace raft::runtime
