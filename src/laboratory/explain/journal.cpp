#include "explain/journal.h"

namespace raft::explain {

using namespace trace;

namespace {

constexpr std::size_t refusalsKept = 100;

RequestState stateOf(Change::Outcome outcome) {
  switch (outcome) {
    case Change::Outcome::Begun: return RequestState::UnderWay;
    case Change::Outcome::Complete: return RequestState::Complete;
    case Change::Outcome::TooSlow: return RequestState::GivenUp;
    case Change::Outcome::Lost:
    case Change::Outcome::Unknown: return RequestState::Lost;
    default: return RequestState::Refused;
  }
}

// Whether the leader's configuration is committed and fulfils the request.
bool fulfils(const Server& leader, const ChangeConfiguration& wish) {
  const Configuration& c = leader.configuration;
  return leader.configurationIndex <= leader.commitIndex && !c.isJoint() &&
         (wish.voters - c.voters).empty() && (wish.learners - c.learners).empty() &&
         (wish.removed & c.members()).empty();
}

void become(RequestState state, Time now, auto& request) {
  if (request.state != state) request.since = now;
  request.state = state;
}

}  // namespace

ServerRecord Journal::of(ServerId server) const {
  const auto found = servers_.find(server);
  return found == servers_.end() ? ServerRecord{} : found->second;
}

void Journal::started(Time, const Server& server, bool) {
  ServerRecord& own = servers_[server.id];
  own.down.reset();
  own.paused.reset();
  own.damaged = 0;
}

void Journal::crashed(Time now, const Server& server, bool) {
  servers_[server.id].down = now;
  const bool isLost =
      change_ && change_->state == RequestState::UnderWay && change_->server == server.id;
  if (isLost) become(RequestState::Lost, now, *change_);
}

void Journal::changed(Time now, ServerId server, const WorldChange& change) {
  ServerRecord& own = servers_[server];
  if (std::holds_alternative<Paused>(change)) own.paused = now;
  if (std::holds_alternative<Resumed>(change)) own.paused.reset();
  if (std::holds_alternative<DiskLost>(change)) own.lostDisk = now;
  if (const auto* refused = std::get_if<StartRefused>(&change)) own.damaged = refused->entry;
}

void Journal::follow(const Step& step) {
  const auto& [now, input, effects, server, ahead] = step;
  if (effects.proposed && !std::holds_alternative<Accepted>(*effects.proposed)) {
    for (const Command& command : std::get<Propose>(input).commands) {
      if (refused_.size() == refusalsKept) refused_.erase(refused_.begin());
      refused_.push_back({now, server.id, command, *effects.proposed});
    }
  }
  const auto* wish = std::get_if<ChangeConfiguration>(&input);
  if (const std::optional<Change>& its = effects.more->change; wish && its) {
    change_ =
        ChangeRequest{now, server.id, server.currentTerm, *wish, *its, stateOf(its->outcome), now};
  }
  const auto* order = std::get_if<TransferLeadership>(&input);
  if (const std::optional<Transferred>& its = effects.more->transferred; order && its) {
    const RequestState state =
        *its == Transferred::Begun ? RequestState::UnderWay : RequestState::Refused;
    transfer_ = TransferRequest{now, server.id, server.currentTerm, *order, *its, state, now};
  }
  if (change_) followChange(step);
  if (transfer_ && transfer_->state == RequestState::UnderWay) followTransfer(step);
}

// Its own leader reports the result. If another server leads later, it may complete the change if
// its log has it.
void Journal::followChange(const Step& step) {
  const Server& server = step.after;
  const std::optional<Change>& answer = step.effects.more->change;
  const bool own = change_->state == RequestState::UnderWay && change_->server == server.id;
  if (own && answer) {
    change_->answer = *answer;
    become(stateOf(answer->outcome), step.time, *change_);
  } else if (own && !server.isLeader()) {
    become(RequestState::Lost, step.time, *change_);
  } else if (change_->state == RequestState::Lost && server.isLeader() &&
             server.currentTerm > change_->term && fulfils(server, change_->wish)) {
    become(RequestState::Complete, step.time, *change_);
  }
}

// It is complete when the other server leads.
void Journal::followTransfer(const Step& step) {
  const Server& server = step.after;
  const Leader* leader = server.as<Leader>();
  if (!leader) return;
  const std::optional<Transfer>& current = leader->beyond.transfer;
  if (server.currentTerm > transfer_->term) {
    const bool taken = server.id == transfer_->wish.to;
    become(taken ? RequestState::Complete : RequestState::Lost, step.time, *transfer_);
  } else if (server.id == transfer_->server && (!current || current->to != transfer_->wish.to)) {
    become(RequestState::GivenUp, step.time, *transfer_);
  }
}

}  // namespace raft::explain
