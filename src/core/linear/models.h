// The common parts of the models behind objects.h. Internal.
#pragma once
#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "linear/objects.h"
#include "linear/states.h"

namespace raft::linear {

// The data that a model is made from. The model keeps references to the last two, and requires
// functions that the object has.
struct Subject {
  const ObjectTraits& traits;
  const Part& part;
  const Values& values;
};

class ObjectModel : public Model {
 public:
  explicit ObjectModel(const Subject& of)
      : traits_(of.traits), part_(of.part), values_(of.values) {}

  Subject subject() const { return {traits_, part_, values_}; }
  bool onlyReads(OperationId operation) const override {
    return part_[operation].function == Function::Read;
  }
  // For a log: the position of the next append.
  virtual std::uint64_t nextPosition(StateId) const { return 0; }

 protected:
  // For foresight: adds an operation to the remaining ones, or removes it (-1).
  virtual void count(OperationId, std::uint32_t /*difference*/) {}
  void countAll(const std::vector<Known>& known) {
    known_ = known;
    for (OperationId i = 0; i < known.size(); ++i) {
      if (known[i] != Known::Nothing) count(i, 1);
    }
  }
  // Whether begins() was told the response.
  bool hasResponse(OperationId operation) const {
    return known_[operation] == Known::CallAndResponse;
  }

  const ObjectTraits traits_;
  const Part& part_;
  const Values& values_;
  std::vector<Known> known_ = {};
};

using ModelPointer = std::unique_ptr<Model>;
using MakeModel = ModelPointer(const Subject& of);
MakeModel registerModel, sequenceModel, versionedModel, counterModel, setModel, queueModel,
    bagModel, registersModel;

// Numbers the values of all operations, in the order of the history's values.
inline States<ValueId> valuesIn(const Subject& of) {
  std::vector<ValueId> values = {of.traits.initial};
  for (const Operation& operation : of.part) {
    values.insert(values.end(), {operation.argument, operation.expected, operation.result});
  }
  std::ranges::sort(values);
  values.erase(std::ranges::unique(values).begin(), values.end());
  States<ValueId> out;
  for (const ValueId value : values) {
    if (value != untold) out.numberOf(value);
  }
  return out;
}

// A list is an earlier list and its last item.
struct List {
  std::uint64_t hash = 0;  // of all items; different lists have equal ones with probability 2^-64
  std::uint64_t length = 0;
  StateId before = 0;
  ValueId last = nil;
  std::uint32_t depth = 0;  // the number of lists before
  StateId jump = 0;
  bool operator==(const List& other) const { return hash == other.hash && length == other.length; }
};
struct ListHash {
  std::uint64_t operator()(const List& list) const { return list.hash; }
};

// A *jump* from each list to a much earlier one makes a search for an ancestor logarithmic (Myers,
// "An applicative random-access stack", 1983).
class Lists : public States<List, ListHash> {
 public:
  // The list that follows `before`, with the hash, the length and the last item of `list`.
  StateId after(StateId before, List list) {
    const List& earlier = (*this)[before];
    const List& one = (*this)[earlier.jump];
    const bool equal = earlier.depth - one.depth == one.depth - (*this)[one.jump].depth;
    list.before = before;
    list.depth = earlier.depth + 1;
    list.jump = equal ? one.jump : before;
    return numberOf(list);
  }
  // The last item of the ancestor with this depth, which is from 1 to that of `list`.
  ValueId itemAt(StateId list, std::uint64_t depth) const {
    while ((*this)[list].depth > depth) {
      const StateId jump = (*this)[list].jump;
      list = (*this)[jump].depth >= depth ? jump : (*this)[list].before;
    }
    return (*this)[list].last;
  }
};

// "1 2 3 …".
inline std::string tellItems(const std::vector<ValueId>& items, std::size_t most,
                             const Values& values) {
  std::string out;
  for (std::size_t i = 0; i < std::min(items.size(), most + 1); ++i) {
    out += (i == 0 ? "" : " ") + (i == most ? "…" : values.tell(items[i]));
  }
  return out;
}

}  // namespace raft::linear
