// One Raft node. The names are those of Figure 2 in https://raft.github.io/raft.pdf, and § cites
// that paper. A node only reacts: to its timer, to a message, or to a client's command.
#pragma once
#include <algorithm>
#include <cstdint>
#include <format>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

using NodeId = std::string;
using RequestId = std::int64_t;  // tells a client which of its commands is acknowledged

// In milliseconds. Several heartbeats fit into a timeout, so losing one starts no election.
constexpr int heartbeatInterval = 50;
constexpr int minElectionTimeout = 150;
constexpr int maxElectionTimeout = 300;

struct Entry {
  int term = 0;  // of the leader that received the command
  std::string command;
};

struct RequestVote {
  int term = 0;
  NodeId candidateId;
  int lastLogIndex = 0;
  int lastLogTerm = 0;
};
struct RequestVoteResponse {
  int term = 0;
  bool voteGranted = false;
};
struct AppendEntries {
  int term = 0;
  NodeId leaderId;
  int prevLogIndex = 0;  // of the entry just before `entries`
  int prevLogTerm = 0;
  std::vector<Entry> entries;  // empty in a heartbeat
  int leaderCommit = 0;
};
struct AppendEntriesResponse {
  int term = 0;
  bool success = false;
  int matchIndex = 0;  // not in Figure 2: a response may be late, so it says what it confirms
};
using Message =
    std::variant<RequestVote, RequestVoteResponse, AppendEntries, AppendEntriesResponse>;

// What survives a crash. A node persists each change before it tells anybody about it.
struct PersistentState {
  int currentTerm = 0;
  NodeId votedFor;         // in currentTerm; empty means nobody
  std::vector<Entry> log;  // indexes count from 1, so log[0] has index 1
};

// The computer that a node runs on. cluster.h simulates it.
struct Host {
  virtual ~Host() = default;
  virtual void send(const NodeId& to, const Message& message) = 0;  // may be late or get lost
  virtual void persist(const PersistentState& state) = 0;           // all of it or nothing
  virtual void setTimer(int milliseconds) = 0;                      // replaces the running timer
  virtual int random(int min, int max) = 0;
  virtual void apply(int index, const std::string& command) = 0;  // to the state machine
  virtual void acknowledge(RequestId request) = 0;                // to the client
  virtual void print(const std::string& event) = 0;
};

enum class Role : std::uint8_t { Follower, Candidate, Leader };

// The state is public so that scenarios and tests can read it. Only the node changes it.
class Node : public PersistentState {
 public:
  const NodeId id;
  const std::vector<NodeId> peers;  // the other nodes

  // Volatile state: a crash resets it.
  Role role = Role::Follower;
  NodeId leaderId;         // of currentTerm, if known
  int commitIndex = 0;     // the last entry that is known to be committed
  int lastApplied = 0;     // the last entry that the state machine has run
  std::set<NodeId> votes;  // a candidate's, in currentTerm

  // Volatile state of a leader.
  std::map<NodeId, int> nextIndex;   // the next entry to send to each peer: a guess
  std::map<NodeId, int> matchIndex;  // the last entry that each peer has confirmed
  std::map<int, RequestId> waiting;  // the clients' requests, by the index of their entry

  // Starts as a follower, with what the node has persisted before.
  Node(NodeId name, std::vector<NodeId> others, const PersistentState& persisted, Host& computer)
      : PersistentState(persisted), id(std::move(name)), peers(std::move(others)), host(computer) {
    resetElectionTimer();
  }

  // The one timer is a leader's heartbeat interval, and everybody else's election timeout.
  void onTimeout() { role == Role::Leader ? sendHeartbeats() : becomeCandidate(); }

  void onMessage(const NodeId& from, const Message& message) {
    // A newer term ends whatever this node was doing (§5.1).
    const int term = std::visit([](const auto& any) { return any.term; }, message);
    if (term > currentTerm) enterTerm(term);
    // Calls the receive() below that takes this type of message.
    std::visit([&](const auto& any) { this->receive(from, any); }, message);
  }

