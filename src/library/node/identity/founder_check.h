// Compares the stores that members began with.
//
// A class without hasData() may save equal stores as different bytes, so founders that differ only
// raise an alarm. With hasData(), a new member's data may be a seed that all members have. Such a
// member stops before it takes an entry or a snapshot from one that began otherwise.
#pragma once
#include <cstdint>
#include <format>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "node/alarms.h"
#include "node/links/links.h"
#include "node/state/store_files.h"

namespace raft::node {

class FounderCheck {
 public:
  FounderCheck(const Directory& directory, const machine::Machine& machine, const Roster& roster,
               Links& links, Alarms& alarms)
      : folder_(directory.folder()),
        roster_(roster),
        links_(links),
        alarms_(alarms),
        own_(machine.keepsState() ? firstStoreIn(directory) : std::nullopt),
        isSeeded_(machine.keepsState() && directory.has(FileKind::StoreSeeded)) {}

  // Tells each new connection. Call it before any RPC is sent.
  void tick() {
    if (!own_ || (roster_.founders == 0 && !isSeeded_ && own_ != hashOfNoData)) return;
    for (const ServerId peer : links_.connected()) {
      const LinkId link = links_.to(peer);
      if (std::exchange(told_[peer], link) != link) links_.send(link, FirstStore{*own_, isSeeded_});
    }
  }
  void receive(ServerId peer, const FirstStore& store) {
    heard_[peer] = store;
    if (store.isSeed || store.hash == hashOfNoData || own_ == hashOfNoData) return;
    if (!own_ || roster_.founders == 0 || *own_ == store.hash) return;
    alarms_.set(
        Error::Code::StateNotFresh,
        std::format("This founder and member {} began with different stores, so their data may "
                    "differ. Each has kept its own as a backup, store-copy-*, unless it was empty. "
                    "Restore the right one. If the data is equal, delete {}, and restart.",
                    peer, folder_.pathOf("store-first-*")));
  }
  // The next two are for a member with an empty log.
  // Why it must stop and not take this RPC. Empty if it may go on.
  std::string objectionTo(const Envelope& envelope) const {
    const auto heard = heard_.find(envelope.from);
    if (!isSeeded_ || heard == heard_.end() || own_ == heard->second.hash) return {};
    return std::format(
        "{}: the state machine's store has data of its own, and member {} began with a different "
        "store. Give all new members equal stores, or move this one away. Its data is untouched.",
        folder_.pathOf(""), envelope.from);
  }
  // Whether it must drop these entries, because they may be meant for another store. It then asks
  // for a snapshot, which fits any store.
  bool asksForSnapshot(LinkId link, const Envelope& envelope) {
    const auto heard = heard_.find(envelope.from);
    const bool mayDiffer =
        heard == heard_.end() ? isSeeded_ : heard->second.isSeed && own_ != heard->second.hash;
    if (!mayDiffer || !beginsLog(envelope)) return false;
    links_.send(link, FirstStore{own_.value_or(hashOfNoData), isSeeded_, true});
    return true;
  }

 private:
  static bool beginsLog(const Envelope& envelope) {
    const auto* append = std::get_if<AppendEntries::Request>(&envelope.message);
    return append != nullptr && append->prevLogIndex == Index{0};
  }

  wal::Folder& folder_;
  const Roster& roster_;
  Links& links_;
  Alarms& alarms_;
  std::optional<std::uint64_t> own_;
  bool isSeeded_;
  std::map<ServerId, FirstStore> heard_ = {};
  std::map<ServerId, LinkId> told_ = {};
};

}  // namespace raft::node
