// The implementation of Node. It owns the Raft server, and connects it to the other parts.
#pragma once
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "node/alarms.h"
#include "node/calls/clock.h"
#include "node/calls/commit_watch.h"
#include "node/calls/forwarder.h"
#include "node/calls/leader_inbox.h"
#include "node/calls/membership.h"
#include "node/calls/read_quorum.h"
#include "node/calls/waiting_calls.h"
#include "node/elections/elections.h"
#include "node/identity/identity_guard.h"
#include "node/links/commit_announcer.h"
#include "node/links/links.h"
#include "node/node.h"
#include "node/running/standing.h"
#include "node/running/status_reporter.h"
#include "node/state/applier.h"
#include "node/state/divergence.h"
#include "node/storage/storage.h"

namespace raft::node {

// The state that a start has read from the folder.
struct Recovered {
  std::unique_ptr<wal::ReservedFolder> logFolder;  // through which `log` writes
  Roster roster;
  wal::Log log;
  machine::ReplicatedState state;
  Resumed resumed;
  bool hasNewAddress;
  Directory directory;
  Predecessors predecessors;
};

class RunningNode final : public Node {
 public:
  RunningNode(Settings settings, std::uint64_t seed, Host& host, wal::Folder& folder,
              Recovered recovered);

  // node.cpp
  LinkId accepted() override { return links_.accept(); }
  void closed(LinkId link, const std::string& why) override { links_.onClosed(link, why); }
  void refused(LinkId link) override {
    elections_.onRefused(link);
    links_.onRefused(link);
  }
  void expireCalls(Time until) override { calls_.failClients(reporter_.whyLate(), until); }
  void keepAlive() override {
    server_.isLeader() ? announcer_.keepAlive() : elections_.liveness.keepAlive();
  }
  bool isStopped() const override { return phase_ == Phase::Stopped; }
  bool hasMachine() const override { return applier_.isMachineAvailable(); }
  Status status() const override;
  Index lastApplied() const override { return applier_.lastApplied(); }
  Duration time() const override { return clock_.now(); }
  void setAlarm(Error::Code code, std::string sentence) override {
    alarms_.set(code, std::move(sentence));
  }
  void turn() override;
  Time deadline() const override;
  bool holdsLease() const override { return isActive() && elections_.lease.isHeld(); }

  // packets.cpp
  void received(LinkId link, std::string_view bytes) override;

  // invariants.cpp
  void assertInvariants() const override;
  const char* budgetInUse() const override;

  // shutdown.cpp
  void stop() override;

  // client_calls.cpp
  void propose(std::string command, Time deadline, Callback<std::string> done) override;
  void proposeOnce(RequestId id, std::string command, Time deadline,
                   Callback<std::string> done) override;
  void read(Time deadline, Callback<> done) override;
  void readForBackup(Time deadline, Callback<> done) override;
  void readLocal(const ReadBounds& bounds, Time deadline, Callback<> done) override;
  void promote(ServerId id, Time deadline, Callback<> done) override;
  void add(std::string address, Time deadline, Callback<ServerId> done) override;
  void remove(ServerId id, Time deadline, Callback<> done) override;
  void transfer(std::optional<ServerId> to, Time deadline, Callback<ServerId> done) override;
  void snapshot(Time deadline, Callback<Index> done) override;
  void setTime(Time deadline, Callback<> done) override;

 private:
  enum class Phase : std::uint8_t {
    Running,
    Stopping,  // the node refuses new calls, and transfers the leadership
    Saving,    // the node takes no more part in the cluster, and saves a last snapshot
    Closing,   // the node only waits for the log's last jobs
    Stopped,
  };

