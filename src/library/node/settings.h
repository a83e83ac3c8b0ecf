// The settings and the limits of a node.
#pragma once
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "machine/state_machine.h"
#include "raft/types.h"

namespace raft::node {

// The largest command. A larger one fails with TooLarge.
constexpr std::uint64_t maxCommandBytes = std::uint64_t{16} << 20;
// The longest address. A longer one fails with BadAddress.
constexpr std::uint64_t maxAddressBytes = 270;
// The largest Options::metadata.
constexpr std::uint64_t maxMetadataBytes = 1024;
// The memory for one member's pending calls, each counted as its command plus 100 bytes. Further
// calls fail with Overloaded.
constexpr std::uint64_t maxWaitingBytes = std::uint64_t{128} << 20;
// The size of the blocks in which a snapshot is stored and sent. A broken connection loses at most
// one.
constexpr std::uint32_t defaultBlockBytes = 64 * 1024;

// How messages name the options and the manual. A program whose users set the options by flags or
// in a file gives its own names.
struct OptionNames {
  std::string prefix = "the option ";  // before a name: "In the option `join`, ..."
  std::string address = "`address`";
  std::string listen = "`listen`";
  std::string cluster = "`cluster`";
  std::string join = "`join`";
  std::string insecure = "`insecure`";
  std::string tls = "`tls`";
  std::string tlsFilePrefix = "tls.";    // before "ca", "certificate" and "key"
  std::string founders = "The cluster";  // "The cluster names a:1 twice."
  std::string ownAddress = "address";    // "... does not name this member's address"
  std::string waitForAdd =
      "without `cluster`";  // "... with an empty data directory, and without `cluster`"
  // The page that messages cite, for "Replace a member" and "Cloned and stale volumes".
  std::string manual = "docs/runtime.md";
  std::string maxVersion = "`maxVersion`";
  std::string recover = "recover()";  // "Run recover() again."
  std::string restore = "restore()";
  std::string withoutRestore = "with open() alone";  // "... or start its member with open() alone"
  std::string setTime = "setTime()";
  std::string bootstrap = "`bootstrap`";
  std::string stopBefore = "the argument `stopBefore`";  // for a recovery
  std::string standby = "`standby`";
};

// The internal settings of a member, which the runtime derives from Options.
struct Settings {
  std::string address = {};  // see Options
  // See Options. Once the member has an identity, `cluster` and `join` are only addresses at which
  // it looks for members that have moved.
  std::vector<std::string> cluster = {};
  // See Options.
  std::vector<std::string> join = {};

  // The lower bound of the election timeout; see Options.
  Duration electionTimeout = std::chrono::milliseconds(300);
  // The log size that triggers a snapshot; see Options.
  std::uint64_t snapshotAfterBytes = std::uint64_t{64} << 20;

  // The simulator makes these small.
  std::uint64_t segmentBytes = std::uint64_t{16} << 20;
  std::uint32_t blockBytes = defaultBlockBytes;
  std::uint32_t commandsPerEntry = 256;

  OptionNames names = {};

  // Caps the cluster's version; see Options.
  std::optional<MachineVersion> maxVersion = {};
  // The time spent in apply() that triggers a snapshot, or four times the last save's duration if
  // that is longer. It bounds the replay at a restart.
  Duration snapshotAfterApplying = std::chrono::seconds(2);
  // The minimum of reserved disk space, unless the disk is tiny. With 0, the member reserves
  // nothing, and monitors neither its disk space nor its worker threads.
  std::uint64_t reserveBytes = std::uint64_t{4} << 20;
  std::string metadata = {};  // for MemberDetails

  // See Options.
  std::vector<std::string> bootstrap = {};
  std::uint64_t fingerprint = 0;
  bool leaseReads = false;
  std::uint32_t priority = 0;
  bool standby = false;
};

}  // namespace raft::node
