// This member's identity, and the members that it knows.
//
// The replicated member table is the authority. But a starting member must find the others before
// it has applied anything. So it caches the table in its member file, and adds what it learns from
// handshakes.
#pragma once
#include <cstdint>
#include <expected>
#include <string>
#include <vector>

#include "node/settings.h"
#include "node/wire/protocol.h"
#include "raft/codec_versions.h"

namespace raft::node {

// The contents of the member file: a stored format (raft/wire.h).
struct Roster {
  std::uint64_t cluster = 0;   // 0: it has none yet
  std::uint32_t founders = 0;  // how many founded the cluster; 0 if this member was not among them
  std::uint64_t starts = 0;    // 0 before the first start; each raises it, to the time in ms
  MemberRecord self = {};
  std::vector<MemberRecord> members = {};  // includes this one, once it has an id

  // The file has these, and format 2, only if one of them differs from its default.
  bool hasRaise = false;       // set whenever `version` is above 1
  MachineVersion version = 1;  // the highest that this member has seen in force
  Index divergedAt = 0;        // where its digest differed from a majority's; 0: it does not

  // The longest promise that may still last (elections/lease.h). Unless it is 0, the format is 3.
  std::uint64_t promiseMicros = 0;
};

// Founders compute an odd cluster id from their addresses or identities. A recovery or a restore
// draws an even one, so that no list of addresses yields it.
constexpr bool isRecoveredCluster(std::uint64_t cluster) {
  return cluster != 0 && cluster % 2 == 0;
}

// The id that a recovery gives to the successor of `old`. Its upper half is random, and its lower
// half tells that origin.
std::uint64_t recoveredClusterOf(std::uint64_t old, std::uint64_t seed);
bool isRecoveredFrom(std::uint64_t cluster, std::uint64_t old);

// The upper half of a restored cluster's id is a hash of its backup.
constexpr std::uint32_t backupHashOf(std::uint64_t cluster) { return cluster >> 32; }

inline bool isRemoved(const MemberRecord& member) {
  return member.state == MemberRecord::State::Removed;
}
inline bool hasOtherIdentity(const MemberRecord& one, const MemberRecord& other) {
  return one.identity != 0 && other.identity != 0 && one.identity != other.identity;
}
// Ids are reused only when all are taken. Before that, a new identity under a removed id can only
// be a founder that has lost its folder.
inline bool reusesIds(const Roster& roster) {
  return roster.members.size() == ServerSet::maxServers;
}

// The hash is odd and independent of the order, or 0 for an empty list.
std::uint64_t hashOfAddresses(std::vector<std::string> addresses);
// Creates the cluster of these empty members, of which this is one. Each other one finds itself in
// the next Hello. `random` must tell nothing of an identity.
void createCluster(Roster& roster, std::vector<MemberRecord> founders, std::uint64_t random);
// Returns the roster for an empty folder, or what is wrong with the settings.
std::expected<Roster, std::string> initialRoster(const Settings& settings, std::uint64_t identity);
Hello helloOf(const Roster& roster);
// A Hello without an identity or members, for a peer that may be a stranger.
Hello anonymousHelloOf(const Roster& roster);
// An anonymous Hello plus the removed members, whose identities grant no access. A founder that has
// lost its folder, and was removed, learns from these that it is not alone.
Hello probeOf(const Roster& roster);
// Whether it names neither its sender nor any member, as the probe of a member without peers.
inline bool isBare(const Hello& hello) { return hello.from.identity == 0 && hello.members.empty(); }
bool isOfOtherCluster(const Roster& roster, const Hello& hello);
// Whether this member's cluster may be the successor of the sender's: it comes from a recovery or
// restore, and the sender has a member at this address.
bool mayHaveReplaced(const Roster& roster, const Hello& hello);
// Whether the sender is a member of a second cluster. Machines that were started alone with the
// same address, such as a default, have founded clusters of the same id.
bool isOfSecondCluster(const Roster& roster, const Hello& hello);
// Whether the sender's cluster has a member at this address, which has since lost its folder, and
// has founded alone or restored the same backup again.
bool isFormerCluster(const Roster& roster, const Hello& hello);
// The member at that address that is not removed, or null.
const MemberRecord* memberAt(const std::vector<MemberRecord>& members, const std::string& address);
// Whether the roster has that id with that identity, and not as removed.
bool isPresentMember(const Roster& roster, const MemberRecord& member);
// Whether it has founded its cluster alone, and has never admitted anybody. A recovery or a restore
// is no founding.
bool hasAlwaysBeenAlone(const Roster& roster);
// Whether it has always been alone, and has met members that know another folder under its id. The
// member file records that as a removal, which every release refuses to start.
bool hasYieldedId(const Roster& roster);
// The member that has had this one's address until its removal. Null if there is none.
const MemberRecord* predecessorOf(const Roster& roster, const MemberRecord& member);
// Whether the sender lists this member, which has no id yet.
bool listsAsAdmitted(const Roster& roster, const Hello& hello);
// Learns from a Hello that admission.h has accepted: the cluster to ask, this member's id, and the
// other members. Returns false if it contradicts itself.
bool mergeHello(Roster& roster, const Hello& hello);
// Merges the replicated table into the roster. Members in `connected` keep their addresses.
void mergeTable(Roster& roster, const std::vector<MemberRecord>& table, const ServerSet& connected);
// Whether an address is safe to print: short, and without control characters.
bool isPrintableAddress(std::string_view address);

}  // namespace raft::node

template <>
inline constexpr auto raft::addedIn<raft::node::Roster> = std::array{2, 2, 2, 3};
