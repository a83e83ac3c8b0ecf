// Notices a class that brings its state from an earlier process, and has not said so.
//
// The log would be applied to that state a second time, at all members alike. So the first start
// notes a hash of what the new object saves, and its digest, in the name of an empty file. Later
// starts compare.
#pragma once
#include <format>
#include <set>
#include <string>

#include "machine/machine.h"
#include "node/directory/directory.h"
#include "node/result.h"
#include "node/words.h"
#include "raft/random.h"

namespace raft::runtime {

// Requires a new machine. Returns the name that the directory still lacks, or an empty one.
inline Result<std::string> checkInitialState(wal::Folder& folder, const machine::Machine& machine) {
  if (!machine.hashOfNew()) return {};
  const std::string prefix =
      std::format("{}{}-", node::fileName(node::FileKind::Initial), machine.knownVersion());
  const auto nameOf = [&](std::uint64_t hash) { return std::format("{}{}", prefix, hash); };
  const std::uint64_t saved = machine.hashOfNew().value_or(0);
  const std::optional<std::uint64_t> digest = machine.digest();
  const std::string own = nameOf(digest ? hashWith(hashWith(1, saved), *digest) : saved);
  // The class may have got its digest later, and releases up to 0.17.0 have noted only that.
  const std::set<std::string> fitting = {own, nameOf(saved), nameOf(digest.value_or(saved))};
  bool isNoted = false;
  const wal::Result<node::Directory> directory = node::Directory::list(folder);
  if (!directory) return notDone(node::codeOf(directory.error()), directory.error().message);
  for (const std::string& name : directory->namesOf(node::FileKind::Initial)) {
    isNoted |= name == own || (digest && name == nameOf(*digest));
    if (!name.starts_with(prefix) || fitting.contains(name)) continue;
    return notDone(
        Error::Code::StateNotFresh,
        std::format("A new object of the state machine has another state than at its first "
                    "start, so the log might be applied to it a second time. If the class keeps "
                    "its state in files, give it storedMark(), commit(), sync() and hasData(), "
                    "and delete those files: the log is kept. If equal states save different "
                    "bytes, add `static constexpr bool savesVary = true;` to the class. If you "
                    "have changed its first state or its digest on purpose, delete {}*.",
                    folder.pathOf(prefix)));
  }
  return isNoted ? "" : own;
}

}  // namespace raft::runtime
