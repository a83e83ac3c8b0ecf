// Checks each step of a program against the safety rules, as far as the program reports the state
// that they need.
//
// The judge reports only what is certain. A step may hide actions, because a program can queue its
// input and handle all of it at once, and a crash may interrupt a step. What may have happened
// there can explain a later state, but is never a violation itself.
#pragma once
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "autograder/judge/rules.h"
#include "autograder/record.h"

namespace raft::autograder {

class Judge {
 public:
  // `record` must outlive it. With `challenge`, only the challenge's rules are checked.
  Judge(const Record& record, bool challenge);

  // Judges the next event of the record, which must not change any more.
  void next();
  std::size_t judged() const { return clocks_.size(); }
  const std::optional<Finding>& finding() const { return finding_; }
  // Why the messages lack the paper's form, although the program claims it. Empty if they have it
  // so far.
  const std::string& formatError() const { return formatError_; }

 private:
  // A step number for each server, such as a vector clock.
  struct StepByServer {
    std::array<std::size_t, maxServers> all = {};
    std::size_t& operator[](ServerId server) { return all[server.value - 1]; }
    std::size_t operator[](ServerId server) const { return all[server.value - 1]; }
  };
  // A step's number is its index in Record::events plus one. 0 means none.
  const Step& stepAt(std::size_t number) const {
    return std::get<Step>(record_.events[number - 1].what);
  }

  struct Vote {
    std::uint64_t term = 0;
    ServerId candidate = 0;  // 0: none
    bool forgotten = false;  // the vote was cleared within its term
  };
  struct DurableState {  // what the server has revealed to others, and so must survive a crash
    std::uint64_t term = 0;
    ServerId votedFor = 0;
    bool votedInCrashedStep = false;  // the vote was sent in a step that crashed
    Vote vote = {};
    Terms acknowledged = {};
    bool acknowledgedInCrashedStep = false;
  };
  struct ServerHistory {
    std::size_t latestStep = 0;                       // the number of its latest step
    std::size_t restartStep = 0;                      // the step of its latest restart
    std::size_t crashStep = 0;                        // its last step before that
    std::size_t lengthAtSnapshot = 0;                 // the log's length at the last snapshot
    std::vector<std::size_t> termOrVoteChanges = {};  // the steps that changed its term or its vote
    std::uint64_t highestTermHeard = 0;               // the highest term of any sender
    Vote vote = {};                                   // the latest vote
    DurableState durable = {};
    std::optional<std::int64_t> lastApplied = {};     // since it started
    std::set<std::int64_t> applied = {};              // indexes, also from steps that crashed
    std::optional<std::int64_t> highestApplied = {};  // the highest index that it certainly applied
    std::optional<std::int64_t> restored = {};        // the highest index of its snapshots
    std::int64_t checkedBelow = INT64_MIN;            // by checkNoGaps()
  };
  struct TermFacts {
    ServerId leader = 0;
    ServerSet mayHaveLed = {};                    // also in a hidden action
    std::shared_ptr<const Terms> leaderLog = {};  // at its longest
    bool mayBeLonger = false;  // the leader may have appended more in a hidden action
    std::map<ServerId, std::shared_ptr<const Terms>> candidates = {};  // their most up-to-date logs
  };
  struct EntryFacts {
    std::optional<std::uint64_t> prevTerm = {};  // the preceding entry's term
    ServerId witness = 0;                        // the server whose log showed prevTerm
    StepByServer heldSince = {};                 // the first step in which each server had it
    StepByServer keptSince = {};                 // reset if a restart loses the entry
  };
  struct Committed {
    std::uint64_t term = 0;
    std::optional<std::uint64_t> inTerm = {};  // committed in this term or earlier
    std::size_t step = 0;                      // the first that told of the commit
  };
  struct Proposal {                       // one string, which may be offered again
    std::vector<std::size_t> steps = {};  // in which it was offered
    std::set<std::uint64_t> ids = {};
    bool applied = false;                    // also in a step that crashed
    std::vector<std::int64_t> indexes = {};  // at which it was certainly applied
  };
  struct Call {               // a client's command or read
    std::size_t step = 0;     // in which it was first offered
    std::uint32_t begin = 0;  // places in one order of all calls and replies
    std::optional<std::uint32_t> end = {};
    std::optional<std::string> value = {};  // that a read has returned
  };
  struct Applied {
    std::string command;
    ServerId server;
  };
  struct Appended {  // a command that a leader has put into this entry
    std::string command;
    std::size_t index = 0;
    std::uint64_t term = 0;
  };
  struct Replied {
    std::string command;
    ServerId server;
    std::size_t step = 0;
  };

  // judge.cpp
  void judge(const Step& step);
  void reportViolation(const Rule& rule, const ServerSet& servers, std::string sentence,
                       Advice advice);
  bool isMajority(const ServerSet& servers) const { return 2 * servers.size() > record_.servers; }
  ServerSet allServers() const { return ServerSet::firstServers(record_.servers); }
  ServerHistory& historyOf(ServerId server) { return histories_[server.value - 1]; }
  const ServerHistory& historyOf(ServerId server) const { return histories_[server.value - 1]; }
  // The present step's vector clock: the latest step of each server that happened before it.
  const StepByServer& vectorClock() const { return clocks_.back(); }
  const Message* received(const Step& step) const;

