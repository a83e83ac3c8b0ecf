// A StateMachine of any type, for code that is no template.
#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "machine/forms.h"
#include "machine/mark.h"
#include "machine/near_misses.h"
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
  virtual bool syncs() const { return false; }
  virtual void sync(const Mark& /*mark*/) {}
  // Nothing if the type has no hasData().
  virtual std::optional<bool> hasData() const { return std::nullopt; }
  // Whether a function from freeze() still exists. load() requires that none does.
  virtual bool hasViews() const { return false; }
  // As in near_misses.h.
  virtual std::vector<std::string> nearMisses() const { return {}; }
  // Whether an exception from the source would terminate the program.
  virtual bool readsInNoexcept() const { return false; }
  // Drops the state, as load() does first.
  virtual void dropState() {}

  // The version in force for the present state. The runtime sets it, and a save tells its sink.
  MachineVersion version = 1;
  // A save has met SnapshotSink::isCorrupt, so the member must stop. Only the loop uses this.
  mutable bool isCorrupt = false;
};

// How far the size of a save is from `size`. Nothing if save() throws, or must wait for a commit.
// It is inline, since users of the simulator include this header without linking its library.
inline std::optional<std::uint64_t> distanceOfSave(const Machine& machine, std::uint64_t size) {
  if (machine.keepsState()) return std::nullopt;
  struct Counter final : SnapshotSink {
    void write(std::string_view bytes) override { count += bytes.size(); }
    std::uint64_t count = 0;
  } saved;
#ifdef __cpp_exceptions
  try {
    machine.save(saved);
  } catch (...) {
    return std::nullopt;
  }
#else
  machine.save(saved);
#endif
  return saved.count < size ? size - saved.count : saved.count - size;
}

template <StateMachine M>
class MachineOf final : public Machine {
 public:
  // `make` returns the state before the first command.
  explicit MachineOf(std::function<M()> make = [] { return M(); })
      : make_(std::move(make)), state_(new M(make_())), knownVersion_(knownVersionOf(*state_)) {}

  const M& state() const { return *state_; }

  std::string apply(const Context& context, std::string_view command) override {
    return applyTo(*state_, context, command);
  }
  void save(SnapshotSink& sink) const override {
    sink.version = version;
    saveTo(sink, state());
  }
  void dropState() override {
    state_.reset();  // first, so that two large states never need memory together
    state_.reset(new M(make_()));
  }
  bool load(SnapshotSource& source) override {
    dropState();
    version = source.version;
    return loadMeasured(source, *state_,
                        [this](std::uint64_t size) { return distanceOfSave(*this, size); });
  }
  Frozen freeze() override {
    if constexpr (Freezes<M>) {
      struct View {
        std::shared_ptr<M> owner;  // the state may point into it
        decltype(std::declval<M&>().freeze()) state;
      };
      const std::shared_ptr<View> frozen(new View{state_, state_->freeze()});
      return [frozen, inForce = version](SnapshotSink& sink) {
        sink.version = inForce;
        saveTo(sink, frozen->state);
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
      static_assert(std::is_void_v<decltype(state_->commit(mark))>,
                    "commit() returns void, and reports a failure by an exception");
      state_->commit(mark);
    }
  }
  bool syncs() const override { return Syncs<M>; }
  void sync([[maybe_unused]] const Mark& mark) override {
    if constexpr (Syncs<M>) state_->sync(mark);
  }
  std::optional<bool> hasData() const override {
    if constexpr (TellsOfData<M>) return static_cast<bool>(state_->hasData());
    return std::nullopt;
  }
  bool hasViews() const override { return state_.use_count() > 1; }
  std::vector<std::string> nearMisses() const override { return nearMissesIn<M>(); }
  bool readsInNoexcept() const override {
    return requires(M& state, SnapshotSource& source) {
      { state.load(source) } noexcept;
    };
  }

 private:
  std::function<M()> make_;
  std::shared_ptr<M> state_;
  MachineVersion knownVersion_;
};

}  // namespace raft::machine
