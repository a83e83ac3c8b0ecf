// The server's state machine. Its commands are the requests of request.h.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "machine/state_machine.h"
#include "redis/commands/command.h"
#include "redis/keyspace/dataset.h"
#include "redis/request.h"

namespace raft::redis {

// Implements raft::StateMachine. The time of a copy does not grow with the data.
class Store {
 public:
  static constexpr std::uint32_t machineVersion = latestVersion.value;

  Store() = default;
  // The observer must outlive the store.
  explicit Store(const Observer* observer) : observer_(observer) {
    data_.setObserver(observer);
    data_.updateEventSources();
  }

  // Runs a request by Context::version, and returns its answer. An invalid request changes nothing,
  // and gets one error. For one of a later format it throws std::runtime_error, which stops the
  // member: others may have carried that request out.
  std::string apply(const Context& context, std::string_view request);

  // Answers a read-only request without a log entry. Returns nothing if the request must go
  // through the log after all: a pop finds a key, a script writes, or a reply depends on the time
  // or on a key that has expired by `clock`. Only entries expire keys, so an expired key never
  // reappears, whatever the clocks do. `version` is the one in force.
  std::optional<std::string> read(std::string_view request, Millis clock, std::uint64_t seed,
                                  MachineVersion version) const;
  // Whether read() may take long. Another thread may then call it on a copy of the store.
  bool isLongRead(std::string_view request, MachineVersion version) const;

  // Each key keeps the time that it has left, and a stream keeps its idle times.
  void onTimeSet(Duration from, Duration to, MachineVersion version);

  const Dataset& data() const { return data_; }

  // A point-in-time copy for a snapshot, which another thread may save.
  struct Frozen {
    Dataset::Frozen data;
    std::uint64_t digest = 0;
    void save(SnapshotSink& sink) const;
  };
  Frozen freeze() const { return {data_.freeze(), digest()}; }
  // load() checks a digest of its own, and so needs no second save.
  static constexpr bool savesVary = true;
  void save(SnapshotSink& sink) const { freeze().save(sink); }
  bool load(SnapshotSource& source);
  std::uint64_t digest() const { return data_.digest(); }

 private:
  // What one part of a request leaves to the next.
  struct Progress {
    Random random = {};
    DatabaseIndex database = 0;
    std::uint64_t work = 0;
    std::string answer = {};
  };

  std::string run(const Context& context, std::string_view request);
  bool runPart(const Context& context, const RequestPart& part, std::uint64_t requestBytes,
               Progress& progress);
  void tellChanges(std::string_view request) const;
  void tellAudit(const Context& context, std::string_view address, const RequestState& request);

  Dataset data_ = {};
  const Observer* observer_ = nullptr;
  // For entryWorkBudget. Snapshots leave these out, since they are taken between entries.
  Index currentEntry_ = 0;
  std::uint64_t entryWork_ = 0;
  std::uint64_t entryActions_ = 0;  // for maxAuditedActions
};

}  // namespace raft::redis
