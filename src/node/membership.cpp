#include "node/membership.h"

#include <algorithm>
#include <utility>

#include "machine/replicated.h"
#include "raft/quorum.h"

namespace raft::node {

namespace {

using State = Member::State;

// The member at that address, or null.
const Member* memberAt(const std::vector<Member>& members, const std::string& address) {
  const auto found = std::ranges::find_if(members, [&](const Member& each) {
    return each.address == address && each.state != State::Removed;
  });
  return found == members.end() ? nullptr : &*found;
}

ServerSet inReach(const View& view) { return view.links.answering() | ServerSet{view.server.id}; }

// Whether a leader may change the configuration, and its table is at least as new as that.
bool isSettled(const View& view) {
  const Leader* leader = view.server.as<Leader>();
  const Index configured = std::max(view.server.configurationIndex, view.server.log.baseIndex());
  return leader && !leader->beyond.changing && !leader->beyond.transfer &&
         view.lastApplied >= configured;
}

// A learner needs no more snapshots, so the server can judge how close it is (thesis §4.2.1).
bool isNear(const Server& server, ServerId learner) {
  const Progress& progress = server.as<Leader>()->of(learner);
  return progress.matchIndex >= server.configurationIndex && progress.matchIndex != Index{0} &&
         !server.needsSnapshot(progress);
}

// Why the cluster would stop without that member. Empty if it would not.
std::string whyNeeded(const View& view, ServerId id) {
  const ServerSet left = view.server.configuration.allVoters() - ServerSet{id};
  if (left.empty()) return words("Member ", id, " is the only voter.");
  const std::uint32_t reached = (left & inReach(view)).size();
  if (reached >= majority(left.size())) return {};
  return words("Without member ", id, ", this member would reach ", reached, " of ", left.size(),
               " voters, and a majority is ", majority(left.size()), ".");
}

}  // namespace

std::optional<machine::Request> nextRegistration(const View& view) {
  const Member& self = view.roster.self;
  if (view.table.empty()) {
    if (view.roster.founders == 0) return std::nullopt;
    return machine::Found{view.roster.members};
  }
  const Member* listed = machine::find(view.table, self.id);
  const bool isOwn = listed && (listed->identity == 0 || listed->identity == self.identity);
  if (isOwn && (listed->identity == 0 || listed->address != self.address)) {
    return machine::Register{self};
  }
  for (const Member& newcomer : view.links.newcomers()) {
    const auto known = std::ranges::find(view.table, newcomer.identity, &Member::identity);
    if (known != view.table.end() || memberAt(view.table, newcomer.address)) continue;
    return machine::Admit{newcomer.identity, newcomer.address};
  }
  return std::nullopt;
}

std::optional<ChangeConfiguration> nextChange(const View& view) {
  if (!isSettled(view)) return std::nullopt;
  const Configuration& configuration = view.server.configuration;
  for (const Member& member : view.table) {
    const ServerSet one = {member.id};
    if (member.state != State::Present) {
      const bool mayLeave = configuration.contains(member.id) && whyNeeded(view, member.id).empty();
      if (mayLeave) return ChangeConfiguration{.removed = one};
    } else if (!configuration.contains(member.id)) {
      return ChangeConfiguration{.learners = one};
    } else if (!configuration.isVoter(member.id) && view.links.to(member.id) != 0 &&
               isNear(view.server, member.id)) {
      return ChangeConfiguration{.voters = one};
    }
  }
  return std::nullopt;
}

std::optional<machine::Forget> nextToForget(const View& view) {
  if (!isSettled(view)) return std::nullopt;
  for (const Member& member : view.table) {
    const bool hasLeft = !view.server.configuration.contains(member.id);
    if (member.state == State::Leaving && hasLeft) return machine::Forget{member.id};
  }
  return std::nullopt;
}

std::optional<ServerId> bestSuccessor(const Server& server, const Links& links) {
  const Leader& leader = *server.as<Leader>();
  const auto merit = [&](ServerId id) {
    return std::pair(leader.of(id).matchIndex.value, leader.of(id).beyond.heardAt);
  };
  std::optional<ServerId> best;
  for (const ServerId id : server.configuration.allVoters() & links.connected()) {
    if (!best || merit(id) > merit(*best)) best = id;
  }
  return best;
}

void Wishes::add(std::string address, Time deadline, Callback<ServerId> done) {
  wishes_.push_back({Kind::Add, std::move(address), 0, deadline, std::move(done)});
}

void Wishes::remove(ServerId id, Time deadline, Callback<ServerId> done) {
  wishes_.push_back({Kind::Remove, {}, id, deadline, std::move(done)});
}

void Wishes::transfer(ServerId to, Time deadline, Callback<ServerId> done) {
  wishes_.push_back({Kind::Transfer, {}, to, deadline, std::move(done)});
}

std::vector<std::string> Wishes::invited() const {
  std::vector<std::string> addresses;
  for (const Wish& wish : wishes_) {
    if (wish.kind == Kind::Add) addresses.push_back(wish.address);
  }
  return addresses;
}

// The connection is all that it takes: nextRegistration() admits each newcomer.
Wishes::Ending Wishes::pursueAdd(Wish& wish, const View& view) {
  const Member* member = memberAt(view.roster.members, wish.address);
  const std::vector<Member> newcomers = view.links.newcomers();
  const Member* newcomer = memberAt(newcomers, wish.address);
  if (member && newcomer && member->identity != newcomer->identity && !wish.isBegun) {
    return notDone(Error::Code::ChangeRefused, words("Member ", member->id, " has the address ",
                                                     wish.address, ". Remove it first."));
  }
  wish.isBegun |= member || newcomer;
  if (!member || view.links.to(member->id) == 0) {
    if (!member || member->id != view.server.id) return std::nullopt;
  }
  const bool isCommitted = view.server.configurationIndex <= view.server.commitIndex;
  if (isCommitted && view.server.configuration.isVoter(member->id)) return member->id;
  return std::nullopt;
}

Wishes::Ending Wishes::pursueRemove(Wish& wish, const View& view, const Actions* actions) {
  const Member* member = machine::find(view.roster.members, wish.id);
  if (!member) {
    return notDone(Error::Code::NoSuchMember, words("This member knows no member ", wish.id, "."));
  }
  if (member->state == State::Removed) return wish.id;
  wish.isBegun |= member->state == State::Leaving;
  if (member->state == State::Leaving || !actions) return std::nullopt;
  // Without a leader, this member may just have started, and not have met the others yet.
  if (!wish.isBegun && view.server.leader()) {
    if (std::string why = whyNeeded(view, wish.id); !why.empty()) {
      return notDone(Error::Code::ChangeRefused, std::move(why));
    }
  }
  wish.isBegun |= actions->submit(machine::Dismiss{wish.id});
  return std::nullopt;
}

Wishes::Ending Wishes::pursueTransfer(Wish& wish, const View& view, const Actions* actions) {
  const std::optional<ServerId> leader = view.server.leader();
  if (!leader) return std::nullopt;
  if (wish.firstLeader == ServerId{0}) wish.firstLeader = *leader;
  const bool isToAny = wish.id == ServerId{0};
  if (isToAny ? *leader != wish.firstLeader : *leader == wish.id) return *leader;
  const ServerSet others = view.server.configuration.allVoters() - ServerSet{*leader};
  if (!wish.isBegun && isToAny && others.empty()) {
    return notDone(Error::Code::ChangeRefused, "The leader is the only voter.");
  }
  if (!wish.isBegun && !isToAny && !others.contains(wish.id)) {
    return notDone(Error::Code::ChangeRefused, words("Member ", wish.id, " is no voter."));
  }
  // This member may just have started, so it waits for them until the deadline.
  wish.isUnanswered = ((isToAny ? others : ServerSet{wish.id}) & inReach(view)).empty();
  if (!wish.isBegun && wish.isUnanswered) return std::nullopt;
  if (actions) wish.isBegun |= actions->handOver(wish.id);
  return std::nullopt;
}

void Wishes::pursue(const View& view, const Actions* actions) {
  endIf([&](Wish& wish) {
    if (wish.kind == Kind::Add) return pursueAdd(wish, view);
    return wish.kind == Kind::Remove ? pursueRemove(wish, view, actions)
                                     : pursueTransfer(wish, view, actions);
  });
}

void Wishes::expire(Time now, const Reason& why, const OptionNames& names) {
  endIf([&](const Wish& wish) -> Ending {
    if (wish.deadline > now) return std::nullopt;
    if (wish.isBegun) {
      return unknown(Error::Code::ChangeInProgress,
                     "The change has begun, and may still complete. " + why.text);
    }
    if (wish.isUnanswered) {
      return notDone(Error::Code::Unreachable,
                     "Nothing has changed: the voter to lead does not answer.");
    }
    if (wish.kind != Kind::Add) return notDone(why.code, "Nothing has changed. " + why.text);
    return notDone(Error::Code::Unreachable, words("No new member has answered at ", wish.address,
                                                   ". It must run with an empty folder, and ",
                                                   names.waitForAdd, ". ", why.text));
  });
}

// A callback may add a wish, so the callbacks come last.
void Wishes::endIf(const std::function<Ending(Wish&)>& ending) {
  std::vector<std::pair<Callback<ServerId>, Result<ServerId>>> ended;
  for (Wish& wish : wishes_) {
    Ending end = ending(wish);
    if (end) ended.emplace_back(std::exchange(wish.done, nullptr), std::move(*end));
  }
  std::erase_if(wishes_, [](const Wish& wish) { return !wish.done; });
  for (auto& [done, result] : ended) done(std::move(result));
}

Time Wishes::nextDeadline() const {
  Time next = Time::max();
  for (const Wish& wish : wishes_) next = std::min(next, wish.deadline);
  return next;
}

}  // namespace raft::node
