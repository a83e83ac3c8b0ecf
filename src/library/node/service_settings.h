// The settings of a node that only the server needs. Unlike settings.h, this header is not
// installed, so it may change in any release.
#pragma once
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "machine/state_machine.h"
#include "node/history_reports.h"
#include "node/limits.h"

namespace raft::node {

struct ServiceSettings {
  // Where the node would create an empty cluster, it stops with RestoreDue: its host then restores.
  bool bootstrapsFromBackup = false;
  // The reserve has room for so much of the entries that are on their way when the disk fills up,
  // unless the disk is small.
  std::uint64_t reservedEntryBytes = 0;
  // Whether a short command surely takes far less than a heartbeat interval. Null: none does.
  bool (*isQuick)(std::string_view command) = nullptr;
  // Whether clients without a call wait for this member to apply entries, as subscribers do.
  std::function<bool()> hasWatchers = {};
  // The other valid password of a rotation. Empty if there is none.
  std::function<std::string()> secondPassword = [] { return std::string(); };
  // Null unless the member's password is the service's admin password. The member accepts no proof
  // of these, but gives one to a peer that asks for no admin password, as one of 0.17.0 does.
  // The list is never empty: an empty password stands for none.
  std::function<std::vector<std::string>()> clientPasswords = {};
  // From this version on, the machine's onTimeSet() also takes a later time, and the cluster's time
  // follows jumps of the clocks by such a call (calls/clock.h).
  std::optional<MachineVersion> followsClocksFrom = {};
  Budgets budgets = {};
  // Whether all commands stay in memory, for a StepListener that needs them.
  bool keepsWholeLog = false;
  // How long the log, and the snapshot before it, stay for a rewind. 0: only as long as needed.
  Duration history = {};
  // If there is a history, the node tells at each heartbeat how far back it reaches.
  std::function<void(const HistoryReach&)> onHistory = [](const HistoryReach&) {};
  // Node::open() may call it, too.
  std::function<void(const HistoryLoss&)> onHistoryLost = [](const HistoryLoss&) {};
};

}  // namespace raft::node
