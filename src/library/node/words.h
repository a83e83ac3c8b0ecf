// Helpers for the text of errors and log messages.
#pragma once
#include <chrono>
#include <concepts>
#include <string>
#include <string_view>

#include "node/result.h"
#include "node/settings.h"
#include "raft/types.h"
#include "wal/error.h"

namespace raft::node {

inline void appendTo(std::string& out, std::string_view text) { out += text; }
void appendTo(std::string& out, std::integral auto number) { out += std::to_string(number); }
template <class Tag, class Rep>
void appendTo(std::string& out, Number<Tag, Rep> number) {
  out += std::to_string(number.value);
}

// Concatenates texts and numbers.
std::string words(const auto&... parts) {
  std::string out;
  (appendTo(out, parts), ...);
  return out;
}

// In its largest unit that gives at least 2, rounded: "45 s", "8 h".
inline std::string spanText(Duration span) {
  using namespace std::chrono;
  if (span >= days(2)) return words(round<days>(span).count(), " days");
  if (span >= hours(2)) return words(round<hours>(span).count(), " h");
  if (span >= minutes(2)) return words(round<minutes>(span).count(), " min");
  if (span >= seconds(2)) return words(round<seconds>(span).count(), " s");
  return words(round<milliseconds>(span).count(), " ms");
}

// Why a call fails or a member has a problem. The code and the sentence become part of an Error.
struct Reason {
  Error::Code code = Error::Code::Other;
  std::string text = {};  // empty: there is none
};

inline std::string howToReplace(const OptionNames& names) {
  return words("If this lasts, remove the member from the cluster at another member, and let it ",
               "join with an empty data directory (", names.manual, ", \"Replace a member\").");
}

inline std::string howToResolveSecondFounding(const OptionNames& names) {
  return words(howToReplace(names),
               " But if this directory has the right data, stop the other members, ", "and run ",
               names.recover, " on it.");
}

inline std::string howToUseCopy(const OptionNames& names) {
  return words("Run the member with its latest data directory, or replace it with an empty one (",
               names.manual, ", \"Replace a member\"). But keep this directory: if another ",
               "member was restored or reverted, it may have the last copy of some writes. ",
               "To make a cluster of it, run ", names.recover, " on it.");
}

inline std::string needsVersion(std::string_view what, MachineVersion needed,
                                MachineVersion known) {
  return words(what, " has version ", needed, ", and this program supports only version ", known,
               known == MachineVersion{1} ? "" : " and lower",
               ". Upgrade to a release that supports version ", needed, ".");
}

// `needed` is 0 for an entry of an unknown kind.
inline std::string cannotApply(Index entry, MachineVersion needed, MachineVersion known) {
  if (needed != MachineVersion{0}) {
    return needsVersion(words("From entry ", entry, " on, the cluster"), needed, known);
  }
  return words("Entry ", entry, " is of a kind that this release does not support. Upgrade to the ",
               "release of the member that wrote it.");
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
  return {error.code, words(error.message, " ", howToReplace(names))};
}

inline std::string lacksStandbys(const std::string& address) {
  return words("the member at ", address, " runs a release without standbys. Upgrade it");
}

}  // namespace raft::node
