// A StateMachine of any type, for code that is no template.
#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "machine/contract.h"
#include "machine/forms.h"
#include "machine/mark.h"
#include "machine/save_check.h"
#include "machine/state_machine.h"

namespace raft::machine {

class Machine {
 public:
  using Frozen = std::function<void(SnapshotSink&)>;

  virtual ~Machine() = default;
  virtual std::string apply(const Context& context, std::string_view command) = 0;
  virtual void save(SnapshotSink& sink) const = 0;
  // Drops the state, and then loads another. Returns false if the machine refuses the bytes.
  virtual bool load(SnapshotSource& source) = 0;
  // Call it after each load. Throws unless the store now has the loaded state. It may leave the
  // store without a mark, so that a start after a failure or a crash loads again.
  virtual void checkLoad() {}
  // A function that saves the present state later, on any thread. Null if the type has no freeze().
  virtual Frozen freeze() = 0;
  // Nothing if the type has no digest().
  virtual std::optional<std::uint64_t> digest() const = 0;
  // The highest version that the type knows. It never changes.
  virtual MachineVersion knownVersion() const { return 1; }
  // As in state_machine.h.
  virtual void onTimeSet(Duration /*from*/, Duration /*to*/) {}
  // As in mark.h. keepsState() never changes.
  virtual bool keepsState() const { return false; }
  virtual Mark storedMark() const { return {}; }
  virtual void commit(const Mark& /*mark*/) {}
  virtual void sync(const Mark& /*mark*/) {}
  virtual bool hasData() const { return false; }
  // Whether a function from freeze() still exists. load() requires that none does.
  virtual bool hasViews() const { return false; }
  // Loads what save() has just written into a second object, and drops that. Throws if it does not
  // get the same state. Requires comparesSaves().
  virtual void tryLoad(std::string_view /*saved*/) const {}
  // As in SaveCheck. Any thread may call these.
  virtual bool comparesSaves() const { return false; }
  virtual std::optional<std::uint64_t> hashOfNew() const { return std::nullopt; }
  // Call it before the first save or load.
  virtual void useFlags(const std::shared_ptr<SaveFlags>& /*flags*/) {}

  // The version in force for the present state. The runtime sets it, and a save tells its sink.
  MachineVersion version = 1;
  // A save has met SnapshotSink::isCorrupt, so the member must stop. Only the loop uses this.
  mutable bool isCorrupt = false;
  // Each view keeps this, so that no second object opens a store while the first exists.
  std::shared_ptr<void> storeLock = {};
};

template <class M>
class MachineOf final : public Machine, Contract<M> {
 public:
  // `make` returns the state before the first command.
  explicit MachineOf(std::function<M()> make = [] { return M(); })
      : make_(std::move(make)), state_(new M(make_())), knownVersion_(knownVersionOf(*state_)) {
    if constexpr (Freezes<M>) {
      if (check_->watchesViews())
        viewOfNew_ = [held = view()](SnapshotSink& sink) { saveTo(sink, *held); };
    }
  }

  const M& state() const { return *state_; }
  // What freeze() of the class returns. It keeps its object alive, also across a load.
  auto view() const {
    struct Held {
      std::shared_ptr<void> lock;
      std::shared_ptr<M> owner;
      ViewOf<M> view;
    };
    const std::shared_ptr<Held> held(new Held{storeLock, state_, state_->freeze()});
    return std::shared_ptr<const ViewOf<M>>(held, &held->view);
  }

