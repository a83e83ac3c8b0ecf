// My Raft. Build and test it with:
//   g++ -std=c++20 -Wall -D_GLIBCXX_ASSERTIONS -o my_raft my_raft.cpp
//   raftlab grade -- ./my_raft
// The sections (§) and Figure 2 are those of https://raft.github.io/raft.pdf.
#include <string>
#include <vector>

#include "raftlab.h"

using raftlab::Json;

struct Entry {
  int term = 0;
  std::string command;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Entry, term, command)  // so that messages can hold entries

// One server. It knows name, peers, nodes and now (in milliseconds).
// Keep all state in members: not in static variables, and not in globals.
class MyRaft : public raftlab::Node {
  std::string role = "follower";  // or "candidate" or "leader"
  int currentTerm = 0;
  std::string votedFor;  // empty: nobody
  std::vector<Entry> log;
  int commitIndex = 0;  // how many entries are committed

  void onStart([[maybe_unused]] const Json& stored) override {
    // After a crash, `stored` has what you gave to store({{"key", value}}).
    // Begin here: set a timer (§5.2):
    //   setTimer("election", uniform(electionTimeout[0], electionTimeout[1]));
  }

  void onTimer([[maybe_unused]] const std::string& timer) override {
    // A timer runs out once. Setting it again replaces it.
    // A follower or candidate begins an election:
    //   send(peer, {{"type", "RequestVote"}, {"term", currentTerm}});
    // A leader sends heartbeats, every heartbeatInterval (§5.2).
  }

  void onMessage([[maybe_unused]] const std::string& sender,
                 [[maybe_unused]] const Json& message) override {
    // `message` is what `sender` gave to send(). Look at its term first (§5.1):
    //   const int term = message.at("term");
    // Then answer the request, or count the response (Figure 2).
  }

  void onCommand([[maybe_unused]] const raftlab::Request& request) override {
    // A leader appends request.command to its log and sends it to the others (§5.3).
    // Once a majority has the entry, call apply(index, command).
  }

  // What the grader learns after each step.
  raftlab::State report() const override {
    std::vector<int> terms;
    terms.reserve(log.size());
    for (const Entry& entry : log) terms.push_back(entry.term);
    return {role, currentTerm, votedFor, terms, commitIndex};
  }
};

int main() { return raftlab::run<MyRaft>(); }
