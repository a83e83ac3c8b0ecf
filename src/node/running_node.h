// The one class that implements Node. It joins the server to the parts beside it.
#pragma once
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "node/applier.h"
#include "node/calls.h"
#include "node/digests.h"
#include "node/links.h"
#include "node/log_queue.h"
#include "node/membership.h"
#include "node/node.h"
#include "node/reports.h"
#include "node/snapshot_transfer.h"

namespace raft::node {

// What a start finds in its folder.
struct Recovered {
  Roster roster;
  wal::Log log;
  machine::Replicated state;
  std::uint64_t snapshotBytes;
};

class RunningNode final : public Node {
 public:
  RunningNode(Settings settings, std::uint64_t seed, Host& host, wal::Folder& folder,
              Recovered recovered);

  // node.cpp
  LinkId accepted() override { return links_.accept(); }
  void received(LinkId link, std::string_view bytes) override;
  void closed(LinkId link, const std::string& why) override { links_.noteClosed(link, why); }
  void stop() override;
  bool isStopped() const override { return phase_ == Phase::Stopped; }
  bool hasMachine() const override { return applier_.isFree(); }
  void turn() override;
  Time deadline() const override;

  // forwarding.cpp
  void propose(std::string command, Time deadline, Callback<std::string> done) override;
  void read(Time deadline, Callback<> done) override;
  void add(std::string address, Time deadline, Callback<ServerId> done) override;
  void remove(ServerId id, Time deadline, Callback<> done) override;
  void transfer(std::optional<ServerId> to, Time deadline, Callback<ServerId> done) override;

  // status.cpp
  Status status() const override;

 private:
  enum class Phase : std::uint8_t {
    Running,
    Stopping,  // it takes no new calls, and hands over
    Closing,   // it only ends the log's last jobs
    Stopped,
  };
  // The way to the leader. What is sent on one route arrives, or the route ends.
  struct Route {
    Term term = 0;    // 0: there is none
    LinkId link = 0;  // 0: this member leads
    bool exists() const { return term != Term{0}; }
  };
  // A question for a read index, which the server confirms.
  struct Question {
    ReadId id;
    LinkId link;
    std::uint64_t ticket;
  };

  // node.cpp
  bool isActive() const { return phase_ < Phase::Closing; }
  void startServer();
  void step(const Input& input);
  void perform(Effects& effects);
  bool deliver(LinkId link, ServerId from, const Packet& packet);
  bool deliver(LinkId link, ServerId from, const Rpc& rpc);
  void noteApplied(Index index, const machine::Replicated::Applied& applied,
                   std::vector<std::string>& replies);
  void noteLoaded();
  void adoptTable();
  void followRoster();
  void work();
  void goOnStopping();
  void close(const Reason& why);

  // upkeep.cpp
  void tick();
  void tendMembers();
  void compact();
  void removeOldSnapshots();
  bool needsFile(Index snapshot) const;

  // forwarding.cpp
  Reason refusal() const;
  Route route() const;
  void forward();
  bool submit(const machine::Request& request);
  bool askToHandOver(ServerId to);
  bool leads(Term term) const;
  bool append(std::string_view request);
  void proposeAppended();
  bool confirm(LinkId link, std::uint64_t ticket);
  void answerQuestions(const Effects& effects);
  void handOver(ServerId to);
  void expireCalls(Time now, const Reason& why);
  Time nextExpiry() const;

  // status.cpp
  View view() const { return {roster_, table_, applier_.lastApplied(), server_, links_}; }
  Reason problem() const;
  MemberReport ownReport() const;
  std::optional<std::uint64_t> lagOf(ServerId member) const;
  void sendReport();
  Reason whyNotWriting() const;
  std::optional<NoQuorum> noQuorum(const ServerSet& answering) const;
  Reason whyNoLeader() const;
  Reason whyLate() const;
  void reportChanges();

  const Settings settings_;
  Host& host_;
  wal::Folder& folder_;
  Random random_;
  Roster roster_;
  Roster savedRoster_;
  std::vector<Member> table_;  // a copy, since a lane may have the replicated state
  Persistent durable_;         // until the server starts
  Server server_ = {};         // with the number 0 until this member is admitted
  Effects effects_ = {};

  Links links_;
  Applier applier_;
  LogQueue log_;
  SnapshotTransfers transfers_;
  Proposals proposals_;
  Reads reads_ = {};
  Wishes wishes_ = {};
  Digests digests_ = {};
  Reports reports_ = {};

  Route route_ = {};
  std::vector<Command> toPropose_ = {};  // a leader's, from all members
  std::uint64_t bytesToPropose_ = 0;
  std::deque<Question> questions_ = {};

  Phase phase_ = Phase::Running;
  Reason stoppedBecause_ = {Error::Code::Stopped};
  Time stopAt_ = Time::max();
  Time tickAt_ = {};
  Time askAgainAt_ = {};  // for the entries about members
  Time expiredAt_ = {};
  Time compactAt_ = Time::max();
  Time compareAt_ = {};
  Time reportAt_ = {};
  bool hasUncompared_ = false;  // commands
  Index removedBefore_ = 0;     // snapshots
  std::pair<Term, ServerId> reportedLeader_ = {};
  Configuration reportedConfiguration_ = {};
};

}  // namespace raft::node
