// Raises an alarm if founders began with different stores, and their class has no hasData().
//
// Such a class may save equal stores as different bytes, so the founders still serve.
#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "node/alarms.h"
#include "node/links/links.h"
#include "node/state/store_files.h"
#include "node/words.h"

namespace raft::node {

class FounderCheck {
 public:
  FounderCheck(wal::Folder& folder, const machine::Machine& machine, const Roster& roster,
               Links& links, Alarms& alarms)
      : folder_(folder),
        roster_(roster),
        links_(links),
        alarms_(alarms),
        own_(machine.keepsState() ? firstStoreIn(folder) : std::nullopt) {}

  // Tells each new connection.
  void tick() {
    if (!own_ || roster_.founders == 0) return;
    for (const ServerId peer : links_.connected() & links_.speaking(firstStoreProtocol)) {
      const LinkId link = links_.to(peer);
      if (std::exchange(told_[peer], link) != link) links_.send(link, FirstStore{*own_});
    }
  }
  void receive(ServerId peer, const FirstStore& store) {
    if (!own_ || roster_.founders == 0 || *own_ == store.hash) return;
    alarms_.set(Error::Code::StateNotFresh,
                words("This founder and member ", peer, " began with different stores, so their ",
                      "data may differ. Each has kept its own as a backup, store-copy-*, unless ",
                      "it was empty. Restore the right one. If the data is equal, delete ",
                      folder_.pathOf("store-first-*"), ", and restart."));
  }

 private:
  wal::Folder& folder_;
  const Roster& roster_;
  Links& links_;
  Alarms& alarms_;
  std::optional<std::uint64_t> own_;
  std::map<ServerId, LinkId> told_ = {};
};

}  // namespace raft::node