  // node.cpp
  bool isActive() const { return phase_ < Phase::Saving; }
  ClusterView view() const {
    return {roster_,
            table_,
            standbys_,
            applier_.lastApplied(),
            server_,
            links_,
            detector_.diverged(),
            health_,
            settings_.names};
  }
  Findings findings() const {
    return {parts_, guard_, detector_, health_, age_, reporter_, phase_ != Phase::Running};
  }
  Storage::Callbacks storageCallbacks();
  void startServer();
  const Effects& step(const Input& input);
  void dispatchEffects();
  void send(const Envelope& envelope);
  void onEntry(Index index, const Entry& entry);
  void onApplied(Index index, const machine::ReplicatedState::Applied& applied,
                 std::vector<std::string>& replies);
  void onTableChanged();
  void onVersionInForce(Index index);
  void saveRosterIfChanged();
  void advance();
  void tick();
  void watchHealth(Time now);
  void reconcileMembers();
  void requestPromotion(ServerId learner);

  // packets.cpp
  bool handlePacket(LinkId link, ServerId from, const Packet& packet);
  template <class Kind>
  void handleReport(LinkId link, ServerId from, const Kind& it);
  bool handleRpc(LinkId link, ServerId from, const Rpc& rpc);
  void onCommitNotice(ServerId from, const CommitNotice& notice);

  // applying.cpp
  Applier::Callbacks applierCallbacks();
  void onSnapshotLoaded();
  bool isBeyondOwnBatches(const machine::ReplicatedState::BatchId& batch) const;
  void beginSessionAfter(std::uint64_t incarnation);
  void restoreCommit(Index stored);
  void applyCommitted();
  Time applyingDueAt() const;

  // shutdown.cpp
  void continueShutdown();
  void closeIfUnfit();
  void close(const Reason& why);

  // client_calls.cpp
  std::optional<Reason> whyNotServing() const { return reasonFor(Standing::Refuses, findings()); }
  void addProposal(PendingProposal call);
  void withdraw();
  void forwardCalls();
  bool canServeRead() const;
  void addRead(Time deadline, Callback<> done);
  void serveReads();
  void proposeRaise();

  const Settings settings_;
  Host& host_;
  wal::Folder& folder_;
  const Directory atStart_;
  std::unique_ptr<wal::ReservedFolder> logFolder_;
  wal::ReservedFolder snapshotFolder_;
  Random random_;
  Roster roster_;
  std::vector<MemberRecord> table_;  // a copy, because a worker may be using the replicated state
  ServerSet standbys_;               // likewise
  Persistent durable_;               // until the server starts
  Server server_ = {};               // the id is 0 until this member is admitted
  Effects effects_ = {};             // from the last step

  Alarms alarms_{host_};
  Links links_;
  Applier applier_;
  ClusterClock clock_{host_, settings_, roster_, server_, links_, alarms_, applier_};
  LogQueue log_;
  const NodeParts parts_{host_,
                         settings_,
                         folder_,
                         atStart_,
                         roster_,
                         standbys_,
                         server_,
                         links_,
                         applier_,
                         log_,
                         alarms_,
                         std::bind_front(&RunningNode::step, this),
                         std::bind_front(&RunningNode::close, this),
                         [this] { return isActive(); }};
  Storage storage_{parts_, *logFolder_, snapshotFolder_, storageCallbacks()};
  DivergenceDetector detector_;
  ClusterHealth health_{settings_, server_, links_, log_, detector_.diverged()};
  IdentityGuard guard_;
  Elections elections_{parts_, guard_, detector_, health_};
  RemovalGuard removals_;
  LeaderInbox inbox_;
  Forwarder forwarder_{server_, links_, inbox_};
  StatusReporter reporter_{host_,    settings_, roster_,   server_, links_,
                           applier_, log_,      detector_, alarms_};
  CommitAnnouncer announcer_{host_, settings_, server_, links_};
  ReadQuorum readQuorum_{host_, server_, links_};
  CommitWatch commits_{host_, settings_, server_, alarms_};
  StateAge age_{host_, settings_, server_, links_};

  WaitingCalls calls_{host_, settings_, random_,
                      LocalReads(parts_, age_, std::bind_front(&RunningNode::addRead, this))};

  Phase phase_ = Phase::Running;
  Time stopAt_ = Time::max();
  Time tickAt_ = {};
  Time applyBy_ = {};  // a follower that writes may put off applying until then
  Time retryMembershipAt_ = {};
  Time retryRaiseAt_ = {};
};

}  // namespace raft::node
