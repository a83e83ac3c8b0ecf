// The values of a history. Equal values have the same number.
#pragma once
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "linear/states.h"

namespace raft::linear {

using ValueId = std::uint32_t;
inline constexpr ValueId nil = 0;  // nothing: null in JSON
inline constexpr ValueId untold = 0xffffffff;

class Values {
 public:
  Values();

  // A value that is compared by its text: 3, true, :a.
  ValueId atom(std::string_view text) { return numberOf(Kind::Atom, text, {}); }
  ValueId string(std::string_view bytes) { return numberOf(Kind::String, bytes, {}); }
  ValueId list(std::span<const ValueId> items) { return numberOf(Kind::List, {}, items); }
  // Requires each item once, in an order that is the same for equal sets.
  ValueId set(std::span<const ValueId> items) { return numberOf(Kind::Set, {}, items); }

  // A value that is untold is none of these.
  bool isString(ValueId value) const { return is(value, Kind::String); }
  bool isList(ValueId value) const { return is(value, Kind::List); }
  bool isSet(ValueId value) const { return is(value, Kind::Set); }
  bool isEmptyString(ValueId value) const { return isString(value) && stored_[value].size == 0; }
  // The text of an atom or a string.
  std::string_view text(ValueId value) const;
  std::span<const ValueId> items(ValueId listOrSet) const;
  // The whole number of an atom. Nothing for other values, or if it has more than 18 digits.
  std::optional<std::int64_t> wholeOf(ValueId value) const;
  // The same, but nothing for negative numbers.
  std::optional<std::uint64_t> countOf(ValueId value) const;

  // The value as text: 3, "a", [1 2]. Shortens it to about `most` characters.
  std::string tell(ValueId value, std::uint32_t most = 60) const;
  // The same for several values: 3 "a" [1 2].
  std::string tell(std::span<const ValueId> values, std::uint32_t most = 60) const;

  std::uint32_t size() const { return static_cast<std::uint32_t>(stored_.size()); }
  std::uint64_t bytes() const { return index_.bytes() + bytesOf(stored_, bytes_, items_); }

 private:
  enum class Kind : std::uint8_t { Atom, String, List, Set };
  struct Stored {
    std::uint64_t begin;  // in bytes_ or items_
    std::uint32_t size;
    Kind kind;
  };

  bool is(ValueId value, Kind kind) const { return value != untold && stored_[value].kind == kind; }
  ValueId numberOf(Kind kind, std::string_view text, std::span<const ValueId> items);

  std::vector<Stored> stored_ = {};
  std::string bytes_ = {};
  std::vector<ValueId> items_ = {};
  HashIndex index_ = {};
};

}  // namespace raft::linear
