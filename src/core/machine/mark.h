// For a state machine that keeps its state on disk, such as a database.
#pragma once
#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>

#include "machine/state_machine.h"
#include "raft/types.h"

namespace raft {

// The log position of a stored state. A class stores its bytes(), and need not read its fields.
struct Mark {
  Index index = 0;              // the last included entry
  Term term = 0;                // that entry's term
  std::uint64_t directory = 0;  // a hash of the data directory's identity; 0: a new store

  // Returns the mark as printable text, which later releases can read.
  std::string bytes() const;
  // Parses the result of bytes(). Empty input gives the mark of a new store. Invalid input gives a
  // mark that matches no data directory.
  static Mark fromBytes(std::string_view bytes);

  bool operator==(const Mark&) const = default;
};

namespace machine {

// These hold only for a function that names the type Mark. The braces keep templates out.
struct NoMark {};
template <class T>
concept TakesMarkToCommit = requires(T& state, Mark mark) { state.commit({mark}); } &&
                            !requires(T& state) { state.commit({NoMark()}); };
template <class T>
concept TakesMarkToSync = requires(T& state, Mark mark) { state.sync({mark}); } &&
                          !requires(T& state) { state.sync({NoMark()}); };

}  // namespace machine

// A StateMachine that persists its own state, in its store. Startup replays only the entries after
// its mark, so each command takes effect exactly once. It has all of these members:
//
// - `void commit(const Mark&)` atomically stores the mark and all changes since the last call. It
//   follows each batch of entries and each load(), so reads, digest(), save() and freeze() never
//   see an open transaction. A crash may revert the store to any commit since the last sync(). But
//   an unsynced commit must never damage the last synced one.
// - `void sync(const Mark&)` makes the last commit, which has that mark, survive a power cut. The
//   member then compacts its log without copying the store. Commands and reads wait meanwhile.
// - `Mark storedMark() const` returns the last committed mark, or Mark() for a new store.
// - `bool hasData() const` says whether the store has any data besides its mark.
//
// Destroying the object must discard uncommitted changes. `load(SnapshotSource&)` replaces the
// whole store, atomically or within the next commit. While the program holds a Replica::view(), it
// runs on the present object, and must leave that view intact. Every function must throw on an I/O
// error. To check a load, the runtime may commit and sync it with Mark(), and open the store again.
template <class T>
concept KeepsState = machine::TakesMarkToCommit<T> && machine::TakesMarkToSync<T> &&
                     machine::LoadsFromSource<T> && requires(T& state, const Mark& mark) {
                       { state.commit(mark) } -> std::same_as<void>;
                       { state.sync(mark) } -> std::same_as<void>;
                       { state.storedMark() } -> machine::Is<Mark>;
                       { state.hasData() } -> machine::Is<bool>;
                     };

}  // namespace raft
