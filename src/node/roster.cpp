#include "node/roster.h"

#include <algorithm>

#include "machine/replicated.h"
#include "node/words.h"
#include "raft/random.h"

namespace raft::node {

namespace {

using enum Verdict::Kind;
using machine::find;

bool isRemoved(const Member& member) { return member.state == Member::State::Removed; }

bool isOtherFolder(const Member& one, const Member& other) {
  return one.identity != 0 && other.identity != 0 && one.identity != other.identity;
}

// Until all numbers are taken, none is used again. Another folder under the number of a removed
// member is then that of a founder which has lost its own.
bool reusesNumbers(const Roster& roster) { return roster.members.size() == ServerSet::maxServers; }

bool isWellFormed(const Hello& hello) {
  const auto isMember = [](const Member& each) {
    return ServerSet::canHold(each.id) && isPrintableAddress(each.address);
  };
  const bool isNew = hello.from.id == ServerId{0} && isPrintableAddress(hello.from.address);
  return hello.from.identity != 0 && (isNew || (isMember(hello.from) && hello.cluster != 0)) &&
         std::ranges::all_of(hello.members, isMember);
}

// Why the two cannot talk, whoever they are. Empty if they can.
std::string mismatch(const Roster& roster, const Hello& hello) {
  if (hello.version < oldestProtocolVersion || hello.oldestVersion > protocolVersion) {
    return words("it speaks versions ", hello.oldestVersion, " to ", hello.version,
                 " of the protocol, and this member ", oldestProtocolVersion, " to ",
                 protocolVersion);
  }
  if (hello.cluster == 0 || roster.cluster == 0 || hello.cluster == roster.cluster) return {};
  if (isRefounded(roster.cluster)) {
    return "it belongs to another cluster. This one comes from a recovery or a backup, and takes "
           "only members that join it with an empty folder";
  }
  if (isRefounded(hello.cluster)) {
    return "it belongs to another cluster, which comes from a recovery or a backup. To become its "
           "member, join it with an empty folder";
  }
  return "it belongs to another cluster. All founders need the same list of addresses";
}

// A member that has lost its folder has forgotten its votes and entries, and must not count as the
// one that it was (thesis §3.8). Two members that know different folders under one number may stand
// on different logs.
Verdict compare(const Roster& roster, const Hello& hello) {
  if (hello.from.id == roster.self.id) return {Refused, "it has the number of this member"};
  const Member* sender = find(roster.members, hello.from.id);
  const bool isSuccessor = sender && isOtherFolder(*sender, hello.from) && reusesNumbers(roster);
  if (sender && isRemoved(*sender) && !isSuccessor) return {Refused};
  for (const Member& told : hello.members) {
    const Member* known = find(roster.members, told.id);
    if (!known || isRemoved(*known) || !isOtherFolder(*known, told)) continue;
    if (isRemoved(told) && (told.id != roster.self.id || roster.founders == 0)) continue;
    if (told.id == roster.self.id) {
      return {Replaced, words("it knows member ", told.id, " with another data folder")};
    }
    return {Refused, words("member ", told.id, " has had another data folder. Remove that member")};
  }
  return {Peer};
}

void put(Roster& roster, const Member& member) {
  Member* known = find(roster.members, member.id);
  (known ? *known : roster.members.emplace_back()) = member;
  if (member.id == roster.self.id) roster.self = member;
}

// Nothing is believed that would undo a removal, or replace a folder that is still a member.
void learn(Roster& roster, const Member& told) {
  const Member* known = find(roster.members, told.id);
  if (!known) return put(roster, told);
  if (isOtherFolder(*known, told)) {
    if (isRemoved(*known) && !isRemoved(told) && reusesNumbers(roster)) put(roster, told);
    return;
  }
  Member merged = *known;
  merged.identity = std::max(known->identity, told.identity);
  merged.state = std::max(known->state, told.state);
  put(roster, merged);
}

// A cluster admits nobody at the address of one of its members. It dials that address, though, even
// if it is what a recovery has left behind.
bool mayAdmit(const Hello& hello, const Member& newcomer) {
  return std::ranges::none_of(hello.members, [&](const Member& each) {
    return each.address == newcomer.address && !isRemoved(each);
  });
}

// A newcomer is admitted when it finds itself in the roster of a member.
void lookForAdmission(Roster& roster, const Hello& hello) {
  const auto own = std::ranges::find(hello.members, roster.self.identity, &Member::identity);
  if (own == hello.members.end() || own->id == hello.from.id) return;
  roster.cluster = hello.cluster;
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

// The founders have the same list, so each finds the same numbers and the same id of the cluster.
std::expected<Roster, std::string> firstRoster(const Settings& settings, std::uint64_t identity) {
  Roster roster{.self = {.identity = identity, .address = settings.address}};
  if (settings.cluster.empty()) return roster;
  const OptionNames& names = settings.names;
  if (!settings.join.empty()) {
    return std::unexpected(words("A member with an empty folder takes ", names.cluster, " or ",
                                 names.join, ", not both."));
  }
  std::vector<std::string> addresses = settings.cluster;
  std::ranges::sort(addresses);
  if (const auto twice = std::ranges::adjacent_find(addresses); twice != addresses.end()) {
    return std::unexpected(words(names.founders, " names ", *twice, " twice."));
  }
  if (addresses.size() > ServerSet::maxServers) {
    return std::unexpected(words("A cluster has at most ", ServerSet::maxServers, " members."));
  }
  for (const std::string& address : addresses) {
    roster.cluster = hashWith(roster.cluster, hashOf(address)) | 1;
    roster.members.push_back({.id = ++roster.founders, .address = address});
    if (address == settings.address) roster.self.id = roster.founders;
  }
  if (roster.self.id == ServerId{0}) {
    return std::unexpected(words(names.founders, " does not name this member's ", names.ownAddress,
                                 ", ", settings.address, ". Add it, or use ", names.join,
                                 " for a new member."));
  }
  put(roster, Member(roster.self));
  return roster;
}

Hello helloOf(const Roster& roster) {
  return {.cluster = roster.cluster, .from = roster.self, .members = roster.members};
}

Verdict meet(Roster& roster, const Hello& hello) {
  if (std::string why = mismatch(roster, hello); !why.empty()) return {Refused, std::move(why)};
  if (!isWellFormed(hello)) return {Refused, "its greeting is malformed"};
  if (hello.from.identity == roster.self.identity) return {Refused};  // its own address
  if (hello.from.id == ServerId{0}) return {roster.self.id == ServerId{0} ? Waiting : Newcomer};
  if (roster.self.id == ServerId{0}) {
    // So that it asks only one cluster for admission.
    if (mayAdmit(hello, roster.self)) roster.cluster = hello.cluster;
    lookForAdmission(roster, hello);
    if (roster.self.id == ServerId{0}) return {Waiting};
  }
  Verdict verdict = compare(roster, hello);
  if (verdict.kind != Peer) return verdict;
  for (const Member& told : hello.members) learn(roster, told);
  learn(roster, hello.from);
  Member& sender = *find(roster.members, hello.from.id);
  if (sender.identity != hello.from.identity) return {Refused, "its greeting is malformed"};
  sender.address = hello.from.address;
  return verdict;
}

// A member that replays its log sees old tables, so a state only advances here, too.
void adopt(Roster& roster, const std::vector<Member>& table, const ServerSet& connected) {
  for (const Member& member : table) {
    if (!ServerSet::canHold(member.id) || !isPrintableAddress(member.address)) continue;
    const Member* known = find(roster.members, member.id);
    const bool isCurrent = member.id == roster.self.id || connected.contains(member.id);
    if (known && isOtherFolder(*known, member)) {
      if (!isCurrent) put(roster, member);
      continue;
    }
    learn(roster, member);
    if (!isCurrent) find(roster.members, member.id)->address = member.address;
  }
}

}  // namespace raft::node
