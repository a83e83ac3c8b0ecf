// The values that the .bin files of this folder hold. Raftlab 0.1.0 wrote the files from them.
#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <raftlab/kv/machine.h>
#include <raftlab/raft/server.h>

namespace released {

// Each value with the name of its file.
template <class T>
using Files = std::map<std::string, T>;

constexpr std::uint8_t codecVersion = 2;  // of the messages

inline raft::Configuration joint() {
  return {.voters = {1, 2, 3}, .nextVoters = {2, 3, 256}, .learners = {9}};
}

inline raft::Entries entries() {
  return {{.term = 299, .command = {}, .type = raft::EntryType::Noop},
          {.term = 299, .command = "put x 1", .type = raft::EntryType::Command},
          {.term = 300, .command = std::string_view("\0\xff and more than sixteen bytes", 30)}};
}

inline raft::Snapshot snapshot() {
  return {.lastIncludedIndex = 70'000,
          .lastIncludedTerm = 298,
          .configuration = joint(),
          .data = std::string_view("state\0\xff", 7)};
}

inline Files<raft::Message> elections() {
  using raft::PreVote;
  using raft::RequestVote;
  return {
      {"request-vote.bin", RequestVote::Request{.term = 300,
                                                .candidateId = 1,
                                                .lastLogIndex = 5'000'000'000,
                                                .lastLogTerm = 299,
                                                .leadershipTransfer = true}},
      {"request-vote-response.bin",
       RequestVote::Response{.term = 300, .voteGranted = true, .requestTerm = 299}},
      {"pre-vote.bin", PreVote::Request{.term = 301,
                                        .candidateId = 1,
                                        .lastLogIndex = 70'000,
                                        .lastLogTerm = 299,
                                        .leadershipTransfer = true}},
      {"pre-vote-response.bin",
       PreVote::Response{.term = 300, .voteGranted = true, .requestTerm = 301}},
      {"timeout-now.bin", raft::TimeoutNow::Request{.term = 300, .leaderId = 1, .askFirst = true}}};
}

inline Files<raft::Message> replication() {
  using raft::AppendEntries;
  return {{"append-entries.bin", AppendEntries::Request{.term = 300,
                                                        .leaderId = 1,
                                                        .prevLogIndex = 70'000,
                                                        .prevLogTerm = 298,
                                                        .entries = entries(),
                                                        .leaderCommit = 69'999,
                                                        .round = 17}},
          {"append-entries-success.bin", AppendEntries::Response{.term = 300,
                                                                 .success = true,
                                                                 .prevLogIndex = 70'000,
                                                                 .matchIndex = 70'003,
                                                                 .round = 17,
                                                                 .priority = 4,
                                                                 .writing = false,
                                                                 .couldWin = true}},
          {"append-entries-refusal.bin",
           AppendEntries::Response{.term = 300,
                                   .success = false,
                                   .prevLogIndex = 70'000,
                                   .round = 18,
                                   .writing = true,
                                   .hint = {.term = 297, .first = 60'000, .last = 65'000}}}};
}

inline Files<raft::Message> installation() {
  using raft::InstallSnapshot;
  return {{"install-snapshot.bin", InstallSnapshot::Request{.term = 300,
                                                            .leaderId = 1,
                                                            .lastIncludedIndex = 70'000,
                                                            .lastIncludedTerm = 298,
                                                            .configuration = joint(),
                                                            .offset = 65'536,
                                                            .data = "the last chunk",
                                                            .done = true,
                                                            .round = 19}},
          {"install-snapshot-response.bin", InstallSnapshot::Response{.term = 300,
                                                                      .lastIncludedIndex = 70'000,
                                                                      .offset = 65'536,
                                                                      .stored = 65'550,
                                                                      .matchIndex = 69'998,
                                                                      .round = 19}}};
}

inline Files<raft::Envelope> messages() {
  Files<raft::Envelope> all;
  for (const Files<raft::Message>& some : {elections(), replication(), installation()}) {
    for (const auto& [name, message] : some) all[name] = {.from = 1, .to = 200, .message = message};
  }
  return all;
}

inline Files<raft::Write> writes() {
  return {{"write-term.bin", {.id = 1, .currentTerm = 2}},
          {"write-all.bin",
           {.id = 41,
            .currentTerm = 300,
            .votedFor = 3,
            .from = 70'001,
            .entries = entries(),
            .snapshot = snapshot()}}};
}

inline Files<raft::Snapshot> snapshots() { return {{"snapshot.bin", snapshot()}}; }

// The commands of entries of the type Configuration.
inline Files<raft::Configuration> configurations() { return {{"configuration.bin", joint()}}; }

// Whether this is the machine of kv-snapshot.bin, with its keys, limits and sessions.
inline bool isStoredMachine(const raft::kv::Machine& machine) {
  using Status = raft::kv::Reply::Status;
  using Session = raft::kv::Session;
  const auto has = [&](const char* key, std::string_view value) {
    return machine.find(key) && machine.find(key)->bytes() == value;
  };
  const auto keeps = [&](std::uint64_t number, const Session& stored) {
    const Session* session = machine.sessions().all().find(number);
    return session && session->lastUsed == stored.lastUsed && session->kept == stored.kept &&
           session->firstUnanswered == stored.firstUnanswered;
  };
  const Session first{
      .lastUsed = 9,
      .firstUnanswered = 2,
      .kept = {
          {2, {Status::Value, "12"}}, {3, {Status::Different, "12"}}, {4, {Status::NotThere}}}};
  const Session second{.lastUsed = 5, .firstUnanswered = 1, .kept = {{1, {Status::Ok}}}};
  return machine.lastApplied() == 9U && machine.values().size() == 3 && has("x", "12") &&
         has("a key", std::string_view("\0\xff", 2)) && has("empty", "") &&
         machine.sessions().limits().sessions == 5 &&
         machine.sessions().limits().outstanding == 7 && machine.sessions().all().size() == 2 &&
         keeps(1, first) && keeps(2, second);
}

// log.bin, a file of examples/file.h. Its records are a snapshot, entries, a truncation and a vote.
inline raft::Persistent disk() {
  const raft::Entries kept{entries()[0], entries()[1], entries()[2], {301, "put y 2"}};
  return {.currentTerm = 302,
          .votedFor = 2,
          .log = raft::Log(70'000, 298, kept),
          .snapshot = snapshot()};
}

}  // namespace released
