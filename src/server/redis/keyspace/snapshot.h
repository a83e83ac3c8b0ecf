// The parts of a keyspace's snapshot, for programs that write or read one without holding all keys.
// snapshot.cpp has the format, and dataset.h the order of the databases.
#pragma once
#include <cstdint>
#include <optional>
#include <string_view>

#include "machine/state_machine.h"
#include "redis/keyspace/keyspace.h"

namespace raft::redis {

// The store's snapshot begins with one of these. The digit is the format's version. Only a dataset
// with extras, which version 1 of the store never has, is saved in the second.
constexpr std::string_view snapshotMagic = "RLSTORE1";
constexpr std::string_view snapshotMagicWithExtras = "RLSTORE2";
// From version 3 of the store on, this and the 8 bytes of the store's digest may precede them.
constexpr std::string_view snapshotMagicOfDigest = "RLSTORE3";

struct StoreHead {
  bool hasExtras = false;
  std::optional<std::uint64_t> digest = {};
};
void saveStoreHead(SnapshotSink& sink, const StoreHead& head);
// Returns nothing if the bytes are invalid.
std::optional<StoreHead> loadStoreHead(SnapshotSource& source);

// Writes all of `state` but its items. So many must follow, in the order of their ranks and keys.
void saveKeyspaceHead(SnapshotSink& sink, const Keyspace::Frozen& state, std::uint64_t items);
void saveItem(SnapshotSink& sink, const Item& item);

// Returns the number of items that follow, or nothing if the bytes are invalid.
std::optional<std::uint64_t> loadKeyspaceHead(SnapshotSource& source, Keyspace::Frozen& state);
// Returns null if the bytes are invalid. `lastRevision` is that of the head.
ItemPointer loadItem(SnapshotSource& source, std::uint64_t lastRevision);

// As the elements of an item.
void saveElements(SnapshotSink& sink, const Elements& elements);
// Requires that `elements` is empty. Returns false if the bytes are invalid.
bool loadElements(SnapshotSource& source, Elements& elements, ValueType type = ValueType::List);
bool keysAscend(const Elements& elements);

}  // namespace raft::redis
