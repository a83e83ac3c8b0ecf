#include "node/identity/identity.h"

#include <algorithm>
#include <format>
#include <tuple>
#include <utility>

#include "machine/replicated.h"
#include "node/limits.h"
#include "raft/assert.h"
#include "raft/drawn_term.h"
#include "raft/quorum.h"

namespace raft::node {

namespace {

bool isBelow(const Server& server, const Watermark& mark) {
  const Log& log = server.log;
  if (server.currentTerm < mark.term || log.lastIndex() < mark.commitIndex) return true;
  if (server.currentTerm == mark.term && log.lastIndex() < mark.matchIndex) return true;
  return mark.commitTerm != Term{0} && mark.commitIndex > log.baseIndex() &&
         log.term(mark.commitIndex) != mark.commitTerm;
}

bool lacksCommitOf(const Server& server, const MemberDetails& peer) {
  if (peer.lastIndex < server.commitIndex) return true;
  return !peer.newestTerms.empty() && peer.newestTerms.back() < server.log.term(server.commitIndex);
}

std::string aboutUndoneChange(const OptionNames& names) {
  return std::format(
      "The members know of a membership change that this cluster's log lacks, so they were "
      "restored from copies of different times. New members may not get in. Stop all, run {} on "
      "this one, and empty the others.",
      names.recover);
}

std::string aboutLostCommits(const OptionNames& names) {
  return std::format(
      "A majority of the voters lacks entries that this member knows as committed, so the members "
      "were restored from copies of different times. Stop all, run {} on the one whose data you "
      "want to keep, and empty the others.",
      names.recover);
}

}  // namespace

void Identity::saveIfChanged() {
  const Roster& before = saved_.roster;
  if (roster_ == before) return;
  RAFT_ASSERT(roster_.self.identity == before.self.identity, "a folder keeps its identity");
  RAFT_ASSERT(before.self.id == ServerId{0} ||
                  (roster_.self.id == before.self.id && roster_.cluster == before.cluster),
              "an admitted member keeps its id and its cluster");
  RAFT_ASSERT(roster_.version >= before.version, "the version in force never falls");
  reportReplacements(before);
  saved_.roster = roster_;
  log_.addMemberFile(saved_);
  links_.broadcastHello();
}

// A new member learns of all earlier ones at once, so it reports only itself.
void Identity::reportReplacements(const Roster& before) {
  for (const MemberRecord& member : roster_.members) {
    if (before.self.id == ServerId{0} && member.id != roster_.self.id) continue;
    const MemberRecord* former = predecessorOf(roster_, member);
    if (former == nullptr || machine::find(before.members, member.id) != nullptr) continue;
    host_.report(event::MemberReplaced{former->id, member.id, member.address});
    ++replacements_;
  }
}

// The answer waits for a write to the disk, since a process may linger after its volume has moved.
std::optional<Reason> Identity::receive(ServerId from, const AliveRequest& request) {
  saveAgain();
  questions_.insert_or_assign(from, AliveQuestion{request.requestId, log_.jobsBegun() + 1});
  return std::nullopt;
}

void Identity::answerAliveRequests() {
  const bool hasFiles =
      std::ranges::count(alarms_.all(), Error::Code::FilesLost, &Alarm::code) == 0;
  if (!hasFiles || !log_.problem().empty()) return;
  const std::uint64_t jobsEnded = log_.jobsBegun() - (log_.isBusy() ? 1 : 0);
  std::erase_if(questions_, [&](const auto& each) {
    if (each.second.job > jobsEnded) return false;
    links_.send(links_.to(each.first), AliveResponse{each.second.requestId});
    return true;
  });
}

void Identity::tick(const std::vector<MemberRecord>& table) {
  confirmMove(table);
  answerAliveRequests();
  std::erase_if(watermarks_, [this](const auto& each) { return !isPresent(each.first); });
  noteProgress();
  if (std::exchange(hasNews_, false)) links_.broadcast(watermarks());
  if (host_.now() >= duplicateAlarmUntil_) alarms_.set(Error::Code::Duplicate, {});
  reportStalePeer();
}

// A Hello from before a restore has brought those changes, and the roster cannot forget them. A
// deposed leader sees the same, but only until it steps down.
void Identity::compareWith(const std::vector<MemberRecord>* table, const ServerSet& otherHistory) {
  const auto isUndone = [&](const MemberRecord& member) {
    const MemberRecord* listed = machine::find(*table, member.id);
    return listed == nullptr || listed->state < member.state || hasOtherIdentity(*listed, member);
  };
  if (server_.leader()) peersBehind_ = {};  // they may catch up, and vanish before they report it
  const bool hasUndone =
      table != nullptr && !table->empty() && std::ranges::any_of(roster_.members, isUndone);
  if (!hasUndone && !hasMajorityLostCommits(otherHistory)) {
    ticksOfMixedHistories_ = 0;
    return alarms_.set(Error::Code::MixedHistories, {});
  }
  if (++ticksOfMixedHistories_ / heartbeatsPerTimeout < timeoutsUntilUnresponsive) return;
  alarms_.set(Error::Code::MixedHistories,
              hasUndone ? aboutUndoneChange(settings_.names) : aboutLostCommits(settings_.names));
}

// Every majority holds each commit, unless it was restored. It may then be unable to elect anybody:
// its old configuration needs the vote of a member that has a later log, and has left the voters.
bool Identity::hasMajorityLostCommits(const ServerSet& otherHistory) const {
  if (server_.leader()) return false;
  const Configuration& voters = server_.configuration;
  const ServerSet answering = links_.answering() | ServerSet{server_.id};
  if (isMajority(answering, voters) && !isMajority(answering - otherHistory, voters)) return true;
  return server_.configurationIndex <= server_.commitIndex &&
         isMajority(peersBehind_ & answering, voters);
}

// If the removal fails, the member tries again after its next start.
void Identity::confirmMove(const std::vector<MemberRecord>& table) {
  const MemberRecord* own = machine::find(table, roster_.self.id);
  if (!hasMoved_ || own == nullptr || own->address != roster_.self.address) return;
  hasMoved_ = false;
  const auto work = [this] { std::ignore = setMarker(folder_, FileKind::Moved, false); };
  host_.run(Worker::Transfer, work, [] {});
}

Watermarks Identity::watermarks() {
  noteProgress();
  Watermarks all;
  for (const auto& [identity, mark] : watermarks_) all.members.push_back(mark);
  return all;
}

// A stale copy of an only voter elects itself, and its term would condemn the latest folder. So a
// leader waits until a peer follows it: it has passed that peer's watermarks by then.
void Identity::noteProgress() {
  const Leader* leader = server_.as<Leader>();
  if (leader == nullptr) return;
  const auto follows = [&](ServerId peer) { return leader->of(peer).matchIndex != Index{0}; };
  if (those(server_.configuration.members() - ServerSet{server_.id}, follows).empty()) return;
  for (const MemberRecord& member : roster_.members) {
    if (!server_.configuration.contains(member.id)) continue;
    const Index matched = leader->of(member.id).matchIndex;
    if (matched == Index{0}) continue;  // the member may not have heard of this term
    const Index committed = std::min(matched, server_.commitIndex);
    const Term term = committed > server_.log.baseIndex() ? server_.log.term(committed) : Term{0};
    hasNews_ |= raise({member.identity, server_.currentTerm, matched, committed, term});
  }
}

bool Identity::isPresent(std::uint64_t identity) const {
  const auto member = std::ranges::find(roster_.members, identity, &MemberRecord::identity);
  return member != roster_.members.end() && isPresentMember(roster_, *member);
}

// Returns whether the watermark has risen.
bool Identity::raise(const Watermark& mark) {
  if (!isPresent(mark.identity)) return false;
  Watermark& known = watermarks_.try_emplace(mark.identity, Watermark{mark.identity}).first->second;
  const Watermark before = known;
  if (mark.term > known.term || (mark.term == known.term && mark.matchIndex > known.matchIndex)) {
    known.term = mark.term;
    known.matchIndex = mark.matchIndex;
  }
  if (mark.commitIndex > known.commitIndex) {
    known.commitIndex = mark.commitIndex;
    known.commitTerm = mark.commitTerm;
  }
  return known != before;
}

std::optional<Reason> Identity::receive(ServerId from, const Watermarks& watermarks) {
  for (const Watermark& mark : watermarks.members) {
    if (raise(mark) && server_.leader() != from) hasNews_ = true;  // a leader tells all by itself
    if (mark.identity != roster_.self.identity || !isBelow(server_, mark)) continue;
    links_.broadcast(StaleNotice{});
    return markAsStale(
        Error::Code::Stale,
        std::format(
            "Its data directory is a stale copy, or its disk has lost writes: it ends at entry {} "
            "in term {}, but member {} knows that it had stored entry {} in term {}. {}",
            server_.log.lastIndex(), numberOf(server_.currentTerm), from,
            std::max(mark.matchIndex, mark.commitIndex), numberOf(mark.term),
            howToUseCopy(settings_.names)));
  }
  return std::nullopt;
}

std::optional<Reason> Identity::receive(ServerId from, const DuplicateNotice&) {
  return markAsStale(Error::Code::Duplicate,
                     std::format("Member {} refuses it: another process is running as member {}, "
                                 "so this data directory is a copy. {}",
                                 from, server_.id, howToUseCopy(settings_.names)));
}

std::optional<Reason> Identity::receive(ServerId, const RetireNotice& notice) {
  links_.broadcast(notice);
  return markAsStale(
      Error::Code::Stale,
      std::format("A recovery or restore has retired its cluster, and the successor runs at {}. To "
                  "join that, start with an empty data directory, and with that address in {}. "
                  "Keep this directory: it may have writes that the successor lacks. To read "
                  "them, run {} on a copy.",
                  notice.successor, settings_.names.bootstrap, settings_.names.recover));
}

std::optional<Reason> Identity::receive(ServerId from, const StaleNotice&) {
  stalePeers_[from] = host_.now();
  return std::nullopt;
}

std::optional<Reason> Identity::receive(ServerId from, const AheadNotice&) {
  links_.broadcast(StaleNotice{});
  return markAsStale(
      Error::Code::Stale,
      std::format("Its data directory is ahead of the cluster: it has entries that the leader, "
                  "member {}, lacks or contradicts. Another member runs from an earlier copy, or "
                  "has lost writes, so this may be the last copy of acknowledged writes. To keep "
                  "the others' data, replace this member ({}, \"Replace a member\"). To keep this "
                  "directory's, stop the others, and run {} on it.",
                  from, settings_.names.manual, settings_.names.recover));
}

std::optional<Reason> Identity::receive(ServerId from, const MemberDetails& details) {
  peersBehind_.erase(from);
  if (!server_.leader() && lacksCommitOf(server_, details)) peersBehind_.insert(from);
  // Nothing is committed without the only voter, so it stores every commit.
  if (details.commitIndex <= server_.log.lastIndex() ||
      server_.configuration.allVoters() != ServerSet{server_.id})
    return std::nullopt;
  links_.broadcast(StaleNotice{});
  return markAsStale(Error::Code::Stale,
                     std::format("Its data directory is a stale copy, from when it was the only "
                                 "voter: member {} has later entries. {}",
                                 from, howToUseCopy(settings_.names)));
}

// Nothing is committed without the only voter, so it has admitted every member. A copy from that
// time needs no vote, and so may lead before any peer has a watermark.
std::optional<Reason> Identity::checkOnlyVoter(const std::vector<MemberRecord>& table,
                                               Index lastApplied) {
  const bool isOnlyVoter =
      server_.isLeader() && server_.configuration.allVoters() == ServerSet{server_.id};
  const bool isTableCurrent = isOnlyVoter && lastApplied == server_.commitIndex &&
                              server_.log.term(lastApplied) == server_.currentTerm;
  if (!isTableCurrent) return std::nullopt;
  for (const ServerId peer : links_.connected()) {
    if (machine::find(table, peer) != nullptr) continue;
    links_.broadcast(StaleNotice{});
    return markAsStale(
        Error::Code::Stale,
        std::format(
            "Its data directory is a stale copy, from before member {} joined the cluster. {}",
            peer, howToUseCopy(settings_.names)));
  }
  return std::nullopt;
}

// Without the marker, it could return when only peers that know nothing are up.
Reason Identity::markAsStale(Error::Code code, std::string text) {
  saved_.marker = Marker::Stale;
  log_.addMemberFile(saved_);
  return {code, std::move(text)};
}

void Identity::onDuplicateFound(const MemberRecord& duplicate) {
  duplicateAlarmUntil_ = host_.now() + timeoutsOfDuplicateAlarm * settings_.electionTimeout;
  alarms_.set(Error::Code::Duplicate,
              std::format("This member has refused a second process of member {} at {}, which has "
                          "a copy of its data directory. Do not start that copy again.",
                          duplicate.id, duplicate.address));
}

// The alarm ends when the member is removed, or has returned with its latest folder.
void Identity::reportStalePeer() {
  const Time since = host_.now() - timeoutsUntilDisconnect * settings_.electionTimeout;
  std::erase_if(stalePeers_, [&](const auto& each) {
    const MemberRecord* member = machine::find(roster_.members, each.first);
    return !member || !isPresentMember(roster_, *member) ||
           (each.second < since && links_.answering().contains(each.first));
  });
  if (stalePeers_.empty()) return alarms_.set(Error::Code::Stale, {});
  alarms_.set(Error::Code::Stale,
              std::format("Member {} has stopped, because its data directory is a stale copy, or "
                          "ahead of the cluster. Keep that directory: if it is ahead, it may have "
                          "the last copy of acknowledged writes. That member's log tells which, "
                          "and what to do ({}, \"Cloned and stale volumes\").",
                          stalePeers_.begin()->first, settings_.names.manual));
}

}  // namespace raft::node
