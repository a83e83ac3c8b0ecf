#include "node/simulator/operator_judge.h"

#include <algorithm>
#include <format>
#include <ranges>
#include <utility>

#include "node/members/contacts.h"

namespace raft::node::simulator {

namespace {

constexpr Duration timeToProbe = 4s;  // a listed address
constexpr Duration timeToStoreCommit = 1s;

// 0 if the message acknowledges nothing.
Index acknowledgedBy(const Message& message) {
  if (const auto* response = std::get_if<AppendEntries::Response>(&message))
    return response->success ? response->matchIndex : Index{0};
  const auto* response = std::get_if<InstallSnapshot::Response>(&message);
  return response != nullptr ? response->matchIndex : Index{0};
}

bool isAboutFiles(Error::Code code) {
  return code == Error::Code::Damaged || code == Error::Code::FolderUnusable;
}

bool extends(const StoredLog& log, const StoredLog& prefix) {
  return prefix.size() <= log.size() && log[prefix.size() - 1] == prefix.back();
}

}  // namespace

void OperatorJudge::started(Volume& volume) {
  SimulatedMember& member = volume.member;
  Process& process =
      processes_.emplace_back(Process{volume, member.settings, member.password, timeline_.now()});
  latest_[&volume] = &process;
  volume.lineage.lastProcess = processes_.size() - 1;
  ledger_.started(volume);
  noteAdmission(process);
  member.onStep = [this, &process](const Effects& effects, const Server& server) {
    if (!isOver_) stepped(process, effects, server);
  };
  member.onDown = [this, &process] {
    if (!process.isUp()) return;  // a later start has failed
    noteAdmission(process);
    noteKeptCommits(process);
    process.wasAhead = isAhead(process);
    process.wasBehind = isBehind(process);
    process.lastPromises = process.promises();
    process.endedAt = timeline_.now();
    const Status last = process.volume.member.status();
    process.lastProblem = last.problemCode;
    process.hasRetired = last.problem.contains("has retired");
    if (isOver_ || !last.isStopped || last.problem.empty()) return;
    noteAdmissions();
    const Error::Code code = last.problemCode;
    if (isAboutFiles(code) ? !process.volume.lineage.lacksFile : !hasCauseToStop(process, code))
      timeline_.fail(process.volume.member.name() + " stops without cause: " + last.problem);
  };
}

void OperatorJudge::refused(const Volume& volume, Error::Code code, const std::string& message) {
  const Lineage& lineage = volume.lineage;
  if (isOver_ || lineage.entries.empty() || !lineage.lastProcess) return;
  const Process& last = processes_[*lineage.lastProcess];
  // A duplicate marks its directory as stale, too.
  if (code == Error::Code::Stale && last.problem() == Error::Code::Duplicate) code = last.problem();
  if (isAboutFiles(code) ? lineage.lacksFile : hasCauseToStop(last, code)) return;
  timeline_.fail(volume.member.name() + " refuses its directory without cause: " + message);
}

void OperatorJudge::noteRemoval(const Volume& volume, ServerId id) {
  removals_.emplace(volume.member.status().cluster, id);
}

void OperatorJudge::noteAdmission(const Volume& volume) {
  if (volume.member.isUp()) noteAdmission(*latest_.at(&volume));
}

// A member may have been admitted without having taken a step yet.
void OperatorJudge::noteAdmissions() {
  for (Process& each : processes_) {
    if (each.isUp()) noteAdmission(each);
  }
}

void OperatorJudge::noteAdmission(Process& process) {
  if (process.cluster != 0) return;
  const Status status = process.volume.member.status();
  if (status.id == ServerId{0}) return;
  process.cluster = status.cluster;
  process.id = status.id;
  process.admittedAt = timeline_.now();
  Lineage& lineage = process.volume.lineage;
  if (!lineage.entries.empty()) return;
  lineage.entries.emplace_back();
  checkSide(process);
}

// A process that has run at an address of its lists. Without any list, it waits for a cluster that
// the operator has told its address, also by the list of an earlier start.
const OperatorJudge::Process* OperatorJudge::listedBy(
    const Process& process, const std::function<bool(const Process&)>& fits) const {
  const Settings& own = process.settings;
  const bool waitsForAdd = own.bootstrap.empty() && own.cluster.empty() && own.join.empty();
  const std::set<std::string> listed = contactsOf(own);
  const auto hasAsked = [&](const Process& asker, const Process& other) {
    return asker.directory == process.directory && asker.hasRunBeside(other) &&
           contactsOf(asker.settings).contains(other.settings.address);
  };
  const auto isToldTo = [&](const Process& other) {
    return std::ranges::any_of(processes_, [&](const Process& it) {
      return &it != &process && (it.cluster == other.cluster || hasAsked(it, other)) &&
             (it.settings.address == own.address || contactsOf(it.settings).contains(own.address));
    });
  };
  const auto found = std::ranges::find_if(processes_, [&](const Process& other) {
    return other.endedAt >= process.startedAt && fits(other) &&
           (waitsForAdd ? isToldTo(other) : listed.contains(other.settings.address));
  });
  return found == processes_.end() ? nullptr : &*found;
}

void OperatorJudge::stepped(Process& process, const Effects& effects, const Server& server) {
  if (process.cluster == 0) noteAdmissions();
  process.configuration = server.configuration;
  process.term = server.currentTerm;
  noteEntries(process, effects, server);
  if (isOver_) return;
  if (!effects.apply.entries.empty())
    process.commits.emplace_back(timeline_.now(), server.commitIndex);
  noteKeptCommits(process);
  ledger_.stepped(process.key(), process.volume, effects, server);
  if (server.isLeader()) return noteLeader(process, server);
  for (const Send& send : effects.send) {
    const Index matchIndex = acknowledgedBy(send.envelope.message);
    if (matchIndex == Index{0}) continue;
    if (Leadership* leadership = leadershipOf(process, server.currentTerm, send.envelope.to))
      checkAcknowledgement(process, *leadership, matchIndex);
  }
}

void OperatorJudge::noteEntries(Process& process, const Effects& effects, const Server& server) {
  StoredLog& entries = process.volume.lineage.entries;
  const Log& log = server.log;
  Index from = effects.write ? effects.write->from : Index{0};
  // A crash may have dropped the last entries of the lineage.
  if (!std::exchange(process.hasStepped, true)) from = log.baseIndex() + 1;
  if (effects.more->restore) {
    const Leadership& sender =
        *leadershipOf(process, server.currentTerm, server.leader().value_or(0));
    checkLastCopy(process, sharedLength(entries, sender.entries));
    entries = sender.entries;
    from = log.baseIndex() + 1;
  }
  if (from == Index{0}) return;
  const StoredLog before = from.value < entries.size() ? entries : StoredLog();
  entries.resize(from.value);
  for (const Entry& entry : log.from(from)) {
    const std::uint64_t chain = hashWith(entries.back().hash, entry.term.value);
    entries.push_back({entry.term, hashWith(chain, hashOf(entry.command.bytes()))});
  }
  if (!before.empty()) checkLastCopy(process, sharedLength(before, entries));
}

void OperatorJudge::checkLastCopy(const Process& process, std::size_t firstDeleted) {
  if (isOver_ || firstDeleted > process.volume.lineage.promises.commit.value) return;
  timeline_.fail(std::format("{} deletes entry {}, which it has known as committed",
                             process.volume.member.name(), firstDeleted));
}

void OperatorJudge::noteKeptCommits(Process& process) {
  Index& kept = process.volume.lineage.promises.commit;
  auto& commits = process.commits;
  for (; !commits.empty() && commits[0].first + timeToStoreCommit <= timeline_.now();
       commits.pop_front())
    kept = std::max(kept, commits[0].second);
}

// The latest, since the term of a recovery is not drawn.
OperatorJudge::Leadership* OperatorJudge::leadershipOf(const Process& follower, Term term,
                                                       ServerId leader) {
  Leadership* ofOtherSide = nullptr;
  for (Leadership& each : leaderships_ | std::views::reverse) {
    if (each.term != term || each.leader->id != leader || each.leader->cluster != follower.cluster)
      continue;
    if (each.leader->side == follower.side) return &each;
    if (ofOtherSide == nullptr) ofOtherSide = &each;
  }
  return ofOtherSide;
}

void OperatorJudge::noteLeader(Process& process, const Server& server) {
  Leadership* own = leadershipOf(process, server.currentTerm, server.id);
  if (own == nullptr || own->leader != &process) {
    if (own != nullptr && own->leader->isUp() && own->leader->side == process.side) {
      // If its own history is the present one, the other leader's came first.
      const History* first = present_[process.key()];
      if (first == process.history && own->leader->history != nullptr) first = own->leader->history;
      return checkSecondCluster(process, first, server.configuration.allVoters().size() > 1);
    }
    own = &leaderships_.emplace_back(
        Leadership{&process, server.currentTerm, server.log.lastIndex()});
  }
  const auto upTo = [&](Index last, StoredLog& copy) {
    while (copy.size() <= last.value) copy.push_back(process.volume.lineage.entries[copy.size()]);
  };
  upTo(server.log.lastIndex(), own->entries);
  own->members = own->members | server.configuration.members();
  if (server.commitIndex < own->firstIndex) return;
  if (own->history == nullptr) own->history = &historyOf(*own);
  if (own->history->committed.size() > server.commitIndex.value) return;
  upTo(server.commitIndex, own->history->committed);
  own->history->leader = &process;
  own->history->voters = server.configuration.voters;
  if (std::exchange(process.history, own->history) != own->history)
    process.inHistorySince = timeline_.now();
}

// Only entries of the leader's own term count towards a commit.
void OperatorJudge::checkAcknowledgement(Process& process, Leadership& leadership,
                                         Index matchIndex) {
  const SimulatedMember& member = process.volume.member;
  const std::string leader = leadership.leader->volume.member.name();
  if (leadership.leader->side != process.side)
    return timeline_.fail(
        std::format("{} has joined {} of the other cluster", member.name(), leader));
  process.hasHadPeer = leadership.leader->hasHadPeer = true;
  if (matchIndex < leadership.firstIndex || matchIndex.value >= leadership.entries.size()) return;
  const StoredEntry& stored = process.volume.lineage.entries.at(matchIndex.value);
  if (stored == leadership.entries[matchIndex.value]) {
    if (std::exchange(process.history, leadership.history) != leadership.history)
      process.inHistorySince = timeline_.now();
    return;
  }
  timeline_.fail(std::format("{} acknowledges entry {} to {}, but does not store it", member.name(),
                             matchIndex, leader));
}

OperatorJudge::History& OperatorJudge::historyOf(const Leadership& leadership) {
  History*& present = present_[leadership.leader->key()];
  const Process* last = present != nullptr ? present->leader : nullptr;
  if (last != nullptr && last != leadership.leader && last->isUp() &&
      last->id == leadership.leader->id && present->voters.size() == 1) {
    checkSecondCluster(*leadership.leader, present, false);
    return *present;
  }
  if (present != nullptr && extends(leadership.entries, present->committed)) return *present;
  if (present != nullptr) checkRestore(leadership, *present);
  return *(present = &histories_.emplace_back());
}

void OperatorJudge::call(const Volume& volume, ClientRequest::Kind kind,
                         std::function<void(bool)> then) {
  Process& process = *latest_.at(&volume);
  const auto present = present_.find(process.key());
  const History* history = present == present_.end() ? nullptr : present->second;
  const std::uint64_t observed = history == nullptr ? 0 : history->observed.size();
  const std::uint64_t value = ++values_;
  const auto done = [this, &process, history, observed, kind, value,
                     then = std::move(then)](const Result<std::string>& reply) {
    ++timeline_.counters[reply ? "calls answered" : "calls not answered"];
    if (reply && !isOver_) checkReply(process, *reply, history, observed);
    if (reply && !isOver_) checkRivals(process);
    if (!reply && reply.error().code == Error::Code::OtherCluster) {
      checkYielding(process, reply.error().message);
      noteRefusal(process);
    }
    if (kind == ClientRequest::Kind::Append && !isOver_) checkAppend(process, value, reply);
    then(reply.has_value());
  };
  volume.member.callUnchecked({.kind = kind, .value = std::format("{},", value)}, 1s, done);
}

void OperatorJudge::checkAppend(const Process& process, std::uint64_t value,
                                const Result<std::string>& reply) {
  const std::string name = process.volume.member.name();
  if (reply && !std::format(",{}", *reply).ends_with(std::format(",{},", value)))
    timeline_.fail(std::format("{} answers the append of {} with '{}'", name, value, *reply));
  if (reply || reply.error().kind != Error::Kind::NotDone) return;
  refusedValues_.insert(value);
  if (servedValues_.contains(value))
    timeline_.fail(
        std::format("{} calls the append of {} not done, but it took effect", name, value));
}

void OperatorJudge::checkValues(const Process& process, std::string reply) {
  std::ranges::replace(reply, ',', ' ');
  std::set<std::uint64_t> values;
  for (std::string_view rest = reply; !rest.empty();) {
    const std::uint64_t value = takeNumber(rest);
    const bool isRepeated = !values.insert(value).second;
    if (!isRepeated && !refusedValues_.contains(value)) continue;
    timeline_.fail(std::format("{} serves {}{}", process.volume.member.name(), value,
                               isRepeated ? " twice" : ", whose append was not done"));
  }
  servedValues_.merge(values);
}

void OperatorJudge::checkReply(const Process& process, const std::string& reply,
                               const History* before, std::uint64_t observedBefore) {
  const SimulatedMember& member = process.volume.member;
  if (const Process* other = process.refusesFor; other != nullptr && other->isUp()) {
    return timeline_.fail(
        std::format("{} serves beside {}, which it knows to be of another cluster", member.name(),
                    other->volume.member.name()));
  }
  const Status status = member.status();
  const Leadership* leadership = leadershipOf(process, process.term, status.leader.value_or(0));
  History* history = leadership != nullptr ? leadership->history : nullptr;
  if (!ledger_.isForked(process.key())) history = present_[process.key()];  // it has no other
  checkValues(process, reply);
  retirements_.served(process.volume);
  if (history == nullptr) return;
  std::string& observed = history->observed;
  if (history == before && reply.size() < observedBefore)
    return timeline_.fail(member.name() + " serves an older state than a call before");
  if (reply.starts_with(observed)) {
    observed = reply;
  } else if (!observed.starts_with(reply)) {
    timeline_.fail(std::format("{} serves '{}' after '{}'", member.name(), reply, observed));
  }
}

// A cluster and its successor at a member's address have met, once both have served for a while.
void OperatorJudge::checkRivals(Process& process) {
  const auto succeeds = [](const Process& successor, const Process& old) {
    return isRecoveredCluster(successor.cluster) && successor.cluster != old.cluster &&
           std::ranges::count(old.volume.member.status().members, successor.settings.address,
                              &MemberStatus::address) != 0;
  };
  const Time now = timeline_.now();
  process.servedAt = now;
  for (const Process& other : processes_) {
    if (!other.isUp() || !process.isUp() || other.password != process.password) continue;
    if (!succeeds(other, process) && !succeeds(process, other)) continue;
    const Time metAt = std::max(other.admittedAt, process.admittedAt) + 2 * timeToProbe;
    if (now < metAt) continue;
    ++timeline_.counters["calls beside a related cluster"];
    if (other.servedAt < std::max(metAt, now - 1s)) continue;
    timeline_.fail(std::format("{} serves beside {} of a related cluster",
                               process.volume.member.name(), other.volume.member.name()));
  }
}

// A member that is alone may take any other for a second cluster, also a copy of itself.
void OperatorJudge::checkYielding(const Process& process, std::string_view why) {
  if (!why.contains("serves no client")) return;  // the call has only missed its deadline
  const bool isAlone = !why.contains("from a recovery or restore");
  const auto isCause = [&](const Process& it) {
    const bool mayBeRelated =
        it.cluster != process.cluster &&
        (isRecoveredCluster(it.cluster) || isRecoveredCluster(process.cluster));
    return &it != &process && it.cluster != 0 && it.hasRunBeside(process) &&
           (isAlone || mayBeRelated);
  };
  if (isOver_ || std::ranges::any_of(processes_, isCause)) return;
  timeline_.fail(process.volume.member.name() + " refuses its clients without cause");
}

void OperatorJudge::noteRefusal(Process& process) {
  // Before it has led, its log may have an admission from an earlier start.
  if (process.history == nullptr) return;
  if (contactsOf(process.settings).empty() || process.volume.member.status().members.size() > 1)
    return;
  process.refusesFor = listedBy(process, [&](const Process& other) {
    return other.isUp() && other.cluster != 0 && other.cluster != process.cluster &&
           (!isRecoveredCluster(process.cluster) || isRecoveredCluster(other.cluster)) &&
           !isRecoveredFrom(process.cluster, other.cluster) &&
           (other.admittedAt < process.startedAt ||
            other.admittedAt + timeToProbe <= timeline_.now());
  });
}

}  // namespace raft::node::simulator
