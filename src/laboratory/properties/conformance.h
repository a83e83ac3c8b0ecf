// Conformance: each step of each server is one that Ongaro's specification allows (raft.tla).
//
// This observer runs the specification beside the cluster. It maps each step of a server to actions
// of raft.tla, performs these on its own state, and compares the results. docs/specification.md
// describes the mapping.
#pragma once
#include <cstdint>
#include <map>
#include <vector>

#include "properties/violation.h"
#include "raft/server.h"
#include "spec/raft.h"

namespace raft::properties {

// raft.tla with the actions that implementations add. Each needs the generalisation above it in
// specification.cpp, with the reason why the properties of Figure 3 still follow.
struct Specification : spec::Raft {
  using Raft::Raft;

  spec::Unmet LoseWrites(spec::Server i, spec::Term term, spec::Server vote,
                         const spec::Log& found);
  spec::Unmet RefuseVote(spec::Server i, spec::Server j, const spec::Message& m);
  spec::Unmet StepDown(spec::Server i);
  spec::Unmet ChangeVoters(spec::Server i, spec::Value v, const spec::Voters& next);

  bool operator==(const Specification&) const = default;
};

// All generalisations that the core needs beyond raft.tla.
constexpr spec::Generalisations everyGeneralisation = {.anyEntries = true,
                                                       .risingIndexes = true,
                                                       .lateCommits = true,
                                                       .lateWrites = true,
                                                       .snapshots = true,
                                                       .refusedVotes = true,
                                                       .stepDown = true,
                                                       .newVoters = true};

// Requires that no server begins the run with a snapshot, because the specification needs all
// entries. A step costs time linear in the number of servers and of entries that it sends, appends
// or deletes. Stops at the first violation.
class Conformance final : public Checker {
 public:
  // For a run with this many servers.
  explicit Conformance(std::uint32_t servers,
                       const spec::Generalisations& allowed = everyGeneralisation);

  void started(Time, const Server&, bool again) override;
  void stepped(const trace::Step&) override;
  void changed(Time, ServerId, const trace::WorldChange&) override;

  bool operator==(const Conformance&) const = default;

 private:
  // A write in progress, and the state of the disk after it.
  struct Writing {
    WriteId id;
    Specification::Stable stable;
  };

  // Each handles a received message as raft.tla does, or drops it if the server did.
  void receive(const trace::Step& step, ServerId from, const PreVote::Response& m) {
    hearTerm(step, from, m.term);
  }
  void receive(const trace::Step& step, ServerId from, const TimeoutNow::Request& m) {
    hearTerm(step, from, m.term);
  }
  void receive(const trace::Step&, ServerId from, const RequestVote::Request&);
  void receive(const trace::Step&, ServerId from, const RequestVote::Response&);
  void receive(const trace::Step&, ServerId from, const AppendEntries::Request&);
  void receive(const trace::Step& step, ServerId from, const AppendEntries::Response& m) {
    acknowledged(step, from, m.term, m.success ? m.matchIndex : Index{0});
  }
  void receive(const trace::Step&, ServerId from, const InstallSnapshot::Request&);
  void receive(const trace::Step& step, ServerId from, const InstallSnapshot::Response& m) {
    acknowledged(step, from, m.term, m.matchIndex);
  }
  void receive(const trace::Step&, ServerId, const PreVote::Request&) {}  // changes no term
  // A message to the server of this step, without the fields of its type.
  spec::Message messageFrom(ServerId from, spec::MessageType type, Term term) const {
    return {.mtype = type, .mterm = term.value, .msource = from.value, .mdest = i_};
  }
  void hearTerm(const trace::Step&, ServerId from, Term);
  void hearLeader(const trace::Step&, const spec::Message&);
  void takeEntries(spec::Message, spec::Index last, const spec::Log& entries);
  void acknowledged(const trace::Step&, ServerId from, Term, Index matchIndex);

  // Actions without a message.
  void stand(const trace::Step&);
  void lead(const trace::Step&);
  void append(const trace::Step&, const Entry&);
  void send(const trace::Step&, ServerId to, const AppendEntries::Request&, Index commitBefore);
  void send(const trace::Step&, ServerId to, const InstallSnapshot::Request&);
  void compare(const trace::Step&);
  void compareLogs(const trace::Step&);
  void noteWrite(const trace::Step&);
  void checkPromises(const trace::Step&);

  void useLatestVoters(spec::Index unchanged);
  spec::Value valueOf(const Entry&);
  // Reports that the server did `what`, which `action` of raft.tla does not allow because of
  // `unmet`.
  void report(const trace::Step&, const char* what, const char* action, spec::Unmet unmet,
              ServerId other = 0, Position entry = {});

  Specification raft_;
  std::vector<std::vector<Writing>> writing_;        // of each server
  std::vector<spec::Voters> firstVoters_;            // of each server, before any in its log
  std::map<spec::Value, spec::Voters> voters_ = {};  // in configuration entries
  spec::Server i_ = 0;                               // the server of this step
  spec::Index unchanged_ = 0;  // up to here, this step has not changed its log
};

}  // namespace raft::properties