  // elections.cpp
  void trackRoles(const Step& step);
  void trackPossibleWin(ServerId candidate, std::uint64_t term);
  void checkTerm(const Step& step);
  void checkVote(const Step& step);
  bool isNewVote(const Step& step, std::uint64_t term, ServerId candidate);
  void checkSecondVote(const Step& step, const Vote& first, ServerId second);
  void checkTermOfCandidate(const Step& step, std::uint64_t term, ServerId candidate);
  void checkUpToDate(const Step& step, std::uint64_t term, ServerId candidate);
  void checkLeader(const Step& step);
  void checkElected(const Step& step, std::uint64_t term);
  ServerSet votersOf(ServerId candidate, std::uint64_t term) const;
  bool mayHaveVoted(ServerId voter, ServerId candidate, std::uint64_t term) const;

  // logs.cpp
  void trackEntries(const Step& step);
  void checkDeleted(const Step& step);
  void checkAppended(const Step& step);
  void checkCreatedByLeader(const Step& step, std::size_t index, std::uint64_t term);
  void checkLeaderCompleteness(const Step& step, std::uint64_t term);
  void checkCommit(const Step& step);
  void checkFirstCommit(const Step& step, std::size_t count);
  ServerSet knownHolders(ServerId server, std::size_t index, std::uint64_t term);
  std::string lateMessageNote(const Step& step) const;

  // responses.cpp
  std::string formatErrorOf(const Step& step, const SendLine& line) const;
  void checkResponses(const Step& step);
  void checkSuccess(const Step& step, ServerId leader, const Rpc& request, const Rpc& response);
  void trackDurableState(const Step& step);
  void checkRestored(const Step& step);

  // copies.cpp
  void checkLostEntries(const Step& step);
  void trackLostEntries(const Step& step);
  void trackConfirmedInCrash(const Step& step);
  void checkCopiesKept(std::size_t index);

  // torn.cpp
  void blameTornStore(Finding& finding) const;

  // snapshots.cpp
  void checkOldSnapshotRefused(const Step& step);
  void checkSnapshotTermAdopted(const Step& step);
  void checkLateSnapshot(const Step& step);
  void reportStaleTail(const Step& step, std::size_t index);
  void blameTornSnapshot(const Step& step, const Step& crashed);
  void blameStoredSnapshot(const Step& step, const Step& crashed);
  void mentionNewSnapshot(const Step& step);
  void checkCompaction(const Step& step, std::size_t deleted);
  void reportDiscardedTail(const Step& step, std::size_t deleted, ServerId leader);
  void checkSnapshotIndex(const Step& step);
  void trackUnannouncedSnapshot(const Step& step);
  void checkRestoredState(const Step& step, const RestoredLine& line);

  // clients.cpp
  void trackCall(const Step& step);
  void checkReply(const Step& step, const ReplyLine& line);
  void checkOnce(ServerId server, const AppliedLine& line, const Proposal& proposal);
  void checkRead(const Step& step, std::uint64_t id);
  bool isLinearizable(std::string_view key) const;
  std::string outdatedBy(std::uint64_t read) const;
  void reportStaleRead(const Step& step, std::uint64_t id, const std::string& answered);

  // commands.cpp
  void checkCommands(const Step& step);
  void checkApplied(ServerId server, const AppliedLine& line, Proposal& proposal);
  ServerSet informedOf(const Proposal& proposal) const;
  void checkMajority(ServerId server, const std::string& command, const Proposal& proposal);
  void checkNoGaps(ServerId server, std::int64_t latest);
  void trackAppended(const Step& step);
  void checkCommittedCommands(ServerId server, const std::string& command,
                              const Proposal& proposal);
  void checkRepliedCommands(ServerId server, const std::string& command, const Proposal& proposal);

  const Record& record_;
  bool challenge_;
  std::optional<Finding> finding_ = {};
  std::string formatError_ = {};
  std::vector<StepByServer> clocks_ = {};  // by event: vector clocks
  std::vector<ServerHistory> histories_;
  std::vector<ServerSet> groups_ = {};  // the partition's sides; empty: there is none
  std::size_t partitionStep_ = 0;       // the number of that event
  std::map<std::uint64_t, TermFacts> terms_ = {};
  std::map<std::pair<std::size_t, std::uint64_t>, EntryFacts> entries_ = {};  // by index and term
  std::vector<Committed> committed_ = {};
  std::uint64_t possiblyCommitted_ = 0;  // the highest commit index of a step that crashed
  std::map<std::string, Proposal, std::less<>> proposals_ = {};
  std::map<std::int64_t, Applied> applied_ = {};
  std::map<std::int64_t, std::string> appliedInCrash_ = {};  // by lines that came too late
  std::vector<Appended> appended_ = {};                      // until they are applied or replaced
  std::vector<Replied> replied_ = {};                        // replied to, but not yet applied
  std::map<std::uint64_t, Call> calls_ = {};  // by id; only of a program that has announced clients
  std::uint32_t callsAndReplies_ = 0;
};

// The length of the common prefix of two logs.
std::size_t commonLength(const Terms& one, const Terms& other);

// "is empty", or "ends with entry 3 of term 2".
std::string endText(const Terms& log);
// The last term and the length, by which votes compare logs (§5.4.1).
inline std::pair<std::uint64_t, std::uint64_t> endOf(const Terms& log) {
  return {log.empty() ? 0 : log.back(), log.size()};
}

inline bool hasEntry(const Terms& log, std::size_t index, std::uint64_t term) {
  return index <= log.size() && log[index - 1] == term;
}

}  // namespace raft::autograder
