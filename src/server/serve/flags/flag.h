// One definition of a setting, for the command line, the environment and the settings file.
#pragma once
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "node/result.h"
#include "node/settings.h"
#include "raft/types.h"

namespace raft::serve {

struct Flag {
  // "max-clients": the flag --max-clients, the variable RAFTLAB_MAX_CLIENTS, and the key in a file.
  std::string name;
  std::string type;  // the value's name in the help, such as "SIZE"; empty for a switch
  std::string help;
  // Takes a value that is not empty. An error says what is wrong, but not where it came from.
  std::function<Result<>(const std::string&)> set;
};

template <class T>
struct Bounds {
  T min;
  T max;
};

// Each of these flags sets `out`, which must outlive it. The help gets the present value of `out`
// as the default.
Flag switchFlag(std::string name, bool& out, std::string help);
Flag pathFlag(std::string name, std::string type, std::string& out, const std::string& help);
Flag countFlag(std::string name, std::uint64_t& out, Bounds<std::uint64_t> bounds,
               const std::string& help);
// "64MiB", "1.5 gb", "4G" or "4096": see text/quantity.h.
Flag sizeFlag(std::string name, std::uint64_t& out, Bounds<std::uint64_t> bounds,
              const std::string& help);
// "300ms", "5 s", "1min".
Flag timeFlag(std::string name, Duration& out, Bounds<Duration> bounds, const std::string& help);
// An address to listen at, which may be a wildcard.
Flag listenFlag(std::string name, std::string& out, const std::string& help);
// The address of a member, and a list of them with commas.
Flag memberFlag(std::string name, std::string& out, const std::string& help);
Flag membersFlag(std::string name, std::vector<std::string>& out, std::string help);
// Host names without ports, with commas.
Flag hostsFlag(std::string name, std::vector<std::string>& out, std::string help);

// For the runtime's messages: the flags of `serve` that set raft::Options.
node::OptionNames flagNames();

}  // namespace raft::serve
