// Decides what a start or a recovery does with the user's store.
#pragma once
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "node/settings.h"

namespace raft::node {

// A function stands for a fact that costs a save(), and is seldom needed.
struct StoreFacts {
  enum class Mark : std::uint8_t {
    None,
    Foreign,  // of another directory; it may have come with a load
    Behind,   // this member's, before the snapshot
    InLog,    // this member's, from the snapshot on
    Beyond,   // this member's, of an entry that the log lacks
  };
  enum class Snapshot : std::uint8_t {
    None,
    Bare,   // only a header, since the store was synced
    Whole,  // with the state
  };

  // The class.
  bool keepsState = false;
  bool syncs = false;
  // The store.
  Mark mark = Mark::None;
  bool hasFoundersMark = false;
  std::optional<bool> hasData = {};  // nothing if it has a mark, or if the class cannot tell
  std::function<bool()> savesBytes = {};
  bool isFirst = false;  // it has what it had before its first mark
  std::function<bool()> equalsSnapshot = {};
  // The directory.
  Snapshot snapshot = Snapshot::None;
  Index snapshotIndex = 0;
  Index markIndex = 0;
  bool hasEntries = false;
  bool knowsFirst = false;           // it has store-first-*
  bool isSeeded = false;             // it has store-seeded
  bool mayHaveUnmarkedLoad = false;  // it lacks store-marked
  bool mustRewrite = false;          // it has store-syncing, and the disk has room
  // The occasion.
  bool isRecovery = false;
  std::uint32_t newFounders = 0;  // of a cluster that has had no election; else 0
  bool listsFounders = false;     // in Settings::cluster
};

struct StoreVerdict {
  enum class Action : std::uint8_t {
    Resume,        // from its mark
    Load,          // the snapshot
    CopyAndLoad,   // see copyStore()
    Begin,         // the whole log is applied to it; adoptStore() may first copy it
    CopyAndBegin,  // in a recovery, which does not call adoptStore()
    Found,         // its data is the cluster's first state
    Refuse,
  };
  Action action;
  std::string why = {};  // of a refusal; it follows "the state machine's store "
};

StoreVerdict judgeStore(const StoreFacts& facts, const OptionNames& names);

}  // namespace raft::node
