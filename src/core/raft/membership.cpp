// Cluster membership changes (thesis ch. 4).
//
// A change that adds or removes at most one voter is one entry (§4.1). Any other is two: the joint
// configuration C_old,new and, once that is committed, C_new (§4.3). New voters are learners until
// they have caught up with the leader (§4.2.1). A new leader completes a change that its log
// contains.
#include <algorithm>
#include <tuple>

#include "raft/assert.h"
#include "raft/beyond_figure2.h"
#include "raft/tell.h"

namespace raft {

namespace {

// The configuration that `wish` makes of `now`. Requires that `wish` names no server twice.
Configuration changed(const Configuration& now, const ChangeConfiguration& wish) {
  return {.voters = (now.voters | wish.voters) - wish.learners - wish.removed,
          .learners = (now.learners | wish.learners) - wish.voters - wish.removed};
}

// The first configuration on the way from `now` to `target`. When adding a single server to, or
// removing one from, a cluster, any majority of the old cluster overlaps with any majority of the
// new one (§4.1). A larger change needs a joint configuration first (§4.3).
Configuration next(const Configuration& now, const Configuration& target) {
  const ServerSet differ = (now.voters - target.voters) | (target.voters - now.voters);
  if (differ.size() <= 1) return target;
  return {.voters = now.voters, .nextVoters = target.voters, .learners = target.learners};
}

}  // namespace

// A server always uses the latest configuration in its log, regardless of whether the entry is
// committed (§4.1). If that entry is deleted, the server returns to the previous one.
void BeyondFigure2::useLatestConfiguration() {
  std::tie(configurationIndex, configuration) = lastConfiguration(log.lastIndex());
}

// The index of the last configuration up to log[index], and the configuration. If the log has none:
// 0 and baseConfiguration.
std::pair<Index, Configuration> BeyondFigure2::lastConfiguration(Index index) const {
  while (index > log.baseIndex() && log[index].type != EntryType::Configuration) index = index - 1;
  if (index == log.baseIndex()) return {0, baseConfiguration};
  const std::optional<Configuration> last = decode(log[index].command);
  RAFT_ASSERT(last, "a configuration in a log can be read");
  return {index, *last};
}

// The same after the entries beyond `kept` have changed.
void BeyondFigure2::useLatestConfiguration(Index kept, Effects& out) {
  const Configuration before = configuration;
  const Index indexBefore = configurationIndex;
  useLatestConfiguration();
  if (configurationIndex == indexBefore && configuration == before) return;
  out.tell(ConfigurationUsed{.before = before,
                             .after = configuration,
                             .index = configurationIndex,
                             .back = configurationIndex <= kept});
}

// A server that is not part of its own latest configuration should still start new elections, as it
// might still be needed until the C_new entry is committed (§4.2.2): the servers without that entry
// may all have shorter logs. This holds only for a voter of the previous configuration, which is
// committed.
bool BeyondFigure2::mayStand() const {
  if (!settings.beyond.canLead && !standsIn()) return false;
  if (configuration.isVoter(id)) return true;
  return configurationIndex > commitIndex && configurationAt(configurationIndex - 1).isVoter(id);
}

void BeyondFigure2::on(const ChangeConfiguration& wish, Time now, Effects& out) {
  using enum Change::Outcome;
  if (!is<Leader>()) {
    out.beyond().change = Change{.outcome = NotLeader, .leaderId = leader()};
    return;
  }
  Leader& leader = *as<Leader>();
  const auto refuse = [&](Change::Outcome why, const ServerSet& servers = {}) {
    out.beyond().change = Change{.outcome = why, .servers = servers};
  };
  const ServerSet twice =
      (wish.voters & wish.learners) | (wish.voters & wish.removed) | (wish.learners & wish.removed);
  if (!twice.empty()) return refuse(Contradictory, twice);
  // Each change must be committed before the next one begins (§4.1).
  if (leader.beyond.changing) return refuse(InFlight);
  // A new entry would delay the transfer: its target must have the whole log (thesis §3.10).
  if (leader.beyond.transfer) return refuse(HandingOver);
  // A leader must not append a new configuration before it has committed an entry of its own term:
  // an earlier one that it does not have might be committed at the same time (erratum of 2015).
  if (log.term(commitIndex) != currentTerm) return refuse(TooEarly);
  const Configuration target = changed(configuration, wish);
  if (target.voters.empty()) return refuse(NoVoter);
  if (target == configuration) return refuse(AlreadySo);
  if (leavesNoLeader(target)) return refuse(NoneCanLead, target.voters);
  beginChange(target, now, out);
}

void BeyondFigure2::beginChange(const Configuration& target, Time now, Effects& out) {
  Leader& leader = *as<Leader>();
  out.beyond().change = Change{.outcome = Change::Outcome::Begun};
  busy = leader.beyond.changing = leader.beyond.changeAsked = true;
  const ServerSet newcomers = target.voters - configuration.voters;
  // If the voters that may lead afterwards have not answered yet, they must catch up, too.
  const bool unsure = newcomers.empty() && removesVoters(target) && !hasSuccessorIn(target.voters);
  const ServerSet awaited = unsure ? whoCanLead(target.voters) : newcomers;
  if (awaited.empty()) return appendConfiguration(next(configuration, target), now, out);
  // A new server joins the cluster as a non-voting member: the leader replicates log entries to it,
  // but it is not counted towards majorities (§4.2.1). Learners that have caught up before must
  // acknowledge this entry, too: they may no longer run.
  Configuration learning = configuration;
  learning.learners = learning.learners | newcomers;
  if (!unsure) appendConfiguration(learning, now, out);
  leader.beyond.catchUp =
      CatchUp{.target = target, .newcomers = {}, .goal = log.lastIndex(), .roundBegan = now};
  for (ServerId server : awaited) leader.beyond.catchUp->newcomers.push_back({server, now});
}

// The leader appends a configuration and uses it at once.
void BeyondFigure2::appendConfiguration(const Configuration& next, Time now, Effects& out) {
  Leader& leader = *as<Leader>();
  const ServerSet added = next.members() - configuration.members();
  const std::uint64_t slots = std::max<std::uint64_t>(next.members().last().value, id.value);
  if (slots > leader.progress.size()) leader.progress.resize(slots);
  // An added server may have been a member earlier in this term, and may have lost what it
  // acknowledged then.
  if (!added.empty()) ++leader.beyond.round;
  for (ServerId server : added) {
    leader.of(server) = Progress{.beyond = {.since = leader.beyond.round, .heardAt = heardAt(now)}};
  }
  std::erase_if(leader.beyond.transfers, [&](const SnapshotTransfer& transfer) {
    return added.contains(transfer.to) || !next.contains(transfer.to);
  });

  log.append({.term = currentTerm, .command = encode(next), .type = EntryType::Configuration});
  out.tell([&] { return appended(*this, log.lastIndex(), Source::Change); });
  out.tell(ConfigurationUsed{.before = configuration, .after = next, .index = log.lastIndex()});
  configuration = next;
  configurationIndex = log.lastIndex();
  // A majority of the remaining voters may already have uncommitted entries.
  advanceCommitIndex(log.lastIndex(), out);
  for (ServerId peer : configuration.members()) {
    if (peer != id) sendMissingEntries(peer, leader.of(peer), out);
  }
}

// Continues a membership change, after each step of the leader.
void BeyondFigure2::carryOnChange(Time now, Effects& out) {
  if (configurationIndex > commitIndex) return;
  Leader& leader = *as<Leader>();
  // A new entry would delay the transfer (§3.10). The next leader continues the change, or this one
  // if the transfer fails.
  if (leader.beyond.transfer && (configuration.isJoint() || leader.beyond.catchUp)) return;
  // Once C_old,new has been committed, it is safe for a leader to create a log entry describing
  // C_new (§4.3). So does a new leader that finds C_old,new in its log.
  if (configuration.isJoint()) {
    if (awaitsSuccessorIn(configuration.nextVoters)) return;
    return appendConfiguration(
        {.voters = configuration.nextVoters, .learners = configuration.learners}, now, out);
  }
  if (leader.beyond.catchUp) {
    const Configuration target = leader.beyond.catchUp->target;
    if (leavesNoLeader(target)) return endChange(Change::Outcome::NoneCanLead, target.voters, out);
    if (!newcomersAreClose(now, out)) return;
    leader.beyond.catchUp.reset();
    return appendConfiguration(next(configuration, target), now, out);
  }
  endChange(Change::Outcome::Complete, {}, out);
  if (!configuration.isVoter(id)) leave(now, out);
}

void BeyondFigure2::endChange(Change::Outcome outcome, const ServerSet& servers, Effects& out) {
  Leader& leader = *as<Leader>();
  if (leader.beyond.changeAsked)
    out.beyond().change = Change{.outcome = outcome, .servers = servers};
  leader.beyond.changing = leader.beyond.changeAsked = false;
  leader.beyond.catchUp.reset();
}

// A leader that is removed steps down once C_new is committed (§4.2.2). It sends the others its new
// commitIndex, and TimeoutNow to the voter with the longest log that can lead (§3.10), unless it
// has already sent one. Otherwise the cluster would have no leader for an election timeout.
void BeyondFigure2::leave(Time now, Effects& out) {
  const Leader& leader = *as<Leader>();
  ServerId successor = 0;
  for (ServerId peer : configuration.members()) {
    if (peer == id) continue;
    sendHeartbeat(peer, leader.of(peer), out);
    const bool farther =
        successor == ServerId{0} || leader.of(peer).matchIndex > leader.of(successor).matchIndex;
    if (mayBeElected(peer) && farther) successor = peer;
  }
  const bool told = leader.beyond.transfer && leader.beyond.transfer->told;
  if (!told && successor != ServerId{0}) {
    out.tell(ToldToStand{.to = successor, .leaves = true});
    send(successor, TimeoutNow::Request{.term = currentTerm, .leaderId = id}, out);
  }
  stepDown(StepDownCause::Removed, now, out);
}

// Replication to a new server is split into rounds: each replicates all the entries in the leader's
// log at its start. If the last round lasts less than an election timeout, the server is close
// enough; otherwise, after a fixed number of rounds, the change is given up (§4.2.1).
// Not in the thesis: the first short round is the last one, and all new servers share the rounds.
bool BeyondFigure2::newcomersAreClose(Time now, Effects& out) {
  CatchUp& catchUp = *as<Leader>()->beyond.catchUp;
  ServerSet newcomers, behind, silent;
  Duration longest = {};
  for (CatchUp::Newcomer& newcomer : catchUp.newcomers) {
    noteProgress(newcomer, now);
    newcomers.insert(newcomer.id);
    if (newcomer.matchIndex >= catchUp.goal) continue;
    behind.insert(newcomer.id);
    if (now - newcomer.heardAt < settings.beyond.catchUpPatience) continue;
    silent.insert(newcomer.id);
    longest = std::max(longest, now - newcomer.heardAt);
  }
  const auto giveUp = [&](const ServerSet& slow, Duration took) {
    out.tell(CatchUpGivenUp{.round = catchUp.round, .took = took, .silent = !silent.empty()});
    endChange(Change::Outcome::TooSlow, slow, out);
    return false;
  };
  if (!silent.empty()) return giveUp(silent, longest);
  if (!behind.empty()) return false;
  const Duration took = now - catchUp.roundBegan;
  if (took < settings.electionTimeoutMin) {
    out.tell(CaughtUp{newcomers, catchUp.round, catchUp.goal, took});
    return true;
  }
  if (catchUp.round >= settings.beyond.catchUpRounds) return giveUp(newcomers, took);
  ++catchUp.round;
  catchUp.goal = log.lastIndex();
  catchUp.roundBegan = now;
  out.tell(CatchUpRoundBegan{.round = catchUp.round, .goal = catchUp.goal});
  return false;
}

void BeyondFigure2::noteProgress(CatchUp::Newcomer& newcomer, Time now) const {
  const Leader& leader = *as<Leader>();
  const auto transfer =
      std::ranges::find(leader.beyond.transfers, newcomer.id, &SnapshotTransfer::to);
  const CatchUp::Newcomer is{
      .id = newcomer.id,
      .heardAt = newcomer.heardAt,
      .matchIndex = leader.of(newcomer.id).matchIndex,
      .snapshotBytes = transfer == leader.beyond.transfers.end() ? 0 : transfer->offset};
  if (is == newcomer) return;
  newcomer = is;
  newcomer.heardAt = now;
}

}  // namespace raft
