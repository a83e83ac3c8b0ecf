// Completes a log that begins after a snapshot, so that the judge and the story see whole logs.
#pragma once
#include <cstdint>
#include <map>
#include <memory>

#include "autograder/process/protocol.h"

namespace raft::autograder {

class WholeLogs {
 public:
  // The entries up to the snapshot's last one, as an earlier log had them, and then `rest`. Null if
  // no log has had that entry.
  std::shared_ptr<const Terms> complete(std::uint64_t snapshotIndex, std::uint64_t snapshotTerm,
                                        const Terms& rest);

  // For a snapshot that needs no earlier log: one with which a program starts, or that of a cluster
  // of one. Takes the entries after `known` to be of its term.
  void assume(const Terms& known, std::uint64_t snapshotIndex, std::uint64_t snapshotTerm);

 private:
  struct Longest {
    std::size_t lastIndex = 0;
    std::shared_ptr<const Terms> log = {};
  };
  std::map<std::uint64_t, Longest> byTerm_;  // the log with the last entry of each term
};

}  // namespace raft::autograder
