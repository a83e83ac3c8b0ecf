#include "node/calls/admin_requests.h"

#include <algorithm>
#include <format>
#include <utility>

#include "machine/replicated.h"

namespace raft::node {

namespace {

std::unexpected<Error> noSuchMember(ServerId id) {
  return notDone(Error::Code::NoSuchMember, std::format("This member knows no member {}.", id));
}

}  // namespace

void AdminRequests::add(std::string address, Time deadline, Callback<ServerId> done) {
  requests_.push_back({Kind::Add, std::move(address), 0, deadline, std::move(done)});
}

void AdminRequests::remove(ServerId id, Time deadline, Callback<ServerId> done) {
  requests_.push_back({Kind::Remove, {}, id, deadline, std::move(done)});
}

void AdminRequests::promote(ServerId id, Time deadline, Callback<ServerId> done) {
  requests_.push_back({Kind::Promote, {}, id, deadline, std::move(done)});
}

void AdminRequests::transfer(ServerId to, Time deadline, Callback<ServerId> done) {
  requests_.push_back({Kind::Transfer, {}, to, deadline, std::move(done)});
}

std::vector<std::string> AdminRequests::joiningAddresses() const {
  std::vector<std::string> addresses;
  for (const AdminRequest& request : requests_) {
    if (request.kind == Kind::Add) addresses.push_back(request.address);
  }
  return addresses;
}

ServerSet AdminRequests::learnersToPromote(const ClusterView& view) const {
  ServerSet members;
  for (const std::string& address : joiningAddresses()) {
    if (const MemberRecord* member = memberAt(view.roster.members, address))
      members.insert(member->id);
  }
  for (const AdminRequest& request : requests_) {
    if (request.kind == Kind::Promote && request.hasBegun) members.insert(request.id);
  }
  return members & view.server.configuration.learners;
}

// Dialling the address is enough, because nextRegistration() admits each connected newcomer.
AdminRequests::Outcome AdminRequests::advanceAdd(AdminRequest& request, const ClusterView& view) {
  const MemberRecord* member = memberAt(view.roster.members, request.address);
  const std::vector<MemberRecord> newcomers = view.links.newcomers();
  const MemberRecord* newcomer = memberAt(newcomers, request.address);
  const bool mayReplace = view.links.ownProcess().bootstrapList != 0;
  if (member && newcomer && member->identity != newcomer->identity && !request.hasBegun &&
      !mayReplace) {
    return notDone(
        Error::Code::ChangeRefused,
        std::format("Member {} has the address {}. Remove it first.", member->id, request.address));
  }
  if (member && (view.diverged & view.server.configuration.learners).contains(member->id)) {
    return notDone(
        Error::Code::ChangeRefused,
        std::format("The state of member {} has diverged, so it gets no vote.", member->id));
  }
  request.hasBegun |= member || newcomer;
  if (!member || view.links.to(member->id) == 0) {
    if (!member || member->id != view.server.id) return std::nullopt;
  }
  const bool isCommitted = view.server.configurationIndex <= view.server.commitIndex;
  const ServerSet caughtUp =
      view.health.storedAfter(std::max(configuredAt(view.server), Index{1}) - 1);
  const ServerSet added = view.server.configuration.allVoters() | (view.standbys & caughtUp);
  if (isCommitted && added.contains(member->id)) return member->id;
  return std::nullopt;
}

// A promotion cannot be taken back, so it begins only for a member that could vote now.
AdminRequests::Outcome AdminRequests::advancePromote(AdminRequest& request, const ClusterView& view,
                                                     Forwarder* forwarder) {
  const MemberRecord* member = machine::find(view.roster.members, request.id);
  if (!member || member->state != MemberRecord::State::Present) return noSuchMember(request.id);
  const bool isCommitted = view.server.configurationIndex <= view.server.commitIndex;
  if (isCommitted && view.server.configuration.isVoter(request.id)) return request.id;
  request.obstacle.clear();
  if (!request.hasBegun && !view.health.usable().contains(request.id)) {
    request.obstacle = "Only a healthy member can get a vote." + whyNotCounted(view, {request.id});
  } else if (forwarder) {
    request.hasBegun |= !view.standbys.contains(request.id) ||
                        forwarder->submit(machine::PromoteStandby{request.id});
  }
  return std::nullopt;
}

AdminRequests::Outcome AdminRequests::advanceRemove(AdminRequest& request, const ClusterView& view,
                                                    Forwarder* forwarder) {
  const MemberRecord* member = machine::find(view.roster.members, request.id);
  if (!member) return noSuchMember(request.id);
  if (member->state == MemberRecord::State::Removed) return request.id;
  request.hasBegun |= member->state == MemberRecord::State::Leaving;
  request.isProven = false;
  request.obstacle.clear();
  // Without a leader, this member may just have started, and not have met the others yet.
  if (member->state == MemberRecord::State::Leaving ||
      !routeToLeader(view.server, view.links).exists())
    return std::nullopt;
  // A removal cannot be taken back, so the proof comes first.
  if (!request.hasBegun) {
    if (std::string why = request.probedAfter ? "" : whyIndispensable(view, request.id);
        !why.empty())
      return notDone(Error::Code::ChangeRefused, std::move(why));
    const Index last = view.server.log.lastIndex();
    request.probedAfter = std::min(request.probedAfter.value_or(last), last);
    request.obstacle = whyIndispensable(view, request.id, request.probedAfter);
    request.isProven = request.obstacle.empty();
    if (forwarder && !request.isProven && request.probedAfter == last) forwarder->submit(diskProbe);
    if (!request.isProven) return std::nullopt;
  }
  if (forwarder) request.hasBegun |= forwarder->submit(machine::BeginRemoval{request.id});
  return std::nullopt;
}

AdminRequests::Outcome AdminRequests::advanceTransfer(AdminRequest& request,
                                                      const ClusterView& view,
                                                      Forwarder* forwarder) {
  const std::optional<ServerId> leader = view.server.leader();
  if (!leader) return std::nullopt;
  if (request.firstLeader == ServerId{0}) request.firstLeader = *leader;
  const bool isToAny = request.id == ServerId{0};
  // The leader must hear even of a transfer to itself, which overrules priorities.
  if (*leader == request.id && !request.hasBegun &&
      !(forwarder && forwarder->requestTransfer(request.id)))
    return std::nullopt;
  if (isToAny ? *leader != request.firstLeader : *leader == request.id) return *leader;
  const ServerSet others = view.server.configuration.allVoters() - ServerSet{*leader};
  if (!request.hasBegun && isToAny && others.empty()) {
    return notDone(Error::Code::ChangeRefused, "The leader is the only voter.");
  }
  if (!request.hasBegun && !isToAny && !others.contains(request.id)) {
    return notDone(Error::Code::ChangeRefused,
                   std::format("Member {} is not a voter.", request.id));
  }
  if (!isToAny && view.diverged.contains(request.id)) {
    return notDone(Error::Code::ChangeRefused,
                   std::format("The state of member {} has diverged.", request.id));
  }
  // This member may just have started, and a disk may recover, so it waits until the deadline.
  const ServerSet targets = isToAny ? others : ServerSet{request.id};
  request.isTargetSilent = (targets - view.health.with(MemberHealth::Silent)).empty();
  request.obstacle.clear();
  if (!request.hasBegun && (targets & view.health.substitutesFor(*leader)).empty()) {
    request.obstacle = "Only a healthy voter can take the lead." + whyNotCounted(view, targets);
    return std::nullopt;
  }
  if (forwarder) request.hasBegun |= forwarder->requestTransfer(request.id);
  return std::nullopt;
}

void AdminRequests::advance(const ClusterView& view, Forwarder* forwarder) {
  completeIf([&](AdminRequest& request) {
    if (request.kind == Kind::Add) return advanceAdd(request, view);
    if (request.kind == Kind::Promote) return advancePromote(request, view, forwarder);
    return request.kind == Kind::Remove ? advanceRemove(request, view, forwarder)
                                        : advanceTransfer(request, view, forwarder);
  });
}

void AdminRequests::expire(Time now, const Reason& why, const OptionNames& names) {
  completeIf([&](const AdminRequest& request) -> Outcome {
    if (request.deadline > now) return std::nullopt;
    if (request.hasBegun) {
      return unknown(Error::Code::ChangeInProgress,
                     "The change has begun, and may still complete. " + why.text);
    }
    if (request.isTargetSilent) {
      return notDone(Error::Code::Unreachable,
                     "Nothing has changed: the target of the transfer does not answer.");
    }
    if (!request.obstacle.empty()) return notDone(Error::Code::ChangeRefused, request.obstacle);
    if (request.kind != Kind::Add) return notDone(why.code, "Nothing has changed. " + why.text);
    return notDone(
        Error::Code::Unreachable,
        std::format("No new member has answered at {}. It must run with an empty directory, "
                    "this cluster's passwords, and {}. {}",
                    request.address, names.waitForAdd, why.text));
  });
}

// A callback may add a request, so the callbacks run last.
void AdminRequests::completeIf(const std::function<Outcome(AdminRequest&)>& outcomeOf) {
  std::vector<std::pair<Callback<ServerId>, Result<ServerId>>> ended;
  for (AdminRequest& request : requests_) {
    Outcome end = outcomeOf(request);
    if (end) ended.emplace_back(std::exchange(request.done, nullptr), std::move(*end));
  }
  std::erase_if(requests_, [](const AdminRequest& request) { return !request.done; });
  for (auto& [done, result] : ended) done(std::move(result));
}

bool AdminRequests::hasProvenRemoval() const {
  return std::ranges::any_of(requests_,
                             [](const AdminRequest& it) { return it.isProven && !it.hasBegun; });
}

Time AdminRequests::nextDeadline() const {
  Time next = Time::max();
  for (const AdminRequest& request : requests_) next = std::min(next, request.deadline);
  return next;
}

}  // namespace raft::node
