// The objects of objects.h once more, as plainly as can be: their states are text.
#pragma once
#include <string>
#include <vector>

#include "linear/objects.h"

namespace raft::linear {

// What stands under a key, spelt so that equal things are spelt alike: "nil", "a3" (an atom), "sab"
// (a string), "l,1,2" (a list).
std::string spelt(ValueId value, const Values& values);
std::vector<std::string> itemsOf(const std::string& list);

struct PlainObject {
  const ObjectTraits& traits;
  const Values& values;

  std::string initial() const { return spelt(traits.initial, values); }
  // Does the operation; false: it would have responded otherwise.
  bool perform(std::string& state, const Operation& operation, bool responded) const;
  bool reads(const std::string& state, const Operation& read) const;
  void append(std::string& state, ValueId value) const;
};

}  // namespace raft::linear
