// Checks that each vote and acknowledgement is durable when it leaves its member. It trusts neither
// the core nor the node: it decodes the sent bytes, and reads the files as they were last synced.
#pragma once
#include <cstdint>
#include <map>
#include <string_view>
#include <utility>

#include "node/simulator/cause_judge.h"

namespace raft::node::simulator {

class PromiseChecks final : public Judge {
 public:
  PromiseChecks(Timeline& timeline, CauseJudge& causes) : timeline_(timeline), causes_(causes) {}

  void beforeStart(SimulatedMember& member) override { disks_.erase(member.number()); }
  void sent(const SimulatedMember& member, const Packet& packet) override;

 private:
  struct Synced {
    ServerId id = 0;
    Persistent state = {};
  };

  static wal::Result<Synced> readSynced(const SimulatedMember& member);
  void noteOffer(const Message& message);
  void check(const SimulatedMember& member, const Envelope& envelope);
  // What the message promises and the disk lacks. Null if there is nothing.
  const char* lackOf(const Synced& disk, const Envelope& envelope) const;

  Timeline& timeline_;
  CauseJudge& causes_;
  std::map<std::uint32_t, Synced> disks_ = {};  // by member; read again if they lack something
  std::map<std::pair<Term, Index>, Term> offered_ = {};  // the terms of each leader's entries
};

}  // namespace raft::node::simulator
