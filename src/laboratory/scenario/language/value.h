// A scenario file as a plain tree of values with positions, and the mistakes in it.
//
// A front end makes the tree from a file, such as yaml.h with yaml-cpp. readScenario() makes a
// scenario from it. So all front ends understand a file alike.
#pragma once
#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "check/mistake.h"

namespace raft::scenario {

using check::Mistake;
using check::Position;

struct Key {
  std::string text;
  Position at = {};
};

struct Value {
  enum class Kind : std::uint8_t { Nothing, Scalar, Sequence, Mapping };

  Kind kind = Kind::Nothing;
  Position at = {};
  std::string text = {};          // of a scalar, without quotes
  bool quoted = false;            // of a scalar
  std::vector<Key> keys = {};     // of a mapping: keys[i] has the value items[i]
  std::vector<Value> items = {};  // of a sequence or a mapping, in the file's order

  bool isNothing() const { return kind == Kind::Nothing; }
  bool isScalar() const { return kind == Kind::Scalar; }
  bool isSequence() const { return kind == Kind::Sequence; }
  bool isMapping() const { return kind == Kind::Mapping; }
  // The first member of a mapping that has this key, or null.
  const Value* find(std::string_view key) const {
    const auto found = std::ranges::find(keys, key, &Key::text);
    return found == keys.end() ? nullptr : &items[static_cast<std::size_t>(found - keys.begin())];
  }
};

// Collects all mistakes of a file, so that its author can correct them together.
class Mistakes {
 public:
  void add(Mistake mistake) { all_.push_back(std::move(mistake)); }
  void add(Position at, std::string message) { add({at, std::move(message)}); }
  bool empty() const { return all_.empty(); }
  std::size_t size() const { return all_.size(); }
  // By position, without repetitions.
  std::vector<Mistake> sorted() const {
    std::vector<Mistake> out = all_;
    std::ranges::sort(out, {}, [](const Mistake& each) { return std::tie(each.at, each.message); });
    out.erase(std::unique(out.begin(), out.end()), out.end());
    return out;
  }

 private:
  std::vector<Mistake> all_;
};

}  // namespace raft::scenario
