// Who is admitted, and why: the table in admission.cpp judges each Hello.
#pragma once
#include <cstdint>
#include <string>

#include "node/members/roster.h"

namespace raft::node {

// What the other side of a connection has shown of the password.
enum class Proof : std::uint8_t {
  None,   // the peer has no password, or was not asked
  Wrong,  // the peer has a password, but has not proved this member's
  Given,
};

// All that a member knows about the sender of a Hello.
struct Visit {
  const Roster& roster;
  const Hello& hello;
  bool needsProof = false;  // this member has a password
  Proof proof = Proof::None;
  bool isPeer = false;              // an earlier Hello of this connection has made it one
  std::string dialledAddress = {};  // empty: the sender has dialled
  // This member has found the sender's cluster at an address of its own lists, or has no list.
  bool isInvited = false;
  bool hasOtherFingerprint = false;
  bool hasSelfMoved = false;        // this member, and its cluster has not confirmed that
  std::string ownCopyAddress = {};  // where another process of this member runs, if it has met one
  // These fields describe the member that the sender claims to be.
  bool hasAnsweringRival = false;  // another process of it answers
  bool isAnswering = false;        // any process of it does
  bool mayStillAnswer = false;     // the silence, or this member's uptime, is still short
};

struct Admission {
  enum class Kind : std::uint8_t {
    Peer,           // another member
    Newcomer,       // the peer asks to be admitted
    Waiting,        // this member is not admitted yet
    Deferred,       // refused, but the reason may pass
    Refused,        // the peer learns why from this member's Hello
    WrongPassword,  // the peer learns nothing else
    Replaced,       // the peer knows another data folder under this member's id
  };
  Kind kind = Kind::Refused;
  std::string why = {};  // empty if it is not worth logging
};

Admission admit(const Visit& visit);

// Whether the sender names the identity of another present member. A copy of a data directory does
// that, too.
bool claimsToBeMember(const Roster& roster, const Hello& hello);
// Whether the sender knows another folder under this member's id, in this member's cluster.
bool disputesOwnId(const Roster& roster, const Hello& hello);

}  // namespace raft::node
