// A whole Raft for the C++ module. ../languages_test.py puts it in place of my_raft.cpp.
#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "raftlab.h"

using raftlab::Json;

struct Entry {
  int term = 0;
  std::string command;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Entry, term, command)

class MyRaft : public raftlab::Node {
  std::string role = "follower";
  int currentTerm = 0;
  std::string votedFor;
  std::vector<Entry> log;
  int commitIndex = 0;
  std::set<std::string> voters;
  std::map<std::string, int> nextIndex;
  std::map<std::string, int> matchIndex;
  std::map<std::pair<int, int>, std::int64_t> waiting;  // ids, by the entry's index and term

  int lastIndex() const { return static_cast<int>(log.size()); }
  int termAt(int index) const { return index < 1 || index > lastIndex() ? 0 : log[index - 1].term; }
  void save() { store({{"term", currentTerm}, {"vote", votedFor}, {"log", log}}); }
  void resetTimer() { setTimer("election", uniform(electionTimeout[0], electionTimeout[1])); }

  void tell(const std::string& to, const char* type, Json message) {
    message["type"] = type;
    message["term"] = currentTerm;
    send(to, message);
  }

  void onStart(const Json& stored) override {
    currentTerm = stored.value("term", 0);
    votedFor = stored.value("vote", "");
    log = stored.value("log", log);
    resetTimer();
  }

  void onTimer(const std::string& timer) override {
    if (timer == "heartbeat") return broadcast();
    resetTimer();
    if (role == "leader") return;
    role = "candidate";
    ++currentTerm;
    votedFor = name;
    voters = {name};
    save();
    const Json request = {
        {"candidateId", name}, {"lastLogIndex", lastIndex()}, {"lastLogTerm", termAt(lastIndex())}};
    for (const std::string& peer : peers) tell(peer, "RequestVote", request);
  }

  void broadcast() {
    if (role != "leader") return;
    for (const std::string& peer : peers) replicate(peer);
    setTimer("heartbeat", heartbeatInterval);
  }

  void replicate(const std::string& peer) {
    const int previous = nextIndex[peer] - 1;
    tell(peer, "AppendEntries",
         {{"leaderId", name},
          {"prevLogIndex", previous},
          {"prevLogTerm", termAt(previous)},
          {"entries", std::vector<Entry>(log.begin() + previous, log.end())},
          {"leaderCommit", commitIndex}});
  }

  void onMessage(const std::string& sender, const Json& message) override {
    const int term = message.at("term");
    if (term > currentTerm) {
      role = "follower";
      currentTerm = term;
      votedFor.clear();
      save();
    }
    const bool current = term == currentTerm;
    const std::string type = message.at("type");
    if (type == "RequestVote") onRequestVote(sender, message, current);
    if (type == "AppendEntries") onAppendEntries(sender, message, current);
    if (type == "RequestVoteResponse" && current && role == "candidate") onVote(sender, message);
    if (type == "AppendEntriesResponse" && current && role == "leader") onAppended(sender, message);
  }

  void onRequestVote(const std::string& sender, const Json& request, bool current) {
    const std::pair<int, int> theirs(request.at("lastLogTerm"), request.at("lastLogIndex"));
    const bool granted = current && (votedFor.empty() || votedFor == sender) &&
                         theirs >= std::pair(termAt(lastIndex()), lastIndex());
    if (granted) {
      votedFor = sender;
      save();
      resetTimer();
    }
    tell(sender, "RequestVoteResponse", {{"voteGranted", granted}});
  }

  void onVote(const std::string& sender, const Json& response) {
    if (response.at("voteGranted")) voters.insert(sender);
    if (2 * voters.size() <= nodes.size()) return;
    role = "leader";
    for (const std::string& peer : peers) {
      nextIndex[peer] = lastIndex() + 1;
      matchIndex[peer] = 0;
    }
    broadcast();
  }

  void onAppendEntries(const std::string& sender, const Json& request, bool current) {
    if (current) {
      role = "follower";
      resetTimer();
    }
    int index = request.at("prevLogIndex");
    if (!current || termAt(index) != request.at("prevLogTerm")) {
      const int retry = std::min(index, lastIndex() + 1);
      return tell(sender, "AppendEntriesResponse",
                  {{"success", false}, {"refused", index}, {"retry", retry}});
    }
    for (const Entry& entry : request.at("entries").get<std::vector<Entry>>()) {
      if (termAt(++index) == entry.term) continue;
      log.resize(index - 1);
      log.push_back(entry);
    }
    if (!request.at("entries").empty()) save();
    commit(std::min(request.at("leaderCommit").get<int>(), index));
    tell(sender, "AppendEntriesResponse", {{"success", true}, {"matchIndex", index}});
  }

  void onAppended(const std::string& sender, const Json& response) {
    if (response.at("success")) {
      matchIndex[sender] = std::max(matchIndex[sender], response.at("matchIndex").get<int>());
      nextIndex[sender] = matchIndex[sender] + 1;
      std::vector<int> copies = {lastIndex()};
      for (const auto& [peer, index] : matchIndex) copies.push_back(index);
      std::ranges::sort(copies);
      const int index = copies[(copies.size() - 1) / 2];
      if (termAt(index) == currentTerm) commit(index);
    } else if (response.at("refused") == nextIndex[sender] - 1 && nextIndex[sender] > 1) {
      nextIndex[sender] = response.at("retry");
      replicate(sender);
    }
  }

  void commit(int index) {
    while (commitIndex < index) {
      const Entry& entry = log[commitIndex++];
      apply(commitIndex, entry.command);
      if (const auto request = waiting.extract({commitIndex, entry.term})) reply(request.mapped());
    }
  }

  void onCommand(const raftlab::Request& request) override {
    if (role != "leader") return;
    log.push_back({currentTerm, request.command});
    waiting[{lastIndex(), currentTerm}] = request.id;
    save();
    broadcast();
  }

  raftlab::State report() const override {
    std::vector<int> terms;
    terms.reserve(log.size());
    for (const Entry& entry : log) terms.push_back(entry.term);
    return {role, currentTerm, votedFor, terms, commitIndex};
  }
};

// NOLINTNEXTLINE(bugprone-exception-escape): these options are valid JSON
int main() { return raftlab::run<MyRaft>({{"messages", "paper"}}); }
