// Tells operators and callers how a member is doing. It only reads the other parts of the node.
#pragma once
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "node/alarms.h"
#include "node/links/links.h"
#include "node/running/reports.h"
#include "node/state/applier.h"
#include "node/state/divergence.h"
#include "node/storage/log_queue.h"
#include "node/words.h"

namespace raft::node {

class StatusReporter {
 public:
  StatusReporter(Host& host, const Settings& settings, const Roster& roster, const Server& server,
                 Links& links, const Applier& applier, const LogQueue& log,
                 const DivergenceDetector& detector, const Alarms& alarms)
      : host_(host),
        settings_(settings),
        roster_(roster),
        server_(server),
        links_(links),
        applier_(applier),
        log_(log),
        detector_(detector),
        alarms_(alarms) {}

  // All but Status::isStopped.
  Status status() const;
  // Why a call has missed its deadline.
  Reason whyLate() const;
  // Requires that the last write of the log has failed.
  Reason whyNotWriting() const;
  // Requires an alarm of the DivergenceDetector.
  Reason whyDiverged() const;
  // Why a member that is stopping or has stopped refuses a call.
  Reason whyStopped() const;

  // Reports the stop, and keeps its reason. `why` has no text after Node::stop().
  void onStopped(const Reason& why);
  // Reports a new leader, and a newly committed configuration.
  void reportChanges();
  // Whether this member is the last leader that reportChanges() has seen, and its term is over.
  bool awaitsSuccessor() const;

  // Sends this member's report to its peers, if that is due.
  void tick(Time now);
  void onPeerReport(LinkId link, ServerId from, const StatusReport& report);
  void onPeerReport(LinkId link, ServerId from, const ProblemReport& problem);
  // Returns false if they are invalid.
  bool onPeerDetails(ServerId from, const MemberDetails& details);

 private:
  enum class Reader : std::uint8_t { Operator, Caller };  // an application cannot recover

  Reason problem() const;
  Reason whyNoLeader(Reader reader) const;
  std::optional<NoQuorum> noQuorum(const ServerSet& answering) const;
  MemberReport ownReport() const;
  MemberDetails ownDetails() const;
  MemberStatus statusOf(const MemberRecord& member, const ServerSet& answering) const;
  std::optional<std::uint64_t> unappliedAfter(Index lastApplied) const;
  std::optional<std::uint64_t> lagOf(ServerId member) const;

  Host& host_;
  const Settings& settings_;
  const Roster& roster_;
  const Server& server_;
  Links& links_;
  const Applier& applier_;
  const LogQueue& log_;
  const DivergenceDetector& detector_;
  const Alarms& alarms_;
  Reports reports_{links_};
  std::map<ServerId, std::shared_ptr<const MemberDetails>> details_ = {};  // also its own
  std::map<ServerId, Error::Code> problemCodes_ = {};  // for the next report of each peer
  Time nextReportAt_ = {};
  std::optional<Reason> stopped_ = {};
  std::pair<Term, ServerId> reportedLeader_ = {};
  Configuration reportedConfiguration_ = {};
};

}  // namespace raft::node
