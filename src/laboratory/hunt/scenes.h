// Scenes: steps that do harm if a certain rule of Raft is missing. By chance, they rarely come in
// this order. A world repeats one scene with other servers and times, among its other faults.
// Some worlds also begin or end with a scene.
#pragma once
#include "hunt/plan.h"

namespace raft::hunt {

using Scene = void (*)(Plan&);

// In some worlds, adds the first faults, while all disks are still empty.
void beginWithAScene(Plan& plan);

// A scene for this cluster, or null if none fits.
Scene anyScene(Plan& plan);

// In some worlds, adds the last faults, from which the cluster must recover, too.
void endWithAScene(Plan& plan);

// What servers must remember (scenes_storage.cpp).
void secondVote(Plan& plan);
void newEntriesForOld(Plan& plan);
void answerOfAnEarlierTerm(Plan& plan);

// Messages that come late (scenes_late.cpp).
void leaderHearsLate(Plan& plan);
void crowdedElection(Plan& plan);

// Begins the cluster's handicap (handicaps.cpp).
void beginHandicap(Plan& plan);

}  // namespace raft::hunt
