#include "node/calls/membership.h"

#include <algorithm>
#include <utility>

#include "machine/replicated.h"
#include "raft/quorum.h"

namespace raft::node {

namespace {

using State = MemberRecord::State;

// A sentence about each of these members, which do not count. A space precedes each.
std::string whyNotCounted(const ClusterView& view, const ServerSet& members) {
  std::string text;
  for (const ServerId id : members) {
    const MemberHealth health = view.health.of(id);
    text += health == MemberHealth::Healthy ? words(" Member ", id, " has not stored a new entry.")
                                            : " " + sentenceOf(id, health);
  }
  return text;
}

// The index of the last configuration, or of the snapshot that includes it.
Index configuredAt(const Server& server) {
  return std::max(server.configurationIndex, server.log.baseIndex());
}

// Whether this member leads, has no change or transfer in progress, and has applied its
// configuration.
bool mayReconfigure(const ClusterView& view) {
  const Leader* leader = view.server.as<Leader>();
  return leader && !leader->beyond.changing && !leader->beyond.transfer &&
         view.lastApplied >= configuredAt(view.server);
}

// Whether a learner needs no more snapshots, so that the server can time its catch-up (thesis
// §4.2.1).
bool isCatchingUpByLog(const Server& server, ServerId learner) {
  const Progress& progress = server.as<Leader>()->of(learner);
  return progress.matchIndex >= server.configurationIndex && progress.matchIndex != Index{0} &&
         !server.needsSnapshot(progress);
}

// Another learner would stop at the first entry of that version, and leave a dead voter.
bool knowsVersionInForce(const ClusterView& view, ServerId learner) {
  const std::optional<VersionReport> versions = view.links.versionsOf(learner);
  return versions && versions->known >= view.roster.version;
}

bool isReadyToVote(const ClusterView& view, const MemberRecord& member) {
  return member.state == State::Present && view.server.configuration.learners.contains(member.id) &&
         knowsVersionInForce(view, member.id) && isCatchingUpByLog(view.server, member.id) &&
         view.health.usable().contains(member.id);
}

// Every second new voter raises the majority. So spares that join and vanish in turn would end the
// cluster, unless those wait for the ones before. A voter that has lost its power seems to answer
// for a while, so it must also have the last configuration, which came with the learner or later.
bool canAffordVoter(const ClusterView& view) {
  const std::uint32_t voters = view.server.configuration.allVoters().size();
  if (majority(voters + 1) == majority(voters)) return true;
  // A diverged voter still stores and votes.
  const ServerSet storing = view.health.usable() | view.health.with(MemberHealth::Diverged);
  const ServerSet current = view.health.storedAfter(configuredAt(view.server) - 1);
  return (view.server.configuration.allVoters() - (storing & current)).empty();
}

// Returns why the cluster would lose its quorum without that member. Empty if it would not. With
// `probedAfter`, only voters count that have stored a later entry. Full disks cannot make up for a
// healthy one, but they must not keep a cluster without room from replacing its members.
std::string whyIndispensable(const ClusterView& view, ServerId id,
                             std::optional<Index> probedAfter = {}) {
  if (view.server.configuration.learners.contains(id)) return {};
  const ServerSet left = view.server.configuration.allVoters() - ServerSet{id};
  if (left.empty()) return words("Member ", id, " is the only voter.");
  ServerSet counted = view.health.substitutesFor(id);
  if (probedAfter) counted = counted & view.health.storedAfter(*probedAfter);
  if (counted.size() >= majority(left.size())) return {};
  return words("Without member ", id, ", this member would reach ", counted.size(), " of ",
               left.size(), " voters, and a majority is ", majority(left.size()), ".",
               whyNotCounted(view, left - counted), " Repair or remove such members first.");
}

// The member that has lost its folder, and has returned at its address as this newcomer.
std::optional<ServerId> formerSelfOf(const ClusterView& view, const MemberRecord& newcomer) {
  const std::optional<Links::Answer> answer = view.links.answerAt(newcomer.address);
  if (!answer || answer->peer != newcomer || answer->process.bootstrapList == 0)
    return std::nullopt;
  const MemberRecord* former = memberAt(view.roster.members, newcomer.address);
  if (!former || former->state != State::Present || former->identity == newcomer.identity ||
      former->id == view.server.id || view.links.to(former->id) != 0)
    return std::nullopt;
  return former->id;
}

}  // namespace

std::optional<machine::Payload> nextRegistration(const ClusterView& view) {
  const MemberRecord& self = view.roster.self;
  if (view.table.empty()) {
    if (view.roster.founders == 0) return std::nullopt;
    return machine::Bootstrap{view.roster.members};
  }
  const MemberRecord* listed = machine::find(view.table, self.id);
  const bool isOwn = listed && (listed->identity == 0 || listed->identity == self.identity);
  if (isOwn && (listed->identity == 0 || listed->address != self.address)) {
    return machine::UpdateMember{self};
  }
  // After a restore, the table may lack a member that still runs, and would give its id again.
  const auto isListed = [&](const MemberRecord& it) { return machine::find(view.table, it.id); };
  if (!std::ranges::all_of(view.roster.members, isListed)) return std::nullopt;
  for (const MemberRecord& newcomer : view.links.newcomers()) {
    const auto known = std::ranges::find(view.table, newcomer.identity, &MemberRecord::identity);
    if (known != view.table.end()) continue;
    if (!memberAt(view.table, newcomer.address))
      return machine::AddMember{newcomer.identity, newcomer.address};
    const std::optional<ServerId> former = formerSelfOf(view, newcomer);
    if (former && mayReconfigure(view) && whyIndispensable(view, *former).empty())
      return machine::BeginRemoval{*former};
  }
  return std::nullopt;
}

// A removal that has had to wait needs a new proof.
ServerSet RemovalGuard::tick(const ClusterView& view, Forwarder& forwarder) {
  ServerSet leaving;
  for (const MemberRecord& member : view.table) {
    if (member.state != State::Present && view.server.configuration.contains(member.id) &&
        mayReconfigure(view) && whyIndispensable(view, member.id).empty())
      leaving.insert(member.id);
  }
  const Index last = view.server.log.lastIndex();
  if (leaving != leaving_ || view.server.currentTerm != term_) probedAfter_ = last;
  leaving_ = leaving;
  term_ = view.server.currentTerm;
  const ServerSet proven =
      those(leaving, [&](ServerId id) { return whyIndispensable(view, id, probedAfter_).empty(); });
  if (proven != leaving && last == probedAfter_) forwarder.submit(diskProbe);
  return proven;
}

std::optional<ChangeConfiguration> nextConfigurationChange(const ClusterView& view,
                                                           const ServerSet& mayLeave) {
  if (!mayReconfigure(view)) return std::nullopt;
  const Configuration& configuration = view.server.configuration;
  for (const MemberRecord& member : view.table) {
    const ServerSet one = {member.id};
    if (member.state != State::Present) {
      if (mayLeave.contains(member.id)) return ChangeConfiguration{.removed = one};
    } else if (!configuration.contains(member.id)) {
      return ChangeConfiguration{.learners = one};
    } else if (isReadyToVote(view, member) && canAffordVoter(view)) {
      return ChangeConfiguration{.voters = one};
    }
  }
  return std::nullopt;
}

std::optional<ChangeConfiguration> requestedPromotion(const ClusterView& view, ServerId learner) {
  const MemberRecord* member = machine::find(view.table, learner);
  if (!member || !mayReconfigure(view) || !isReadyToVote(view, *member)) return std::nullopt;
  return ChangeConfiguration{.voters = ServerSet{learner}};
}

void abandonLostPromotion(Server& server, const Links& links, Time now) {
  Leader* leader = server.as<Leader>();
  if (!leader || !leader->beyond.catchUp) return;
  for (auto& newcomer : leader->beyond.catchUp->newcomers) {
    if (server.configuration.learners.contains(newcomer.id) && links.to(newcomer.id) == 0)
      newcomer.heardAt = now - server.settings.beyond.catchUpPatience;
  }
}

std::optional<machine::FinishRemoval> nextFinishedRemoval(const ClusterView& view) {
  if (!mayReconfigure(view)) return std::nullopt;
  for (const MemberRecord& member : view.table) {
    const bool hasLeft = !view.server.configuration.contains(member.id);
    if (member.state == State::Leaving && hasLeft) return machine::FinishRemoval{member.id};
  }
  return std::nullopt;
}

void AdminRequests::add(std::string address, Time deadline, Callback<ServerId> done) {
  requests_.push_back({Kind::Add, std::move(address), 0, deadline, std::move(done)});
}

void AdminRequests::remove(ServerId id, Time deadline, Callback<ServerId> done) {
  requests_.push_back({Kind::Remove, {}, id, deadline, std::move(done)});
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
    return notDone(Error::Code::ChangeRefused, words("Member ", member->id, " has the address ",
                                                     request.address, ". Remove it first."));
  }
  if (member && (view.diverged & view.server.configuration.learners).contains(member->id)) {
    return notDone(Error::Code::ChangeRefused,
                   words("The state of member ", member->id, " has diverged, so it gets no vote."));
  }
  request.hasBegun |= member || newcomer;
  if (!member || view.links.to(member->id) == 0) {
    if (!member || member->id != view.server.id) return std::nullopt;
  }
  const bool isCommitted = view.server.configurationIndex <= view.server.commitIndex;
  if (isCommitted && view.server.configuration.isVoter(member->id)) return member->id;
  return std::nullopt;
}

