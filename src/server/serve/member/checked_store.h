// The server's state machine for `inspect` and `recover`, which may get another program's folder.
#pragma once
#include "machine/machine.h"
#include "redis/store.h"
#include "serve/member/cpu_history.h"

namespace raft::serve {

// Skips snapshots and commands that raftlab-server has not written; isForeign() is then true.
class CheckedStore final : public machine::Machine {
 public:
  // Without `loads`, it accepts each snapshot unread, and so needs no memory.
  explicit CheckedStore(bool loads = true) : loads_(loads) {}
  // `cpus` watches each request, and must outlive the store.
  explicit CheckedStore(CpuHistory& cpus) : loads_(true), cpus_(&cpus) {}

  bool isForeign() const { return isForeign_; }
  std::uint64_t keys() const { return store_.state().data().keyCount(); }

  std::string apply(const Context& context, std::string_view command) override;
  bool load(SnapshotSource& source) override;
  void save(SnapshotSink& sink) const override;
  Frozen freeze() override;
  std::optional<std::uint64_t> digest() const override { return store_.digest(); }
  MachineVersion knownVersion() const override { return store_.knownVersion(); }
  void onTimeSet(Duration from, Duration to) override;
  void useFlags(const std::shared_ptr<machine::SaveFlags>& flags) override {
    store_.useFlags(flags);
  }

 private:
  machine::MachineOf<redis::Store> store_;
  bool loads_;
  bool isForeign_ = false;
  CpuHistory* cpus_ = nullptr;
};

// Finds out whether data of any version is that of raftlab-server. It keeps none of it.
class ProgramProbe final : public machine::Machine {
 public:
  // Whether the probe has got a snapshot or commands, and none of them is the server's.
  bool isForeign() const { return hasData_ && !isOwn_; }

  std::string apply(const Context& context, std::string_view command) override;
  bool load(SnapshotSource& source) override;
  void save(SnapshotSink&) const override {}
  Frozen freeze() override { return nullptr; }
  std::optional<std::uint64_t> digest() const override { return std::nullopt; }
  MachineVersion knownVersion() const override { return UINT32_MAX; }

 private:
  bool hasData_ = false;
  bool isOwn_ = false;
};

}  // namespace raft::serve
