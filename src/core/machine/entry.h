// What the entries of a runtime's log hold.
//
// These structs are a stored format (raft/wire.h): a new kind goes last, and no field changes.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "machine/request_id.h"
#include "machine/state_machine.h"
#include "raft/server_set.h"
#include "raft/types.h"

namespace raft::machine {

using raft::operator==;  // structs are equal if all their fields are

struct MemberRecord {
  enum class State : std::uint8_t {
    Present,
    Leaving,  // the leader takes it out of the configuration
    Removed,  // kept in the table, so that it learns of its removal if it returns
  };
  ServerId id = 0;
  std::uint64_t identity = 0;  // a random id of its data folder; 0: not known yet
  std::string address = {};
  State state = State::Present;
};

// Commands from one member. The member resends a batch until it has applied it (thesis §6.3).
struct CommandBatch {
  ServerId origin = 0;
  std::uint64_t incarnation = 0;  // rises with each start of that member; each is a session
  std::uint64_t sequence = 0;     // rises within a session, and is never 0
  std::uint64_t after = 0;        // the batch that must be applied first; 0: none
  std::vector<std::string_view> commands = {};
};
// The same for commands that their clients may send again, through any member.
struct ClientBatch {
  CommandBatch batch = {};
  std::vector<RequestId> ids = {};  // one for each command
};

// The following payloads are idempotent.

struct Bootstrap {  // fills the member table, if that is empty
  std::vector<MemberRecord> founders = {};
};
struct UpdateMember {  // a member records its identity, which never changes, and its address
  MemberRecord member = {};
};
struct AddMember {  // gives a new member an id
  std::uint64_t identity = 0;
  std::string address = {};
};
struct BeginRemoval {  // marks a member as Leaving
  ServerId id = 0;
};
struct FinishRemoval {  // marks it as Removed, once it has left the configuration
  ServerId id = 0;
};
struct CompareDigests {};  // the members compare their digests
// Raises the version in force, unless a member is missing from `agreed`: one may have been added
// after the leader asked.
struct RaiseVersion {
  MachineVersion version = 1;
  ServerSet agreed = {};
};
// Sets the cluster's time back from that of its own stamp.
struct SetTime {
  std::uint64_t requestId = 0;  // by which the member that has asked knows it
  std::uint64_t time = 0;       // as in a stamp
};
// Moves the cluster's time ahead from that of its own stamp, because the clocks have jumped. The
// machine learns that this time has not passed. Only a service writes it (node/service_settings.h).
struct AdvanceTime {
  std::uint64_t time = 0;  // as in a stamp
};
// As AddMember, for a member that gets no vote.
struct AddStandby {
  AddMember member = {};
};
struct PromoteStandby {  // makes it an ordinary member, which votes once it has caught up
  ServerId id = 0;
};

using Payload = std::variant<CommandBatch, Bootstrap, UpdateMember, AddMember, BeginRemoval,
                             FinishRemoval, CompareDigests, RaiseVersion, SetTime, AddStandby,
                             PromoteStandby, ClientBatch, AdvanceTime>;

// The command of a log entry: an encoded Payload, with the cluster's time and a random seed.
struct StampedPayload {
  std::uint64_t time = 0;  // in microseconds since 1970
  std::uint64_t seed = 0;
  std::string_view payload = {};
};

}  // namespace raft::machine
