// The file is a sequence of Records (raft/wire.h). A reader stops at the first that is not whole.
#include "node/state/reply_file.h"

#include <ranges>
#include <utility>

#include "raft/random.h"
#include "raft/wire.h"
#include "wal/format.h"

namespace raft::node {

namespace reply_file {
namespace {

using machine::ClientTable;

// A rewrite has at most half as much.
constexpr std::uint64_t maxBytes = 4 * machine::maxKeptReplyBytes;

struct Record {  // a stored format
  std::string_view row = {};
  std::uint64_t hash = 0;
};

std::string recordsAfter(std::uint64_t number, const ClientTable& clients) {
  std::string records;
  const auto& rows = clients.rows();
  for (const auto& [later, row] : std::ranges::subrange(rows.upper_bound(number), rows.end())) {
    if (!row.reply) continue;
    const std::string bytes = wire::bytesOf(row);
    records += wire::bytesOf(Record{bytes, hashOf(bytes)});
  }
  return records;
}

}  // namespace
}  // namespace reply_file

wal::Result<> ReplyFile::restore(const Directory& directory, machine::ReplicatedState& state) {
  if (!directory.has(FileKind::Replies)) return {};
  const wal::Result<std::string> bytes =
      wal::readFile(directory.folder(), fileName(FileKind::Replies));
  if (!bytes) return std::unexpected(bytes.error());
  for (wire::Reader reader{.rest = *bytes, .version = UINT8_MAX}; !reader.rest.empty();) {
    reply_file::Record record;
    reader.take(record);
    if (reader.problem != nullptr || record.hash != hashOf(record.row)) break;
    if (auto row = wire::valueOf<machine::ClientTable::Row>(record.row))
      state.restoreReply(std::move(*row));
  }
  return {};
}

void ReplyFile::write(wal::Folder& folder, const machine::ClientTable& clients) {
  if (clients.empty() || clients.rows().rbegin()->first == lastRow_) return;
  const std::string records = file_ ? reply_file::recordsAfter(lastRow_, clients) : "";
  const bool appends = file_ && size_ + records.size() <= reply_file::maxBytes;
  const wal::Result<> written =
      appends ? file_->write(std::exchange(size_, size_ + records.size()), records)
              : rewrite(folder, clients);
  if (!written) file_.reset();
  lastRow_ = clients.rows().rbegin()->first;
}

wal::Result<> ReplyFile::rewrite(wal::Folder& folder, const machine::ClientTable& clients) {
  const std::string name = fileName(FileKind::Replies);
  const std::string unfinished = name + std::string(wal::unfinishedSuffix);
  auto file = folder.create(unfinished);
  if (!file) return std::unexpected(file.error());
  file_ = std::move(*file);
  const std::string records = reply_file::recordsAfter(0, clients);
  size_ = records.size();
  const wal::Result<> written = file_->write(0, records);
  return written ? folder.rename(unfinished, name) : written;
}

}  // namespace raft::node
