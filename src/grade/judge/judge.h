// Holds each step of a program against the rules, as far as the program tells what they need.
//
// It accuses only for an action that a rule forbids. A step may hide actions, because a program can
// queue its input and handle all of it at once. Whatever may have happened in such a step, or after
// the point at which a crash cut a step, excuses a server and never accuses one.
#pragma once
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "grade/judge/rules.h"
#include "grade/record.h"

namespace raft::grade {

class Judge {
 public:
  // `record` must outlive it. With `challenge`, only the challenge's rules judge.
  Judge(const Record& record, bool challenge);

  // Judges the next event of the record, which must not change any more.
  void next();
  std::size_t judged() const { return clocks_.size(); }
  const std::optional<Finding>& finding() const { return finding_; }
  // Why the messages are not the paper's, although the program says so. Empty: they are, so far.
  const std::string& flaw() const { return flaw_; }

 private:
  // A number for each server.
  struct Marks {
    std::array<std::size_t, mostServers> all = {};
    std::size_t& operator[](ServerId server) { return all[server.value - 1]; }
    std::size_t operator[](ServerId server) const { return all[server.value - 1]; }
  };
  // Steps have numbers from 1 here: their place in the record, plus one. 0 is none.
  const Step& stepAt(std::size_t number) const {
    return std::get<Step>(record_.events[number - 1].what);
  }

  struct Vote {
    std::uint64_t term = 0;
    ServerId candidate = 0;  // 0: none
    bool forgotten = false;
  };
  struct Promise {  // what must survive a crash
    std::uint64_t term = 0;
    ServerId votedFor = 0;
    bool inCutStep = false;
    Vote vote = {};
    Terms acknowledged = {};
    bool acknowledgedInCutStep = false;
  };
  struct Member {
    std::size_t latest = 0;               // step
    std::size_t restarted = 0;            // the step of its latest restart
    std::vector<std::size_t> turns = {};  // the steps that changed its term or its vote
    std::uint64_t heardTerm = 0;          // the highest of those who sent it a message
    Vote vote = {};                       // its latest
    Promise promise = {};
    std::optional<std::int64_t> lastApplied = {};  // since it started
    std::set<std::int64_t> applied = {};           // ever, or perhaps
    std::optional<std::int64_t> highest = {};      // of those that it surely applied
  };
  struct TermFacts {
    ServerId leader = 0;
    ServerSet mayHaveLed = {};
    std::shared_ptr<const Terms> leadersLog = {};  // at its longest
    bool mayBeLonger = false;
    std::map<ServerId, std::shared_ptr<const Terms>> candidates = {};  // with their best logs
  };
  struct EntryFacts {
    std::optional<std::uint64_t> termBefore = {};
    ServerId witness = 0;  // of termBefore
    Marks since = {};      // the first step in which each server had it
  };
  struct Committed {
    std::uint64_t term = 0;
    std::optional<std::uint64_t> inTerm = {};  // or in an earlier one
  };
  struct Offer {
    ServerId server;
    std::size_t step = 0;
    bool applied = false;  // or perhaps
  };
  struct Applied {
    std::string command;
    ServerId server;
  };
  struct Confirmed {
    std::string command;
    ServerId server;
    std::size_t step = 0;
  };

  // judge.cpp
  void judge(const Step& step);
  void accuse(const Rule& rule, const ServerSet& servers, std::string sentence, std::string advice);
  bool isMajority(const ServerSet& servers) const { return 2 * servers.size() > record_.servers; }
  ServerSet everybody() const { return ServerSet::firstServers(record_.servers); }
  Member& member(ServerId server) { return members_[server.value - 1]; }
  const Member& member(ServerId server) const { return members_[server.value - 1]; }
  // The latest step of each server of which the present step can know.
  const Marks& known() const { return clocks_.back(); }
  const Message* received(const Step& step) const;

  // judge_elections.cpp
  void noteRoles(const Step& step);
  void noteUnseenWin(ServerId candidate, std::uint64_t term);
  void checkTerm(const Step& step);
  void checkVote(const Step& step);
  bool isNewVote(const Step& step, std::uint64_t term, ServerId candidate);
  void checkSecondVote(const Step& step, const Vote& first, ServerId second);
  void checkUpToDate(const Step& step, std::uint64_t term, ServerId candidate);
  void checkLeader(const Step& step);
  void checkElected(const Step& step, std::uint64_t term);
  ServerSet votersOf(ServerId candidate, std::uint64_t term) const;
  bool mayHaveVoted(ServerId voter, ServerId candidate, std::uint64_t term) const;

  // judge_logs.cpp
  void noteEntries(const Step& step);
  void checkDeleted(const Step& step);
  void checkAppended(const Step& step);
  void checkMade(const Step& step, std::size_t index, std::uint64_t term);
  void checkComplete(const Step& step, std::uint64_t term);
  void checkCommit(const Step& step);
  void checkFirstCommit(const Step& step, std::size_t count);
  ServerSet knownHolders(ServerId server, std::size_t index, std::uint64_t term);
  std::string lateMessage(const Step& step) const;

  // judge_answers.cpp
  std::string flawOf(const Step& step, const SendLine& line) const;
  void checkAnswers(const Step& step);
  void checkSuccess(const Step& step, ServerId leader, const Rpc& request, const Rpc& response);
  void notePromises(const Step& step);
  void checkRestored(const Step& step);

  // judge_commands.cpp
  void checkCommands(const Step& step);
  void checkApplied(ServerId server, const AppliedLine& line, const Offer& offer);
  void checkMajority(ServerId server, const std::string& command, const Offer& offer);
  void checkLeftOut(ServerId server);
  void checkConfirmed(ServerId server, const std::string& command, const Offer& offer);

  const Record& record_;
  bool challenge_;
  std::optional<Finding> finding_ = {};
  std::string flaw_ = {};
  std::vector<Marks> clocks_ = {};  // by event: vector clocks
  std::vector<Member> members_;
  std::vector<ServerSet> groups_ = {};  // of the partition; empty: there is none
  std::size_t partitioned_ = 0;         // the number of that event
  std::map<std::uint64_t, TermFacts> terms_ = {};
  std::map<std::pair<std::size_t, std::uint64_t>, EntryFacts> entries_ = {};  // by index and term
  std::vector<Committed> committed_ = {};
  std::uint64_t perhapsCommitted_ = 0;  // in steps that were cut
  std::map<std::string, Offer, std::less<>> offers_ = {};
  std::map<std::int64_t, Applied> applied_ = {};
  std::vector<Confirmed> confirmed_ = {};  // and not yet applied
};

// The number of entries with which both logs begin.
std::size_t commonLength(const Terms& one, const Terms& other);

}  // namespace raft::grade
