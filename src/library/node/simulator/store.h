// The state machine of simulated members: a few keys, with write, append and compare-and-set.
#pragma once
#include <array>
#include <charconv>
#include <cstdint>
#include <format>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "machine/state_machine.h"
#include "raft/assert.h"
#include "raft/random.h"

namespace raft::node::simulator {

// Removes the first word and its blank from the text.
inline std::string_view takeWord(std::string_view& text) {
  const std::string_view word = text.substr(0, text.find(' '));
  text.remove_prefix(std::min(text.size(), word.size() + 1));
  return word;
}

inline std::uint64_t takeNumber(std::string_view& text) {
  const std::string_view word = takeWord(text);
  std::uint64_t number = 0;
  std::from_chars(word.begin(), word.end(), number);
  return number;
}

struct ClientRequest {
  enum class Kind : std::uint8_t { Write, Append, CompareAndSet, Read };
  // Every command begins with this, so that one can find it in an entry.
  static constexpr std::string_view mark = "call ";

  Kind kind = Kind::Write;
  std::uint64_t key = 0;
  std::string value = "v";
  std::string expected = {};
  bool isForBackup = false;  // for a read

  std::string command(std::uint64_t call) const {
    return std::string(mark) + std::to_string(call) + " " + std::to_string(static_cast<int>(kind)) +
           " " + std::to_string(key) + " " + value + " " + expected;
  }
};

// The record of an applied command, for the checks.
struct Applied {
  std::uint64_t position;  // how many commands the state had before
  std::uint64_t call;
  Context context;
  std::string reply;
  std::uint64_t timeSets = 0;  // that the state had before
  std::uint64_t firstState = 0;
};

// How a member's class saves. It outlasts each object.
struct SaveStyle {
  // Equal states save the same bytes, so the node may check each save and load.
  bool isExact = false;
  bool isEmptyAtFirst = false;                // before the first command, a save gives no bytes
  std::shared_ptr<std::uint64_t> stamp = {};  // unless it is null, each save has the next one
  bool operator==(const SaveStyle&) const = default;
};

struct Contents {
  // With fewer, so many calls of one key overlap that the search for an order takes long.
  static constexpr std::uint64_t keys = 16;
  static constexpr std::string_view rottenMark = "!";

  std::uint64_t commands = 0;
  std::array<std::string, keys> values = {};  // empty: the key has none
  // A corruption. It is in the digest and the snapshots, but in no reply, so that the clients'
  // history can still be checked.
  std::uint64_t flaw = 0;
  // A flipped bit that the digest misses, and that only a save finds.
  bool isRotten = false;
  std::uint64_t timeSets = 0;      // the calls of onTimeSet()
  std::uint64_t ballastBytes = 0;  // that make each snapshot longer, and mean nothing
  std::uint64_t firstState = 0;    // the data that the founders' stores have brought
  // Only a store on disk sets these.
  std::string mark = {};
  MachineVersion lastVersion = 1;  // the last command's version
  bool isInTransaction = false;
  // Blanks that begin each snapshot, so that equal states have different bytes.
  std::uint64_t paddingBytes = 0;
  SaveStyle style = {};
  // Unless it is null, save() calls it first. It may throw.
  const std::function<void()>* onSave = nullptr;

