#include "machine/save_check.h"

#include <array>
#include <exception>
#include <format>
#include <utility>

#include "raft/random.h"

namespace raft::machine {

namespace save_check {
namespace {

// Each of these checks saves a new object on the event loop.
constexpr std::uint64_t maxViewChecks = 16;
constexpr std::uint64_t maxWatchedViewBytes = std::uint64_t{64} << 10;
// A save that is about to end may do so: its last writes often come from a destructor.
constexpr std::uint64_t maxLateWrites = 16;

// A hash that ignores the order of the bytes, since a hash table saves its elements in any order.
class ByteSum {
 public:
  void add(std::string_view bytes) {
    static constexpr auto terms = [] {
      std::array<std::uint64_t, 256> all = {};
      for (std::size_t byte = 0; byte < all.size(); ++byte) all[byte] = hashWith(1, byte);
      return all;
    }();
    for (const char byte : bytes) value += terms[static_cast<std::uint8_t>(byte)];
  }
  std::uint64_t value = 0;
};

// A destructor that flushes its buffer must not meet a second exception.
void endIf(const SaveFlags& flags) {
  if (flags.isCancelled() && std::uncaught_exceptions() == 0)
    throw std::runtime_error("the member stops");
}

class WatchedSink final : public SnapshotSink {
 public:
  // Without `target`, the bytes go nowhere.
  WatchedSink(SnapshotSink* target, MachineVersion inForce, bool sums, const SaveFlags& flags)
      : target_(target), sums_(sums), flags_(flags) {
    version = inForce;
  }
  void write(std::string_view bytes) override {
    if (flags_.isCancelled() && ++lateWrites_ > maxLateWrites) endIf(flags_);
    size += bytes.size();
    if (sums_) sum.add(bytes);
    if (target_ != nullptr) target_->write(bytes);
  }

  std::uint64_t size = 0;
  ByteSum sum = {};

 private:
  SnapshotSink* target_;
  std::uint64_t lateWrites_ = 0;
  bool sums_;
  const SaveFlags& flags_;
};

class WatchedSource final : public SnapshotSource {
 public:
  WatchedSource(SnapshotSource& origin, bool sums, const SaveFlags& flags)
      : origin_(origin), sums_(sums), flags_(flags) {
    version = origin.version;
  }
  std::string_view read(std::uint64_t size) override {
    endIf(flags_);
    const std::string_view bytes = origin_.read(size);
    if (sums_) sum.add(bytes);
    return bytes;
  }
  std::uint64_t left() const override { return origin_.left(); }

  ByteSum sum = {};

 private:
  SnapshotSource& origin_;
  bool sums_;
  const SaveFlags& flags_;
};

class BytesSource final : public SnapshotSource {
 public:
  explicit BytesSource(std::string_view bytes) : rest_(bytes) {}
  std::string_view read(std::uint64_t size) override {
    const std::string_view bytes = rest_.substr(0, size);
    rest_.remove_prefix(bytes.size());
    return bytes;
  }
  std::uint64_t left() const override { return rest_.size(); }

