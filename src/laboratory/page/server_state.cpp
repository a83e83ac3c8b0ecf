#include "page/server_state.h"

#include <string>

#include "raft/configuration.h"

namespace raft::page {

namespace {

using trace::Names;

const char* roleOf(const Server& server) {
  if (server.is<Leader>()) return "leader";
  if (server.is<Candidate>()) return "candidate";
  return server.as<Follower>()->beyond.canvass ? "preCandidate" : "follower";
}

// By server: "granted", "refused", or "asked" as long as there is no answer.
Json votesOf(const Server& server, const ServerSet& responded, const ServerSet& granted,
             const Names& names) {
  Json votes = Json::object();
  for (ServerId voter : server.configuration.allVoters()) {
    votes[names.of(voter)] = granted.contains(voter)     ? "granted"
                             : responded.contains(voter) ? "refused"
                                                         : "asked";
  }
  return votes;
}

Json peersOf(const Server& server, const Leader& leader, const Names& names) {
  Json peers = Json::object();
  for (ServerId peer : server.configuration.members()) {
    if (peer == server.id) continue;
    const Progress& progress = leader.of(peer);
    peers[names.of(peer)] = {{"nextIndex", progress.nextIndex.value},
                             {"matchIndex", progress.matchIndex.value}};
  }
  return peers;
}

}  // namespace

Json stateOf(const sim::World& world, ServerId id, const Names& names) {
  const Server& server = world.server(id);
  Json state = {{"running", world.isUp(id) ? (world.isPaused(id) ? "paused" : "up") : "down"},
                {"role", roleOf(server)},
                {"currentTerm", server.currentTerm.value},
                {"commitIndex", server.commitIndex.value},
                {"lastApplied", server.lastApplied.value},
                {"durableIndex", server.durableIndex.value},
                {"configuration", trace::configurationText(server.configuration, names)}};
  if (server.votedFor) state["votedFor"] = names.of(*server.votedFor);
  if (server.snapshot.exists()) {
    state["snapshot"] = {{"lastIncludedIndex", server.snapshot.lastIncludedIndex.value},
                         {"lastIncludedTerm", server.snapshot.lastIncludedTerm.value}};
  }
  if (const Time due = world.deadline(id); world.isUp(id) && due != Time::max()) {
    state["deadline"] = due.count();
  }
  if (const Leader* leader = server.as<Leader>()) {
    state["peers"] = peersOf(server, *leader, names);
  } else if (const Candidate* candidate = server.as<Candidate>()) {
    state["votes"] = votesOf(server, candidate->votesResponded, candidate->votesGranted, names);
  } else {
    const Follower& follower = *server.as<Follower>();
    if (follower.leaderId) state["leaderId"] = names.of(*follower.leaderId);
    if (follower.beyond.canvass) {
      state["votes"] = votesOf(server, follower.beyond.canvass->responded,
                               follower.beyond.canvass->granted, names);
    }
  }
  return state;
}

Counters Counters::of(const sim::World& world, ServerId id) {
  const Server& server = world.server(id);
  Counters now = {.commitIndex = server.commitIndex,
                  .lastApplied = server.lastApplied,
                  .durableIndex = server.durableIndex};
  if (world.isUp(id) && world.deadline(id) != Time::max()) now.deadline = world.deadline(id);
  const Leader* leader = server.as<Leader>();
  const Follower* follower = server.as<Follower>();
  if (leader != nullptr || (follower != nullptr && !follower->beyond.canvass)) {
    now.standing = {world.isUp(id),      world.isPaused(id), server.currentTerm,
                    server.votedFor,     server.leader(),    server.snapshot.lastIncludedIndex,
                    server.configuration};
  }
  if (leader == nullptr) return now;
  for (ServerId peer : server.configuration.members() - ServerSet{id})
    now.peers.push_back({peer, leader->of(peer).nextIndex, leader->of(peer).matchIndex});
  return now;
}

std::optional<Json> Counters::patchSince(const Counters& before, const Names& names) const {
  if (!standing || standing != before.standing) return std::nullopt;
  Json patch;
  if (commitIndex != before.commitIndex) patch["commitIndex"] = commitIndex.value;
  if (lastApplied != before.lastApplied) patch["lastApplied"] = lastApplied.value;
  if (durableIndex != before.durableIndex) patch["durableIndex"] = durableIndex.value;
  if (deadline != before.deadline) patch["deadline"] = deadline ? Json(deadline->count()) : Json();
  for (std::size_t i = 0; i < peers.size(); ++i) {
    const auto& [id, next, match] = peers[i];
    if (next != before.peers[i].nextIndex) patch["peers"][names.of(id)]["nextIndex"] = next.value;
    if (match != before.peers[i].matchIndex)
      patch["peers"][names.of(id)]["matchIndex"] = match.value;
  }
  return patch;
}

Json entryOf(const Entry& entry, const Names& names) {
  Json out = {{"term", entry.term.value}};
  if (entry.type == EntryType::Configuration) {
    const std::optional<Configuration> its = decode(entry.command);
    out["text"] = its ? trace::configurationText(*its, names) : trace::entryMeaning(entry);
    out["configures"] = true;
  } else {
    out["text"] = trace::entryMeaning(entry);
  }
  return out;
}

Json patchOf(const Json& before, const Json& after) {
  Json patch = Json::object();
  for (const auto& [key, value] : before.items()) {
    if (!after.contains(key)) patch[key] = nullptr;
  }
  for (const auto& [key, value] : after.items()) {
    const auto old = before.find(key);
    if (old == before.end()) {
      patch[key] = value;
    } else if (*old != value) {
      patch[key] = old->is_object() && value.is_object() ? patchOf(*old, value) : value;
    }
  }
  return patch;
}

}  // namespace raft::page
