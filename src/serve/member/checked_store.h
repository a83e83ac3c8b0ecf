// The server's machine, for commands that may be given the data folder of another program.
#pragma once
#include "machine/machine.h"
#include "redis/store.h"

namespace raft::serve {

// It passes over snapshots and commands that no server has written, and remembers that.
class CheckedStore final : public machine::Machine {
 public:
  // Without `loads`, it accepts each snapshot unread, and so needs no memory.
  explicit CheckedStore(bool loads = true) : loads_(loads) {}

  bool isForeign() const { return isForeign_; }
  std::uint64_t keys() const { return store_.state().data().keys.size(); }

  std::string apply(const Context& context, std::string_view command) override;
  bool load(SnapshotSource& source) override;
  void save(SnapshotSink& sink) const override { store_.save(sink); }
  Frozen freeze() override { return store_.freeze(); }
  std::optional<std::uint64_t> digest() const override { return store_.digest(); }

 private:
  machine::MachineOf<redis::Store> store_;
  bool loads_;
  bool isForeign_ = false;
};

}  // namespace raft::serve
