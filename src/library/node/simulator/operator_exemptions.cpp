// What the operator's judge excuses, each with the proof that the operator has caused it.
#include <algorithm>
#include <format>

#include "node/simulator/operator_judge.h"
#include "raft/drawn_term.h"
#include "raft/quorum.h"

namespace raft::node::simulator {

namespace {

constexpr std::string_view takenEntries = "exempt: the operator has taken promised entries";
constexpr std::string_view secondCluster = "exempt: copies that reach no member form a cluster";
constexpr std::string_view wrongList = "exempt: an empty member's list leads to the other cluster";
constexpr std::string_view aheadOfCopy = "exempt: a member is ahead of a leader from a copy";

constexpr Duration timeToLearn = 1s;  // what the other members store

}  // namespace

// An empty member changes sides only if its list and its password lead to the other one.
void OperatorJudge::checkSide(Process& process) {
  // Clusters that were founded alone at one address have one id.
  const Process* own = listedBy(process, [&](const Process& other) {
    if (!other.isUp() || other.cluster != process.cluster || other.side != process.side)
      return false;
    const std::vector<MemberStatus> members = other.volume.member.status().members;
    const auto listed = std::ranges::find(members, process.id, &MemberStatus::id);
    return &other != &process && listed != members.end() &&
           listed->address == process.settings.address;
  });
  // A founder has its id from its start, so unlike a newcomer it refuses a peer without a password.
  const bool isNewcomer = process.hasBegunEmpty();
  const Process* found = listedBy(process, [&](const Process& other) {
    return other.cluster == process.cluster && other.side != process.side &&
           ((isNewcomer && other.password.empty()) || other.password == process.password);
  });
  if (own != nullptr || found == nullptr) return;
  exempt(wrongList);
  process.side = process.volume.lineage.side = found->side;
}

// A leader lacks a commit. Where the two logs part, the operator must have taken one of the
// entries: the lost one, or else the leader's, whose history now returns.
void OperatorJudge::checkRestore(const Leadership& leadership, const History& abandoned) {
  const Process& leader = *leadership.leader;
  const std::size_t lost = sharedLength(leadership.entries, abandoned.committed);
  if (!ledger_.wasTaken(leader.key(), abandoned.committed, lost) &&
      !(lost < leadership.firstIndex.value &&
        ledger_.wasTaken(leader.key(), leadership.entries, lost))) {
    return timeline_.fail(std::format(
        "{} leads without the committed entry {}, which the operator has taken from no member",
        leader.volume.member.name(), lost));
  }
  if (witnessesOf(abandoned).empty()) return exempt(takenEntries);
  checkSecondCluster(leader, &abandoned, true);
}

// Members know in memory alone what the others have stored. Returns those that do, or none unless
// the history's leader and a majority still run.
std::vector<const OperatorJudge::Process*> OperatorJudge::witnessesOf(
    const History& history) const {
  std::vector<const Process*> witnesses;
  ServerSet ids;
  for (const Process& each : processes_) {
    const bool hasLearnt = each.inHistorySince + timeToLearn <= timeline_.now();
    if (!each.isUp() || each.history != &history || !hasLearnt) continue;
    witnesses.push_back(&each);
    ids.insert(each.id);
  }
  const bool isMajority = (ids & history.voters).size() >= majority(history.voters.size());
  if (!isMajority || !history.leader->isUp()) return {};
  return witnesses;
}

// Two leaders of one cluster run. An only voter leads before it can hear of the other.
void OperatorJudge::checkSecondCluster(const Process& leader, const History* first,
                                       bool needsVotes) {
  const std::string leads = leader.volume.member.name() + " leads a second cluster, although ";
  if (!ledger_.isForked(leader.key()))
    return timeline_.fail(leads + "no member has had two directories");
  const std::vector<MemberStatus> known = leader.volume.member.status().members;
  const auto isInReach = [&](const Process* it) {
    const bool knowsLeader =
        std::ranges::count(it->volume.member.status().members, leader.id, &MemberStatus::id) != 0;
    return it->password == leader.password && it->id != leader.id && knowsLeader &&
           std::ranges::count(known, it->settings.address, &MemberStatus::address) != 0;
  };
  if (needsVotes && first != nullptr && std::ranges::any_of(witnessesOf(*first), isInReach))
    return timeline_.fail(leads + "it can reach a running majority of the first");
  isOver_ = true;  // nothing tells whom a member follows
  exempt(secondCluster);
}

// Whether some number has had two leaders: the member has an entry of one, which its present leader
// lacks, and that leader has an entry of the other.
bool OperatorJudge::hasRivalsEntry(const Process& process, const Leadership& leadership) const {
  const StoredLog& stored = process.volume.lineage.entries;
  const std::size_t shared = sharedLength(stored, leadership.entries);
  const auto hasWritten = [&](const Leadership& author, const StoredLog& log, std::size_t from) {
    return author.leader->cluster == process.cluster &&
           sharedLength(author.entries, log) > std::max<std::size_t>(author.firstIndex.value, from);
  };
  return std::ranges::any_of(leaderships_, [&](const Leadership& rival) {
    const auto isOther = [&](const Leadership& it) {
      return &it != &rival && numberOf(it.term) == numberOf(rival.term) &&
             hasWritten(it, leadership.entries, 0);
    };
    return hasWritten(rival, stored, shared) && std::ranges::any_of(leaderships_, isOther);
  });
}

// Whether it has an entry from outside the history of a leader of its time. Only the operator can
// cause that: by taking an entry from a member where the logs part, or by having a number used
// twice. Only another member can be its leader, and only one that counts it as a member.
bool OperatorJudge::isAhead(const Process& process) const {
  const StoredLog& own = process.volume.lineage.entries;
  return std::ranges::any_of(leaderships_, [&](const Leadership& it) {
    if (it.leader->key() != process.key() || !it.leader->hasRunBeside(process) ||
        !it.members.contains(process.id) || it.leader->id == process.id)
      return false;
    const std::size_t parting = sharedLength(own, it.entries);
    if (parting == own.size()) return false;
    return ledger_.wasTaken(process.key(), own, parting) ||
           ledger_.wasTaken(process.key(), it.entries, parting) || hasRivalsEntry(process, it);
  });
}

// Whether another directory of its member has promised a term or an entry that it has not. A copy
// that has only led itself has promised nothing to anybody, unless it has admitted a member.
bool OperatorJudge::isBehind(const Process& process) const {
  const Promises& own = process.promises();
  const bool meetsLaterMember = isOnlyVoterBesideLaterMember(process);
  return std::ranges::any_of(processes_, [&](const Process& it) {
    const Promises& other = it.promises();
    return it.isTwinOf(process) && (it.hasHadPeer || meetsLaterMember) &&
           (other.term > own.term ||
            sharedLength(other.entries, own.entries) < other.entries.size());
  });
}

bool OperatorJudge::isOnlyVoterBesideLaterMember(const Process& process) const {
  return process.configuration.allVoters().size() == 1 &&
         process.configuration.isVoter(process.id) &&
         std::ranges::any_of(processes_, [&](const Process& it) {
           return it.cluster == process.cluster && it.hasRunBeside(process) &&
                  !process.configuration.contains(it.id);
         });
}

bool OperatorJudge::hasCauseToStop(const Process& process, Error::Code code) {
  const bool hasTwin =
      std::ranges::any_of(processes_, [&](const Process& it) { return it.isTwinOf(process); });
  // An empty member with `bootstrap` replaces the one whose address it has got, also a founder that
  // has yet to start, or to hear of the founding.
  const auto hasSharedAddress = [&](const Process& own) {
    const auto isSelf = [&](const Process& it) {
      return it.cluster == process.cluster && it.id == process.id;
    };
    const bool wasSelf = own.cluster == 0 && own.original == process.original;
    return (isSelf(own) || wasSelf) && std::ranges::any_of(processes_, [&](const Process& other) {
             return other.settings.address == own.settings.address && !isSelf(other) &&
                    (!wasSelf ||
                     (other.directory != own.directory && other.cluster == process.cluster)) &&
                    !other.settings.bootstrap.empty() && other.hasBegunEmpty() &&
                    (other.startedAt >= own.startedAt ||
                     (!own.settings.cluster.empty() && other.cluster == own.cluster));
           });
  };
  if (code == Error::Code::Stale && process.hasRetired) return true;
  switch (code) {
    case Error::Code::Stale:
      if (process.wasBehind) return true;
      if (process.wasAhead) exempt(aheadOfCopy);
      return process.wasAhead;
    case Error::Code::Duplicate:  // a clone, or an original that has started beside its clone
      return std::ranges::any_of(processes_, [&](const Process& it) {
        return it.isTwinOf(process) && it.hasRunBeside(process) &&
               (process.directory != process.original || it.startedAt <= process.startedAt);
      });
    case Error::Code::Replaced:
      // An empty member has no id yet, but a copy may have its identity.
      if (process.cluster == 0) return process.volume.lineage.isCopied;
      return hasTwin;
    case Error::Code::Removed:
      return removals_.contains({process.cluster, process.id}) ||
             std::ranges::any_of(processes_, hasSharedAddress);
    default: return false;
  }
}

// The counters tell in how many runs it was needed.
void OperatorJudge::exempt(std::string_view why) {
  timeline_.note(std::string(why));
  timeline_.counters[why] = timeline_.counters["runs with an exemption"] = 1;
  if (isOver_) timeline_.counters["runs that end in an exemption"] = 1;
}

}  // namespace raft::node::simulator