  // The command is acknowledged if this node leads until the command is committed.
  void onCommand(RequestId request, const std::string& command) {
    if (role != Role::Leader) return say("refuses the command: it is not the Leader");
    log.push_back({.term = currentTerm, .command = command});
    host.persist(*this);
    waiting[lastIndex()] = request;
    say("appends {} and sends AppendEntries", describe(lastIndex()));
    for (const NodeId& peer : peers) sendAppendEntries(peer);
  }

 private:
  Host& host;

  int lastIndex() const { return static_cast<int>(log.size()); }
  int termAt(int index) const { return index == 0 ? 0 : log.at(index - 1).term; }
  int lastTerm() const { return termAt(lastIndex()); }
  // Any two majorities share a node. That node carries a decision from one to the next.
  bool isMajority(std::size_t nodes) const { return 2 * nodes > peers.size() + 1; }

  // ---- Leader election (§5.2) ----

  // The timeout is random, so one node usually asks first, and a split vote rarely repeats.
  void resetElectionTimer() { host.setTimer(host.random(minElectionTimeout, maxElectionTimeout)); }

  void enterTerm(int term) {
    if (role != Role::Follower) say("sees the newer term {} and steps down to Follower", term);
    if (role == Role::Leader) resetElectionTimer();
    role = Role::Follower;
    currentTerm = term;
    votedFor = leaderId = "";
    waiting.clear();  // the next leader may put other commands at these indexes
    host.persist(*this);
  }

  void becomeCandidate() {
    role = Role::Candidate;
    ++currentTerm;
    votedFor = id;
    votes = {id};
    leaderId = "";
    host.persist(*this);
    resetElectionTimer();  // to try again if nobody wins
    say("times out and becomes Candidate in term {}", currentTerm);
    say("votes for itself and sends RequestVote");
    const RequestVote request{.term = currentTerm,
                              .candidateId = id,
                              .lastLogIndex = lastIndex(),
                              .lastLogTerm = lastTerm()};
    for (const NodeId& peer : peers) host.send(peer, request);
  }

  void receive(const NodeId& from, const RequestVote& request) {
    const auto refuse = [&](const std::string& reason) {
      say("refuses to vote for {}: {}", from, reason);
      host.send(from, RequestVoteResponse{.term = currentTerm, .voteGranted = false});
    };
    if (request.term < currentTerm) return refuse("that term is over");
    // One vote in a term means at most one leader in that term.
    if (!votedFor.empty() && votedFor != from) return refuse("it has voted for " + votedFor);
    // A majority has each committed entry, so a candidate without it cannot win (§5.4.1). Pairs
    // compare the last terms first, and the lengths only if those are equal.
    if (std::pair(request.lastLogTerm, request.lastLogIndex) < std::pair(lastTerm(), lastIndex())) {
      return refuse("its own log is more up-to-date");
    }
    votedFor = request.candidateId;
    host.persist(*this);
    resetElectionTimer();
    say("receives RequestVote and votes for {} in term {}", from, currentTerm);
    host.send(from, RequestVoteResponse{.term = currentTerm, .voteGranted = true});
  }

  void receive(const NodeId& from, const RequestVoteResponse& response) {
    if (role != Role::Candidate || response.term != currentTerm || !response.voteGranted) return;
    votes.insert(from);
    say("receives the vote of {}: with its own, {} of {}", from, votes.size(), peers.size() + 1);
    if (isMajority(votes.size())) becomeLeader();
  }

  void becomeLeader() {
    role = Role::Leader;
    leaderId = id;
    for (const NodeId& peer : peers) {
      nextIndex[peer] = lastIndex() + 1;
      matchIndex[peer] = 0;
    }
    say("has a majority and becomes Leader of term {}", currentTerm);
    sendHeartbeats();
  }

  // ---- Log replication (§5.3) ----

  // Heartbeats hold off elections. They also repeat any entry that a peer has not confirmed.
  void sendHeartbeats() {
    say("sends heartbeats");
    for (const NodeId& peer : peers) sendAppendEntries(peer);
    host.setTimer(heartbeatInterval);
  }

