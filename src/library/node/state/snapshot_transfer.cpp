#include "node/state/snapshot_transfer.h"

#include <algorithm>
#include <format>
#include <utility>

#include "machine/replicated.h"
#include "node/limits.h"
#include "raft/assert.h"

namespace raft::node {

namespace {

// As the number of a refused block: the leader is saving a snapshot that it can send.
constexpr std::uint64_t notSavedYet = UINT64_MAX;
// As the number of a block: the leader has dropped a request, since too many wait for its disk.
constexpr std::uint64_t requestDropped = UINT64_MAX - 1;

struct ReadBlock {
  std::uint64_t blocks = 0;
  std::string bytes = {};
};

wal::Result<ReadBlock> readBlock(wal::Folder& folder, const BlockRequest& request) {
  const auto reader = wal::openSnapshot(folder, request.snapshot);
  if (!reader) return std::unexpected(reader.error());
  if (request.number >= (*reader)->blocks()) return ReadBlock{(*reader)->blocks()};
  wal::Result<std::string> bytes = (*reader)->block(request.number);
  if (!bytes) return std::unexpected(bytes.error());
  return ReadBlock{(*reader)->blocks(), std::move(*bytes)};
}

}  // namespace

// The leader repeats its request with each heartbeat. Another leader's file may have other bytes,
// so a fetch stays with its term.
void SnapshotTransfers::fetch(LinkId link, const Envelope& install) {
  const auto& request = std::get<InstallSnapshot::Request>(install.message);
  const Index index = request.lastIncludedIndex;
  if (fetch_ && fetch_->term == request.term && fetch_->index == index) {
    fetch_->install = install;
    if (fetch_->link == link || links_.isAnswering(fetch_->link)) return;
    ++interruptions_;
    return requestBlocks(link);
  }
  endFetch();
  if (host_.now() < fetchNotBefore_) return;
  const bool isRetry = hasFailedToStore_ || std::exchange(awaitsSave_, false);
  if (std::exchange(neededIndex_, index) != Index{0} && !isRetry) ++interruptions_;
  fetch_ = std::make_unique<Fetch>(Fetch{link, install, request.term, index, host_.now()});
  if (!isRetry) host_.report(event::SnapshotFetchStarted{index, install.from});
  requestBlocks(link);
}

void SnapshotTransfers::requestBlocks(LinkId link) {
  fetch_->link = link;
  fetch_->hasDroppedRequest = false;
  fetch_->lastProgressAt = host_.now();
  fetch_->requested = fetch_->received;
  fillWindow(UINT64_MAX);
}

// The window is twice what has arrived in half a timeout. So it grows in each round trip until the
// link is full. A member lengthens its timeout beyond two round trips.
void SnapshotTransfers::fillWindow(std::uint64_t blocks) {
  std::deque<Time>& recent = fetch_->writtenAt;
  const Time since = host_.now() - server_.settings.electionTimeoutMin / 2;
  while (!recent.empty() && (recent.front() < since || recent.size() > maxWindow_))
    recent.pop_front();
  const std::uint64_t window = std::min(maxWindow_, minBlocksInFlight + 2 * recent.size());
  std::uint64_t& next = fetch_->requested;
  for (next = std::max(next, fetch_->received); next < std::min(blocks, fetch_->written + window);
       ++next)
    links_.send(fetch_->link, BlockRequest{fetch_->index, next});
}

void SnapshotTransfers::onLargeFrame(LinkId link) {
  if (fetch_ && fetch_->link == link) fetch_->lastProgressAt = host_.now();
}

void SnapshotTransfers::receive(LinkId link, const BlockResponse& block) {
  if (!fetch_ || fetch_->link != link || fetch_->index != block.snapshot) return;
  awaitsSave_ = block.number == notSavedYet;
  fetch_->hasDroppedRequest |= block.number == requestDropped;
  // The leader takes a request for the first block for a new beginning, also of a replaced file.
  if (block.blocks == 0 || (block.number == 0 && fetch_->received != 0)) return endFetch();
  const bool isRequested = block.number < fetch_->written + maxWindow_;
  if (block.number != fetch_->received || block.number >= block.blocks || !isRequested) return;
  const bool isLast = ++fetch_->received == block.blocks;
  if (isLast) provenance_.onFinishing();
  const auto result = std::make_shared<wal::Result<>>();
  const auto work = [this, result, isLast, file = fetch_->file, index = block.snapshot,
                     bytes = std::make_shared<std::string>(block.bytes)] {
    write(*file, index, *bytes, isLast);
    *result = file->result;
  };
  const auto then = [this, result, isLast, file = fetch_->file, index = block.snapshot,
                     blocks = block.blocks] {
    if (isLast) provenance_.onFinished(index, file->isMarked);
    if (fetch_ && fetch_->file == file) onBlockWritten(*result, blocks);
  };
  host_.run(Worker::Transfer, work, then);
}

// Runs on the worker.
void SnapshotTransfers::write(File& file, Index index, const std::string& bytes, bool isLast) {
  if (file.result && !file.writer) {
    auto writer = wal::SnapshotWriter::create(folder_, index, "fetched", settings_.blockBytes);
    if (writer)
      file.writer = std::move(*writer);
    else
      file.result = std::unexpected(writer.error());
  }
  if (file.result) file.result = file.writer->write(bytes);
  if (file.result && isLast) file.result = Provenance::writeMark(folder_);
  if (!file.result) file.writer.reset();  // frees space that the reserve may need
  if (!file.result || !isLast) return;
  file.isMarked = true;
  if (const auto size = file.writer->finish(); !size) file.result = std::unexpected(size.error());
}

void SnapshotTransfers::onBlockWritten(const wal::Result<>& result, std::uint64_t blocks) {
  RAFT_ASSERT(fetch_->written < fetch_->received, "only a block that has arrived is written");
  if (!result) {
    if (!hasFailedToStore_) {
      reportDiskFailure(host_, event::DiskFailed::Operation::StoreSnapshot, result.error());
    }
    if (result.error().code == wal::Error::Code::DiskFull) callbacks_.diskFull();
    hasFailedToStore_ = true;
    failedIndex_ = fetch_->index;
    storeProblem_ = result.error().message;
    fetchNotBefore_ = host_.now() + timeoutsUntilRefetch * settings_.electionTimeout;
    return endFetch();
  }
  fetch_->lastProgressAt = host_.now();
  fetch_->writtenAt.push_back(host_.now());
  if (++fetch_->written < blocks) return fillWindow(blocks);
  hasFailedToStore_ = false;
  const Envelope install = fetch_->install;
  endFetch();
  callbacks_.fetched(install);
}

// The worker closes the file, and removes it unless it is finished.
void SnapshotTransfers::endFetch() {
  if (!fetch_) return;
  host_.run(Worker::Transfer, [file = fetch_->file] { file->writer.reset(); }, [] {});
  fetch_.reset();
}

void SnapshotTransfers::tick(Index available) {
  if (available >= neededIndex_ || server_.isLeader()) {
    endFetch();
    neededIndex_ = 0;
    interruptions_ = 0;
    awaitsSave_ = false;
  }
  if (fetch_ && fetch_->term < server_.currentTerm) endFetch();
  alarms_.set(Error::Code::FetchFails,
              interruptions_ < maxFetchInterruptions
                  ? ""
                  : std::format("The transfer of the leader's snapshot has been interrupted {} "
                                "times. Check the network between the members, the leader's disk, "
                                "and whether the leader changes often.",
                                interruptions_));
  if (!fetch_ || fetch_->written < fetch_->received) return;  // a slow local disk is no stall
  const int timeouts = timeoutsUntilRefetch << std::min(interruptions_, maxFetchDoublings);
  const Duration patience = (fetch_->hasDroppedRequest ? 1 : timeouts) * settings_.electionTimeout;
  if (host_.now() - fetch_->lastProgressAt <= patience || !links_.isAnswering(fetch_->link)) return;
  ++interruptions_;
  requestBlocks(fetch_->link);
}

void SnapshotTransfers::receive(LinkId link, const BlockRequest& request) {
  if (pendingReads_ == host_.budgets().pendingBlockReads)
    return links_.send(link, BlockResponse{request.snapshot, requestDropped, 1});
  ++pendingReads_;
  if (request.number >= minBlocksInFlight) host_.widen(link);
  if (request.snapshot == replaced_ && request.number == 0) begunAgain_.insert(link);
  const auto block = std::make_shared<wal::Result<ReadBlock>>();
  const auto then = [this, link, request, block] {
    --pendingReads_;
    if (*block && request.number == 0 &&
        machine::ReplicatedState::beginsBareHeader((*block)->bytes)) {
      links_.send(link, BlockResponse{request.snapshot, notSavedYet});
      return callbacks_.bareHeader(request.snapshot);
    }
    const bool isStale = request.snapshot == replaced_ && !begunAgain_.contains(link);
    if (*block && !isStale) {
      return links_.send(
          link, BlockResponse{request.snapshot, request.number, (*block)->blocks, (*block)->bytes});
    }
    links_.send(link, BlockResponse{request.snapshot, request.number});
    if (!isStale) callbacks_.unreadable(request.snapshot, block->error());
  };
  host_.run(
      Worker::Transfer, [this, request, block] { *block = readBlock(folder_, request); }, then);
}

}  // namespace raft::node
