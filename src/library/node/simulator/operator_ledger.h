// What each data directory has promised, and which of those promises the operator has broken.
//
// Raft assumes that a member continues from the state that it has left. The operator *forks* a
// cluster by running a member from another state. Until then, Figure 3 holds for that cluster.
// The core's invariants and the durability of each directory hold in any case.
#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "node/simulator/member.h"

namespace raft::node::simulator {

// The cluster that the operator and the clients take a directory for.
enum class Side : std::uint8_t { Production, Staging };
// Both sides may use one cluster id.
using ClusterKey = std::pair<std::uint64_t, Side>;

struct StoredEntry {
  Term term = 0;
  std::uint64_t hash = 0;  // covers this entry and all before it
  bool operator==(const StoredEntry&) const = default;
};
using StoredLog = std::vector<StoredEntry>;  // by index, also behind the snapshot

// The length of the prefix that both have, which is the first index that they do not share.
std::size_t sharedLength(const StoredLog& one, const StoredLog& other);

// What a member takes for durable, and so acknowledges.
struct Promises {
  StoredLog entries = {};
  Term term = 0;
  std::optional<ServerId> vote = {};
  Index commit = 0;  // it has known for a second that this entry is committed
};

// The truth about a directory, which is copied with it.
struct Lineage {
  Side side = Side::Production;
  StoredLog entries = {};  // none: not admitted
  Promises promises = {};
  std::uint64_t lastStep = 0;  // the ledger numbers all steps of a run
  // The operator has chosen its member's id: it is a copy, or began with Settings::cluster.
  bool hasGivenId = false;
  bool isCopied = false;               // it is a copy, or has one
  bool lacksFile = false;              // the operator has deleted one
  std::uint64_t directory = 0;         // each empty start and each placed copy gets a new number
  std::uint64_t original = directory;  // of the empty start, so a copy keeps it
  std::optional<std::size_t> lastProcess = {};  // the judge numbers all processes of a run
};

struct Volume {
  SimulatedMember& member;
  Lineage lineage;
};

class OperatorLedger {
 public:
  explicit OperatorLedger(Timeline& timeline) : timeline_(timeline) {}

  // Checks that the directory has kept its promises.
  void started(const Volume& volume);
  // Checks a step. Requires that the lineage has the server's entries.
  void stepped(ClusterKey key, Volume& volume, const Effects& effects, const Server& server);

  bool isForked(ClusterKey key) const;
  // Whether a member had promised the entry at `index`, and the operator then ran that member from
  // a directory without it. False if the log is shorter.
  bool wasTaken(ClusterKey key, const StoredLog& log, std::size_t index) const;

 private:
  // A member after its last step, in whichever directory.
  struct Seat {
    std::uint64_t lastStep = 0;
    StoredLog promised = {};
    bool hasGivenId = false;
  };
  struct Account {
    std::map<ServerId, Seat> seats = {};
    std::set<std::uint64_t> taken = {};  // hashes of entries
    bool isForked = false;
    properties::Safety safety = {};
    properties::Membership membership = {};
  };

  void noteFork(Account& account, const Volume& volume, ServerId id);
  void checkSafety(Account& account, bool isFirst, const Effects& effects, const Server& server);

  Timeline& timeline_;
  std::map<ClusterKey, Account> accounts_ = {};
  std::map<const Volume*, Vitals> vitals_ = {};  // from a process's first step on
  std::uint64_t steps_ = 0;
};

}  // namespace raft::node::simulator
