// All replicated state of a cluster: the user's machine, the sessions, the clients, the time and
// the members.
#pragma once
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "machine/client_table.h"
#include "machine/entry.h"
#include "machine/machine.h"
#include "raft/one_of.h"

namespace raft::machine {

// Returns the member with that id, or null.
const MemberRecord* find(const std::vector<MemberRecord>& members, ServerId id);
MemberRecord* find(std::vector<MemberRecord>& members, ServerId id);

// The first bytes of a command in quotes, safe for a terminal or a log.
std::string quote(std::string_view command);

// The place in Payload of what the command of an entry holds. It reads only the first bytes.
std::optional<std::uint64_t> payloadKindOf(std::string_view stamped);
template <class Kind>
bool holds(std::string_view stamped) {
  return payloadKindOf(stamped) == placeOf<Kind, Payload>;
}

// Runs `work`. Returns the text of its MachineException, or an empty one.
std::string failureOf(const std::function<void()>& work);
// The same for a BrokenContract, and for a MayBeStub. Any other exception passes.
std::string breachOf(const std::function<void()>& work);
std::string stubOf(const std::function<void()>& work);

// The state depends on the entries alone, and any bytes are a safe entry. An exception from the
// machine becomes a MachineException.
class ReplicatedState {
 public:
  // Identifies a CommandBatch. A member's session is the id of its last applied batch.
  struct BatchId {
    ServerId origin = 0;
    std::uint64_t incarnation = 0;
    std::uint64_t sequence = 0;
  };
  enum class Effect : std::uint8_t {
    None,
    Unreadable,  // only a later program can apply it, so no entry may follow
    Commands,
    Members,
    Compare,
    Raised,
    TimeSet,
  };
  struct Applied {
    Effect effect = Effect::None;
    BatchId batch = {};  // set for Commands
    // With Unreadable: the version to which the entry raises, or 0 for an entry of an unknown kind.
    MachineVersion needs = 0;
    std::uint64_t requestId = 0;                      // set for TimeSet
    std::vector<ClientTable::Verdict> verdicts = {};  // for a ClientBatch, one for each command
  };

  explicit ReplicatedState(Machine& machine) : machine_(&machine) {}

  // Applies the command of an entry. With Effect::Commands, `replies` has one for each.
  Applied apply(Index index, std::string_view stamped, std::vector<std::string>& replies);

  // Makes this the only member, for a recovered cluster. Only a snapshot carries this change.
  void keepOnly(const MemberRecord& member);

  void save(SnapshotSink& sink) const;
  // These have the contracts of those of a Machine. If load() refuses a snapshot
  // for its version, version() is that version.
  Machine::Frozen freeze();
  bool load(SnapshotSource& source);
  void tryLoad(std::string_view saved) const;

  // For a machine that keepsState().
  Mark storedMark() const;
  bool hasData() const;
  void commit(const Mark& mark);
  // The machine has the entries up to this one, so apply() does not give them to it.
  void skipUpTo(Index index) { skipped_ = index; }
  // Like load(), but leaves the machine's state as it is.
  bool loadHeader(SnapshotSource& source);
  // Requires that `mark` is that of the last commit.
  void sync(const Mark& mark);
  // Gives a snapshot that relies on the machine's synced store for all but the header.
  void saveBareHeader(SnapshotSink& sink) const;
  // Whether a snapshot that begins with these bytes is of that kind. load() refuses it.
  static bool beginsBareHeader(std::string_view bytes);
  bool hasReadBareHeader = false;  // in the last load() or loadHeader()

  const Machine& machine() const { return *machine_; }
  const std::vector<MemberRecord>& members() const { return state_.members; }
  // Those of the members that are standbys, and not removed.
  const ServerSet& standbys() const { return standbys_; }
  const ClientTable& clients() const { return clients_; }
  void restoreReply(ClientTable::Row row) { clients_.restoreReply(std::move(row)); }
  BatchId lastBatchOf(ServerId origin) const;
  Duration time() const { return Duration(static_cast<Duration::rep>(state_.time)); }
  MachineVersion version() const { return machine_->version; }
  // Nothing if the machine has no digest().
  std::optional<std::uint64_t> digest() const;

 private:
  struct State {  // a stored format
    std::uint64_t time = 0;
    ServerId lastId = 0;  // the id that was assigned last
    std::vector<MemberRecord> members = {};
    std::vector<BatchId> sessions = {};
  };

  void applyCommands(Index index, std::uint64_t seed, const CommandBatch& batch,
                     std::vector<std::string>& replies);
  Applied applyOnce(Index index, std::uint64_t seed, const ClientBatch& requests,
                    std::vector<std::string>& replies);
  std::string applyCommand(const Context& context, std::string_view command);
  Applied raise(const RaiseVersion& raise);
  Applied setTime(Index index, const SetTime& set);
  Applied advanceTime(Index index, const AdvanceTime& advance);
  bool acceptIfNext(const CommandBatch& batch);
  void change(const Bootstrap&);
  void change(const UpdateMember&);
  // Returns the new member's id, unless it adds none.
  std::optional<ServerId> change(const AddMember&);
  void change(const AddStandby&);
  void change(const PromoteStandby&);
  void change(const BeginRemoval&);
  void change(const FinishRemoval&);
  std::string header() const;

  Machine* machine_;
  State state_ = {};
  ServerSet standbys_ = {};
  ClientTable clients_ = {};
  Index skipped_ = 0;
};

}  // namespace raft::machine
