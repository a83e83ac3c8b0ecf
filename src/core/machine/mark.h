// For a state machine that keeps its state on disk, such as a database.
#pragma once
#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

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
template <class T>
using StoredMarkOf = decltype(std::declval<T&>().storedMark());

}  // namespace machine

// A StateMachine that persists its own state. Startup replays only the entries after its mark, so
// each command takes effect exactly once. It has these two members:
//
// - `void commit(const Mark&)` atomically stores the mark and all changes since the last call. It
//   need not fsync: a crash may revert the store to any earlier commit. It follows each batch of
//   entries and each load(), so reads, digest(), save() and freeze() never see an open transaction.
// - `Mark storedMark() const` returns the last committed mark, or Mark() for a new store.
//
// Destroying the object must discard uncommitted changes. load() replaces the whole store,
// atomically or within the next commit. Every function must throw on an I/O error.
template <class T>
concept KeepsState =
    std::same_as<machine::StoredMarkOf<T>, Mark> ||
    (std::convertible_to<machine::StoredMarkOf<T>, Mark> && machine::TakesMarkToCommit<T>);

// A class that keeps its state may have `void sync(const Mark&)`. It makes the last commit, which
// has that mark, survive a power cut. The member then compacts its log without copying the store.
// Commands and reads wait meanwhile. It must throw on failure, which stops the member.
template <class T>
concept Syncs = KeepsState<T> && machine::TakesMarkToSync<T> && requires(T& state, Mark mark) {
  { state.sync(mark) } -> std::same_as<void>;
};
// A class that keeps its state may have `bool hasData() const`, which says whether a store without
// a mark has data. The data of an initial member in Options::cluster becomes the cluster's first
// state. Any other new member refuses to start with data. If the class has no sync(), that member
// starts, but stops if the cluster began with other data.
template <class T>
concept TellsOfData = KeepsState<T> && requires(T& state) {
  { state.hasData() } -> std::convertible_to<bool>;
};

}  // namespace raft
