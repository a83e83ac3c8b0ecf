// Whether a member serves, refuses its clients or stops: the table in standing.cpp decides.
//
// The other parts only find facts. The node obeys the verdict, and publishes it in
// Status::standing, by which a service answers probes, greetings and discovery.
#pragma once
#include <optional>

#include "node/elections/health.h"
#include "node/identity/identity_guard.h"
#include "node/running/status_reporter.h"
#include "node/state/state_age.h"

namespace raft::node {

struct Findings {
  const NodeParts& node;
  const IdentityGuard& guard;
  const DivergenceDetector& detector;
  const ClusterHealth& health;
  const StateAge& age;
  const StatusReporter& reporter;
  bool isStopping = false;  // or has stopped
};

// The reason of the first row with that standing that applies. Nothing if none does.
std::optional<Reason> reasonFor(Standing standing, const Findings& findings);
// Fills in the standing, and the problem if the standing names a more pressing one.
void describeStanding(const Findings& findings, Status& status);

}  // namespace raft::node
