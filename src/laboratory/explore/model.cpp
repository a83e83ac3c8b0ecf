#include "explore/model.h"

#include <algorithm>

namespace raft::explore {
namespace {

auto hashesOf(const auto& value) {
  std::array<std::uint64_t, renamings.size()> hashes = {};
  std::ranges::transform(renamings, hashes.begin(),
                         [&](const Renaming& ids) { return fingerprintOf(renamed(value, ids)); });
  return hashes;
}

}  // namespace

Model::Model(const Bounds& bounds, properties::Judges judges, Reductions reductions)
    : bounds_(bounds), judges_(judges), reductions_(reductions), sound_(reductions) {}

State Model::initial() {
  State state{.cluster = {.history = histories_.insert({}).first}};
  for (std::uint32_t i = 0; i < clusterSize; ++i) {
    state.cluster.hosts[i] = intern(startHost(i + 1, bounds_));
  }
  return state;
}

Id Model::intern(const Host& host) {
  const auto [id, isNew] = hosts_.insert(host);
  if (isNew) hostSummaries_.push_back({hashesOf(host), stageOf(host)});
  return id;
}

Id Model::intern(const Envelope& message) {
  const auto [id, isNew] = messages_.insert(message);
  if (!isNew) return id;
  RAFT_ASSERT(ServerSet::firstServers(clusterSize).contains(message.to),
              "a server sends to servers of its cluster");
  messageSummaries_.push_back({hashesOf(message), expiryOf(message, bounds_),
                               message.from.value - 1, message.to.value - 1});
  // A state stands for its renamings, so the audit needs their messages, too.
  for (const Renaming& ids : renamings) intern(renamed(message, ids));
  return id;
}

Choice Model::choiceOf(const Transition& transition) const {
  if (transition.action != Action::Deliver) return {transition.action, transition.argument};
  return {.action = Action::Deliver, .message = messages_[transition.argument]};
}

Move Model::moveOf(const Transition& transition) const {
  Move move{server(transition.before).id, choiceOf(transition), {}};
  for (const Id message : transition.sent) move.sent.push_back(messages_[message]);
  return move;
}

Model::Transition Model::compute(Id host, Action action, Id argument) {
  Transition out{host, action, argument};
  const Host& before = hosts_[host];
  const Choice choice = choiceOf(out);
  const Outcome outcome = outcomeOf(before, choice, bounds_);
  out.after = intern(outcome.after);
  for (const Envelope& message : outcome.sent) out.sent.push_back(intern(message));
  out.applied = outcome.applied;
  out.changesLog = before.server.log != outcome.after.server.log;
  out.concernsHistory = outcome.after.server.isLeader() || !outcome.applied.empty();
  if (outcome.breaksInvariant && judges_.invariants) out.violated = Property::Invariant;
  if (outcome.breaksAssertion) out.violated = failedAssertion;
  sound_.symmetry = sound_.symmetry && isSymmetric(before, choice, bounds_);
  sound_.dropping = sound_.dropping && stageOf(before) <= stageOf(outcome.after);
  return out;
}

void Model::eachSuccessor(const State& state, const Visit& visit) {
  const State::Used& used = state.cluster.used;
  for (std::size_t i = 0; i < state.network.size(); ++i) {
    const Id message = state.network[i];
    if (i > 0 && message == state.network[i - 1]) continue;
    take(state, messageSummaries_[message].to, Action::Deliver, message, visit);
  }
  for (std::uint32_t place = 0; place < clusterSize; ++place) {
    const auto choose = [&](Action action, Id argument = 0) {
      take(state, place, action, argument, visit);
    };
    const Host& host = hosts_[state.cluster.hosts[place]];
    const bool leads = host.server.isLeader();
    if (host.isWriting()) choose(Action::FinishWrites);
    if (!leads && host.server.currentTerm < Term{bounds_.terms}) choose(Action::TimeOut);
    if (leads && used.commands < bounds_.commands) choose(Action::Propose, used.commands + 1U);
    if (leads && used.heartbeats < bounds_.heartbeats) choose(Action::Heartbeat);
    if (used.crashes < bounds_.crashes) choose(Action::Crash);
  }
}

void Model::take(const State& state, std::uint32_t place, Action action, Id argument,
                 const Visit& visit) {
  const Id host = state.cluster.hosts[place];
  const std::uint64_t key = std::uint64_t{host} << 32 | argument << 3 | std::to_underlying(action);
  const auto [cached, isNew] = transitions_.try_emplace(key);
  Transition& transition = cached->second.transition;
  if (isNew) transition = compute(host, action, argument);
  const bool hasEffects = !transition.sent.empty() || !transition.applied.empty();
  if (transition.after == host && !hasEffects && !transition.violated) return;

  next_.state = state;
  next_.by = &transition;
  State::Cluster& cluster = next_.state.cluster;
  cluster.hosts[place] = transition.after;
  if (action == Action::Propose) ++cluster.used.commands;
  if (action == Action::Crash) ++cluster.used.crashes;
  if (action == Action::Heartbeat) ++cluster.used.heartbeats;
  next_.violated = transition.violated;
  if (judges_.properties && !next_.violated) next_.violated = checkFigure3(cached->second, cluster);
  updateNetwork(transition, next_.state);
  loseExcess(0, visit);
}

// Also adds the step to the history of `next`.
std::optional<Property> Model::checkFigure3(CachedTransition& cached, State::Cluster& next) {
  const Transition& transition = cached.transition;
  const Server& after = server(transition.after);
  if (transition.concernsHistory) {
    const auto [known, isNew] = cached.byHistory.try_emplace(next.history);
    HistoryStep& step = known->second;
    if (isNew) {
      History history = histories_[next.history];
      step.violated = history.add(server(transition.before), after, transition.applied);
      step.after = histories_.insert(history).first;
      ++historySteps_;
    }
    next.history = step.after;
    if (step.violated) return step.violated;
  }
  const auto matches = [&](Id other) { return logsMatch(after.log, server(other).log); };
  if (!transition.changesLog || std::ranges::all_of(next.hosts, matches)) return std::nullopt;
  return Property::LogMatching;
}

void Model::updateNetwork(const Transition& transition, State& next) const {
  std::vector<Id>& network = next.network;
  if (transition.action == Action::Deliver) {
    network.erase(std::ranges::find(network, transition.argument));
  }
  for (const Id message : transition.sent) {
    network.insert(std::ranges::upper_bound(network, message), bounds_.copies(), message);
  }
  if (!reductions_.dropping) return;
  const auto stageAt = [&](std::uint32_t i) { return hostSummaries_[next.cluster.hosts[i]].stage; };
  std::erase_if(network, [&](Id message) {
    const MessageSummary& its = messageSummaries_[message];
    return stageAt(its.to) >= its.expiry.receiver && stageAt(its.from) >= its.expiry.sender;
  });
}

// Visits each way to lose so many of the messages from `first` on that the rest fits the bound.
void Model::loseExcess(std::size_t first, const Visit& visit) {
  std::vector<Id>& network = next_.state.network;
  if (!bounds_.inFlight || network.size() <= *bounds_.inFlight) return visit(next_);
  for (std::size_t i = first; i <= *bounds_.inFlight; ++i) {
    const Id lost = network[i];
    if (i > first && lost == network[i - 1]) continue;
    network.erase(network.begin() + static_cast<std::ptrdiff_t>(i));
    loseExcess(i, visit);
    network.insert(network.begin() + static_cast<std::ptrdiff_t>(i), lost);
  }
}

// A sum does not depend on the order of its parts, which a renaming changes.
std::uint64_t Model::fingerprint(const State& state) const {
  const auto& [hosts, history, used] = state.cluster;
  Hashes sums = {};
  const auto add = [&sums](const Hashes& hashes) {
    for (std::size_t i = 0; i < sums.size(); ++i) sums[i] += hashes[i];
  };
  for (const Id host : hosts) add(hostSummaries_[host].hashes);
  for (const Id message : state.network) add(messageSummaries_[message].hashes);
  const std::uint64_t sum = reductions_.symmetry ? std::ranges::min(sums) : sums[0];
  return hashWith(sum, hashWith(fingerprintOf(used), history));
}

// Tries each message on each host once.
Reductions Model::audit() {
  for (; auditedHosts_ < hosts_.size(); ++auditedHosts_) {
    for (Id message = 0; message < auditedMessages_; ++message) auditPair(auditedHosts_, message);
  }
  for (; auditedMessages_ < messages_.size(); ++auditedMessages_) {
    for (Id host = 0; host < auditedHosts_; ++host) auditPair(host, auditedMessages_);
  }
  return sound_;
}

void Model::auditPair(Id host, Id message) {
  const bool isExpired = hostSummaries_[host].stage >= messageSummaries_[message].expiry.receiver;
  if (!sound_.dropping || !isExpired || messages_[message].to != server(host).id) return;
  const auto replies = auditExpired(hosts_[host], messages_[message], bounds_);
  sound_.dropping = replies.has_value();
  if (!replies) return;
  for (const Envelope& reply : *replies) intern(reply);
  // The search may meet this host under one of its names only.
  const Choice delivery{.action = Action::Deliver, .message = messages_[message]};
  sound_.symmetry = sound_.symmetry && isSymmetric(hosts_[host], delivery, bounds_);
}

// What a value has on the heap is about as large as the value, or as a host for one with logs.
std::uint64_t Model::bytes() const {
  const std::uint64_t withLogs =
      std::uint64_t{hosts_.size()} + messages_.size() + histories_.size();
  return 2 * (withLogs * sizeof(Host) + transitions_.size() * sizeof(CachedTransition) +
              historySteps_ * (sizeof(HistoryStep) + 2 * sizeof(void*)));
}

}  // namespace raft::explore
