// Notices a class that brings its state from an earlier process, and has not said so.
//
// The log would be applied to that state a second time, at all members alike. So the first start
// notes a hash of the new object, in the name of an empty file, and later ones compare.
#pragma once
#include <algorithm>
#include <string>
#include <tuple>
#include <vector>

#include "node/state/snapshot_stream.h"
#include "node/words.h"

namespace raft::runtime {

class InitialState {
 public:
  // Requires a new machine.
  explicit InitialState(const machine::Machine& machine)
      : prefix_(node::words("initial-", machine.knownVersion(), "-")) {
    if (machine.keepsState()) return;
    try {
      const std::optional<std::uint64_t> digest = machine.digest();
      node::ByteSum saved;
      if (!digest) machine.save(saved);
      name_ = prefix_ + std::to_string(digest.value_or(saved.value));
    } catch (...) {
      return;  // the first snapshot reports that
    }
  }

  // Returns the sentence of an alarm, or an empty one.
  std::string compareWith(wal::Folder& folder) const {
    if (name_.empty()) return {};
    const auto names = folder.list().value_or(std::vector{name_});
    const auto first =
        std::ranges::find_if(names, [&](auto& it) { return it.starts_with(prefix_); });
    if (first == names.end()) std::ignore = folder.create(name_);
    if (first == names.end() || *first == name_) return {};
    return "The state machine begins with another state than at its first start. If it keeps its "
           "own files, it applies commands twice: give it storedMark() and commit(). If that "
           "difference is intended, delete " +
           folder.pathOf(*first) + ".";
  }

 private:
  std::string prefix_;
  std::string name_ = {};  // empty: it cannot tell
};

}  // namespace raft::runtime
