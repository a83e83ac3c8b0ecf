// The address of a member, and the IP addresses of its host.
#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "node/result.h"
#include "node/settings.h"

namespace raft::runtime {

struct Address {
  std::string host = {};  // without brackets
  std::uint16_t port = 0;
  bool isNumeric = false;   // the host is an IP address
  bool isWildcard = false;  // 0.0.0.0 or ::
};

// Reads `name:port`, `1.2.3.4:port` or `[::1]:port`. An error quotes the text and says what to do.
Result<Address> parseAddress(const std::string& text);
// Like parseAddress(), but refuses a wildcard, which nobody can dial.
Result<Address> parseMemberAddress(const std::string& text, const node::OptionNames& names = {});

// Adds the name of the option to an error of the two above.
inline std::unexpected<Error> inOption(const node::OptionNames& names, const std::string& option,
                                       const Error& error) {
  return notDone(error.code, "In " + names.prefix + option + ", " + error.message);
}

// The IP addresses of a host name: at least one, and each once. It may block for a long time.
Result<std::vector<std::string>> resolveHost(const std::string& host);

}  // namespace raft::runtime
