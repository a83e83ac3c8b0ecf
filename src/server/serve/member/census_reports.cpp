#include "serve/member/census_reports.h"

#include <algorithm>
#include <utility>

namespace raft::serve {

CensusReports::CensusReports(runtime::Member& member, redis::ServerContext& service,
                             std::function<void(std::function<void()>)> post)
    : member_(member), service_(service), census_(service.census) {
  census_.awaitsView = true;
  census_.onChange = [this, post = std::move(post)] {
    if (std::exchange(isPosted_, true)) return;
    post([this] {
      isPosted_ = false;
      mayReport_ ? propose() : tick();
    });
  };
}

CensusReports::~CensusReports() {
  census_.onChange = [] {};
}

void CensusReports::tick() {
  const Status status = member_.status();
  mayReport_ = status.leader && status.version.value >= 3;
  redis::pubsub::Census::View view = {.self = status.id.value};
  // Not by `answers`: a member is silent while it applies a long script.
  for (const MemberStatus& member : status.members) {
    if (member.id != status.id) view.others[member.id.value] = member.isConnected;
  }
  if (status.leader && status.leader != status.id) view.leader = status.leader->value;
  view.areDisksFull = std::ranges::count(status.alarms, Error::Code::NoRoom, &Alarm::code) != 0;
  view.leads = status.leader == status.id;
  view.isStored = redis::countsSubscribers(status.version);
  if (const redis::Dataset* data = service_.data()) view.inStore = data->subscribers.members();
  // Before that, it may not know the members whose reports it has applied.
  if (mayReport_) census_.setView(std::move(view));
  // No report can come, so no client waits for one.
  if (census_.awaitsView && (!status.leader || service_.version().value < 3))
    census_.onAnswer(false);
  // No event tells of the snapshot that a start has loaded.
  if (status.leader && !std::exchange(hasSeenLeader_, true) && status.snapshotIndex.value != 0) {
    census_.onSnapshotLoaded();
  }
  if (mayReport_) propose();
}

// After a failure, the next tick tries again.
void CensusReports::propose() {
  std::string request = census_.takeRequest();
  if (request.empty()) return;
  const auto done = [this](const Result<std::string>& answer) {
    const bool isApplied = answer && !answer->empty();
    census_.onAnswer(isApplied);
    if (isApplied) propose();
  };
  member_.propose(std::move(request), done, {});
}

}  // namespace raft::serve
