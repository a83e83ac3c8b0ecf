// A machine of the cluster: a server, its clock and disk, its state machine, and the messages and
// reads that wait there.
//
// The host keeps the core's contract (raft/effects.h): writes become durable in order, and messages
// wait for the writes on which they depend. A crash leaves only `disk`, and perhaps the first
// part of an unfinished write. After a failed write, the host waits before it writes again.
#pragma once
#include <cstdint>
#include <optional>
#include <set>
#include <variant>
#include <vector>

#include "raft/random.h"
#include "raft/server.h"
#include "sim/event_queue.h"
#include "sim/state_machine.h"

namespace raft::sim {

// A clock, which may be fast or slow and gives a server its `now`. It uses integers, so that it is
// the same on every machine and exact in both directions.
struct Clock {
  static constexpr std::int32_t million = 1'000'000;
  static constexpr std::int32_t mostDrift = 900'000;

  std::int32_t driftPerMillion = 0;  // above 0: fast. From -mostDrift to mostDrift

  // The clock's reading at `time`. Requires time >= 0.
  constexpr Time read(Time time) const {
    if (driftPerMillion == 0) return time;
    const std::int64_t t = time.count();
    return Time(t / million * rate() + t % million * rate() / million);
  }
  // The first time at which read() is `local` or more. Time::max() means never.
  constexpr Time when(Time local) const {
    if (driftPerMillion == 0 || local == Time::max() || local <= Time(0)) return local;
    const std::int64_t x = local.count();
    return Time(x / rate() * million + (x % rate() * million + rate() - 1) / rate());
  }

 private:
  constexpr std::int64_t rate() const { return million + std::int64_t{driftPerMillion}; }
};

// The speed of a disk.
struct Disk {
  Duration latencyMin = Duration(0);  // from a write's start until it is durable; 0: at once,
  Duration latencyMax = Duration(0);  // within the step that asked for it. Writes never overtake.
  bool queues = false;                // a write starts only when the previous one is durable
};

struct DiskFaults {
  bool stalls = false;          // no write finishes
  std::uint64_t failEvery = 0;  // each n-th write fails; 0: none
  std::uint64_t failNext = 0;   // after so many failures the disk works again; 0: no limit
  std::uint64_t finished = 0;   // writes since the fault began
  Time until = Time::max();     // when it works again

  bool any() const { return stalls || failEvery != 0; }
  // Whether the write that finishes now fails.
  bool fails();
};

struct DiskDamage {
  std::set<Index> flipped = {};  // the durable entries with a wrong bit
  // The entry after the last complete one, whose record a crash has torn. Its checksum is wrong.
  // But it lacks the mark that follows a durable record, so the server may discard it.
  Index torn = 0;

  // Flips one bit of the entry, always the same. Requires that the log has it.
  void flipBit(Log& log, Index index);
  // Forgets the damage from `index` on, because a write has replaced these records.
  void overwrittenFrom(Index index);
  // The first durable entry whose checksum is wrong; 0: none.
  Index firstWrong(const Log& log) const;
};

// The duration of a state machine's work. It works beside its server, one thing after another.
// Elections, messages and writes do not wait for it; replies to clients, reads and snapshots do.
struct MachinePace {
  Duration applyMin = Duration(0);  // to apply an entry
  Duration applyMax = Duration(0);
  Duration saveMin = Duration(0);  // to take a snapshot
  Duration saveMax = Duration(0);
  Duration installMin = Duration(0);  // to install one from the leader
  Duration installMax = Duration(0);
};

struct SlowMachine {
  struct Save {
    bool asked = false;  // the server gets the snapshot at once, not after `entriesKept` entries
  };
  struct AnswerReads {
    ReadId until;
  };
  struct Work {
    std::variant<Apply, Snapshot, Save, AnswerReads> what;  // one entry; a snapshot to install …
    Time doneAt;
  };

  MachinePace pace = {};
  Random chance = {};
  std::vector<Work> queue = {};  // in order

  // The work begins when all earlier work is done, at `now` or later.
  void add(decltype(Work::what) what, Time now);
  bool isSaving() const;
};

// The time from a failed write to the next one.
inline constexpr Duration writeRetry = std::chrono::milliseconds(10);

struct Host {
  enum class State : std::uint8_t { Running, Paused, Crashed };
  struct PendingWrite {
    Write write;
    Time durableAt;
  };
  struct WaitingRead {
    ReadId id;
    std::uint64_t read;  // its number in the run
    Command key;
  };

  Server server;
  Configuration base = {};       // the first configuration; empty for a server that joins later
  AnyStateMachine machine = {};  // lost in a crash; begins with the snapshot on `disk`
  Persistent disk = {};
  Disk speed = {};
  Random chance = {};  // of the disk's latencies
  State state = State::Running;
  std::uint32_t life = 1;                  // rises with each restart
  WriteId durable = 0;                     // the last write of this life that is on `disk`
  std::vector<PendingWrite> writing = {};  // not durable yet, in order
  std::vector<Send> held = {};             // until the write on which they depend is durable
  std::vector<Flight> waiting = {};        // arrived while it was paused, in order
  DiskFaults faults = {};
  DiskDamage damage = {};
  std::vector<Write> failed = {};  // any part of them may be on the disk
  Time nextWrite = {};             // when the next one may begin
  Clock clock = {};
  std::vector<WaitingRead> reading = {};  // accepted and not answered yet, in order
  // A snapshot that the server gets when `entriesKept` more entries are applied.
  Rare<Compact> snapshot = {};
  std::uint64_t entriesKept = 0;
  Rare<SlowMachine> slow = {};  // absent: the state machine needs no time

  struct Finished {
    bool some = false;     // a write became durable
    bool failing = false;  // then a write failed: call fail()
  };
  // Begins a write. It may finish at once if no other is under way.
  Finished begin(Write&& write, Time now);
  // Finishes the writes that end by `now`.
  Finished finishWrites(Time now);
  // Moves all unfinished writes to `failed`. Returns the first one.
  WriteId fail(Time now);
  // Loses all that is not durable. With `whole`, that many entries of the failed and unfinished
  // writes are on the disk, and the next one is torn. Keeps `server` and `waiting` for the
  // observer.
  void crash(Time now, std::optional<std::uint64_t> whole = {});
  // Starts a new server from the state on `disk`. Requires a new seed.
  void restart(std::uint64_t seed, Time now);
  // A slow state machine may not have applied all that the server gave it.
  Compact takeSnapshot() const {
    return {.index = slow ? machine.lastApplied() : server.lastApplied,
            .data = std::string_view(machine.save())};
  }
  bool snapshotIsDue() const {
    return snapshot && server.lastApplied >= snapshot->index + entriesKept;
  }

 private:
  void persist(const Write& write);
  void tear(Time now, std::uint64_t whole);
};

// The seed of a server's election timeouts after its start number `life`, from 1.
std::uint64_t timerSeed(std::uint64_t worldSeed, ServerId server, std::uint32_t life);

}  // namespace raft::sim
