// Judges, from the clients' history alone, whether one user got what the admin had granted.
//
// Each right is a register that the admin's changes write. A change takes effect within its call.
// One with an unknown outcome may take effect at any later time, or never.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "torment/messaging/call.h"

namespace raft::simulator {

using torment::Call;

using Rights = std::uint32_t;  // the workload gives each bit its meaning

struct UserChange {
  Call call = {};
  std::string what = {};
  Rights grants = 0;
  Rights revokes = 0;
  bool deletes = false;  // then earlier logins end for good
};

// A command that has passed or was denied, or the delivery of an element or a message.
struct UserAttempt {
  Call call = {};  // that of a delivery begins no earlier than the push or the publication
  std::string what = {};
  Rights needs = 0;
  bool isDenied = false;
  Call login = {};  // of its connection
};

// The first change is done before any attempt, and grants or revokes each right.
struct UserHistory {
  std::vector<UserChange> changes = {};
  std::vector<UserAttempt> attempts = {};
};

// Whether the attempt lacks a right in every order of the calls that their times allow.
bool mustBeDenied(const UserHistory& history, const UserAttempt& attempt);
// Whether it has all its rights in every such order.
bool mustPass(const UserHistory& history, const UserAttempt& attempt);
// Describes the first attempt with a wrong result.
std::optional<std::string> judgeUser(const UserHistory& history);

}  // namespace raft::simulator
