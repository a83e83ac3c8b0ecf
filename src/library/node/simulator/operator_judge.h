// Judges a run in which an operator copies, restores, moves and mixes up data directories.
//
// The judge knows which entries each directory holds, and which cluster each client means.
// - A member acknowledges only entries that it stores.
// - A member never deletes an entry that it has known as committed for a second.
// - The members that serve give one history. Clients append to one list, so each reply shows it.
// - No entry passes between production and staging.
// - A member that has rightly refused clients beside another cluster does not come to serve.
// - An append takes effect at most once, and never if it is answered as not done.
// - A member stops, or refuses its directory, only if the operator has given it a cause.
// - Where two histories meet, the member that stops is the one that the manual's "Identity rules"
//   name: the older copy, the clone, or the member that is ahead of its own leader.
//
// The exemptions are those of docs/reference/operations.md, "Limits of detection". Each proves its
// premise from what the operator did, mostly by the ledger.
#pragma once
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "node/simulator/operator_ledger.h"
#include "node/simulator/retirement_judge.h"

namespace raft::node::simulator {

class OperatorJudge {
 public:
  explicit OperatorJudge(Timeline& timeline) : timeline_(timeline) {}

  void started(Volume& volume);
  // A start or a recovery has failed.
  void refused(const Volume& volume, Error::Code code, const std::string& message);
  // The operator asks a member that is up to remove `id`.
  void noteRemoval(const Volume& volume, ServerId id);
  // Call it before the directory is copied.
  void noteAdmission(const Volume& volume);
  // A client appends or reads at a member that is up. `then` learns whether it was served.
  void call(const Volume& volume, ClientRequest::Kind kind, std::function<void(bool)> then);
  // Whether an exemption has left nothing to judge.
  bool isOver() const { return isOver_; }
  RetirementJudge& retirements() { return retirements_; }

 private:
  struct Process;
  // A history lasts from one founding or restore to the next.
  struct History {
    StoredLog committed = {};
    std::string observed = {};        // the longest reply
    const Process* leader = nullptr;  // that has last committed
    ServerSet voters = {};
  };
  struct Process {
    Volume& volume;
    Settings settings;
    std::string password;
    Time startedAt;
    Side side = volume.lineage.side;
    std::uint64_t directory = volume.lineage.directory;
    std::uint64_t original = volume.lineage.original;
    Time endedAt = Time::max();
    std::uint64_t cluster = 0;  // 0: it is not admitted
    ServerId id = 0;
    Time admittedAt = {};
    bool hasStepped = false;
    bool hasRetired = false;  // the RetirementJudge checks that
    bool hasHadPeer = false;  // it has followed a leader, or had a follower
    bool wasAhead = false;    // when it ended
    bool wasBehind = false;   // likewise
    Configuration configuration = {};
    Promises lastPromises = {};
    Error::Code lastProblem = Error::Code::Other;
    Term term = 0;                      // as drawn
    std::optional<Time> servedAt = {};  // last
    const History* history = nullptr;
    Time inHistorySince = {};
    const Process* refusesFor = nullptr;              // a member of another cluster
    std::deque<std::pair<Time, Index>> commits = {};  // of the last second

    bool isUp() const { return endedAt == Time::max(); }
    const Promises& promises() const { return isUp() ? volume.lineage.promises : lastPromises; }
    Error::Code problem() const {
      return isUp() ? volume.member.status().problemCode : lastProblem;
    }
    bool hasBegunEmpty() const { return cluster == 0 || admittedAt != startedAt; }
    bool isTwinOf(const Process& other) const {
      return cluster == other.cluster && id == other.id && directory != other.directory;
    }
    bool hasRunBeside(const Process& other) const {
      return startedAt <= other.endedAt && other.startedAt <= endedAt;
    }
    ClusterKey key() const { return {cluster, side}; }
  };
  struct Leadership {
    Process* leader;
    Term term;
    Index firstIndex;
    StoredLog entries = {};
    History* history = nullptr;  // from its first commit on
    ServerSet members = {};      // of all its configurations
  };

  // operator_judge.cpp
  void noteAdmissions();
  void noteAdmission(Process& process);
  const Process* listedBy(const Process& process,
                          const std::function<bool(const Process&)>& fits) const;
  void stepped(Process& process, const Effects& effects, const Server& server);
  void noteEntries(Process& process, const Effects& effects, const Server& server);
  void checkLastCopy(const Process& process, std::size_t firstDeleted);
  void noteKeptCommits(Process& process);
  void noteLeader(Process& process, const Server& server);
  Leadership* leadershipOf(const Process& follower, Term term, ServerId leader);
  void checkAcknowledgement(Process& process, Leadership& leadership, Index matchIndex);
  History& historyOf(const Leadership& leadership);
  void checkAppend(const Process& process, std::uint64_t value, const Result<std::string>& reply);
  void checkValues(const Process& process, std::string reply);
  void checkReply(const Process& process, const std::string& reply, const History* before,
                  std::uint64_t observedBefore);
  void checkRivals(Process& process);
  void checkYielding(const Process& process, std::string_view why);
  void noteRefusal(Process& process);

  // operator_exemptions.cpp
  void checkSide(Process& process);
  void checkRestore(const Leadership& leadership, const History& abandoned);
  void checkSecondCluster(const Process& leader, const History* first, bool needsVotes);
  std::vector<const Process*> witnessesOf(const History& history) const;
  bool hasRivalsEntry(const Process& process, const Leadership& leadership) const;
  bool isAhead(const Process& process) const;
  bool isBehind(const Process& process) const;
  bool isOnlyVoterBesideLaterMember(const Process& process) const;
  bool hasCauseToStop(const Process& process, Error::Code code);
  void exempt(std::string_view why);

  Timeline& timeline_;
  OperatorLedger ledger_{timeline_};
  RetirementJudge retirements_{timeline_};
  std::deque<Process> processes_ = {};
  std::map<const Volume*, Process*> latest_ = {};
  std::deque<Leadership> leaderships_ = {};
  std::deque<History> histories_ = {};
  std::map<ClusterKey, History*> present_ = {};
  std::set<std::pair<std::uint64_t, ServerId>> removals_ = {};  // with the cluster's id
  std::set<std::uint64_t> servedValues_ = {};
  std::set<std::uint64_t> refusedValues_ = {};
  std::uint64_t values_ = 0;
  bool isOver_ = false;
};

}  // namespace raft::node::simulator
