// The deadlines of a hash's fields. This is a stored format.
//
// The fields come first among the elements (hashed.h). Each deadline adds two more, with the time
// in eight bytes, the highest first. So a hash without deadlines has only its fields.
//
// | key                        | value        |
// |----------------------------|--------------|
// | 0x80, the field's name     | its deadline |
// | 0x81, its deadline, a name | nothing      |
//
// Like a key, a field exists up to its deadline, inclusive. It is freed some time after that.
#pragma once
#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>

#include "redis/keyspace/item.h"

namespace raft::redis::fields {

// With those that have expired and are not freed.
std::uint64_t count(const Elements& hash);
inline bool haveDeadlines(const Elements& hash) { return count(hash) != hash.size(); }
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

// The fields that have not expired. It is valid until the next change of the item, which may be
// null.
class Live {
 public:
  Live(const Item* item, Millis now);

  const Elements& elements() const { return *hash_; }
  bool haveDeadlines() const { return haveDeadlines_; }
  std::uint64_t size() const { return haveDeadlines_ ? count(*hash_) - expired() : hash_->size(); }
  std::uint64_t expired() const { return haveDeadlines_ ? countExpired(*hash_, now_) : 0; }
  std::optional<std::string_view> find(std::string_view name) const;
  Millis deadlineOf(std::string_view name) const {
    return haveDeadlines_ ? fields::deadlineOf(*hash_, name) : never;
  }

 private:
  const Elements* hash_;
  bool haveDeadlines_;
  Millis now_;
};

}  // namespace raft::redis::fields
