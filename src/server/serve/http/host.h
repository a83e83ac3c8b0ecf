// Against DNS rebinding: a foreign site can point its own name at a member's address, and its
// script may then read the page. The browser still sends that name as the Host.
#pragma once
#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "redis/protocol/words.h"
#include "runtime/address.h"

namespace raft::serve {

// The name or the IP address in "host" or "host:port", in lower case and without a last dot.
inline std::string bareHost(std::string_view host) {
  if (!host.ends_with(']')) host = host.substr(0, host.rfind(':'));
  if (host.ends_with('.')) host.remove_suffix(1);
  return redis::lowerCase(host);
}

// Whether the value of a header Host is an IP address, localhost, or the name in one of the
// member's `addresses`. A request without one comes from no browser.
inline bool isOwnHost(std::string_view header, const std::vector<std::string>& addresses) {
  const std::string host = bareHost(header);
  const auto isSame = [&](const std::string& address) {
    return !address.empty() && bareHost(address) == host;
  };
  if (header.empty() || host == "localhost" || std::ranges::any_of(addresses, isSame)) return true;
  const Result<runtime::Address> parsed = runtime::parseAddress(host + ":80");
  return parsed && parsed->isNumeric;
}

}  // namespace raft::serve
