// log[]: the replicated log (Figure 2, §5.3), and runs of its entries that messages carry.
//
// Both are values that share storage. To copy a log of a million entries, or to put a thousand of
// them into a message, costs one reference count. Stored entries never change: a log that must
// differ from others in the same storage first copies its entries.
#pragma once
#include <atomic>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <new>
#include <utility>

#include "raft/assert.h"
#include "raft/command.h"
#include "raft/reference_count.h"
#include "raft/types.h"

namespace raft {

enum class EntryType : std::uint8_t {
  Command,
  Noop,           // appended by a new leader so that entries of earlier terms can commit (§8)
  Configuration,  // its command is an encoded Configuration (thesis §4.1)
};

// Each entry holds a command for the state machine, and the term when it was received by leader.
struct Entry {
  Term term;
  Command command = {};  // with [[no_unique_address]], GCC 14 would clear `type` along with it
  EntryType type = EntryType::Command;

  static Entry noop(Term term) { return {.term = term, .type = EntryType::Noop}; }
};

// A reference-counted array of entries that grows only at its end.
//
// Entries before `filled_` never change. A log claims the places after it before it writes there.
// If several logs share the store, on any threads, one of them gets the places and the others copy.
class alignas(Entry) EntryStore {
 public:
  static EntryStore* create(std::uint64_t capacity);
  Entry* entries() { return reinterpret_cast<Entry*>(this + 1); }

  // Reserves the places [first, first + count) for the caller, if `first` is still free.
  bool claim(Entry* first, std::uint64_t count) {
    if (count > static_cast<std::uint64_t>(end_ - first)) return false;
    if (aloneInProcess()) [[likely]] {
      if (filled_ != first) return false;
      filled_ = first + count;
      return true;
    }
    return std::atomic_ref(filled_).compare_exchange_strong(first, first + count,
                                                            std::memory_order_acq_rel);
  }
  bool shared() { return references_.shared(); }

  void acquire() { references_.acquire(); }
  // Null: nothing to keep alive.
  static void acquire(EntryStore* store) {
    if (store) store->references_.acquire();
  }
  static void release(EntryStore* store) {
    if (store) store->references_.release([store] { store->destroy(); });
  }

 private:
  explicit EntryStore(std::uint64_t capacity) : filled_(entries()), end_(entries() + capacity) {}
  void destroy();

  ReferenceCount references_;
  Entry* filled_;
  Entry* const end_;
};

// An immutable run of entries, which keeps them alive. Another thread may use it, for instance to
// write or apply the entries, while the server continues.
class Entries {
 public:
  Entries() = default;
  Entries(std::initializer_list<Entry> entries);
  Entries(const Entries& other) : store_(other.store_), first_(other.first_), size_(other.size_) {
    EntryStore::acquire(store_);
  }
  Entries(Entries&& other) noexcept
      : store_(std::exchange(other.store_, nullptr)),
        first_(std::exchange(other.first_, nullptr)),
        size_(std::exchange(other.size_, 0)) {}
  Entries& operator=(Entries other) noexcept {
    std::swap(store_, other.store_);
    std::swap(first_, other.first_);
    std::swap(size_, other.size_);
    return *this;
  }
  ~Entries() { EntryStore::release(store_); }

  const Entry* begin() const { return first_; }
  const Entry* end() const { return first_ + size_; }
  std::uint64_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  const Entry& operator[](std::uint64_t i) const { return first_[i]; }
  bool operator==(const Entries& other) const;  // by content

 private:
  friend class Log;
  Entries(EntryStore* store, const Entry* first, std::uint64_t size)
      : store_(store), first_(first), size_(size) {
    store->acquire();
  }

  EntryStore* store_ = nullptr;
  const Entry* first_ = nullptr;
  std::uint64_t size_ = 0;
};

// First index is 1. Index 0 is the empty prefix that all logs share: it has term 0.
//
// A snapshot may replace the entries up to its last included one (§7), the log's base. The log
// keeps only the index and the term of the base. Without a snapshot, the base is the empty prefix.
class Log {
 public:
  Log() = default;
  Log(std::initializer_list<Entry> entries) : Log(Entries(entries)) {}
  // A log read from a disk: takeChange() reports nothing.
  explicit Log(const Entries& entries) : Log(0, 0, entries) {}
  Log(Index lastIncludedIndex, Term lastIncludedTerm, const Entries& entries);
  Log(const Log& other) : store_(other.store_), extent_(other.extent_) {
    EntryStore::acquire(store_);
  }
  Log(Log&& other) noexcept
      : store_(std::exchange(other.store_, nullptr)), extent_(std::exchange(other.extent_, {})) {}
  Log& operator=(Log other) noexcept {
    std::swap(store_, other.store_);
    std::swap(extent_, other.extent_);
    return *this;
  }
  ~Log() { EntryStore::release(store_); }

