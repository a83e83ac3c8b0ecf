#include "node/members/admission.h"

#include <algorithm>
#include <array>
#include <format>
#include <string_view>

#include "machine/replicated.h"

namespace raft::node {

namespace {

bool isNew(const MemberRecord& member) { return member.id == ServerId{0}; }

// The first member that the two sides know with different identities. Null if there is none.
const MemberRecord* disputedMember(const Roster& roster, const Hello& hello, bool isOwn) {
  const auto isDisputed = [&](const MemberRecord& advertised) {
    if ((advertised.id == roster.self.id) != isOwn) return false;
    const MemberRecord* known = machine::find(roster.members, advertised.id);
    if (!known || isRemoved(*known) || !hasOtherIdentity(*known, advertised)) return false;
    return !isRemoved(advertised) || (isOwn && roster.founders != 0);
  };
  const auto found = std::ranges::find_if(hello.members, isDisputed);
  return found == hello.members.end() ? nullptr : &*found;
}

// The conditions of the table.

bool isOfOther(const Visit& it) { return isOfOtherCluster(it.roster, it.hello); }
bool isOfOtherThanRecovered(const Visit& it) {
  return isOfOther(it) && isRecoveredCluster(it.roster.cluster);
}
bool isOfRecovered(const Visit& it) {
  return isOfOther(it) && isRecoveredCluster(it.hello.cluster);
}

bool lacksProof(const Visit& it) { return it.needsProof && it.proof != Proof::Given && !it.isPeer; }
// A new member has nothing to lose, and its operator has named the addresses that it dials.
bool isUnprovedStranger(const Visit& it) {
  const bool asksToJoin = !it.dialledAddress.empty() && isNew(it.roster.self);
  return lacksProof(it) && !isBare(it.hello) && !asksToJoin &&
         !isPresentMember(it.roster, it.hello.from);
}
bool isUnprovedProbe(const Visit& it) {
  return isUnprovedStranger(it) && it.hello.from.identity == 0;
}

bool isClaim(const Visit& it) { return !it.isPeer && claimsToBeMember(it.roster, it.hello); }
bool hasMoved(const Visit& it) {
  return isClaim(it) &&
         machine::find(it.roster.members, it.hello.from.id)->address != it.hello.from.address;
}
bool hasRival(const Visit& it) { return isClaim(it) && it.hasAnsweringRival; }
bool hasMovedTooSoon(const Visit& it) { return hasMoved(it) && it.mayStillAnswer; }
// A peer that lists the copy's address dials it, and so meets both.
bool mayPeerMissCopy(const Visit& it) {
  if (it.ownCopyAddress.empty() || !it.hasSelfMoved || !hasMoved(it)) return false;
  const MemberRecord* listed = machine::find(it.hello.members, it.roster.self.id);
  return listed == nullptr || listed->address != it.ownCopyAddress;
}
bool hasMovedUnproved(const Visit& it) { return hasMoved(it) && lacksProof(it); }
bool isUnprovedAndUndialled(const Visit& it) {
  return isClaim(it) && !hasMoved(it) && lacksProof(it) &&
         it.dialledAddress != it.hello.from.address && !it.isAnswering;
}
bool asksMovedSelfForNoProof(const Visit& it) {
  return isClaim(it) && it.hasSelfMoved && it.needsProof && it.proof == Proof::None;
}

bool isTooOld(const Visit& it) { return it.hello.version < oldestProtocolVersion; }
bool isTooNew(const Visit& it) { return it.hello.oldestVersion > protocolVersion; }
bool computesOtherwise(const Visit& it) { return it.hasOtherFingerprint; }
bool isAnonymous(const Visit& it) { return it.hello.from.identity == 0; }
bool isMalformed(const Visit& it) {
  const Hello& hello = it.hello;
  const auto isMember = [](const MemberRecord& each) {
    return ServerSet::canHold(each.id) && isPrintableAddress(each.address);
  };
  const bool isSender = isNew(hello.from) ? isPrintableAddress(hello.from.address)
                                          : isMember(hello.from) && hello.cluster != 0;
  return !isAnonymous(it) && !(isSender && std::ranges::all_of(hello.members, isMember));
}
// Two copies of an empty directory may talk, so that the bootstrap can name the one to wipe.
bool isSelf(const Visit& it) {
  return it.hello.from.identity == it.roster.self.identity &&
         !(isNew(it.hello.from) && isNew(it.roster.self));
}

bool isLaterSelf(const Visit& it) { return isSelf(it) && isNew(it.roster.self); }

bool disputesSelf(const Visit& it) { return disputesOwnId(it.roster, it.hello); }
bool areBothNew(const Visit& it) { return isNew(it.hello.from) && isNew(it.roster.self); }
bool isSenderNew(const Visit& it) { return isNew(it.hello.from); }
bool isUninvited(const Visit& it) { return isNew(it.roster.self) && !it.isInvited; }
bool isSelfNotListed(const Visit& it) {
  return isNew(it.roster.self) && !listsAsAdmitted(it.roster, it.hello);
}
bool hasOwnId(const Visit& it) { return it.hello.from.id == it.roster.self.id; }
bool isSenderRemoved(const Roster& roster, const Hello& hello) {
  const MemberRecord* known = machine::find(roster.members, hello.from.id);
  return known && isRemoved(*known) && !(hasOtherIdentity(*known, hello.from) && reusesIds(roster));
}
bool wasRemoved(const Visit& it) { return isSenderRemoved(it.roster, it.hello); }
bool disputesOther(const Visit& it) {
  return disputedMember(it.roster, it.hello, false) != nullptr;
}

struct Rule {
  bool (*applies)(const Visit&);
  Admission::Kind kind;
  std::string_view why = {};  // `#` stands for the disputed member
};

constexpr std::string_view wrongPassword =
    "it has not proved this member's password. Give all members the same one, and the same admin "
    "password if any has one";

using enum Admission::Kind;

// The first rule that applies decides. Without one, the sender is a peer.
constexpr auto rules = std::to_array<Rule>({
    // Clusters never merge.
    {isOfOtherThanRecovered, Refused,
     "it belongs to another cluster. This one comes from a recovery or a backup, and takes only "
     "members that join it with an empty directory"},
    {isOfRecovered, Refused,
     "it belongs to another cluster, which comes from a recovery or a backup. To become its "
     "member, join it with an empty directory"},
    {isOfOther, Refused,
     "it belongs to another cluster. All initial members need the same list of addresses"},

    // They must understand each other.
    {isTooOld, Refused,
     "its release is older than 0.17.0, and cannot run beside this one. Upgrade all members to "
     "0.17.0 first, or stop all members once and start them with this release"},
    {isTooNew, Refused,
     "its release is too new to run beside this one. Upgrade one release at a time, or stop all "
     "members once and start them with that release"},

    // A stranger must prove the password. A present member need not, so members stay connected
    // while their passwords differ. Handshake::proof() says when a certificate will do.
    {isUnprovedProbe, WrongPassword},
    {isUnprovedStranger, WrongPassword, wrongPassword},

    // Both must apply each entry alike.
    {computesOtherwise, Refused,
     "it computes different results from this member, so their data would diverge. Replace one of "
     "them, so that all members have the same kind of processor and system"},

    // A known identity may be a copy. The process that answers comes first, and the known address
    // gets time to answer. Anybody can name that address, so without the password only a dial shows
    // who is there. A cluster without a password asks for none, so a copy with one must refuse it.
    {hasRival, Deferred},
    {hasMovedTooSoon, Deferred},
    {isUnprovedAndUndialled, Deferred,
     "its password differs, so it must first answer at that address"},
    {hasMovedUnproved, WrongPassword, wrongPassword},
    {asksMovedSelfForNoProof, WrongPassword, wrongPassword},

    // A peer stops one of two copies, if it meets both. After they all have moved, each copy may
    // find a peer of its own, and vote for another leader.
    {mayPeerMissCopy, Deferred, "both have moved, and a second process of this member is running"},

    {isMalformed, Refused, "its greeting is malformed"},
    {isLaterSelf, Replaced, "it runs from a later copy of this member's data directory"},
    {isSelf, Refused},

    // A member that has lost its folder has forgotten its votes and entries, so it must not keep
    // its id (thesis §3.8). A probe tells it that, too.
    {disputesSelf, Replaced, "it knows member # with another data directory"},
    {isAnonymous, Refused},

    // An empty member joins only a cluster that it has found through its own list. A cluster admits
    // it only while no other one answers (Contacts::mayAdmit()).
    {areBothNew, Waiting},
    {isSenderNew, Newcomer},
    {isUninvited, Deferred},
    {isSelfNotListed, Waiting},

    // Members that know different identities for one id may have incompatible logs.
    {hasOwnId, Refused, "it has the same ID as this member"},
    {wasRemoved, Refused},
    {disputesOther, Refused, "member # has had another data directory. Remove that member"},
});

}  // namespace

Admission admit(const Visit& visit) {
  const auto* rule = std::ranges::find_if(rules, [&](const Rule& it) { return it.applies(visit); });
  if (rule == rules.end()) return {Peer};
  std::string why(rule->why);
  if (const std::size_t at = why.find('#'); at != std::string::npos)
    why.replace(
        at, 1,
        std::format("{}", disputedMember(visit.roster, visit.hello, rule->kind == Replaced)->id));
  return {rule->kind, why};
}

bool claimsToBeMember(const Roster& roster, const Hello& hello) {
  return hello.cluster == roster.cluster && hello.from.id != roster.self.id &&
         isPresentMember(roster, hello.from) && isPrintableAddress(hello.from.address);
}

bool disputesOwnId(const Roster& roster, const Hello& hello) {
  return hello.cluster == roster.cluster && !isNew(hello.from) && hello.from.id != roster.self.id &&
         !isSenderRemoved(roster, hello) && disputedMember(roster, hello, true) != nullptr;
}

}  // namespace raft::node
