// The deadlines and the order of a hash's fields. This is a stored format.
//
// The fields come first among the elements (hashed.h). Each deadline adds two more, with the time
// in eight bytes, the highest first.
//
// | key                        | value        |
// |----------------------------|--------------|
// | 0x80, the field's name     | its deadline |
// | 0x81, its deadline, a name | nothing      |
// | 0x82                       | the order    |
//
// From version 7 on, a hash of 2 to 512 fields gets the order in which they were added: the index
// of each among the elements. An index has one byte, or beyond 256 fields two, the lowest first.
//
// Like a key, a field exists up to its deadline, inclusive. It is freed some time after that.
#pragma once
#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>
#include <vector>

#include "redis/keyspace/item.h"

namespace raft::redis::fields {

// With those that have expired and are not freed.
std::uint64_t count(const Elements& hash);
bool haveDeadlines(const Elements& hash);
bool haveOrder(const Elements& hash);
// In the order in which they were added, if the hash knows that.
bool visit(const Elements& hash, const Elements::Visitor& visitor);
std::uint64_t countExpired(const Elements& hash, Millis now);

// These return `never` if there is none.
Millis deadlineOf(const Elements& hash, std::string_view name);
Millis firstDeadlineFrom(const Elements& hash, Millis time);
// The deadline after which no field is left.
Millis end(const Elements& hash);
// In the order of the deadlines.
void visitDeadlines(const Elements& hash,
                    const std::function<void(std::string_view, Millis)>& visit);

// Requires that the field is there, unless `deadline` is `never`.
void setDeadline(Elements& hash, std::string_view name, Millis deadline);
void remove(Elements& hash, std::string_view name);
// Removes so many fields, from the earliest deadline on. Requires that as many have one.
void removeEarliest(Elements& hash, std::uint64_t fields);
// Requires that none becomes negative.
void moveDeadlinesBack(Elements& hash, Millis by);

// For the elements of a snapshot, whose keys ascend strictly: whether they have this format.
bool isWellFormed(const Elements& hash);

// Adds and removes fields. Nothing else may do that until finish().
class Editor {
 public:
  // With `beginsOrder`, a small hash that has no order gets one.
  Editor(Elements& hash, bool beginsOrder) : hash_(hash), beginsOrder_(beginsOrder) {}

  // These two return whether the field is new, and whether it was there. They keep its deadline.
  bool put(std::string_view name, std::string_view value);
  bool remove(std::string_view name);
  void finish();

 private:
  void loadOrder(bool begins);

  Elements& hash_;
  bool beginsOrder_;
  bool isLoaded_ = false;
  std::optional<std::vector<std::uint16_t>> order_ = {};
};

// The fields that have not expired. It is valid until the next change of the item, which may be
// null.
class Live {
 public:
  // `validUntil` falls to the deadline of each field that is looked up, and has not expired.
  Live(const Item* item, Millis now, Millis* validUntil = nullptr);

  const Elements& elements() const { return *hash_; }
  bool haveDeadlines() const { return haveDeadlines_; }
  std::uint64_t size() const { return count(*hash_) - expired(); }
  std::uint64_t expired() const { return haveDeadlines_ ? countExpired(*hash_, now_) : 0; }
  std::optional<std::string_view> find(std::string_view name) const;
  Millis deadlineOf(std::string_view name) const;

 private:
  const Elements* hash_;
  bool haveDeadlines_;
  Millis now_;
  Millis* validUntil_;
};

}  // namespace raft::redis::fields
