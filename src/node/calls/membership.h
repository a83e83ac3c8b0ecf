// Changes of members and of the leader.
//
// A membership change is first recorded in the replicated member table, so it survives a change of
// leader. Each tick reconciles the Raft configuration with that table, and repeats the next step
// until its effect shows. So no request needs a response.
#pragma once
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "node/calls/forwarder.h"
#include "node/elections/health.h"
#include "node/links/links.h"
#include "node/node.h"
#include "node/words.h"

namespace raft::node {

// What a member knows of its cluster.
struct ClusterView {
  const Roster& roster;
  const std::vector<MemberRecord>& table;  // as of lastApplied
  Index lastApplied;
  const Server& server;
  const Links& links;
  const ServerSet& diverged;  // the members that serve nobody
  const ClusterHealth& health;
};

// Keeps a leaving voter in a leader's configuration until a majority of the others has stored a new
// entry. The new configuration takes effect at once, and nothing could undo it without them.
class RemovalGuard {
 public:
  // Returns the members that may leave the configuration now. It submits that entry if needed.
  ServerSet tick(const ClusterView& view, Forwarder& forwarder);

 private:
  Term term_ = 0;
  ServerSet leaving_ = {};
  Index probedAfter_ = 0;
};

// The next change of the table that this member must propose: the founders, its own address, a
// newcomer that has connected to it, or the removal of that newcomer's former self.
std::optional<machine::Payload> nextRegistration(const ClusterView& view);
// A leader's next steps to make the configuration match the table.
std::optional<ChangeConfiguration> nextConfigurationChange(const ClusterView& view,
                                                           const ServerSet& mayLeave);
// The change that gives a learner its vote because add() asks for it, if the learner is ready.
std::optional<ChangeConfiguration> requestedPromotion(const ClusterView& view, ServerId learner);
std::optional<machine::FinishRemoval> nextFinishedRemoval(const ClusterView& view);

// The calls add(), remove() and transfer() that wait at this member.
class AdminRequests {
 public:
  void add(std::string address, Time deadline, Callback<ServerId> done);
  void remove(ServerId id, Time deadline, Callback<ServerId> done);
  void transfer(ServerId to, Time deadline, Callback<ServerId> done);

  // The addresses of the pending add() calls.
  std::vector<std::string> joiningAddresses() const;
  // The learners at those addresses.
  ServerSet learnersToPromote(const ClusterView& view) const;
  // Completes the requests that have succeeded or become impossible. With a `forwarder`, it also
  // sends the others to the leader again.
  void advance(const ClusterView& view, Forwarder* forwarder);
  void expire(Time now, const Reason& why, const OptionNames& names);
  Time nextDeadline() const;
  // Whether a removal waits only for an advance() with a forwarder.
  bool hasProvenRemoval() const;
  bool empty() const { return requests_.empty(); }

 private:
  enum class Kind : std::uint8_t { Add, Remove, Transfer };
  struct AdminRequest {
    Kind kind;
    std::string address;  // to add
    ServerId id;          // to remove, or to lead; 0: any other
    Time deadline;
    Callback<ServerId> done;
    bool hasBegun = false;
    ServerId firstLeader = 0;
    bool isTargetSilent = false;            // no voter that could take over answers
    std::optional<Index> probedAfter = {};  // the remaining voters must store a later entry
    bool isProven = false;
    std::string obstacle = {};  // why it is refused at its deadline, unless it has begun
  };
  using Outcome = std::optional<Result<ServerId>>;
  static Outcome advanceAdd(AdminRequest& request, const ClusterView& view);
  static Outcome advanceRemove(AdminRequest& request, const ClusterView& view,
                               Forwarder* forwarder);
  static Outcome advanceTransfer(AdminRequest& request, const ClusterView& view,
                                 Forwarder* forwarder);
  void completeIf(const std::function<Outcome(AdminRequest&)>& outcomeOf);

  std::vector<AdminRequest> requests_ = {};
};

// Lets a leader give up promoting a learner whose connection is lost, since all other changes wait
// for that. The learner is promoted anew if it returns.
void abandonLostPromotion(Server& server, const Links& links, Time now);

}  // namespace raft::node
