// Changes of members.
//
// A membership change is first recorded in the replicated member table, so it survives a change of
// leader. Each tick reconciles the Raft configuration with that table, and repeats the next step
// until its effect shows. So no request needs a response.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "node/calls/forwarder.h"
#include "node/elections/health.h"
#include "node/links/links.h"
#include "node/node.h"

namespace raft::node {

// What a member knows of its cluster.
struct ClusterView {
  const Roster& roster;
  const std::vector<MemberRecord>& table;  // as of lastApplied
  const ServerSet& standbys;               // likewise
  Index lastApplied;
  const Server& server;
  const Links& links;
  const ServerSet& diverged;  // the members that serve nobody
  const ClusterHealth& health;
  const OptionNames& names;
};

// A sentence about each of these members, which do not count. A space precedes each.
std::string whyNotCounted(const ClusterView& view, const ServerSet& members);
// The index of the last configuration, or of the snapshot that includes it.
Index configuredAt(const Server& server);
// Returns why the cluster would lose its quorum without that member. Empty if it would not. With
// `probedAfter`, only voters count that have stored a later entry. Full disks cannot make up for a
// healthy one, but they must not keep a cluster without room from replacing its members.
std::string whyIndispensable(const ClusterView& view, ServerId id,
                             std::optional<Index> probedAfter = {});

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

// Lets a leader give up promoting a learner whose connection is lost, since all other changes wait
// for that. The learner is promoted anew if it returns.
void abandonLostPromotion(Server& server, const Links& links, Time now);

}  // namespace raft::node
