#include "wal/member_file.h"

#include <algorithm>

#include "wal/format.h"

namespace raft::wal {

namespace {

constexpr std::string_view memberMagic = "RAFT-MBR";

// A folder without a member file must have no log and no snapshot.
Result<std::optional<std::string>> withoutMemberFile(Folder& folder,
                                                     const std::vector<std::string>& names) {
  for (const std::string& name : names) {
    if (numberInName(segmentPrefix, name) || numberInName(snapshotPrefix, name)) {
      const std::string path = folder.pathOf(memberFileName);
      return fileError(path, {},
                       path + " is missing, although " + folder.pathOf(name) + " is there.",
                       Error::Code::Damaged);
    }
  }
  return std::nullopt;
}

}  // namespace

Result<std::optional<std::string>> readMemberFile(Folder& folder) {
  const auto names = folder.list();
  if (!names) return std::unexpected(names.error());
  if (std::ranges::count(*names, memberFileName) == 0) return withoutMemberFile(folder, *names);

  const std::string path = folder.pathOf(memberFileName);
  const auto bytes = readFile(folder, memberFileName);
  if (!bytes) return std::unexpected(bytes.error());
  if (const auto known = readPreamble(*bytes, memberMagic, path, latestMemberFormat); !known) {
    return std::unexpected(known.error());
  }
  const std::string rest = bytes->substr(preambleBytes);
  if (!hasChecksum(rest, 0)) {
    return damage(path, preambleBytes, "its contents have a wrong checksum");
  }
  // The process that wrote the file may have ended before its name was durable.
  if (Result<> synced = folder.sync(); !synced) return std::unexpected(synced.error());
  return rest.substr(0, rest.size() - wordBytes);
}

//    0  24   the preamble
//   24   n   the contents
//        8   their checksum
Result<> writeMemberFile(Folder& folder, std::string_view contents, std::uint64_t format) {
  const auto created = NewFile::create(folder, memberFileName);
  if (!created) return std::unexpected(created.error());
  const std::string bytes =
      encodePreamble(memberMagic, format) + withChecksum(std::string(contents), 0);
  if (Result<> written = (*created)->file().write(0, bytes); !written) return written;
  return (*created)->publish(memberFileName);
}

Result<> removeMemberFile(Folder& folder) {
  const Result<> removed = folder.remove(memberFileName);
  return removed ? folder.sync() : removed;
}

}  // namespace raft::wal
