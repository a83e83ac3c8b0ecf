// The settings and faults that no run brings together, each with its reason.
#include "node/simulator/swarm.h"

namespace raft::node::simulator {

namespace {

// The rows from `first` to `last`, in the order of their list.
struct RowRange {
  std::string_view first;
  std::string_view last = first;

  bool contains(const Row& row) const {
    const Row* begin = Rows::find(first);
    const Row* end = Rows::find(last);
    RAFT_ASSERT(begin != nullptr && end != nullptr, "the list has the rows");
    return begin <= &row && &row <= end;
  }
};

struct Apart {
  RowRange settings;
  RowRange faults;
  std::string_view why;
};

constexpr RowRange ofServer{"few clients", "user workload"};
constexpr RowRange ofNames{"new IP addresses", "outage without names"};
constexpr RowRange ofBootstrap{"wipe in a bootstrap", "rollback in a bootstrap"};
constexpr std::string_view needsOwnClass = "the fault sends commands of the simulator's class";
constexpr std::string_view needsDefaults = "the deadlines of the slow run need the defaults";

constexpr auto pairsApart = std::to_array<Apart>({
    {ofServer, {"early expiry"}, needsOwnClass},
    {ofServer, {"kill in a store", "foreign store"}, "the server's store is in memory"},
    {ofServer, {"long apply", "corrupted state"}, "the server's store has no hook for these"},
    {ofServer, {"upgrade", "rollback"}, "one program has only one release of the server's store"},
    {ofServer, ofBootstrap, "the workloads begin after the bootstrap"},
    {ofServer, {"broken fetch", "outage without names"}, needsOwnClass},
    {ofServer, {"clone", "stale copy"}, "Cluster::copyOf() gives a copy no service"},
    {ofServer,
     {"stop", "drill"},
     "the careless operator forks and drops histories, and the workloads' judges need a single "
     "one"},
    {{"founder with data"}, ofBootstrap, "only `cluster` adopts data"},
    {{"founder with data"}, ofNames, "the slow run has no lone founder"},
    {{"exact saves"}, ofNames, "the slow run adds ballast to the leader's snapshots alone"},
    {{"exact saves"}, {"foreign store"}, "the saves of a store are not compared"},
    {{"exact saves"},
     {"corrupted state"},
     "the check of a snapshot would find it, and stop the member"},
    {{"retries"}, ofNames, "the slow run has clients of its own"},
    {{"retries"}, {"stop", "drill"}, "the careless operator forks and drops histories"},
    {{"small budgets"}, ofNames, needsDefaults},
    {{"unequal timeouts"}, ofNames, needsDefaults},
    {{"unequal workers"}, ofNames, needsDefaults},
    {{"founder with data"}, {"stop", "drill"}, "any directory of the operator may found a cluster"},
    {{"other size"}, {"reverted volume"}, "that sequence is one of three members"},
    {{"plain class"}, {"corrupted state"}, "only a digest can show it"},
});

}  // namespace

std::string_view Rows::whyApart(const Row& setting, const Row& fault) {
  for (const Apart& each : pairsApart) {
    if (each.settings.contains(setting) && each.faults.contains(fault)) return each.why;
  }
  return {};
}

}  // namespace raft::node::simulator
