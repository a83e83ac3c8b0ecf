// The server's state machine. Its commands are the requests of request.h.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "machine/state_machine.h"
#include "redis/commands/command.h"

namespace raft::redis {

// A raft::StateMachine. It is copyable.
class Store {
 public:
  // Returns the answer. Bytes that are no request change nothing, and get one error.
  std::string apply(const Context& context, std::string_view request);

  // The answer to plain commands that only read, without an entry. Nothing if they need one: they
  // tell the time, or by this member's `clock` they have met a key that has expired. Only an entry
  // lets a key expire, so none returns, whatever the clocks do.
  std::optional<std::string> read(std::string_view request, Millis clock, std::uint64_t seed) const;

  const Database& data() const { return data_; }

  struct Frozen {
    Keyspace::Frozen keys;
    ScriptCache scripts;
    void save(SnapshotSink& sink) const;
  };
  Frozen freeze() const { return {data_.keys.freeze(), data_.scripts}; }
  void save(SnapshotSink& sink) const { freeze().save(sink); }
  bool load(SnapshotSource& source);
  std::uint64_t digest() const { return data_.keys.digest() ^ data_.scripts.digest(); }

 private:
  Database data_ = {};
  // No snapshot needs these, since each comes after a whole entry.
  Index entry_ = 0;
  std::uint64_t workOfEntry_ = 0;
};

}  // namespace raft::redis