  std::string apply(const Context& context, std::string_view command) override {
    hasCommands_ = true;
    std::string reply = applyTo(*state_, context, command);
    if (viewOfNew_) check_->checkViewOfNew(viewOfNew_);
    return reply;
  }
  void save(SnapshotSink& sink) const override {
    sink.version = version;
    check_->save(sink, hasAnythingToSave(), saveOf(*state_));
  }
  bool load(SnapshotSource& source) override {
    viewOfNew_ = nullptr;
    renew();
    version = source.version;
    hasCommands_ = hasCommitted_ = false;
    const auto run = [this](SnapshotSource& from) { return loadFrom(from, *state_); };
    return check_->load(source, run, saveOf(*state_));
  }
  void checkLoad() override {
    if constexpr (KeepsState<M>) {
      check_->checkLoad([this](SnapshotSink& sink) {
        state_->commit(Mark());
        state_->sync(Mark());
        renew();  // a new object has only what has reached the store
        saveTo(sink, *state_);
      });
    }
  }
  void tryLoad(std::string_view saved) const override {
    const std::unique_ptr<M> second(new M(make_()));
    const auto run = [&](SnapshotSource& from) { return loadFrom(from, *second); };
    check_->tryLoad(saved, version, run, saveOf(*second), saveOf(*state_),
                    [&] { return digestOf(*second) == digest(); });
  }
  Frozen freeze() override {
    if constexpr (Freezes<M>) {
      // The view goes first, since hasViews() counts the owners of the check.
      const auto held = std::pair(check_, view());
      return [held, hasData = hasAnythingToSave(), inForce = version](SnapshotSink& sink) {
        sink.version = inForce;
        held.first->save(sink, hasData, saveOf(*held.second));
      };
    } else {
      return nullptr;
    }
  }
  std::optional<std::uint64_t> digest() const override { return digestOf(*state_); }
  MachineVersion knownVersion() const override { return knownVersion_; }
  void onTimeSet([[maybe_unused]] Duration from, [[maybe_unused]] Duration to) override {
    if constexpr (LearnsOfTimeSet<M>) {
      state_->onTimeSet(from, to);
    } else if constexpr (LearnsOfTimeSetAndVersion<M>) {
      state_->onTimeSet(from, to, version);
    }
  }
  bool keepsState() const override { return KeepsState<M>; }
  Mark storedMark() const override {
    if constexpr (KeepsState<M>) return state_->storedMark();
    return {};
  }
  void commit([[maybe_unused]] const Mark& mark) override {
    if constexpr (KeepsState<M>) {
      state_->commit(mark);
      if (!std::exchange(hasCommitted_, true)) checkStoredMark(state_->storedMark(), mark);
    }
  }
  void sync([[maybe_unused]] const Mark& mark) override {
    if constexpr (KeepsState<M>) state_->sync(mark);
  }
  bool hasData() const override {
    if constexpr (KeepsState<M>) return state_->hasData();
    return false;
  }
  bool hasViews() const override { return check_.use_count() > 1; }
  bool comparesSaves() const override { return check_->comparesSaves(); }
  std::optional<std::uint64_t> hashOfNew() const override { return check_->hashOfNew(); }
  void useFlags(const std::shared_ptr<SaveFlags>& flags) override { check_->flags = flags; }

 private:
  static SaveCheck::Save saveOf(const auto& state) {
    return [&state](SnapshotSink& sink) { saveTo(sink, state); };
  }
  void renew() {
    if (KeepsState<M> && state_.use_count() > 1) return;  // two objects may not share one store
    state_.reset();  // first, so that two large states never need memory together
    state_.reset(new M(make_()));
  }
  SaveCheck::Class traits() const {
    SaveCheck::Class traits{.keepsState = KeepsState<M>};
    if constexpr (SaysIfSavesVary<M>) traits.savesVary = state_->savesVary;
    if constexpr (SaysIfMayStayEmpty<M>) traits.mayStayEmpty = state_->mayStayEmpty;
    return traits;
  }
  bool hasAnythingToSave() const { return KeepsState<M> ? hasData() : hasCommands_; }

  std::function<M()> make_;
  std::shared_ptr<M> state_;
  MachineVersion knownVersion_;
  const std::shared_ptr<SaveCheck> check_ = std::make_shared<SaveCheck>(traits(), saveOf(*state_));
  SaveCheck::Save viewOfNew_ = {};
  // Since the object was made or loaded.
  bool hasCommands_ = false;
  bool hasCommitted_ = false;
};

}  // namespace raft::machine