  Index lastIndex() const { return extent_.last; }
  Term lastTerm() const { return term(lastIndex()); }

  // The last entry that the snapshot includes; (0, 0): there is none.
  Index baseIndex() const { return extent_.base; }
  Term baseTerm() const { return extent_.baseTerm; }

  // Requires baseIndex() <= index <= lastIndex().
  Term term(Index index) const {
    return index == extent_.base ? extent_.baseTerm : (*this)[index].term;
  }

  // Whether the log contains an entry at `index` whose term is `term`. True for (0, 0), and below
  // the base, where entries are committed and so the same in every leader's log (§5.4).
  bool matches(Index index, Term term) const {
    if (index > extent_.base) return index <= lastIndex() && at(index).term == term;
    return index < extent_.base || term == extent_.baseTerm;
  }

  // Requires baseIndex() < index <= lastIndex(). The reference holds until the log is changed.
  const Entry& operator[](Index index) const {
    RAFT_ASSERT(extent_.base < index && index <= lastIndex(), "log[index] exists");
    return at(index);
  }

  // log[first], log[first + 1] … to the end; none if first > lastIndex(). Requires first >
  // baseIndex().
  Entries from(Index first) const { return between(first, lastIndex()); }
  // log[first … last]; none if first > last. Requires first > baseIndex(), last <= lastIndex().
  Entries between(Index first, Index last) const {
    RAFT_ASSERT(first > extent_.base && last <= lastIndex(), "the run lies within the log");
    if (first > last) return {};
    return {store_, &at(first), last.value - first.value + 1};
  }

  void append(Entry entry) {
    new (room(1)) Entry(std::move(entry));
    grow(1);
  }
  void append(const Entry* first, const Entry* last) {  // [first, last), not of this log
    if (first == last) return;
    const auto count = static_cast<std::uint64_t>(last - first);
    std::uninitialized_copy(first, last, room(count));
    grow(count);
  }
  // The same for a run. It costs nothing if the run already follows this log in shared storage.
  void append(const Entries& entries);
  // Deletes the entry at `index` and all that follow it. Requires baseIndex() < index <=
  // lastIndex() + 1, so that the next entry is appended at `index`.
  void truncateFrom(Index index) {
    RAFT_ASSERT(baseIndex() < index && index <= lastIndex() + 1, "a log has no gap");
    if (index > lastIndex()) return;
    noteChange(index);
    extent_.last = index - 1;  // the entries stay in the store as long as the store exists
  }

  // Discards the entries up through `index`, which a snapshot replaces. Frees their memory once
  // fewer entries are left than discarded, so that the time per entry is constant. Messages and
  // other logs keep their entries. Requires baseIndex() <= index <= lastIndex().
  void compactTo(Index index);
  // The same for a snapshot from another server. If the log has its last included entry, the log
  // keeps the entries after it. Otherwise it discards all entries and continues after the snapshot
  // (Figure 13, 6 and 7). Returns whether it had the entry. Requires index >= baseIndex().
  bool restore(Index lastIncludedIndex, Term lastIncludedTerm);

  // The lowest index at which the log was truncated, appended to or discarded since the last call.
  // 0: unchanged. The log must be written from there on, or from its base if that is higher.
  Index takeChange() { return std::exchange(extent_.changedFrom, 0); }
  bool isChanged() const { return extent_.changedFrom != Index{0}; }

  bool operator==(const Log& other) const;  // by content, and by takeChange()

 private:
  struct Extent {
    Index last = 0;
    Index base = 0;
    Term baseTerm = 0;
    Index changedFrom = 0;
    std::uintptr_t origin = 0;  // the address that index 0 would have, modulo 2^64
  };

  // The place of the entry at `index`, even if there is none yet.
  Entry* place(Index index) const {
    return reinterpret_cast<Entry*>(extent_.origin + index.value * sizeof(Entry));
  }
  const Entry& at(Index index) const { return *place(index); }
  std::uint64_t size() const { return extent_.last.value - extent_.base.value; }
  void noteChange(Index index) {
    if (extent_.changedFrom == Index{0} || index < extent_.changedFrom) extent_.changedFrom = index;
  }
  void grow(std::uint64_t count) {
    noteChange(extent_.last + 1);
    extent_.last = extent_.last + count;
  }
  // Reserves the next `count` places for this log.
  Entry* room(std::uint64_t count) {
    Entry* next = place(extent_.last + 1);
    if (store_ && store_->claim(next, count)) return next;
    moveToStore(size() + count);
    return place(extent_.last + 1);
  }
  void moveToStore(std::uint64_t places);
  void share(EntryStore* store, const Entry* first, Index index);  // `first` has this index

  EntryStore* store_ = nullptr;  // null: there are no entries
  Extent extent_ = {};
};

// The lowest index at which the logs differ, or an index above both if they do not. Fast if one log
// is a copy of the other.
Index firstDifference(const Log& a, const Log& b);

}  // namespace raft
