// One server with its disk, without time or chance, and the steps that a search can choose for it.
#pragma once
#include <cstdint>
#include <vector>

#include "explore/bounds.h"
#include "explore/fingerprint.h"
#include "raft/server.h"

namespace raft::explore {

struct Host {
  Server server;
  Persistent disk = {};
  Persistent unsynced = {};  // the disk after the pending writes
  WriteId durable = 0;
  std::vector<Envelope> held = {};  // until those writes are durable; sorted by receiver

  bool isWriting() const { return durable != server.lastWrite; }
  bool operator==(const Host&) const = default;
};

enum class Action : std::uint8_t {
  TimeOut,
  Heartbeat,
  Propose,
  FinishWrites,  // all that are pending, since a scenario cannot finish only some
  Crash,         // and restart: to the others, a server that is down is one whose messages are lost
  Deliver,
};

struct Choice {
  Action action;
  std::uint32_t command = 0;  // to propose
  Envelope message = {};      // to deliver
};

struct Outcome {
  Host after;
  std::vector<Envelope> sent = {};  // sorted by receiver, and for each in the order of sending
  std::vector<Apply> applied = {};
  bool breaksInvariant = false;
  bool breaksAssertion = false;  // then the step has no effect

  bool operator==(const Outcome&) const = default;
};

// No timer of these elapses by itself in a short run.
Settings settingsOf(const Bounds& bounds);
Host startHost(ServerId id, const Bounds& bounds, const Persistent& disk = {});
// Requires a leader for a heartbeat, and none for a timeout.
Outcome outcomeOf(const Host& host, const Choice& choice, const Bounds& bounds);

// These keep the messages sorted.
Host renamed(Host host, const Renaming& ids);
Outcome renamed(Outcome outcome, const Renaming& ids);

}  // namespace raft::explore
