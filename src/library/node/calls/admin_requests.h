// The calls add(), remove(), promote() and transfer() that wait at this member.
#pragma once
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "node/calls/membership.h"

namespace raft::node {

class AdminRequests {
 public:
  void add(std::string address, Time deadline, Callback<ServerId> done);
  void remove(ServerId id, Time deadline, Callback<ServerId> done);
  void promote(ServerId id, Time deadline, Callback<ServerId> done);
  void transfer(ServerId to, Time deadline, Callback<ServerId> done);

  // The addresses of the pending add() calls.
  std::vector<std::string> joiningAddresses() const;
  // The learners at those addresses, and those of promote().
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
  enum class Kind : std::uint8_t { Add, Remove, Promote, Transfer };
  struct AdminRequest {
    Kind kind;
    std::string address;  // to add
    ServerId id;          // to remove, to promote, or to lead; 0: any other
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
  static Outcome advancePromote(AdminRequest& request, const ClusterView& view,
                                Forwarder* forwarder);
  static Outcome advanceRemove(AdminRequest& request, const ClusterView& view,
                               Forwarder* forwarder);
  static Outcome advanceTransfer(AdminRequest& request, const ClusterView& view,
                                 Forwarder* forwarder);
  void completeIf(const std::function<Outcome(AdminRequest&)>& outcomeOf);

  std::vector<AdminRequest> requests_ = {};
};

}  // namespace raft::node
