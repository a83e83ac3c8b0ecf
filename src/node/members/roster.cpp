#include "node/members/roster.h"

#include <algorithm>
#include <iterator>

#include "machine/replicated.h"
#include "node/words.h"
#include "raft/assert.h"
#include "raft/random.h"

namespace raft::node {

namespace {

using enum Handshake::Kind;
using machine::find;

bool isRemoved(const MemberRecord& member) { return member.state == MemberRecord::State::Removed; }

bool hasOtherIdentity(const MemberRecord& one, const MemberRecord& other) {
  return one.identity != 0 && other.identity != 0 && one.identity != other.identity;
}

// Ids are reused only when all are taken. Before that, a new identity under a removed id can only
// be a founder that has lost its folder.
bool reusesIds(const Roster& roster) { return roster.members.size() == ServerSet::maxServers; }

bool isWellFormed(const Hello& hello) {
  const auto isMember = [](const MemberRecord& each) {
    return ServerSet::canHold(each.id) && isPrintableAddress(each.address);
  };
  const bool isNew = hello.from.id == ServerId{0} && isPrintableAddress(hello.from.address);
  return hello.from.identity != 0 && (isNew || (isMember(hello.from) && hello.cluster != 0)) &&
         std::ranges::all_of(hello.members, isMember);
}

// Returns why the protocol versions or the clusters do not match. Empty if they do.
std::string whyIncompatible(const Roster& roster, const Hello& hello) {
  if (hello.version < oldestProtocolVersion || hello.oldestVersion > protocolVersion) {
    return words("it speaks versions ", hello.oldestVersion, " to ", hello.version,
                 " of the protocol, and this member ", oldestProtocolVersion, " to ",
                 protocolVersion);
  }
  if (!isOfOtherCluster(roster, hello)) {
    if (hello.version >= oldestProtocolOf(roster)) return {};
    return "its release knows only version 1, and this cluster has left that. Upgrade it";
  }
  if (isRecoveredCluster(roster.cluster)) {
    return "it belongs to another cluster. This one comes from a recovery or a backup, and takes "
           "only members that join it with an empty directory";
  }
  if (isRecoveredCluster(hello.cluster)) {
    return "it belongs to another cluster, which comes from a recovery or a backup. To become its "
           "member, join it with an empty directory";
  }
  return "it belongs to another cluster. All initial members need the same list of addresses";
}

// A member that has lost its folder has forgotten its votes and entries, so it must not keep its id
// (thesis §3.8). Two members that know different identities for one id may have incompatible logs.
Handshake checkIdentities(const Roster& roster, const Hello& hello) {
  if (hello.from.id == roster.self.id) return {Refused, "it has the number of this member"};
  const MemberRecord* sender = find(roster.members, hello.from.id);
  const bool isReusedId = sender && hasOtherIdentity(*sender, hello.from) && reusesIds(roster);
  if (sender && isRemoved(*sender) && !isReusedId) return {Refused};
  Handshake handshake{Peer};
  for (const MemberRecord& advertised : hello.members) {
    const MemberRecord* known = find(roster.members, advertised.id);
    if (!known || isRemoved(*known) || !hasOtherIdentity(*known, advertised)) continue;
    if (isRemoved(advertised) && (advertised.id != roster.self.id || roster.founders == 0))
      continue;
    if (advertised.id == roster.self.id) {
      return {Replaced, words("it knows member ", advertised.id, " with another data directory")};
    }
    handshake = {Refused, words("member ", advertised.id,
                                " has had another data directory. Remove that member")};
  }
  return handshake;
}

Handshake checkAnonymous(const Roster& roster, const Hello& hello) {
  if (hello.cluster != roster.cluster) return {Refused};
  const Handshake handshake = checkIdentities(roster, hello);
  return handshake.kind == Replaced ? handshake : Handshake{Refused};
}

void upsert(Roster& roster, const MemberRecord& member) {
  MemberRecord* known = find(roster.members, member.id);
  (known ? *known : roster.members.emplace_back()) = member;
  if (member.id == roster.self.id) roster.self = member;
}

// Ignores a record that would undo a removal, or replace the identity of a present member.
void mergeMember(Roster& roster, const MemberRecord& advertised) {
  const MemberRecord* known = find(roster.members, advertised.id);
  if (!known) return upsert(roster, advertised);
  if (hasOtherIdentity(*known, advertised)) {
    if (isRemoved(*known) && !isRemoved(advertised) && reusesIds(roster))
      upsert(roster, advertised);
    return;
  }
  MemberRecord merged = *known;
  merged.identity = std::max(known->identity, advertised.identity);
  merged.state = std::max(known->state, advertised.state);
  upsert(roster, merged);
}

// A cluster admits nobody at the address of a present member. It still dials that address, for
// example if it is the old cluster of a recovered member.
bool mayAdmit(const Hello& hello, const MemberRecord& newcomer) {
  return std::ranges::none_of(hello.members, [&](const MemberRecord& each) {
    return each.address == newcomer.address && !isRemoved(each);
  });
}

// The id that createCluster() gives to a cluster of the first `count` members.
std::uint64_t clusterOf(const std::vector<MemberRecord>& members, std::uint32_t count) {
  std::uint64_t hash = 0;
  for (std::uint32_t id = 1; id <= count; ++id) {
    const MemberRecord* member = find(members, id);
    hash = hashWith(hash, member != nullptr ? member->identity : 0);
  }
  return hash | 1;
}

// No entry has the first configuration, so a founder must know it. Returns 0 for a later member.
std::uint32_t countFounders(const Hello& hello, ServerId own) {
  const std::uint64_t most = std::min<std::uint64_t>(hello.members.size(), ServerSet::maxServers);
  for (std::uint32_t count = own.value; count <= most; ++count) {
    if (clusterOf(hello.members, count) == hello.cluster) return count;
  }
  return 0;
}

// Empty if the lists are valid for an empty folder.
std::string whyListsAreInvalid(const Settings& settings) {
  const OptionNames& names = settings.names;
  const bool bootstraps = !settings.bootstrap.empty();
  if (bootstraps && !(settings.cluster.empty() && settings.join.empty())) {
    return words(names.bootstrap, " takes the place of ", names.cluster, " and ", names.join,
                 ". Leave those out.");
  }
  if (!settings.cluster.empty() && !settings.join.empty()) {
    return words("A member with an empty directory takes ", names.cluster, " or ", names.join,
                 ", not both.");
  }
  std::vector<std::string> addresses = bootstraps ? settings.bootstrap : settings.cluster;
  std::ranges::sort(addresses);
  if (const auto twice = std::ranges::adjacent_find(addresses); twice != addresses.end()) {
    return words(bootstraps ? names.bootstrap : names.founders, " names ", *twice, " twice.");
  }
  if (addresses.size() <= ServerSet::maxServers) return {};
  return words("A cluster has at most ", ServerSet::maxServers, " members.");
}

// A newcomer is admitted when it finds itself in the roster of a member.
void acceptAdmission(Roster& roster, const Hello& hello) {
  const auto own = std::ranges::find(hello.members, roster.self.identity, &MemberRecord::identity);
  if (own == hello.members.end() || own->id == hello.from.id) return;
  roster.cluster = hello.cluster;
  roster.founders = countFounders(hello, own->id);
  roster.self.id = own->id;
  roster.self.state = own->state;
  roster.members = {roster.self};
}

}  // namespace

bool isPrintableAddress(std::string_view address) {
  const auto isVisible = [](char c) { return '!' <= c && c <= '~'; };
  return !address.empty() && address.size() <= maxAddressBytes &&
         std::ranges::all_of(address, isVisible);
}

std::uint64_t hashOfAddresses(std::vector<std::string> addresses) {
  std::ranges::sort(addresses);
  std::uint64_t hash = 0;
  for (const std::string& address : addresses) hash = hashWith(hash, hashOf(address)) | 1;
  return hash;
}

// Strangers learn the id, and the hash of a single identity would give that away.
void createCluster(Roster& roster, std::vector<MemberRecord> founders, std::uint64_t random) {
  RAFT_ASSERT(roster.cluster == 0 && roster.members.empty(), "only an empty member bootstraps");
  for (MemberRecord& founder : founders) {
    founder.id = ++roster.founders;
    if (founder.identity == roster.self.identity) roster.self = founder;
  }
  roster.cluster = roster.founders == 1 ? random | 1 : clusterOf(founders, roster.founders);
  roster.members = std::move(founders);
}

// All founders have the same list, so they compute the same member ids and the same cluster id.
std::expected<Roster, std::string> initialRoster(const Settings& settings, std::uint64_t identity) {
  Roster roster{.self = {.identity = identity, .address = settings.address}};
  if (std::string why = whyListsAreInvalid(settings); !why.empty()) return std::unexpected(why);
  if (settings.cluster.empty()) return roster;
  const OptionNames& names = settings.names;
  std::vector<std::string> addresses = settings.cluster;
  std::ranges::sort(addresses);
  roster.cluster = hashOfAddresses(addresses);
  for (const std::string& address : addresses) {
    roster.members.push_back({.id = ++roster.founders, .address = address});
    if (address == settings.address) roster.self.id = roster.founders;
  }
  if (roster.self.id == ServerId{0}) {
    return std::unexpected(words(names.founders, " does not name this member's ", names.ownAddress,
                                 ", ", settings.address, ". Add it, or use ", names.join,
                                 " for a new member."));
  }
  upsert(roster, MemberRecord(roster.self));
  return roster;
}

std::uint32_t oldestProtocolOf(const Roster& roster) {
  return roster.hasRaise ? versionedProtocol : oldestProtocolVersion;
}

Hello helloOf(const Roster& roster) {
  return {.oldestVersion = oldestProtocolOf(roster),
          .cluster = roster.cluster,
          .from = roster.self,
          .members = roster.members};
}

Hello anonymousHelloOf(const Roster& roster) {
  Hello hello = helloOf(roster);
  hello.from.identity = 0;
  hello.members.clear();
  return hello;
}

Hello probeOf(const Roster& roster) {
  Hello hello = anonymousHelloOf(roster);
  std::ranges::copy_if(roster.members, std::back_inserter(hello.members), isRemoved);
  return hello;
}

bool isOfOtherCluster(const Roster& roster, const Hello& hello) {
  return hello.cluster != 0 && roster.cluster != 0 && hello.cluster != roster.cluster;
}

bool isOfSecondCluster(const Roster& roster, const Hello& hello) {
  if (hello.from.id == ServerId{0}) return false;
  if (isOfOtherCluster(roster, hello)) return true;
  const bool isAnother = hello.from.address != roster.self.address;
  return isAnother && (hasAlwaysBeenAlone(roster) || hello.from.id == roster.self.id);
}

bool disputesOwnId(const Roster& roster, const Hello& hello) {
  return hello.cluster == roster.cluster && checkIdentities(roster, hello).kind == Replaced;
}

bool isFormerCluster(const Roster& roster, const Hello& hello) {
  const bool isSameBackup = backupHashOf(roster.cluster) == backupHashOf(hello.cluster);
  const auto isFormerSelf = [&](const MemberRecord& each) {
    return each.address == roster.self.address && !isRemoved(each) &&
           hasOtherIdentity(each, roster.self);
  };
  return isOfOtherCluster(roster, hello) && std::ranges::any_of(hello.members, isFormerSelf) &&
         (hasAlwaysBeenAlone(roster) || isSameBackup);
}

bool isPresentMember(const Roster& roster, const MemberRecord& member) {
  const MemberRecord* known = find(roster.members, member.id);
  return known && !isRemoved(*known) && known->identity != 0 && known->identity == member.identity;
}

bool hasAlwaysBeenAlone(const Roster& roster) {
  return roster.founders == 1 && roster.members.size() == 1;
}

bool hasYieldedId(const Roster& roster) {
  return hasAlwaysBeenAlone(roster) && isRemoved(roster.self);
}

Handshake processHello(Roster& roster, const Hello& hello) {
  if (std::string why = whyIncompatible(roster, hello); !why.empty())
    return {Refused, std::move(why)};
  if (hello.from.identity == 0) return checkAnonymous(roster, hello);
  if (!isWellFormed(hello)) return {Refused, "its greeting is malformed"};
  if (hello.from.identity == roster.self.identity) return {Refused};  // it has dialled itself
  if (hello.from.id == ServerId{0}) return {roster.self.id == ServerId{0} ? Waiting : Newcomer};
  if (roster.self.id == ServerId{0}) {
    // From now on it asks only this cluster for admission.
    if (mayAdmit(hello, roster.self)) roster.cluster = hello.cluster;
    acceptAdmission(roster, hello);
    if (roster.self.id == ServerId{0}) return {Waiting};
  }
  Handshake handshake = checkIdentities(roster, hello);
  if (handshake.kind != Peer) return handshake;
  for (const MemberRecord& advertised : hello.members) mergeMember(roster, advertised);
  mergeMember(roster, hello.from);
  MemberRecord& sender = *find(roster.members, hello.from.id);
  if (sender.identity != hello.from.identity) return {Refused, "its greeting is malformed"};
  sender.address = hello.from.address;
  return handshake;
}

// A member that replays its log sees old tables, so a member's state never moves backwards.
void mergeTable(Roster& roster, const std::vector<MemberRecord>& table,
                const ServerSet& connected) {
  for (const MemberRecord& member : table) {
    if (!ServerSet::canHold(member.id) || !isPrintableAddress(member.address)) continue;
    const MemberRecord* known = find(roster.members, member.id);
    const bool isCurrent = member.id == roster.self.id || connected.contains(member.id);
    if (known && hasOtherIdentity(*known, member)) {
      if (!isCurrent) upsert(roster, member);
      continue;
    }
    mergeMember(roster, member);
    if (!isCurrent) find(roster.members, member.id)->address = member.address;
  }
}

}  // namespace raft::node
