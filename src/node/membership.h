// Changes of members and of the leader.
//
// A change is first a wish in the replicated table, so it outlives the leader that began it. Each
// tick compares what is with what should be and asks for the next step, until it sees its effect.
// So no request needs an answer.
#pragma once
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "node/links.h"
#include "node/node.h"
#include "node/words.h"

namespace raft::node {

// What a member knows of its cluster.
struct View {
  const Roster& roster;
  const std::vector<Member>& table;  // as of lastApplied
  Index lastApplied;
  const Server& server;
  const Links& links;
};

// The entry that the table needs next on this member's account: the founders, its own address, or a
// newcomer that has connected to it.
std::optional<machine::Request> nextRegistration(const View& view);
// A leader's next steps towards the table.
std::optional<ChangeConfiguration> nextChange(const View& view);
std::optional<machine::Forget> nextToForget(const View& view);
// The voter to which a leader hands over best.
std::optional<ServerId> bestSuccessor(const Server& server, const Links& links);

// The calls add(), remove() and transfer() that wait at this member.
class Wishes {
 public:
  struct Actions {
    // Each returns false if no leader is in reach.
    std::function<bool(const machine::Request&)> submit;
    std::function<bool(ServerId to)> handOver;
  };

  void add(std::string address, Time deadline, Callback<ServerId> done);
  void remove(ServerId id, Time deadline, Callback<ServerId> done);
  void transfer(ServerId to, Time deadline, Callback<ServerId> done);

  // The addresses that add() waits for.
  std::vector<std::string> invited() const;
  // Ends those that are fulfilled or impossible. With `actions`, asks for the others again.
  void pursue(const View& view, const Actions* actions);
  void expire(Time now, const Reason& why, const OptionNames& names);
  Time nextDeadline() const;
  bool empty() const { return wishes_.empty(); }

 private:
  enum class Kind : std::uint8_t { Add, Remove, Transfer };
  struct Wish {
    Kind kind;
    std::string address;  // to add
    ServerId id;          // to remove, or to lead; 0: any other
    Time deadline;
    Callback<ServerId> done;
    bool isBegun = false;
    ServerId firstLeader = 0;
    bool isUnanswered = false;  // by those that could lead
  };
  using Ending = std::optional<Result<ServerId>>;
  static Ending pursueAdd(Wish& wish, const View& view);
  static Ending pursueRemove(Wish& wish, const View& view, const Actions* actions);
  static Ending pursueTransfer(Wish& wish, const View& view, const Actions* actions);
  void endIf(const std::function<Ending(Wish&)>& ending);

  std::vector<Wish> wishes_ = {};
};

}  // namespace raft::node
