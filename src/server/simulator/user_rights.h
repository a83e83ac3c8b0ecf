// The rights of the user in user_workload.cpp, and the rules that take them away.
#pragma once
#include <vector>

#include "simulator/client.h"
#include "simulator/user_judge.h"

namespace raft::simulator {

namespace may {
constexpr Rights logIn = 1U << 0, useOldPassword = 1U << 1, useNewPassword = 1U << 2;
constexpr Rights append = 1U << 3, get = 1U << 4, eval = 1U << 5, pop = 1U << 6;
constexpr Rights subscribe = 1U << 7, askSession = 1U << 8, runOthers = 1U << 9;
constexpr Rights readKeys = 1U << 10, writeKeys = 1U << 11, useChannel = 1U << 12;
constexpr Rights useDatabase1 = 1U << 13, administer = 1U << 14;
constexpr Rights useKeys = readKeys | writeKeys;
constexpr Rights atFirst = ~(useNewPassword | administer);
}  // namespace may

// Rules of ACL SETUSER that take rights away, and those that undo this.
struct Revocation {
  Words rules = {};  // none: ACL DELUSER
  Words undo = {};
  Rights revokes = 0;
  Rights grants = 0;  // until the undo
  Rights keeps = 0;   // both grant these
};

inline std::vector<Revocation> allRevocations() {
  return {{.revokes = ~Rights{0}},
          {{"off"}, {"on"}, may::logIn},
          {{"resetpass", ">sesame-new"},
           {"resetpass", ">sesame-old"},
           may::useOldPassword,
           may::useNewPassword},
          {{"-append", "-get"}, {"+@string"}, may::append | may::get},
          {{"-@scripting", "-@blocking"}, {"+eval", "+@blocking"}, may::eval | may::pop},
          {{"-subscribe", "-psubscribe", "-ssubscribe", "-client|id", "-echo"},
           {"+@pubsub", "+client", "+echo"},
           may::subscribe | may::askSession},
          {{"resetkeys", "~other:*"}, {"~team:*"}, may::useKeys},
          {{"resetkeys", "%R~team:*"}, {"~team:*"}, may::writeKeys, 0, may::readKeys},
          {{"resetchannels"}, {"&team:*"}, may::useChannel},
          {{"resetdbs", "db=0"}, {"resetdbs", "db=0,1"}, may::useDatabase1}};
}

}  // namespace raft::simulator