  void sendAppendEntries(const NodeId& peer) {
    const int prev = nextIndex[peer] - 1;
    host.send(peer, AppendEntries{.term = currentTerm,
                                  .leaderId = id,
                                  .prevLogIndex = prev,
                                  .prevLogTerm = termAt(prev),
                                  .entries = {log.begin() + prev, log.end()},
                                  .leaderCommit = commitIndex});
  }

  void receive(const NodeId& from, const AppendEntries& request) {
    const auto refuse = [&](const std::string& reason) {
      say("refuses AppendEntries from {}: {}", from, reason);
      host.send(from, AppendEntriesResponse{.term = currentTerm, .success = false});
    };
    if (request.term < currentTerm) return refuse("that term is over");
    if (leaderId.empty()) say("is a Follower of Leader {} in term {}", from, currentTerm);
    role = Role::Follower;  // a candidate has lost this term's election
    leaderId = request.leaderId;
    resetElectionTimer();

    // Two logs with the same term at one index are equal up to there, so one comparison is enough.
    int index = request.prevLogIndex;
    if (index > lastIndex() || termAt(index) != request.prevLogTerm) {
      return refuse(std::format("their logs differ at index {}", index));
    }
    for (const Entry& entry : request.entries) store(++index, entry);
    if (!request.entries.empty()) host.persist(*this);
    // Entries after `index` were not compared, and may still be an old leader's.
    commitUpTo(std::min(request.leaderCommit, index));
    host.send(from,
              AppendEntriesResponse{.term = currentTerm, .success = true, .matchIndex = index});
  }

  void store(int index, const Entry& entry) {
    if (index <= lastIndex()) {
      // Only a conflict deletes: a late request must not undo what a newer one has added.
      if (termAt(index) == entry.term) return;
      say("deletes the conflicting {} and all after it", describe(index));
      log.resize(index - 1);
    }
    log.push_back(entry);
    say("appends {} and tells the Leader", describe(index));
  }

  void receive(const NodeId& from, const AppendEntriesResponse& response) {
    if (role != Role::Leader || response.term != currentTerm) return;
    if (response.success) {
      matchIndex[from] = std::max(matchIndex[from], response.matchIndex);
      nextIndex[from] = matchIndex[from] + 1;
      commitIfReplicated(matchIndex[from]);
    } else if (nextIndex[from] > matchIndex[from] + 1) {  // otherwise the refusal is outdated
      --nextIndex[from];                                  // step back until the logs match
      sendAppendEntries(from);
    }
  }

  // ---- Committing (§5.3, §5.4.2) ----

  void commitIfReplicated(int index) {
    // A later leader may overwrite an entry of an earlier term even if a majority has it (Figure
    // 8). So such an entry is committed only together with a later one of this term.
    for (; index > commitIndex && termAt(index) == currentTerm; --index) {
      const auto hasIt = [&](const NodeId& peer) { return matchIndex[peer] >= index; };
      const std::size_t copies = 1 + std::ranges::count_if(peers, hasIt);  // with the leader's own
      if (!isMajority(copies)) continue;
      say("commits index {}: {} of {} nodes have it", index, copies, peers.size() + 1);
      return commitUpTo(index);
    }
  }

  void commitUpTo(int index) {
    commitIndex = std::max(commitIndex, index);
    while (lastApplied < commitIndex) {
      ++lastApplied;
      say("applies the committed {}", describe(lastApplied));
      host.apply(lastApplied, log.at(lastApplied - 1).command);
      if (const auto request = waiting.extract(lastApplied)) host.acknowledge(request.mapped());
    }
  }

  // ---- Printing ----

  std::string describe(int index) const {
    const auto& [term, command] = log.at(index - 1);
    return std::format("(term={}, index={}, command={:?})", term, index, command);
  }

  template <class... Args>
  void say(std::format_string<Args&...> event, Args&&... args) const {
    host.print(std::format("Node {} {}", id, std::format(event, args...)));
  }
};
