// Notices a class that brings its state from an earlier process, and has not said so.
//
// The log would be applied to that state a second time, at all members alike. So the first start
// notes a hash of the new object, in the name of an empty file, and later ones compare.
#pragma once
#include <format>
#include <string>
#include <tuple>
#include <vector>

#include "node/directory/directory.h"
#include "node/state/snapshot_stream.h"

namespace raft::runtime {

class InitialState {
 public:
  // Requires a new machine.
  explicit InitialState(const machine::Machine& machine)
      : prefix_(
            std::format("{}{}-", node::fileName(node::FileKind::Initial), machine.knownVersion())) {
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

  void noteIfFirst(wal::Folder& folder) const {
    if (!name_.empty() && notedIn(folder).empty()) std::ignore = node::setMarker(folder, name_);
  }

  // Returns the sentence of an alarm, or an empty one.
  std::string differenceIn(wal::Folder& folder) const {
    const std::string first = name_.empty() ? "" : notedIn(folder);
    if (first.empty() || first == name_) return {};
    return "The state machine begins with another state than at its first start. If it keeps its "
           "own files, it applies commands twice: give it storedMark() and commit(). If that "
           "difference is intended, delete " +
           folder.pathOf(first) + ".";
  }

 private:
  std::string notedIn(wal::Folder& folder) const {
    for (const std::string& name : folder.list().value_or(std::vector{name_})) {
      if (name.starts_with(prefix_)) return name;
    }
    return {};
  }

  std::string prefix_;
  std::string name_ = {};  // empty: it cannot tell
};

}  // namespace raft::runtime
