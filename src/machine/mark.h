// For a state machine that keeps its state on disk, such as a database.
#pragma once
#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "raft/types.h"

namespace raft {

// Says which commands a state includes. A class stores its bytes, and need not look at its fields.
struct Mark {
  Index index = 0;  // the last included entry
  Term term = 0;
  std::uint64_t directory = 0;  // a hash of the data directory's identity; 0: a new store

  // Printable, and a stored format.
  std::string bytes() const;
  // No bytes give the mark of a new store. Others than those of bytes() give a foreign one.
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

// A StateMachine with these two members survives a restart by itself. A start then applies only the
// commands that it has not stored.
//
//   void commit(const Mark&)   stores all changes since the last call and the mark, atomically. It
//              need not sync: after a crash, the store may be back at any earlier commit.
//   Mark storedMark() const    returns what the last commit has stored, or Mark() in a new store.
//
// Changes without a commit must vanish with the object. load() replaces all of the store,
// atomically or as a part of the next commit. Both report a failure by an exception.
template <class T>
concept KeepsState =
    std::same_as<machine::StoredMarkOf<T>, Mark> ||
    (std::convertible_to<machine::StoredMarkOf<T>, Mark> && machine::TakesMarkToCommit<T>);

// Such a class may have two more members.
//
//   void sync(const Mark&)   makes the last commit, which has that mark, survive a power cut. The
//              log is then compacted without a copy of the store. A failure throws.
//   bool hasData() const     says whether a store without a mark has data. That of a founder
//              becomes the cluster's first state. Any other member refuses to start with it, or,
//              without sync(), stops if the cluster began with other data.
template <class T>
concept Syncs = KeepsState<T> && machine::TakesMarkToSync<T> && requires(T& state, Mark mark) {
  { state.sync(mark) } -> std::same_as<void>;
};
template <class T>
concept TellsOfData = KeepsState<T> && requires(T& state) {
  { state.hasData() } -> std::convertible_to<bool>;
};

}  // namespace raft
