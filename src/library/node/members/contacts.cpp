#include "node/members/contacts.h"

#include <algorithm>
#include <format>
#include <ranges>

#include "machine/replicated.h"
#include "node/words.h"

namespace raft::node {

std::set<std::string> contactsOf(const Settings& settings) {
  std::set<std::string> addresses;
  for (const auto* list : {&settings.bootstrap, &settings.cluster, &settings.join})
    addresses.insert(list->begin(), list->end());
  addresses.erase(settings.address);
  return addresses;
}

Contacts::Contacts(const Settings& settings, const Roster& roster, const Succession& succession)
    : settings_(settings),
      roster_(roster),
      succession_(succession),
      addresses_(contactsOf(settings)),
      untried_(addresses_) {}

void Contacts::onMemberAt(const std::string& address, const Hello& hello) {
  if (addresses_.contains(address)) found_[address] = hello;
  // An empty member that has given up the cluster that it first asked may now join this one.
  // The clusters that it has met may be gone, too; the next answers tell.
  if (roster_.cluster == 0) ofOtherClusters_.clear();
}

// A new founder at the address of an old one has the same cluster ID, but another identity. That
// holds also after it has stopped as removed. The ID of another removed member may be reused.
bool Contacts::invites(const Hello& hello) const {
  if (settings_.bootstrap.empty() && settings_.cluster.empty() && settings_.join.empty())
    return true;
  return std::ranges::any_of(found_ | std::views::values, [&](const Hello& listed) {
    const auto isDisputed = [&](const MemberRecord& member) {
      const MemberRecord* known = machine::find(hello.members, member.id);
      const bool mayBeReused = isRemoved(member) && member.id != listed.from.id;
      return known && !mayBeReused && hasOtherIdentity(*known, member);
    };
    return listed.cluster == hello.cluster && std::ranges::none_of(listed.members, isDisputed);
  });
}

void Contacts::onAnswer(const std::string& address, bool isOtherCluster) {
  untried_.erase(address);
  if (isOtherCluster && addresses_.contains(address)) {
    ofOtherClusters_.insert(address);
  } else {
    ofOtherClusters_.erase(address);
  }
}

bool Contacts::yieldsToOthers() const {
  return hasAlwaysBeenAlone(roster_) || (succession_.isCopy() && roster_.members.size() == 1);
}

// A member that is alone does not serve again because of a silence, which may be a partition.
void Contacts::onNoAnswer(const std::string& address) {
  untried_.erase(address);
  if (!yieldsToOthers() && !mustNotServe()) ofOtherClusters_.erase(address);
}

// Of two recovered members, the operator may keep one by stopping the other.
void Contacts::onRefused(const std::string& address) {
  if (!yieldsToOthers()) ofOtherClusters_.erase(address);
}

// The machine of a removed member may serve any other cluster.
bool Contacts::mayAdmit() const {
  const auto isOfRemoved = [this](const std::string& address) {
    return std::ranges::count(roster_.members, address, &MemberRecord::address) != 0 &&
           memberAt(roster_.members, address) == nullptr;
  };
  return std::ranges::all_of(ofOtherClusters_, isOfRemoved) && !mustNotServe();
}

// A recovered member serves beside its old cluster, unless it spares that, but not beside another
// recovered one.
bool Contacts::mustNotServe() const {
  if (hasAlwaysBeenAlone(roster_)) return hasMetOtherCluster();
  const auto isRival = [this](const auto& each) {
    const std::uint64_t cluster = each.second.cluster;
    const bool isSibling =
        isRecoveredCluster(cluster) && !isRecoveredFrom(roster_.cluster, cluster);
    return (isSibling || succession_.spares(cluster)) && ofOtherClusters_.contains(each.first);
  };
  return roster_.members.size() == 1 && (disputedBy_ || std::ranges::any_of(found_, isRival));
}

std::string Contacts::alarm() const {
  const OptionNames& names = settings_.names;
  if (disputedBy_ && mustNotServe()) {
    return std::format(
        "A peer at {} knows this address with another data directory, so this member serves no "
        "client. {}",
        *disputedBy_, howToResolveSecondFounding(names));
  }
  if (ofOtherClusters_.empty()) return {};
  const std::string& address = *ofOtherClusters_.begin();
  std::string option = names.cluster;
  if (std::ranges::count(settings_.join, address) != 0) option = names.join;
  if (std::ranges::count(settings_.bootstrap, address) != 0) option = names.bootstrap;
  const std::string found =
      std::format("{} is in this member's {}, but belongs to another cluster, with other data. ",
                  address, option);
  if (mayAdmit())
    return std::format("{}Its member was removed, so take it out of {}.", found, option);
  if (!mustNotServe()) {
    return std::format(
        "{}No new member is admitted meanwhile. Stop the members of the wrong cluster, and let "
        "them join empty. Or correct {}.",
        found, option);
  }
  if (succession_.isCopy()) {
    return std::format(
        "{}This member began while its old cluster had a quorum, so it serves no client. For a "
        "drill, start it without that cluster's addresses. To replace that cluster, stop all "
        "members, and repeat the recovery or restore with the same options.",
        found);
  }
  const bool isRecovered = isRecoveredCluster(roster_.cluster);
  return std::format(
      "{}This member has {}, so it serves no client, and admits no member. Back up what you need. "
      "Then keep one member's directory, and start all others with empty directories and {} or {}. "
      "Or start this one without that address.",
      found, isRecovered ? "been alone since its recovery or restore" : "always been alone",
      names.bootstrap, names.join);
}

}  // namespace raft::node
