// The node's main loop: inputs go to the Raft server, and its effects to the other parts.
#include <algorithm>
#include <utility>

#include "node/calls/versions.h"
#include "node/limits.h"
#include "node/running/running_node.h"
#include "node/words.h"
#include "raft/assert.h"
#include "raft/quorum.h"

namespace raft::node {

namespace {

using Effect = machine::ReplicatedState::Effect;

raft::Settings serverSettings(const Settings& settings, const Budgets& budgets) {
  const Duration timeout = settings.electionTimeout;
  return {.electionTimeoutMin = timeout,
          .electionTimeoutMax = 2 * timeout,
          .heartbeatInterval = timeout / heartbeatsPerTimeout,
          .beyond = {.writeTimeout = timeoutsToWrite * timeout,
                     .preVote = true,
                     .leaderStickiness = true,
                     .checkQuorum = true,
                     .maxMessagesInFlight = budgets.appendsInFlight,
                     .maxBytesInFlight = budgets.appendBytesInFlight,
                     .maxBytesPerMessage = budgets.appendBytes,
                     .conflictHints = true,
                     .maxUncommittedBytes = budgets.waitingBytes,
                     .catchUpPatience = timeoutsToCatchUp * timeout,
                     .drawsTerms = true}};
}

// Also during an election.
bool hasQuorum(const Server& server, const ServerSet& answering) {
  if (server.configuration.voters.empty()) return false;
  const std::optional<ServerId> leader = server.leader();
  return (leader && answering.contains(*leader)) ||
         isMajority(answering | ServerSet{server.id}, server.configuration);
}

ServerSet knownIdsOf(const Roster& roster) {
  ServerSet ids;
  for (const MemberRecord& member : roster.members) ids.insert(member.id);
  return ids;
}

}  // namespace

RunningNode::RunningNode(Settings settings, std::uint64_t seed, Host& host, wal::Folder& folder,
                         Recovered recovered)
    : settings_(std::move(settings)),
      host_(host),
      folder_(folder),
      atStart_(std::move(recovered.directory)),
      logFolder_(std::move(recovered.logFolder)),
      snapshotFolder_(folder, wal::ReservedFolder::Use::Snapshots,
                      settings_.reserveBytes / reserveStepDivisor),
      random_{seed},
      roster_(std::move(recovered.roster)),
      table_(recovered.state.members()),
      standbys_(recovered.state.standbys()),
      durable_(recovered.log.state()),
      links_(host, folder,
             Succession(host, atStart_, roster_, std::move(recovered.predecessors),
                        durable_.votedFor.has_value()),
             settings_, roster_, recovered.state.machine().knownVersion(), random_.next(),
             {.watermarks = [this] { return guard_.identity.watermarks(); },
              .firstLogEnd = [this] { return guard_.history.firstLogEnd(); },
              .duplicateFound =
                  [this](const MemberRecord& it) { guard_.identity.onDuplicateFound(it); },
              .hasMoved = [this] { return guard_.identity.hasMoved(); },
              .hasQuorum = [this] { return hasQuorum(server_, links_.answering()); }}),
      applier_(host, snapshotFolder_, settings_, std::move(recovered.state),
               durable_.snapshot.lastIncludedIndex, recovered.resumed, random_.next(),
               applierCallbacks()),
      log_(host, *logFolder_, std::move(recovered.log), settings_.electionTimeout,
           [this](const Input& input) { step(input); }),
      detector_(host, settings_, roster_, server_, links_, applier_,
                storage_.transfers.provenance()),
      guard_(
          parts_, durable_, table_,
          [this](Callback<> done) {
            addRead(host_.now() + settings_.electionTimeout,
                    elections_.lease.bypassUntil(std::move(done)));
          },
          [this] { closeIfUnfit(); }),
      inbox_(
          settings_, host.budgets(), clock_, server_, links_, health_, elections_.handover, random_,
          {.step = std::bind_front(&RunningNode::step, this),
           .ownReadConfirmed = [this](std::uint64_t requestId,
                                      Index index) { calls_.reads.onResponse(requestId, index); },
           .confirmByLease = [this] { return elections_.lease.confirmRead(); }}) {
  onVersionInForce(applier_.lastApplied());
  // The machine's commit may have overtaken the member file. Known addresses may be later ones.
  if (applier_.keepsState()) mergeTable(roster_, table_, knownIdsOf(roster_));
  roster_.self.id != ServerId{0} ? startServer() : host_.report(event::AwaitingAdmission{});
}

Storage::Callbacks RunningNode::storageCallbacks() {
  const auto handOver = [this](Index entry) {
    if (const auto next = elections_.handover.successorWith(entry))
      inbox_.transferLeadership(*next);
  };
  return {.send = [this](const Envelope& envelope) { send(envelope); },
          .sendWhole = [this](const Envelope& whole) { elections_.liveness.send(whole); },
          .willLoad = [this](Index snapshot) { clock_.maySetTimeAt(snapshot); },
          .handOver = handOver,
          .memberFileDamaged = [this] { guard_.identity.saveAgain(); }};
}

void RunningNode::startServer() {
  RAFT_ASSERT(server_.id == ServerId{0}, "a process starts its server once");
  server_ = Server::start(roster_.self.id, ServerSet::firstServers(roster_.founders),
                          serverSettings(settings_, host_.budgets()), random_.next(), host_.now(),
                          std::exchange(durable_, {}));
  // With a persistent state machine, lastApplied is persistent, too (thesis §3.8).
  server_.commitIndex = server_.lastApplied = applier_.lastApplied();
  clock_.onStart();
  effects_.listening = host_.wantsFacts();
  host_.report(event::Started{server_.id, settings_.address});
  host_.started(server_);
}

const Effects& RunningNode::step(const Input& input) {
  if (phase_ >= Phase::Closing) return effects_;
  RAFT_ASSERT(server_.id != ServerId{0}, "only an admitted member takes part in Raft");
  server_.step(host_.now(), input, effects_);
  host_.stepped(input, effects_, server_);
  dispatchEffects();
  return effects_;
}

// This function only fills queues, so steps never nest.
void RunningNode::dispatchEffects() {
  if (effects_.write) {
    Index index = effects_.write->from;
    for (const Entry& entry : effects_.write->entries)
      onEntry(std::exchange(index, index + 1), entry);
    log_.add(std::move(*effects_.write));
  }
  guard_.onStep(effects_);
  while (const std::optional<Envelope> held = log_.takeReleased()) send(*held);
  readQuorum_.onStep();
  for (const Send& each : effects_.send) {
    if (!elections_.maySend(each.envelope)) continue;
    if (!guard_.history.maySend(each.envelope)) continue;
    if (log_.holdUntilDurable(each) || readQuorum_.hold(each.envelope)) continue;
    send(each.envelope);
  }
  if (const std::optional<Snapshot>& snapshot = effects_.more->restore) {
    applier_.restore(snapshot->lastIncludedIndex, snapshot->lastIncludedTerm);
    clock_.maySetTimeAt(snapshot->lastIncludedIndex);
  }
  if (isActive()) storage_.window.feedApplier();
  inbox_.answerReads(effects_);
  storage_.onStep();
}

// The first entry would mean nothing to a member without the seed. It soon gets a snapshot.
void RunningNode::send(const Envelope& envelope) {
  const auto* append = std::get_if<AppendEntries::Request>(&envelope.message);
  if (applier_.restsOnSeed() && append != nullptr && append->prevLogIndex == Index{0}) return;
  guard_.beforeSend(envelope);
  if (links_.to(envelope.to) == 0 || !storage_.window.hold(envelope))
    elections_.liveness.send(envelope);
}

void RunningNode::onEntry(Index index, const Entry& entry) {
  clock_.onEntry(index, entry);
  storage_.space.onEntry(entry);
  storage_.window.onEntry(entry);
}

void RunningNode::onApplied(Index index, const machine::ReplicatedState::Applied& applied,
                            std::vector<std::string>& replies) {
  RAFT_ASSERT(index <= server_.commitIndex, "only committed entries are applied");
  clock_.onApplied();
  if (applied.effect == Effect::Commands) {
    detector_.onCommandsApplied(applied, replies);
    const auto [origin, incarnation, sequence] = applied.batch;
    if (origin != server_.id) return;
    if (isBeyondOwnBatches(applied.batch)) return beginSessionAfter(incarnation);
    if (incarnation == roster_.starts)
      calls_.proposals.onApplied(sequence, replies, applied.verdicts);
  } else if (applied.effect == Effect::Members) {
    onTableChanged();
  } else if (applied.effect == Effect::Unreadable) {
    close(
        {Error::Code::NeedsUpgrade, cannotApply(index, applied.needs, links_.ownVersions().known)});
  } else if (applied.effect == Effect::Compare) {
    detector_.onComparisonApplied(index);
  } else if (applied.effect == Effect::Raised) {
    onVersionInForce(index);
  } else if (applied.effect == Effect::TimeSet) {
    clock_.onSet();
    host_.report(event::TimeSet{index});
    calls_.times.onApplied(applied.requestId);
  }
}

// A member that applies its log again sees old versions, so the roster's never falls.
void RunningNode::onVersionInForce(Index index) {
  const MachineVersion version = applier_.state().version();
  if (version <= roster_.version) return;
  roster_.version = version;
  roster_.hasRaise = true;
  host_.report(event::VersionRaised{version, index});
}

void RunningNode::onTableChanged() {
  // After a change, the next step of a membership change may follow at once.
  if (table_ != applier_.state().members()) retryMembershipAt_ = {};
  table_ = applier_.state().members();
  standbys_ = applier_.state().standbys();
  mergeTable(roster_, table_, links_.connected());
}

void RunningNode::saveRosterIfChanged() {
  guard_.identity.saveIfChanged();
  if (server_.id != roster_.self.id) startServer();
}

void RunningNode::turn() {
  if (phase_ == Phase::Saving) links_.closeAll();  // the others must not count on it meanwhile
  if (isActive()) advance();
  links_.flush();
  if (phase_ == Phase::Saving && storage_.finishSaving()) phase_ = Phase::Closing;
  log_.turn(phase_ >= Phase::Closing);
  if (phase_ != Phase::Closing || log_.isBusy()) return;
  links_.closeAll();
  phase_ = Phase::Stopped;
}

void RunningNode::advance() {
  saveRosterIfChanged();
  elections_.liveness.update();
  const Time now = host_.now();
  if (server_.id != ServerId{0}) {
    // An older release would show a drawn term as it is.
    server_.settings.beyond.drawsTerms =
        (links_.olderMembers() & server_.configuration.members()).empty();
    if (server_.leader()) links_.onLeader();
    elections_.actOnCrashes(now);
    readQuorum_.turn(now);
    elections_.standIfDue(now);
    if (calls_.localReads.size() != 0) restoreCommit(calls_.localReads.storedCommit());
    storage_.window.turn();
    applyCommitted();
    if (isActive()) guard_.closeIfStale();
    if (!isActive()) return;
    detector_.update(now);
    if (detector_.hasDiverged()) withdraw();
    saveRosterIfChanged();
    serveReads();
    calls_.snapshots.complete(log_.durableSnapshot());
    if (!calls_.admin.empty()) calls_.admin.advance(view(), nullptr);
    storage_.space.turn();
    reporter_.reportChanges();
  } else {
    serveReads();
  }
  if (now >= calls_.nextExpiry()) calls_.expire(now, reporter_.whyLate());
  forwardCalls();
  if (now >= tickAt_) tick();
  inbox_.proposeQueued();
  closeIfUnfit();
  if (phase_ == Phase::Stopping) continueShutdown();
}

// The periodic work, once in each heartbeat interval.
void RunningNode::tick() {
  elections_.liveness.update();
  const Time now = host_.now();
  tickAt_ = now + settings_.electionTimeout / heartbeatsPerTimeout;
  links_.tick(calls_.admin.joiningAddresses());
  const Reason& why = guard_.bootstrapper.whyNotServing();
  const bool hasServed = why.text.empty();
  guard_.bootstrapper.tick();
  if (hasServed && !why.text.empty()) calls_.failClients(why);
  saveRosterIfChanged();
  if (server_.id == ServerId{0} || !isActive()) return;
  elections_.tick(now, log_.syncTime());
  commits_.tick();
  guard_.identity.tick(table_);
  guard_.history.tick();
  announcer_.tick(calls_.hasClients());
  storage_.transfers.tick(storage_.lacksEntry() ? applier_.lastAdded() : server_.commitIndex);
  clock_.tick();
  if (const auto time = clock_.takeDueAdvance()) inbox_.enqueueOwn(*time);
  storage_.watchDisk();
  if (!isActive()) return;
  watchHealth(now);
  reporter_.tick(now);
  age_.tick(std::min(applier_.lastApplied(), server_.durableIndex));
  storage_.compact(clock_.now(), clock_.runningTime());
  reconcileMembers();
  detector_.followConnections();
  if (!server_.isLeader()) return;
  const bool needsEntry =
      applier_.awaitsEntry() && applier_.lastApplied() == server_.log.lastIndex();
  if (detector_.takeDueCheck(now) || needsEntry) forwarder_.submit(machine::CompareDigests{});
}

void RunningNode::watchHealth(Time now) {
  using enum MemberHealth;
  health_.tick(now, storage_.isLogStalled(), storage_.hasLostFiles(), storage_.space.fullMembers());
  storage_.space.setFailing(health_.with(CannotWrite) | health_.with(DiskStalled));
  if (!server_.isLeader()) return;
  // A probe must not use up the reserves.
  if (elections_.timing.takeDueProbe(now, health_.healthy() - standbys_) &&
      (storage_.space.fullMembers() - standbys_).empty())
    forwarder_.submit(diskProbe);
  if (const auto next = elections_.handover.takeDueSuccessor(now)) inbox_.transferLeadership(*next);
}

void RunningNode::reconcileMembers() {
  const Index applied = applier_.lastApplied();
  const bool isTableCurrent = server_.isLeader() && applied == server_.commitIndex &&
                              server_.log.term(applied) == server_.currentTerm;
  // A copy that was refused has left its address in the roster.
  if (isTableCurrent) mergeTable(roster_, table_, links_.connected());
  if (isTableCurrent || !server_.isLeader())
    guard_.identity.compareWith(isTableCurrent ? &table_ : nullptr,
                                guard_.history.withOtherHistory());
  abandonLostPromotion(server_, links_, host_.now());
  const ServerSet mayLeave = removals_.tick(view(), forwarder_);
  if (const auto change = nextConfigurationChange(view(), mayLeave)) step(*change);
  forwardCalls();  // that step may have changed the route
  const Time now = host_.now();
  if (calls_.admin.hasProvenRemoval()) retryMembershipAt_ = {};
  if (now < retryMembershipAt_ || !forwarder_.route().exists()) return;
  const std::optional<machine::Payload> registration = nextRegistration(view());
  const std::optional<machine::FinishRemoval> removal = nextFinishedRemoval(view());
  if (registration) forwarder_.submit(*registration);
  if (removal) forwarder_.submit(*removal);
  if (registration || removal || !calls_.admin.empty()) {
    retryMembershipAt_ = now + settings_.electionTimeout;
  }
  calls_.admin.advance(view(), &forwarder_);
  for (const ServerId learner : calls_.admin.learnersToPromote(view())) requestPromotion(learner);
}

// For add(), which repeats it until the learner votes.
void RunningNode::requestPromotion(ServerId learner) {
  if (!server_.isLeader()) return forwarder_.requestPromotion(learner);
  if (const auto change = requestedPromotion(view(), learner)) step(*change);
}

Status RunningNode::status() const {
  Status status = reporter_.status();
  status.isStopped = isStopped();
  describeStanding(findings(), status);
  health_.describe(status, age_.lagging());
  elections_.describe(status);
  for (MemberStatus& member : status.members) {
    member.isStandby = standbys_.contains(member.id) && !member.isVoter;
    member.lagTime = age_.of(member.id);
  }
  status.logRoom = storage_.space.logRoom();
  status.replacements = guard_.identity.replacements();
  return status;
}

Time RunningNode::deadline() const {
  if (!isActive()) return Time::max();
  const bool canForward =
      forwarder_.route().exists() && (calls_.proposals.canSend() || calls_.reads.needsRequest());
  const Time now = host_.now();
  if (applyingDueAt() <= now || canServeRead() || canForward) return now;
  return std::min({elections_.deadline(), tickAt_, calls_.nextExpiry(), stopAt_, applyingDueAt(),
                   readQuorum_.deadline(), log_.commitsDueAt()});
}

}  // namespace raft::node
