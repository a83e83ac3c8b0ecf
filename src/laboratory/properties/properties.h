// The properties that follow from one kind of event each: configurations overlap, state machines
// agree, requests take effect once, reads are fresh, and servers keep their invariants.
#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "properties/violation.h"
#include "raft/configuration.h"

namespace raft::properties {

// Each majority of a committed configuration and each of the next one share a server (thesis §4.1,
// §4.3). Otherwise both could elect a leader in one term, or commit different entries at one index.
class Membership final : public Checker {
 public:
  void started(Time, const Server&, bool again) override;
  void stepped(const trace::Step& step) override {
    if (!step.effects.apply.entries.empty()) applied(step.time, step.after, step.effects.apply);
  }

  bool operator==(const Membership&) const = default;

 private:
  void applied(Time, const Server&, const Apply&);

  Configuration latest_ = {};  // the latest committed one; without voters: none is known
  Index index_ = 0;            // the log is checked up to here
};

// State machines are equal on all servers, and apply each request of a session once (thesis §6.3).
// This observer uses only the facts about each applied entry: the digest of the state, the reply,
// and the session and number of the request.
class Machines final : public Checker {
 public:
  void replied(Time, ServerId, const trace::Replied&) override;

  bool operator==(const Machines&) const = default;

 private:
  // The result of an entry on the first server that applied it.
  struct Known {
    ServerId server;  // 0: no server has applied it
    Term term;
    Time since;
    std::uint64_t digest;
    Command reply;
  };
  // The entry that applied a request, and the reply.
  struct Effect {
    Position entry;
    Command reply;
  };

  void checkSame(Time, ServerId, const trace::Replied&);
  void noteFirst(Time, ServerId, const trace::Replied&);
  void differentResult(Time, ServerId, const trace::Replied&, const Known& first);
  void checkOnce(Time, ServerId, const trace::Replied&);

  std::vector<Known> first_ = {};  // [0] is that of index 1
  // The first index at which servers applied different entries. StateMachineSafety reports that,
  // and later states may differ.
  Index parted_ = UINT64_MAX;
  std::map<std::pair<std::uint64_t, std::uint64_t>, Effect> requests_ = {};  // session, sequence
};

// Reads without a log entry are fresh: a leader's answer includes all entries that any server had
// applied when the client asked (§8, thesis §6.4). Reads of a server's local state are not checked.
class FreshReads final : public Checker {
 public:
  void stepped(const trace::Step& step) override {
    const Server& server = step.after;
    if (server.lastApplied <= highest_.index) return;
    highest_ = {server.lastApplied, server.log.term(server.lastApplied), server.id, step.time};
  }
  void read(Time, const trace::ReadDeed&) override;

  bool operator==(const FreshReads&) const = default;

 private:
  // The last entry that any server has applied, and the first server that did.
  struct Applied {
    Index index = 0;
    Term term = 0;
    ServerId server = 0;
    Time since = {};
  };

  Applied highest_ = {};
  std::map<std::uint64_t, Applied> open_ = {};  // by read: what its answer must include
};

// The invariants of each server's state (raft/invariants.h).
class Invariants final : public Checker {
 public:
  void invariantBroken(Time now, const Server& server, const char* sentence) override {
    report(now, server,
           {.property = Property::Invariant,
            .sentence = "{s1} violates an invariant: " + std::string(sentence)});
  }
};

}  // namespace raft::properties
