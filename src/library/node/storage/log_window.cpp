#include "node/storage/log_window.h"

#include <algorithm>
#include <utility>

#include "node/limits.h"
#include "raft/evicted.h"

namespace raft::node {

LogWindow::LogWindow(Host& host, wal::Folder& folder, const Settings& settings, Server& server,
                     LogQueue& log, Applier& applier, SendWhole send)
    : host_(host),
      folder_(folder),
      settings_(settings),
      server_(server),
      log_(log),
      applier_(applier),
      send_(std::move(send)),
      windowBytes_(std::min(host.budgets().logWindowBytes,
                            settings.snapshotAfterBytes / logWindowDivisor)) {}

void LogWindow::turn() {
  const Log& log = server_.log;
  if (addedBytes_ > std::max(windowBytes_ / 2, costOfEvicting(log))) {
    addedBytes_ = 0;
    evictUpTo(std::max(startOfWindow(log, host_.budgets().unappliedBytes),
                       std::min(startOfWindow(log, windowBytes_), applier_.lastApplied())));
  }
  feedApplier();
  if (feeds_.empty()) return;
  for (auto& [peer, feed] : feeds_) sendReady(feed);
  std::erase_if(feeds_, [&](const auto& it) {
    return it.second.requests.empty() &&
           host_.now() - it.second.progressAt > settings_.electionTimeout;
  });
}

void LogWindow::evictUpTo(Index last) {
  last = std::min({last, server_.commitIndex, server_.durableIndex});
  if (last <= evicted_ || !evicts()) return;
  evicted_ = last;
  evict(server_.log, last);
  log_.evictUpTo(last);
}

void LogWindow::feedApplier() {
  const Log& log = server_.log;
  while (applier_.lastAdded() < server_.commitIndex &&
         applier_.queuedBytes() <= host_.budgets().unappliedBytes / applyQueueDivisor) {
    const Index index = applier_.lastAdded() + 1;
    const Entry* entry = find(applying_, index, log[index]);
    if (entry == nullptr) return;
    applier_.add(*entry);
    if (index >= applying_->run.lastIndex()) applying_->run = {};
  }
}

const Entry* LogWindow::find(const std::shared_ptr<Cursor>& cursor, Index index,
                             const Entry& entry) {
  if (!isEvicted(entry)) return &entry;
  if (index > cursor->run.baseIndex() && cursor->run.matches(index, entry.term))
    return &cursor->run[index];
  if (host_.now() < cursor->readAt) return nullptr;
  const wal::EntryRun* place = log_.index().find(index);
  RAFT_ASSERT(place != nullptr, "only entries on the disk are evicted");
  *cursor = {.readAt = Time::max()};
  const auto run = std::make_shared<wal::Result<Log>>();
  const auto then = [this, run, cursor, index] {
    if (*run) {
      *cursor = {.run = std::move(**run)};
      return log_.onReadable(index);
    }
    cursor->readAt = host_.now() + settings_.electionTimeout;
    log_.onUnreadable(index, run->error());
  };
  host_.run(Worker::Transfer, [this, run, place = *place] { *run = place.read(folder_); }, then);
  return nullptr;
}

// A heartbeat that overtakes entries makes the server take them for lost. So it waits, too, unless
// the disk is slow.
bool LogWindow::hold(const Envelope& envelope) {
  const auto* request = std::get_if<AppendEntries::Request>(&envelope.message);
  if (request == nullptr) return false;
  const auto found = feeds_.find(envelope.to);
  const bool isFirst = found == feeds_.end() || found->second.requests.empty();
  if (isFirst && std::ranges::none_of(request->entries, isEvicted)) return false;
  Feed& feed = feeds_[envelope.to];
  if (isFirst) feed.progressAt = host_.now();
  if (request->entries.empty()) {
    const Duration patience = settings_.electionTimeout / heartbeatsPerTimeout;
    if (host_.now() - feed.progressAt >= patience) return false;
  }
  // The server repeats a request until it is answered.
  const auto isRepeated = [&](const Envelope& earlier) {
    const auto& other = std::get<AppendEntries::Request>(earlier.message);
    return other.term == request->term && other.prevLogIndex == request->prevLogIndex &&
           !other.entries.empty() && !request->entries.empty();
  };
  if (feed.requests.size() < host_.budgets().heldMessages &&
      std::ranges::none_of(feed.requests, isRepeated))
    feed.requests.push_back(envelope);
  sendReady(feed);
  return true;
}

// Returns false while the request waits for the disk. `whole` stays short if the request is lost.
bool LogWindow::gather(Feed& feed, const AppendEntries::Request& request) {
  for (auto i = feed.whole.lastIndex().value; i < request.entries.size(); ++i) {
    const Index index = request.prevLogIndex + i + 1;
    if (isEvicted(request.entries[i]) && log_.index().find(index) == nullptr) break;  // removed
    const Entry* entry = find(feed.cursor, index, request.entries[i]);
    if (entry == nullptr) return feed.cursor->readAt != Time::max();
    feed.whole.append(*entry);
  }
  return true;
}

void LogWindow::sendReady(Feed& feed) {
  for (; !feed.requests.empty(); feed.requests.pop_front()) {
    auto& request = std::get<AppendEntries::Request>(feed.requests.front().message);
    const bool isCurrent = server_.isLeader() && request.term == server_.currentTerm;
    if (isCurrent && !gather(feed, request)) return;
    const Entries whole = std::exchange(feed.whole, {}).from(1);
    feed.progressAt = host_.now();
    if (!isCurrent || whole.size() != request.entries.size()) continue;
    request.entries = whole;
    send_(feed.requests.front());
  }
}

}  // namespace raft::node
