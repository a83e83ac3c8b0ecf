// Runs the Node of ../node.h under Raftlab's grader: make grade
#include <memory>
#include <ranges>

#include "../node.h"
#ifndef RAFTLAB_MODULE_IS_INCLUDED
#include "raftlab.h"
#endif

using raftlab::Json;

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Entry, term, command)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(PersistentState, currentTerm, votedFor, log)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(RequestVote, term, candidateId, lastLogIndex, lastLogTerm)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(RequestVoteResponse, term, voteGranted)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(AppendEntries, term, leaderId, prevLogIndex, prevLogTerm,
                                   entries, leaderCommit)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(AppendEntriesResponse, term, success, matchIndex)

Json encode(const Message& message) {
  constexpr std::array types = {"RequestVote", "RequestVoteResponse", "AppendEntries",
                                "AppendEntriesResponse"};
  Json body = std::visit([](const auto& any) { return Json(any); }, message);
  body["type"] = types.at(message.index());
  return body;
}

Message decode(const Json& body) {
  if (body.at("type") == "RequestVote") return body.get<RequestVote>();
  if (body.at("type") == "RequestVoteResponse") return body.get<RequestVoteResponse>();
  if (body.at("type") == "AppendEntries") return body.get<AppendEntries>();
  return body.get<AppendEntriesResponse>();
}

// Passes the node's calls to the grader.
struct GraderHost : Host {
  raftlab::Node& grader;

  explicit GraderHost(raftlab::Node& server) : grader(server) {}
  void send(const NodeId& to, const Message& message) override { grader.send(to, encode(message)); }
  void persist(const PersistentState& state) override { grader.store(state); }
  void setTimer(int milliseconds) override { grader.setTimer("timer", milliseconds); }
  int random(int min, int max) override { return static_cast<int>(grader.uniform(min, max)); }
  void apply(int index, const std::string& command) override { grader.apply(index, command); }
  void acknowledge(RequestId request) override { grader.reply(request); }
  void print(const std::string& event) override { std::cerr << event + "\n"; }
};

// Passes the grader's calls to the node.
class Reference : public raftlab::Node {
  GraderHost host{*this};
  std::unique_ptr<::Node> node;

  void onStart(const Json& stored) override {
    const auto persisted = stored.empty() ? PersistentState() : stored.get<PersistentState>();
    node = std::make_unique<::Node>(name, peers, persisted, host);
  }
  void onTimer(const std::string& /*timer*/) override { node->onTimeout(); }
  void onMessage(const std::string& sender, const Json& message) override {
    node->onMessage(sender, decode(message));
  }
  void onCommand(const raftlab::Request& request) override {
    node->onCommand(request.id, request.command);
  }
  raftlab::State report() const override {
    constexpr std::array roles = {"follower", "candidate", "leader"};
    return {.role = roles.at(std::to_underlying(node->role)),
            .term = node->currentTerm,
            .votedFor = node->votedFor,
            .log = {std::from_range, node->log | std::views::transform(&Entry::term)},
            .committed = node->commitIndex};
  }
};

int main() try {
  return raftlab::run<Reference>({{"messages", "paper"}});
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
