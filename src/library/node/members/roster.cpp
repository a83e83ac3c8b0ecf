#include "node/members/roster.h"

#include <algorithm>
#include <format>
#include <iterator>

#include "machine/replicated.h"
#include "raft/assert.h"
#include "raft/random.h"

namespace raft::node {

namespace {

using machine::find;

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
    return std::format("{} takes the place of {} and {}. Leave those out.", names.bootstrap,
                       names.cluster, names.join);
  }
  if (!settings.cluster.empty() && !settings.join.empty()) {
    return std::format("A member with an empty directory takes {} or {}, not both.", names.cluster,
                       names.join);
  }
  if (settings.standby && !settings.cluster.empty()) {
    return std::format("A standby cannot create a cluster. With {}, name the members in {} or {}.",
                       names.standby, names.bootstrap, names.join);
  }
  std::vector<std::string> addresses = bootstraps ? settings.bootstrap : settings.cluster;
  std::ranges::sort(addresses);
  if (const auto twice = std::ranges::adjacent_find(addresses); twice != addresses.end()) {
    return std::format("{} names {} twice.", bootstraps ? names.bootstrap : names.founders, *twice);
  }
  if (addresses.size() <= ServerSet::maxServers) return {};
  return std::format("A cluster has at most {} members.", ServerSet::maxServers);
}

// A newcomer is admitted when it finds itself in the roster of a member.
void acceptAdmission(Roster& roster, const Hello& hello) {
  const auto own = std::ranges::find(hello.members, roster.self.identity, &MemberRecord::identity);
  roster.cluster = hello.cluster;
  roster.founders = countFounders(hello, own->id);
  roster.self.id = own->id;
  roster.self.state = own->state;
  roster.members = {roster.self};
}

// This hash must never change: it is stored as a part of a cluster's id.
std::uint64_t withOrigin(std::uint64_t cluster, std::uint64_t old) {
  const std::uint64_t upper = cluster >> 32;
  return (upper << 32) | ((2 * (hashWith(old, upper) | 1)) & UINT32_MAX);
}

}  // namespace

std::uint64_t recoveredClusterOf(std::uint64_t old, std::uint64_t seed) {
  return withOrigin(Random::stream(seed, 0, 1).next(), old);
}

bool isRecoveredFrom(std::uint64_t cluster, std::uint64_t old) {
  return cluster == withOrigin(cluster, old);
}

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
    return std::unexpected(
        std::format("{} does not name this member's {}, {}. Add it, or use {} for a new member.",
                    names.founders, names.ownAddress, settings.address, names.join));
  }
  upsert(roster, MemberRecord(roster.self));
  return roster;
}

Hello helloOf(const Roster& roster) {
  return {.cluster = roster.cluster, .from = roster.self, .members = roster.members};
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

bool mayHaveReplaced(const Roster& roster, const Hello& hello) {
  return isRecoveredCluster(roster.cluster) && isOfOtherCluster(roster, hello) &&
         !isRecoveredFrom(hello.cluster, roster.cluster) &&
         memberAt(hello.members, roster.self.address) != nullptr;
}

bool isOfSecondCluster(const Roster& roster, const Hello& hello) {
  if (hello.from.id == ServerId{0}) return false;
  if (isOfOtherCluster(roster, hello)) return true;
  const bool isAnother = hello.from.address != roster.self.address;
  return isAnother && (hasAlwaysBeenAlone(roster) || hello.from.id == roster.self.id);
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

const MemberRecord* memberAt(const std::vector<MemberRecord>& members, const std::string& address) {
  const auto found = std::ranges::find_if(members, [&](const MemberRecord& each) {
    return each.address == address && !isRemoved(each);
  });
  return found == members.end() ? nullptr : &*found;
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

const MemberRecord* predecessorOf(const Roster& roster, const MemberRecord& member) {
  const MemberRecord* latest = nullptr;
  for (const MemberRecord& each : roster.members) {
    if (!isRemoved(each) || each.address != member.address || each.id >= member.id) continue;
    if (latest == nullptr || each.id > latest->id) latest = &each;
  }
  return latest;
}

bool listsAsAdmitted(const Roster& roster, const Hello& hello) {
  const auto own = std::ranges::find(hello.members, roster.self.identity, &MemberRecord::identity);
  return own != hello.members.end() && own->id != hello.from.id;
}

bool mergeHello(Roster& roster, const Hello& hello) {
  if (hello.from.id == ServerId{0}) return true;
  if (roster.self.id == ServerId{0}) {
    // From now on it asks only this cluster, unless that has a member at its address: it may be the
    // old cluster of a recovered member.
    if (!memberAt(hello.members, roster.self.address)) roster.cluster = hello.cluster;
    if (!listsAsAdmitted(roster, hello)) return true;
    acceptAdmission(roster, hello);
  }
  for (const MemberRecord& advertised : hello.members) mergeMember(roster, advertised);
  mergeMember(roster, hello.from);
  MemberRecord& sender = *find(roster.members, hello.from.id);
  if (sender.identity != hello.from.identity) return false;
  sender.address = hello.from.address;
  return true;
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