 private:
  std::string_view rest_;
};

}  // namespace
}  // namespace save_check

void checkStoredMark(const Mark& stored, const Mark& committed) {
  if (stored == committed) return;
  throw BrokenContract(std::format(
      "After the state machine's commit() of the mark {}, its storedMark() gives {}. So a start "
      "would apply commands twice. Let commit() store the mark with the data",
      committed.bytes(), stored.bytes()));
}

SaveCheck::SaveCheck(const Class& traits, const Save& saveNew) : class_(traits) {
  if (!comparesSaves()) return;
  save_check::WatchedSink sink(nullptr, 1, true, *flags);
  try {
    saveNew(sink);
    hashOfNew_ = sink.sum.value;
    bytesOfNew_ = sink.size;
  } catch (...) {
    return;  // the first snapshot reports that
  }
}

// No bytes can tell a stub from a state that is empty again. But a stub never saves any other.
void SaveCheck::save(SnapshotSink& sink, bool hasData, const Save& run) {
  const bool mayBeStub = !class_.keepsState && !class_.mayStayEmpty && !flags->hasShownState();
  save_check::WatchedSink watched(&sink, sink.version, mayBeStub && hashOfNew_, *flags);
  run(watched);
  save_check::endIf(*flags);  // the class may have caught that
  sink.isCorrupt |= watched.isCorrupt;
  if (class_.keepsState && hasData && watched.size == 0) {
    throw BrokenContract(
        "The state machine's save() gives no bytes, although hasData() is true. Let it write the "
        "whole store");
  }
  if (!mayBeStub || sink.isCorrupt) return;
  if (hashOfNew_ ? watched.sum.value != hashOfNew_ : watched.size != 0) {
    flags->noteShownState();
  } else if (hasData) {
    throw MayBeStub(
        "The state machine's save() gives the bytes of a new object, although commands have run. "
        "So only the log may have the state, and it is kept. Let save() write the whole state. If "
        "it does, add `static constexpr bool mayStayEmpty = true;` to the class");
  }
}

bool SaveCheck::load(SnapshotSource& source, const Load& run, const Save& saveLoaded) {
  const std::uint64_t size = source.left();
  const bool sums = !class_.savesVary && (!class_.keepsState || size <= maxTriedBytes);
  loaded_.reset();
  save_check::WatchedSource watched(source, sums, *flags);
  const bool isLoaded = run(watched);
  save_check::endIf(*flags);
  source.isCorrupt |= watched.isCorrupt;
  if (!isLoaded || source.isCorrupt) return isLoaded;
  if (source.left() != 0) {
    throw BrokenContract(std::format(
        "The state machine's load() has left {} of {} bytes unread. Let it read all that save() "
        "writes",
        source.left(), size));
  }
  if (sums && class_.keepsState) loaded_ = {size, watched.sum.value, source.version};
  if (!comparesSaves()) return true;
  save_check::WatchedSink again(nullptr, source.version, true, *flags);
  saveLoaded(again);
  if (again.sum.value == watched.sum.value) {
    if (again.sum.value != hashOfNew_) flags->noteShownState();
    return true;
  }
  throw BrokenContract(std::format(
      "After the state machine's load() of {} bytes, its save() gives {} other bytes. Let load() "
      "restore all that save() writes, and give a new format a new machineVersion. If equal states "
      "save different bytes, add `static constexpr bool savesVary = true;` to the class",
      size, again.size));
}

void SaveCheck::checkLoad(const Save& commitAndSave) {
  const std::optional<Loaded> loaded = std::exchange(loaded_, std::nullopt);
  if (!loaded) return;
  save_check::WatchedSink again(nullptr, loaded->version, true, *flags);
  commitAndSave(again);
  save_check::endIf(*flags);
  if (again.sum.value == loaded->sum && !again.isCorrupt) return;
  throw BrokenContract(std::format(
      "After the state machine's load() of {} bytes, commit() and sync(), its store saves {} other "
      "bytes. Let load() delete the old data and write all the new, and let commit() store that. "
      "If save() includes the mark or copies a database's file, add `static constexpr bool "
      "savesVary = true;` to the class",
      loaded->size, again.size));
}

void SaveCheck::tryLoad(std::string_view saved, MachineVersion version, const Load& run,
                        const Save& saveLoaded, const Save& saveFirst,
                        const std::function<bool()>& hasSameDigest) {
  save_check::ByteSum sum;
  sum.add(saved);
  save_check::WatchedSink again(nullptr, version, true, *flags);
  saveFirst(again);
  if (again.sum.value != sum.value) {
    throw BrokenContract(
        "The state machine's save() gives other bytes when it is called again. Let each call write "
        "the whole state. If it does, add `static constexpr bool savesVary = true;` to the class");
  }
  save_check::BytesSource source(saved);
  source.version = version;
  if (!load(source, run, saveLoaded) || source.isCorrupt)
    throw BrokenContract("The state machine's load() refuses what its save() has just written");
  if (hasSameDigest()) return;
  throw BrokenContract(
      "The state machine's digest() changes in a save() and a load(). Let these carry the whole "
      "state, and let digest() depend on nothing else");
}

bool SaveCheck::watchesViews() const {
  return hashOfNew_ && bytesOfNew_ <= save_check::maxWatchedViewBytes;
}

void SaveCheck::checkViewOfNew(Save& view) {
  save_check::WatchedSink sink(nullptr, 1, true, *flags);
  const Save save = ++viewChecks_ < save_check::maxViewChecks ? view : std::exchange(view, nullptr);
  try {
    save(sink);
  } catch (...) {
    return;  // the first snapshot reports that
  }
  if (sink.sum.value == hashOfNew_) return;
  throw BrokenContract(
      "The view from the state machine's freeze() saves other bytes than the state that it has "
      "frozen. So a start could apply commands twice. Let it copy what later commands change");
}

}  // namespace raft::machine