  std::string text(MachineVersion version) const {
    RAFT_ASSERT(!isInTransaction, "a store is committed before it is frozen or saved");
    if (style.isEmptyAtFirst && commands + flaw + timeSets + firstState == 0) return {};
    std::string all =
        std::format("{} {} {}{}", version, commands, flaw, isRotten ? rottenMark : "");
    for (const std::string& value : values) all += " " + value;
    return std::format("{}{} {} {}{} {}", std::string(paddingBytes, ' '), all, timeSets, firstState,
                       style.stamp ? std::format(" {}", ++*style.stamp) : "",
                       style.isExact ? "" : mark);
  }
  void save(SnapshotSink& sink) const {
    if (onSave != nullptr) (*onSave)();
    const std::string all = text(sink.version);
    sink.isCorrupt = isRotten;
    sink.write(std::string_view(all).substr(0, all.size() / 2));
    sink.write(std::string_view(all).substr(all.size() / 2));
    if (ballastBytes != 0) sink.write(std::string(ballastBytes, ' '));
  }
  std::uint64_t digest() const {
    std::uint64_t hash = hashWith(commands + firstState, flaw);
    for (const std::string& value : values) hash = hashWith(hash, hashOf(value));
    return hash;
  }
  bool operator==(const Contents&) const = default;
};

// The contents live outside the store, so that clients and checks can read them for either type of
// store.
class BasicStore {
 public:
  using ApplyObserver = std::function<void(const Applied&)>;

  BasicStore(MachineVersion known, Contents& contents, ApplyObserver observer)
      : machineVersion(known),
        savesVary(!contents.style.isExact),
        mayStayEmpty(contents.style.isEmptyAtFirst),
        contents_(contents),
        observer_(std::move(observer)) {
    contents_ = {.ballastBytes = contents.ballastBytes, .style = contents.style};
  }

  std::string apply(const Context& context, std::string_view command) {
    takeWord(command);
    Applied applied{contents_.commands++, takeNumber(command), context, "ok",
                    contents_.timeSets,   contents_.firstState};
    const auto kind = static_cast<ClientRequest::Kind>(takeNumber(command));
    std::string& value = contents_.values.at(takeNumber(command));
    const std::string_view argument = takeWord(command);
    if (kind == ClientRequest::Kind::Append) {
      applied.reply = value += argument;
    } else if (kind == ClientRequest::Kind::Write || value == command) {
      value = argument;
    } else {
      applied.reply = "mismatch";
    }
    observer_(applied);
    return applied.reply;
  }
  bool load(std::string_view bytes, MachineVersion version) {
    RAFT_ASSERT(!bytes.contains(Contents::rottenMark), "no snapshot holds a rotten state");
    for (contents_.paddingBytes = 0; bytes.starts_with(' '); bytes.remove_prefix(1))
      ++contents_.paddingBytes;
    if (!bytes.empty() && takeNumber(bytes) != version.value) return false;
    contents_.commands = takeNumber(bytes);
    contents_.flaw = takeNumber(bytes);
    for (std::string& value : contents_.values) value = takeWord(bytes);
    contents_.timeSets = takeNumber(bytes);
    contents_.firstState = takeNumber(bytes);
    return true;
  }

  MachineVersion machineVersion;
  bool savesVary;
  bool mayStayEmpty;
  std::shared_ptr<void> claim = {};  // its maker can tell by this whether the object still exists

 protected:
  Contents& contents() const { return contents_; }

  bool isOnDisk_ = false;

 private:
  Contents& contents_;
  ApplyObserver observer_;
};

// A store without the optional functions.
class PlainStore : public BasicStore {
 public:
  using BasicStore::BasicStore;

  std::string save(MachineVersion version) const { return contents().text(version); }
};

class Store : public BasicStore {
 public:
  using BasicStore::BasicStore;

  void save(SnapshotSink& sink) const { contents().save(sink); }
  void onTimeSet(Duration, Duration) {
    ++contents().timeSets;
    contents().isInTransaction = isOnDisk_;
  }
  std::uint64_t digest() const {
    RAFT_ASSERT(!contents().isInTransaction, "a store is committed before its digest is taken");
    return contents().digest();
  }
};

inline std::string readAll(SnapshotSource& source) {
  std::string all;
  while (source.left() > 0) all += source.read(100 + all.size());
  return all;
}

// A store with freeze() and streams.
class FreezingStore : public Store {
 public:
  using Store::Store;

  Contents freeze() const { return contents(); }
  bool load(SnapshotSource& source) { return Store::load(readAll(source), source.version); }
};

}  // namespace raft::node::simulator
