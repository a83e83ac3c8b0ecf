#include "node/snapshot_transfer.h"

#include <utility>

namespace raft::node {

namespace {

constexpr std::uint64_t blocksInFlight = 4;
constexpr std::uint64_t mostReading = 64;  // a follower whose question is dropped starts again
constexpr int timeoutsOfPatience = 10;

struct ReadBlock {
  std::uint64_t blocks = 0;
  std::string bytes = {};
};

wal::Result<ReadBlock> readBlock(wal::Folder& folder, const AskBlock& ask) {
  const auto reader = wal::openSnapshot(folder, ask.snapshot);
  if (!reader) return std::unexpected(reader.error());
  if (ask.number >= (*reader)->blocks()) return ReadBlock{(*reader)->blocks()};
  wal::Result<std::string> bytes = (*reader)->block(ask.number);
  if (!bytes) return std::unexpected(bytes.error());
  return ReadBlock{(*reader)->blocks(), std::move(*bytes)};
}

}  // namespace

// The leader repeats its request with each heartbeat. Another leader's file may have other bytes,
// so a fetch stays with its connection.
void SnapshotTransfers::fetch(LinkId link, const Envelope& install) {
  const Index index = std::get<InstallSnapshot::Request>(install.message).lastIncludedIndex;
  if (fetch_ && fetch_->link == link && fetch_->index == index) {
    fetch_->install = install;
    return;
  }
  giveUp();
  if (host_.now() < fetchNotBefore_) return;
  fetch_ = std::make_unique<Fetch>(Fetch{link, install, index, host_.now()});
  if (!hasFailedToStore_) host_.report(event::SnapshotFetchStarted{index, install.from});
  for (std::uint64_t number = 0; number < blocksInFlight; ++number) {
    links_.send(link, AskBlock{index, number});
  }
}

void SnapshotTransfers::receive(LinkId link, const Block& block) {
  if (!fetch_ || fetch_->link != link || fetch_->index != block.snapshot) return;
  if (block.blocks == 0) return giveUp();
  const bool isAsked = block.number < fetch_->written + blocksInFlight;
  if (block.number != fetch_->received || block.number >= block.blocks || !isAsked) return;
  const bool isLast = ++fetch_->received == block.blocks;
  const auto result = std::make_shared<wal::Result<>>();
  const auto work = [this, result, isLast, file = fetch_->file, index = block.snapshot,
                     bytes = std::make_shared<std::string>(block.bytes)] {
    write(*file, index, *bytes, isLast);
    *result = file->result;
  };
  const auto then = [this, result, file = fetch_->file, blocks = block.blocks] {
    if (fetch_ && fetch_->file == file) noteWritten(*result, blocks);
  };
  host_.run(Lane::Transfer, work, then);
}

// On the lane.
void SnapshotTransfers::write(File& file, Index index, const std::string& bytes, bool isLast) {
  if (file.result && !file.writer) {
    auto writer = wal::SnapshotWriter::create(folder_, index, "fetched", settings_.blockBytes);
    if (writer)
      file.writer = std::move(*writer);
    else
      file.result = std::unexpected(writer.error());
  }
  if (file.result) file.result = file.writer->write(bytes);
  if (!file.result || !isLast) return;
  if (const auto size = file.writer->finish(); !size) file.result = std::unexpected(size.error());
}

void SnapshotTransfers::noteWritten(const wal::Result<>& result, std::uint64_t blocks) {
  if (!result) {
    if (!hasFailedToStore_) {
      reportDiskFailure(host_, event::DiskFailed::Operation::StoreSnapshot, result.error().message);
    }
    hasFailedToStore_ = true;
    fetchNotBefore_ = host_.now() + timeoutsOfPatience * settings_.electionTimeout;
    return giveUp();
  }
  fetch_->movedAt = host_.now();
  const std::uint64_t next = fetch_->written++ + blocksInFlight;
  if (next < blocks) links_.send(fetch_->link, AskBlock{fetch_->index, next});
  if (fetch_->written < blocks) return;
  hasFailedToStore_ = false;
  const Envelope install = fetch_->install;
  giveUp();
  events_.fetched(install);
}

// The lane closes the file, and removes it unless it is finished.
void SnapshotTransfers::giveUp() {
  if (!fetch_) return;
  host_.run(
      Lane::Transfer, [file = fetch_->file] { file->writer.reset(); }, [] {});
  fetch_.reset();
}

void SnapshotTransfers::tick() {
  if (!fetch_ || fetch_->written < fetch_->received) return;  // its own disk may take any time
  if (host_.now() - fetch_->movedAt > timeoutsOfPatience * settings_.electionTimeout) giveUp();
}

void SnapshotTransfers::receive(LinkId link, const AskBlock& ask) {
  if (reading_ == mostReading) return;
  ++reading_;
  const auto block = std::make_shared<wal::Result<ReadBlock>>();
  const auto then = [this, link, ask, block] {
    --reading_;
    if (*block) {
      return links_.send(link, Block{ask.snapshot, ask.number, (*block)->blocks, (*block)->bytes});
    }
    links_.send(link, Block{ask.snapshot, ask.number});
    events_.unreadable(ask.snapshot, block->error().message);
  };
  host_.run(
      Lane::Transfer, [this, ask, block] { *block = readBlock(folder_, ask); }, then);
}

}  // namespace raft::node
