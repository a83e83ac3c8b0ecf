#include "raft/log.h"

#include <algorithm>
#include <memory>
#include <new>

namespace raft {

static_assert(sizeof(Entry) == 32, "two entries fit into what a processor fetches at once");

EntryStore* EntryStore::create(std::uint64_t capacity) {
  void* memory = ::operator new(sizeof(EntryStore) + capacity * sizeof(Entry));
  return new (memory) EntryStore(capacity);
}

void EntryStore::destroy() {
  std::destroy(entries(), filled_);
  this->~EntryStore();
  ::operator delete(this);
}

Entries::Entries(std::initializer_list<Entry> entries) : size_(entries.size()) {
  if (size_ == 0) return;
  store_ = EntryStore::create(size_);
  store_->claim(store_->entries(), size_);
  first_ = std::uninitialized_copy(entries.begin(), entries.end(), store_->entries()) - size_;
}

bool Entries::operator==(const Entries& other) const {
  return std::equal(begin(), end(), other.begin(), other.end());
}

Log::Log(Index lastIncludedIndex, Term lastIncludedTerm, const Entries& entries) {
  restore(lastIncludedIndex, lastIncludedTerm);
  append(entries);
  takeChange();
}

void Log::append(const Entries& entries) {
  if (entries.empty()) return;
  if (size() == 0) {
    share(entries.store_, entries.first_, extent_.last + 1);
  } else if (entries.store_ != store_ || entries.first_ != place(extent_.last + 1)) {
    return append(entries.begin(), entries.end());
  }
  grow(entries.size());
}

void Log::compactTo(Index index) {
  RAFT_ASSERT(baseIndex() <= index && index <= lastIndex(),
              "the log has the entries that it compacts");
  extent_.baseTerm = term(index);
  extent_.base = index;
  if (extent_.changedFrom != Index{0}) {
    extent_.changedFrom = std::max(extent_.changedFrom, index + 1);
  }
  if (size() == 0) return share(nullptr, nullptr, 0);
  const auto discarded = static_cast<std::uint64_t>(&at(index + 1) - store_->entries());
  if (discarded > size()) moveToStore(size());
}

bool Log::restore(Index lastIncludedIndex, Term lastIncludedTerm) {
  RAFT_ASSERT(baseIndex() <= lastIncludedIndex, "a base never falls");
  if (matches(lastIncludedIndex, lastIncludedTerm)) {
    compactTo(lastIncludedIndex);
    return true;
  }
  share(nullptr, nullptr, 0);
  extent_.last = extent_.base = lastIncludedIndex;
  extent_.baseTerm = lastIncludedTerm;
  extent_.changedFrom = lastIncludedIndex + 1;
  return false;
}

bool Log::operator==(const Log& other) const {
  const Extent& a = extent_;
  const Extent& b = other.extent_;
  if (a.last != b.last || a.base != b.base || a.baseTerm != b.baseTerm) return false;
  if (a.changedFrom != b.changedFrom) return false;
  if (size() == 0 || (store_ == other.store_ && a.origin == b.origin)) return true;
  return std::equal(&at(a.base + 1), &at(a.base + 1) + size(), &other.at(b.base + 1));
}

// Moves the entries to a new store, with room for twice as many places.
void Log::moveToStore(std::uint64_t places) {
  const std::uint64_t smallest = 8;
  EntryStore* grown = EntryStore::create(std::max(places * 2, smallest));
  grown->claim(grown->entries(), places);
  if (size() > 0) {
    Entry* old = place(extent_.base + 1);
    if (store_->shared()) {
      std::uninitialized_copy_n(old, size(), grown->entries());
    } else {
      std::uninitialized_move_n(old, size(), grown->entries());
    }
  }
  share(grown, grown->entries(), extent_.base + 1);
  EntryStore::release(grown);  // its creator's reference
}

void Log::share(EntryStore* store, const Entry* first, Index index) {
  EntryStore::acquire(store);
  EntryStore::release(std::exchange(store_, store));
  extent_.origin = reinterpret_cast<std::uintptr_t>(first) - index.value * sizeof(Entry);
}

Index firstDifference(const Log& a, const Log& b) {
  const Index base = std::max(a.baseIndex(), b.baseIndex());  // earlier entries are discarded
  const Index common = std::min(a.lastIndex(), b.lastIndex());
  if (common < base) return common + 1;
  if (a.term(base) != b.term(base)) return base;
  const Entries as = a.between(base + 1, common);
  const Entries bs = b.between(base + 1, common);
  // Logs in the same storage are equal up to the end of the shorter one.
  if (as.begin() == bs.begin()) return common + 1;
  const auto at = std::mismatch(as.begin(), as.end(), bs.begin()).first;
  return base + static_cast<std::uint64_t>(at - as.begin()) + 1;
}

}  // namespace raft
