// Follows a run and reports late progress. See progress_bound.cpp.
#include "properties/progress.h"

#include <algorithm>

#include "raft/quorum.h"

namespace raft::properties {

namespace {

constexpr std::uint64_t million = 1'000'000;

// The real duration of `local` on a clock that drifts.
Duration inTruth(Duration local, std::int32_t drift) {
  const std::int64_t rate = static_cast<std::int64_t>(million) + drift;
  const std::int64_t parts = static_cast<std::int64_t>(million);
  return Duration(local.count() / rate * parts + local.count() % rate * parts / rate);
}

Settings inTruth(Settings settings, std::int32_t drift) {
  for (Duration* each :
       {&settings.electionTimeoutMin, &settings.electionTimeoutMax, &settings.heartbeatInterval}) {
    *each = inTruth(*each, drift);
  }
  return settings;
}

// How many chunks of snapshots the peer may need: the rest of an older snapshot, then the newest.
std::uint64_t chunksFor(const Server& leader, const raft::Progress& peer) {
  if (peer.matchIndex >= leader.log.baseIndex()) return 0;
  std::uint64_t bytes = leader.snapshot.data.bytes().size();
  for (const SnapshotTransfer& each : leader.as<Leader>()->beyond.transfers) {
    bytes = std::max<std::uint64_t>(bytes, each.snapshot.data.bytes().size());
  }
  return 2 * (bytes / leader.settings.beyond.snapshotChunkBytes + 1);
}

// How many messages a peer may need, one after another: one for each entry until the leader knows
// where the two logs agree, one for each entry if messages have a limit, and the chunks of a
// snapshot. The default limit of a megabyte does not count: simulated logs are shorter.
std::uint64_t gapOf(const Server& leader, ServerId follower) {
  const raft::Progress& peer = leader.as<Leader>()->of(follower);
  const SettingsExtensions& its = leader.settings.beyond;
  const std::uint64_t match = peer.matchIndex.value;
  std::uint64_t messages = std::max(peer.nextIndex.value, match + 1) - match - 1;
  const bool bounded = (its.maxEntriesPerMessage | its.maxBytesInFlight) != 0 ||
                       its.maxBytesPerMessage < SettingsExtensions{}.maxBytesPerMessage;
  if (bounded) messages += leader.log.lastIndex().value - match;
  return messages + chunksFor(leader, peer);
}

// A server that cannot lead may stand in, under the same conditions as others stand.
bool standsOrStandsIn(const Server& server) {
  if (server.settings.beyond.canLead) return server.mayStand();
  if (server.configuration.isVoter(server.id)) return true;
  return server.configurationIndex > server.commitIndex;
}

}  // namespace

// Faults. First judge the time until now, which had none.

void Progress::disturbed(Time now) {
  lastFault_ = std::max(lastFault_, now);
  for (Seen& each : servers_) each.repeats = {};
  beginCalm(now);
}

// Earlier guarantees end. Messages in flight may still arrive, and writes take their time; then the
// calm begins.
void Progress::beginCalm(Time now) {
  Duration slowestNow = settings_.link.latencyMax;
  for (const auto& [_, odd] : oddLinks_) slowestNow = std::max(slowestNow, odd.latencyMax);
  std::uint32_t writes = 0;
  for (const Seen& each : servers_) writes = std::max(writes, each.writes);
  const Duration rest = std::max(slowestLink_, slowestNow) +
                        settings_.diskLatencyMax * static_cast<std::int64_t>(writes + 1);
  slowestLink_ = slowestNow;
  phase_ = Phase::Disturbed;
  calm_ = due_ = std::max(calm_, now + rest);
}

void Progress::started(Time now, const Server& server, bool) {
  judge(now);
  servers_.resize(std::max<std::size_t>(servers_.size(), server.id.value));
  Seen& known = seen(server.id);
  known = {.runs = true,
           .flawed = known.flawed,
           .drift = known.drift,
           .settings = inTruth(server.settings, known.drift),
           .together = known.together,
           .configuration = server.configuration,
           .configurationIndex = server.configurationIndex,
           .stands = standsOrStandsIn(server),
           .last = {server.log.lastIndex(), server.log.lastTerm()}};
  disturbed(now);
  // A first timeout set by hand may be longer than random ones. It counts once no more of it
  // remains than of a random one.
  const Time deadline = inTruth(server.deadline().sinceOrigin(), known.drift);
  calm_ = due_ = std::max(calm_, deadline - known.settings.electionTimeoutMax);
}

void Progress::intervened(Time now, Duration effect) {
  judge(now);
  disturbed(now + effect);
}

void Progress::crashed(Time now, const Server& server, bool) {
  judge(now);
  Seen& known = seen(server.id);
  known = {.flawed = known.flawed, .drift = known.drift, .together = known.together};
  disturbed(now);
}

void Progress::changed(Time now, ServerId server, const trace::WorldChange& change) {
  judge(now);
  if (server == ServerId{0}) {
    networkChanged(change);
  } else {
    servers_.resize(std::max<std::size_t>(servers_.size(), server.value));
    Seen& known = seen(server);
    if (std::holds_alternative<trace::Paused>(change)) known.runs = false;
    if (std::holds_alternative<trace::Resumed>(change)) known.runs = true;
    if (std::holds_alternative<trace::DiskStalled>(change)) known.flawed = true;
    if (std::holds_alternative<trace::WritesFail>(change)) known.flawed = true;
    if (std::holds_alternative<trace::DiskWorks>(change)) known.flawed = false;
    if (std::holds_alternative<trace::DiskLost>(change)) known.flawed = false;
    const auto* clock = std::get_if<trace::ClockDrifts>(&change);
    if (clock) known.drift = clock->perMillion;
  }
  disturbed(now);
}

void Progress::networkChanged(const trace::WorldChange& change) {
  if (const auto* partition = std::get_if<trace::Partitioned>(&change)) {
    partitioned_ = true;
    for (Seen& each : servers_) each.together = {};
    for (const ServerSet& group : partition->groups) {
      for (ServerId member : group) {
        for (ServerId other : group) seen(member).together.insert(other);
      }
    }
  } else if (const auto* changed = std::get_if<trace::LinkChanged>(&change)) {
    trace::Link& known =
        oddLinks_.try_emplace({changed->from, changed->to}, settings_.link).first->second;
    // If it was down without being cut, it now passes the partition.
    if (known.up && !changed->before.up) seen(changed->from).together.insert(changed->to);
    known = changed->after;
  } else {
    partitioned_ = false;
    settings_.link.up = true;
    for (auto& [_, odd] : oddLinks_) odd.up = true;
  }
}

// Judging. Nothing changes between two events, so the state after the previous event decides about
// everything that was due before this one.

void Progress::judge(Time now) {
  while (due_ < now && !violation()) {
    switch (phase_) {
      case Phase::Disturbed: begin(); break;
      case Phase::Waiting: judgeLeader(); break;
      case Phase::Led: judgeCommit(); break;
      case Phase::Idle: due_ = Time::max(); break;
    }
  }
}

// The faults have ended. Finds out whether Raft guarantees progress, and by when.
void Progress::begin() {
  core_ = connectedMajority();
  const std::optional<Duration> bound = boundFor(core_);
  phase_ = bound ? Phase::Waiting : Phase::Idle;
  due_ = Time::max();
  if (!bound) return;
  bound_ = *bound;
  round_ = 2 * (slowest(core_) + settings_.diskLatencyMax);
  due_ = calm_ + bound_;
}

void Progress::judgeLeader() {
  leader_ = 0;
  Term newest = 0;
  for (ServerId each : core_) {
    if (seen(each).leaderOf > newest) leader_ = each, newest = seen(each).leaderOf;
  }
  if (newest == Term{0}) {
    return report(0,
                  {.property = Property::Progress,
                   .time = due_,
                   .sentence = "{all} are a majority, connected and without faults since {then}, "
                               "but none of them leads"});
  }
  phase_ = Phase::Led;
  followersWatched_ = false;
  due_ = dueOf(seen(leader_));
}

Time Progress::dueOf(const Seen& known) const {
  if (known.waiting == Time::max()) return Time::max();
  const Duration asking = round_ * static_cast<std::int64_t>(known.gap);
  return std::max(known.waiting, calm_) + bound_ + asking;
}

// due_ may be outdated: the progress may have come since.
void Progress::judgeCommit() {
  ServerId late = leader_;
  for (ServerId each : core_) {
    if (each != leader_ && seen(each).leaderOf != Term{0}) continue;  // an older leader
    if (dueOf(seen(each)) < dueOf(seen(late))) late = each;
  }
  const Time due = dueOf(seen(late));
  if (due > due_) {
    due_ = due;
    return;
  }
  const Seen& leader = seen(leader_);
  const bool leads = late == leader_;
  report(late,
         {.property = Property::Progress,
          .time = due_,
          .entries = {leads ? leader.uncommitted : leader.committed},
          .term = leader.leaderOf,
          .sentence = leads ? "{s1} leads term {term} and does not commit {e1}, although {all} "
                              "are a majority, connected and without faults since {then}"
                            : "{s1} does not learn that the leader of term {term} committed "
                              "{e1}, although {all} are a majority, connected and without "
                              "faults since {then}"});
}

void Progress::stepped(const trace::Step& step) {
  if (step.time > due_) judge(step.time);
  const Server& server = step.after;
  Seen& known = seen(server.id);
  if (known.writes != 0 || !server.writing.empty()) noteWrites(step, known);
  if (server.is<Candidate>()) noteTakeover(step, known);
  if (step.effects.more->restore) noteSnapshot(step, known);
  const Position last{server.log.lastIndex(), server.log.lastTerm()};
  if (std::exchange(known.last, last) != last) idleSince_ = step.time;
  const bool moved = std::exchange(known.commitIndex, server.commitIndex) != server.commitIndex;
  // A configuration comes from an entry or from a snapshot.
  const bool byEntry =
      known.configurationIndex != Index{0} || server.configurationIndex != Index{0};
  if (byEntry || step.effects.more->restore) noteConfiguration(step);
  if (known.leaderOf != Term{0} || server.is<Leader>()) {
    noteLeader(step, known, moved);
  } else if (moved && phase_ == Phase::Led && core_.contains(server.id)) {
    noteFollower(step.time, server.id, nullptr);
  }
}

// After a change of the configuration, or the removal of the leader, earlier guarantees end.
void Progress::noteConfiguration(const trace::Step& step) {
  const Server& server = step.after;
  Seen& known = seen(server.id);
  const bool leaves = known.leaderOf == server.currentTerm && !server.is<Leader>() &&
                      !server.configuration.isVoter(server.id);
  const bool stands = standsOrStandsIn(server);
  if (known.configuration == server.configuration && known.stands == stands && !leaves) return;
  judge(step.time);
  known.stands = stands;
  known.configuration = server.configuration;
  known.configurationIndex = server.configurationIndex;
  disturbed(step.time);
}

void Progress::noteLeader(const trace::Step& step, Seen& known, bool moved) {
  const Server& server = step.after;
  const Leader* leader = server.as<Leader>();
  const Term term = leader ? server.currentTerm : Term{0};
  const bool handsOver = leader && leader->beyond.transfer;
  if (std::exchange(known.handsOver, handsOver) != handsOver) {
    // A transfer that the leader begins by itself is no fault: noteTakeover() counts it.
    const bool ordered = std::holds_alternative<TransferLeadership>(step.input);
    ordered ? disturbed(step.time) : beginCalm(step.time);
  }
  if (term != known.leaderOf) {
    const Term termBefore = std::exchange(known.leaderOf, term);
    known.waiting = Time::max();
    idleSince_ = step.time;
    if (leader) known.failed = false;
    leadershipChanged(step.time, server.id, termBefore);
  }
  if (!leader) return;
  if (std::holds_alternative<Timeout>(step.input)) judgePreference(step.time, server);
  if (moved) {
    const Index committed = std::min(server.commitIndex, server.log.lastIndex());
    known.committed = {committed, server.log.term(committed)};
  }
  const bool judged = phase_ == Phase::Led && leader_ == server.id;
  if (judged && (moved || !followersWatched_)) {
    followersWatched_ = true;
    for (ServerId each : core_) {
      const bool follows = each != leader_ && known.configuration.contains(each);
      if (follows) noteFollower(step.time, each, &server);
    }
  }

  const bool waits =
      server.commitIndex < server.log.lastIndex() && server.log.lastTerm() == server.currentTerm;
  if (!waits) {
    known.waiting = Time::max();
  } else if (moved || known.waiting == Time::max()) {
    known.waiting = step.time;
    known.uncommitted = {server.log.lastIndex(), server.currentTerm};
    known.gap = 0;
    for (ServerId peer : server.configuration.members()) {
      if (peer != server.id) known.gap = std::max(known.gap, gapOf(server, peer));
    }
    if (judged) due_ = std::min(due_, dueOf(known));
  }
}

// The commitIndex of `leader` has changed, or that of the follower if it is null.
void Progress::noteFollower(Time now, ServerId follower, const Server* leader) {
  Seen& known = seen(follower);
  if (known.leaderOf != Term{0} || !seen(leader_).configuration.contains(follower)) return;
  if (known.commitIndex >= seen(leader_).commitIndex) {
    known.waiting = Time::max();
  } else if (!leader || known.waiting == Time::max()) {
    known.waiting = now;
    known.gap = known.firstGap = leader ? gapOf(*leader, follower) : 0;
    due_ = std::min(due_, dueOf(known));
  } else if (now <= std::max(known.waiting, calm_) + bound_ +
                        round_ * static_cast<std::int64_t>(known.firstGap)) {
    // Later entries give it no more time, or a steady load would hide that it is stuck. But it may
    // need a snapshot by now, whose transfer begins within the time that it had.
    const std::uint64_t chunks = chunksFor(*leader, leader->as<Leader>()->of(follower));
    known.gap = std::max(known.gap, known.firstGap + chunks);
  }
}

// Without faults, a leader that a majority has heard from stays.
void Progress::leadershipChanged(Time now, ServerId server, Term termBefore) {
  if (phase_ != Phase::Led || violation() || !core_.contains(server)) return;
  const Term term = seen(server).leaderOf;
  const bool deposed = term == Term{0};
  if (deposed && server != leader_) return;  // an older leader, as expected
  report(server,
         {.property = Property::Progress,
          .time = now,
          .term = deposed ? termBefore : term,
          .sentence = deposed ? "{s1} stops leading term {term}, although {all} are connected "
                                "and without faults since {then}"
                              : "{s1} becomes leader of term {term}, although {all} had a leader, "
                                "connected and without faults since {then}"});
}

// `first` is the server that acts, or 0.
void Progress::report(ServerId first, Violation violation) {
  violation.earlier = calm_;
  if (first != ServerId{0}) violation.servers.push_back(first);
  for (ServerId each : core_) {
    if (each != first) violation.servers.push_back(each);
  }
  Checker::report(std::move(violation));
  due_ = Time::max();  // report only one, because later ones may be its consequence
}

}  // namespace raft::properties