AdminRequests::Outcome AdminRequests::advanceRemove(AdminRequest& request, const ClusterView& view,
                                                    Forwarder* forwarder) {
  const MemberRecord* member = machine::find(view.roster.members, request.id);
  if (!member) {
    return notDone(Error::Code::NoSuchMember,
                   words("This member knows no member ", request.id, "."));
  }
  if (member->state == State::Removed) return request.id;
  request.hasBegun |= member->state == State::Leaving;
  request.isProven = false;
  request.obstacle.clear();
  // Without a leader, this member may just have started, and not have met the others yet.
  if (member->state == State::Leaving || !routeToLeader(view.server, view.links).exists())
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
  if (isToAny ? *leader != request.firstLeader : *leader == request.id) return *leader;
  const ServerSet others = view.server.configuration.allVoters() - ServerSet{*leader};
  if (!request.hasBegun && isToAny && others.empty()) {
    return notDone(Error::Code::ChangeRefused, "The leader is the only voter.");
  }
  if (!request.hasBegun && !isToAny && !others.contains(request.id)) {
    return notDone(Error::Code::ChangeRefused, words("Member ", request.id, " is not a voter."));
  }
  if (!isToAny && view.diverged.contains(request.id)) {
    return notDone(Error::Code::ChangeRefused,
                   words("The state of member ", request.id, " has diverged."));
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
        words("No new member has answered at ", request.address,
              ". It must run with an empty directory, and ", names.waitForAdd, ". ", why.text));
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
