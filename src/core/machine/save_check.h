// Watches the saves and loads of a class for the mistakes that only a run can show.
#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>

#include "machine/mark.h"
#include "machine/state_machine.h"

namespace raft::machine {

// The exception's text is a sentence without its full stop. It names the machine's function, and
// the entry and the command if any.
struct MachineException : std::runtime_error {
  explicit MachineException(const std::string& sentence, Index at = 0)
      : std::runtime_error(sentence), entry(at) {}

  Index entry;  // whose command has thrown, or 0
};
// The class has returned, but its result is wrong.
struct BrokenContract : MachineException {
  using MachineException::MachineException;
};
// Its save() has never shown a state, although commands have run.
struct MayBeStub : BrokenContract {
  using BrokenContract::BrokenContract;
};

// The checks that need a second object, or a second pass over a store, skip a larger state.
constexpr std::uint64_t maxTriedBytes = std::uint64_t{16} << 20;

// Throws a BrokenContract unless they are equal.
void checkStoredMark(const Mark& stored, const Mark& committed);

// What the saves and loads of one machine share. A host with threads must make these atomic.
class SaveFlags {
 public:
  virtual ~SaveFlags() = default;
  // Ends each running and later save or load with an exception from a write or read.
  virtual bool isCancelled() const { return false; }
  virtual bool hasShownState() const { return hasShownState_; }
  virtual void noteShownState() { hasShownState_ = true; }

 private:
  bool hasShownState_ = false;
};

// Its functions throw a BrokenContract.
class SaveCheck {
 public:
  using Save = std::function<void(SnapshotSink&)>;
  using Load = std::function<bool(SnapshotSource&)>;
  struct Class {
    bool keepsState = false;
    bool savesVary = false;
    bool mayStayEmpty = false;
  };

  // `saveNew` saves a new object.
  SaveCheck(const Class& traits, const Save& saveNew);

  // `hasData`: the store has data, or the object in memory has had a command.
  void save(SnapshotSink& sink, bool hasData, const Save& run);
  // `saveLoaded` saves the object afterwards, unless it has a store.
  bool load(SnapshotSource& source, const Load& run, const Save& saveLoaded);
  // For a store, which shows its last load only after a commit.
  void checkLoad(const Save& commitAndSave);
  // For a second object. `hasSameDigest` compares it with the first.
  void tryLoad(std::string_view saved, MachineVersion version, const Load& run,
               const Save& saveLoaded, const Save& saveFirst,
               const std::function<bool()>& hasSameDigest);
  // Whether a new object is small enough for checkViewOfNew().
  bool watchesViews() const;
  // Call it after each command, with a view that was frozen before the first. It drops that after a
  // few calls.
  void checkViewOfNew(Save& view);

  // Whether the class is in memory, and equal states save the same bytes, in any order.
  bool comparesSaves() const { return !class_.keepsState && !class_.savesVary; }
  // A hash of what a new object saves. It is a stored format.
  std::optional<std::uint64_t> hashOfNew() const { return hashOfNew_; }

  std::shared_ptr<SaveFlags> flags = std::make_shared<SaveFlags>();

 private:
  struct Loaded {
    std::uint64_t size;
    std::uint64_t sum;
    MachineVersion version;
  };

  const Class class_;
  std::optional<Loaded> loaded_ = {};
  std::optional<std::uint64_t> hashOfNew_ = {};
  std::uint64_t bytesOfNew_ = 0;
  std::uint64_t viewChecks_ = 0;
};

}  // namespace raft::machine
