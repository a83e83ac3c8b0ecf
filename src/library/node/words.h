// The words that several parts of the node use in errors and log messages.
#pragma once
#include <chrono>
#include <format>
#include <string>
#include <string_view>

#include "node/result.h"
#include "node/settings.h"
#include "raft/types.h"
#include "wal/error.h"

namespace raft::node {

// In its largest unit that gives at least 2, rounded: "45 s", "8 h".
inline std::string spanText(Duration span) {
  using namespace std::chrono;
  if (span >= days(2)) return std::format("{} days", round<days>(span).count());
  if (span >= hours(2)) return std::format("{} h", round<hours>(span).count());
  if (span >= minutes(2)) return std::format("{} min", round<minutes>(span).count());
  if (span >= seconds(2)) return std::format("{} s", round<seconds>(span).count());
  return std::format("{} ms", round<milliseconds>(span).count());
}

// Why a call fails or a member has a problem. The code and the sentence become part of an Error.
struct Reason {
  Error::Code code = Error::Code::Other;
  std::string text = {};  // empty: there is none
};

inline std::string howToReplace(const OptionNames& names) {
  return std::format(
      "If this lasts, remove the member from the cluster at another member, and let it join with "
      "an empty data directory ({}, \"Replace a member\").",
      names.manual);
}

inline std::string howToResolveSecondFounding(const OptionNames& names) {
  return std::format(
      "{} But if this directory has the right data, stop the other members, and run {} on it.",
      howToReplace(names), names.recover);
}

inline std::string howToUseCopy(const OptionNames& names) {
  return std::format(
      "Run the member with its latest data directory, or replace it with an empty one ({}, "
      "\"Replace a member\"). But keep this directory: if another member was restored or reverted, "
      "it may have the last copy of some writes. To make a cluster of it, run {} on it.",
      names.manual, names.recover);
}

inline std::string needsVersion(std::string_view what, MachineVersion needed,
                                MachineVersion known) {
  return std::format(
      "{} has version {}, and this program supports only version {}{}. Upgrade to a release that "
      "supports version {}.",
      what, needed, known, known == MachineVersion{1} ? "" : " and lower", needed);
}

// `needed` is 0 for an entry of an unknown kind.
inline std::string cannotApply(Index entry, MachineVersion needed, MachineVersion known) {
  if (needed != MachineVersion{0}) {
    return needsVersion(std::format("From entry {} on, the cluster", entry), needed, known);
  }
  return std::format(
      "Entry {} is of a kind that this release does not support. Upgrade to the release of the "
      "member that wrote it.",
      entry);
}

inline wal::Error corruptState() {
  return {wal::Error::Code::CorruptState,
          "The state in this member's memory is corrupt: it does not match its own hashes. Check "
          "the machine's memory."};
}

// Only a folder that was read and found wrong counts as Damaged: its owner may then delete it.
inline Error::Code codeOf(const wal::Error& error) {
  switch (error.code) {
    case wal::Error::Code::DiskFull: return Error::Code::DiskFull;
    case wal::Error::Code::Damaged: return Error::Code::Damaged;
    case wal::Error::Code::Refused: return Error::Code::SnapshotRefused;
    case wal::Error::Code::TooNew: return Error::Code::NeedsUpgrade;
    case wal::Error::Code::CorruptState: return Error::Code::CorruptState;
    default: return Error::Code::FolderUnusable;
  }
}

// Adds to the error of a failed load how to replace the member, if that would help.
inline Reason withRemedy(const Error& error, const OptionNames& names) {
  if (error.code == Error::Code::SnapshotRefused || error.code == Error::Code::NeedsUpgrade) {
    return {error.code, error.message};
  }
  return {error.code, std::format("{} {}", error.message, howToReplace(names))};
}

}  // namespace raft::node
