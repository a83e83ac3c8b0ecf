// Notices a class that brings its state from an earlier process, and has not said so.
//
// The log would be applied to that state a second time, at all members alike. So the first start
// notes a hash of the new object, in the name of an empty file, and later ones compare.
#pragma once
#include <format>
#include <string>

#include "machine/machine.h"
#include "node/directory/directory.h"
#include "node/result.h"
#include "node/words.h"

namespace raft::runtime {

// Requires a new machine. Returns the name that the directory still lacks, or an empty one.
inline Result<std::string> checkInitialState(wal::Folder& folder, const machine::Machine& machine) {
  if (!machine.hashOfNew()) return {};
  const std::string prefix =
      std::format("{}{}-", node::fileName(node::FileKind::Initial), machine.knownVersion());
  const std::string own = std::format("{}{}", prefix, machine.hashOfNew().value_or(0));
  const wal::Result<node::Directory> directory = node::Directory::list(folder);
  if (!directory) return notDone(node::codeOf(directory.error()), directory.error().message);
  for (const std::string& name : directory->namesOf(node::FileKind::Initial)) {
    if (!name.starts_with(prefix)) continue;
    if (name == own) return {};
    // Releases up to 0.17.0 have noted the digest, if the class had one.
    if (const auto digest = machine.digest();
        digest && name == std::format("{}{}", prefix, *digest))
      return {};
    return notDone(Error::Code::StateNotFresh,
                   std::format("A new object of the state machine saves other bytes than at its "
                               "first start, so the log might "
                               "be applied to it a second time. If the class keeps its state in "
                               "files, give it storedMark(), "
                               "commit(), sync() and hasData(), and delete those files: the log is "
                               "kept. If equal states save "
                               "different bytes, add `static constexpr bool savesVary = true;` to "
                               "the class. If you have "
                               "changed its first state on purpose, delete {}.",
                               folder.pathOf(name)));
  }
  return own;
}

}  // namespace raft::runtime
