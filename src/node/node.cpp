// The node's turn: what arrives goes to the server, and the server's effects go to the parts.
#include <algorithm>
#include <utility>

#include "node/running_node.h"
#include "raft/wire.h"

namespace raft::node {

namespace {

using Effect = machine::Replicated::Effect;

constexpr int timeoutsToStop = 4;

raft::Settings serverSettings(const Settings& settings) {
  const Duration timeout = settings.electionTimeout;
  return {.electionTimeoutMin = timeout,
          .electionTimeoutMax = 2 * timeout,
          .heartbeatInterval = timeout / 6,
          .beyond = {.writeTimeout = 20 * timeout,
                     .preVote = true,
                     .leaderStickiness = true,
                     .checkQuorum = true,
                     .maxMessagesInFlight = 256,
                     .maxBytesInFlight = std::uint64_t{8} << 20,
                     .conflictHints = true,
                     .maxUncommittedBytes = maxWaitingBytes,
                     .catchUpPatience = 20 * timeout,
                     .maxBacklogBytes = 4 * settings.snapshotAfterBytes,
                     .announceCommits = true}};
}

}  // namespace

RunningNode::RunningNode(Settings settings, std::uint64_t seed, Host& host, wal::Folder& folder,
                         Recovered recovered)
    : settings_(std::move(settings)),
      host_(host),
      folder_(folder),
      random_{.seed = seed},
      roster_(std::move(recovered.roster)),
      savedRoster_(roster_),
      table_(recovered.state.members()),
      durable_(recovered.log.state()),
      links_(host, settings_, roster_, random_.next()),
      applier_(
          host, folder, settings_, std::move(recovered.state), durable_.snapshot.lastIncludedIndex,
          recovered.snapshotBytes, random_.next(),
          {.applied = std::bind_front(&RunningNode::noteApplied, this),
           .loaded = [this] { noteLoaded(); },
           .broken = [this](const Error& error) { close(withRemedy(error, settings_.names)); }}),
      log_(host, folder, std::move(recovered.log), settings_.electionTimeout,
           [this](const Input& input) { step(input); }),
      transfers_(
          host, folder, settings_, links_,
          {.fetched = [this](const Envelope& install) { step(install); },
           .unreadable =
               [this](Index index, const std::string& why) {
                 if (!needsFile(index)) return;
                 close({Error::Code::Damaged, words(why, " ", howToReplace(settings_.names))});
               }}),
      proposals_(settings_.commandsPerEntry) {
  if (roster_.self.id != ServerId{0}) {
    startServer();
  } else {
    host_.report(event::AwaitingAdmission{});
  }
}

void RunningNode::startServer() {
  server_ = Server::start(roster_.self.id, ServerSet::firstServers(roster_.founders),
                          serverSettings(settings_), random_.next(), host_.now(),
                          std::exchange(durable_, {}));
  effects_.listening = host_.wantsFacts();
  host_.report(event::Started{server_.id, settings_.address});
  host_.started(server_);
}

void RunningNode::step(const Input& input) {
  if (!isActive()) return;
  server_.step(host_.now(), input, effects_);
  host_.stepped(input, effects_, server_);
  perform(effects_);
}

// It only fills queues, so no step happens within another.
void RunningNode::perform(Effects& effects) {
  if (effects.write) log_.add(std::move(*effects.write));
  while (const std::optional<Envelope> held = log_.release()) links_.send(*held);
  for (const Send& send : effects.send) {
    if (log_.letsPass(send)) links_.send(send.envelope);
  }
  if (const std::optional<Snapshot>& snapshot = effects.more->restore) {
    applier_.restore(snapshot->lastIncludedIndex);
  }
  if (!effects.apply.entries.empty()) applier_.add(effects.apply);
  answerQuestions(effects);
}

void RunningNode::received(LinkId link, std::string_view bytes) {
  if (!isActive()) return;
  links_.receive(link, bytes, [this](LinkId on, ServerId from, const Packet& packet) {
    return deliver(on, from, packet);
  });
}

bool RunningNode::deliver(LinkId link, ServerId from, const Packet& packet) {
  if (server_.id == ServerId{0}) followRoster();  // the same bytes have brought its admission
  const auto take = [&]<class Kind>(const Kind& it) {
    if constexpr (std::same_as<Kind, Rpc>) {
      return deliver(link, from, it);
    } else if constexpr (std::same_as<Kind, Forward>) {
      const bool isValid = it.request.size() <= maxCommandBytes + 1024 &&
                           wire::valueOf<machine::Request>(it.request);
      return isValid && (!leads(it.term) || append(it.request));
    } else if constexpr (std::same_as<Kind, AskReadIndex>) {
      return !leads(it.term) || confirm(link, it.ticket);
    } else if constexpr (std::same_as<Kind, HandOver>) {
      if (leads(it.term)) handOver(it.to);
    } else if constexpr (std::same_as<Kind, ReadIndex>) {
      reads_.noteAnswer(it.ticket, it.index);
    } else if constexpr (std::same_as<Kind, AskBlock> || std::same_as<Kind, Block>) {
      transfers_.receive(link, it);
    } else if constexpr (std::same_as<Kind, Digest>) {
      if (const auto diverged = digests_.noteOf(from, it)) host_.report(*diverged);
    } else if constexpr (std::same_as<Kind, Report>) {
      reports_.note(from, it);
    }
    return true;
  };
  return std::visit(take, packet);
}

bool RunningNode::deliver(LinkId link, ServerId from, const Rpc& rpc) {
  Decoded<Envelope> envelope = decodeEnvelope(rpc.envelope);
  if (!envelope || envelope->from != from) return false;
  if (const auto* install = std::get_if<InstallSnapshot::Request>(&envelope->message)) {
    if (install->offset != 0 || !install->done || !install->data.bytes().empty()) return false;
    const Index index = install->lastIncludedIndex;
    const bool has =
        index <= server_.commitIndex || server_.log.matches(index, install->lastIncludedTerm);
    if (!has && install->term >= server_.currentTerm) {
      transfers_.fetch(link, *envelope);
      return true;
    }
  }
  step(std::move(*envelope));
  return true;
}

void RunningNode::noteApplied(Index index, const machine::Replicated::Applied& applied,
                              std::vector<std::string>& replies) {
  if (applied.effect == Effect::Commands) {
    hasUncompared_ = true;
    const bool isOwn = applied.batch.origin == server_.id && applied.batch.start == roster_.starts;
    if (isOwn) proposals_.noteApplied(applied.batch.sequence, replies);
  } else if (applied.effect == Effect::Members) {
    adoptTable();
  } else if (applied.effect == Effect::Unreadable) {
    host_.report(event::EntrySkipped{index});
  } else if (applied.effect == Effect::Compare) {
    hasUncompared_ = false;
    const Digest digest{index, applier_.state().machine().digest().value_or(0)};
    for (const ServerId peer : links_.connected()) links_.send(links_.to(peer), digest);
    if (const auto diverged = digests_.noteOwn(digest)) host_.report(*diverged);
  }
}

void RunningNode::noteLoaded() {
  adoptTable();
  const machine::Replicated::Session own = applier_.state().sessionOf(server_.id);
  if (own.start == roster_.starts) proposals_.noteSkipped(own.sequence);
}

void RunningNode::adoptTable() {
  if (table_ != applier_.state().members()) askAgainAt_ = {};  // the next step may follow at once
  table_ = applier_.state().members();
  adopt(roster_, table_, links_.connected());
}

// The member file goes to the disk before anything that the server writes afterwards.
void RunningNode::followRoster() {
  if (roster_ == savedRoster_) return;
  savedRoster_ = roster_;
  log_.addMemberFile(wire::bytesOf(roster_));
  links_.greetAll();
  if (server_.id != roster_.self.id) startServer();
}

void RunningNode::turn() {
  if (isActive()) work();
  links_.flush();
  log_.turn(!isActive());
  if (phase_ != Phase::Closing || log_.isBusy()) return;
  links_.closeAll();
  phase_ = Phase::Stopped;
}

void RunningNode::work() {
  followRoster();
  const Time now = host_.now();
  if (server_.id != ServerId{0}) {
    if (now >= server_.deadline()) step(Timeout{});
    applier_.turn();
    followRoster();
    if (applier_.isFree()) reads_.serve(applier_.lastApplied());
    if (!wishes_.empty()) wishes_.pursue(view(), nullptr);
    reportChanges();
  }
  if (now >= nextExpiry()) expireCalls(now, whyLate());
  forward();
  if (now >= tickAt_) tick();
  proposeAppended();
  if (roster_.self.state == Member::State::Removed) {
    close({Error::Code::Removed, words("Member ", server_.id, " was removed from its cluster.")});
  } else if (!links_.disowned().empty() && server_.log.lastIndex() == Index{0}) {
    close({Error::Code::Replaced, words("This member has an empty log, and ", links_.disowned(),
                                        ". ", howToReplace(settings_.names))});
  } else if (phase_ == Phase::Stopping) {
    goOnStopping();
  }
}

Time RunningNode::deadline() const {
  if (!isActive()) return Time::max();
  const bool canForward = route_.exists() && (proposals_.canSend() || reads_.canAsk());
  if (applier_.canTurn() || canForward) return host_.now();
  const Time server = server_.id == ServerId{0} ? Time::max() : server_.deadline();
  return std::min({server, tickAt_, nextExpiry(), stopAt_});
}

void RunningNode::stop() {
  if (phase_ != Phase::Running) return;
  phase_ = Phase::Stopping;
  stopAt_ = host_.now() + timeoutsToStop * settings_.electionTimeout;
}

// A leader that stops would leave its cluster without one for an election timeout (thesis §3.10).
// It stays until it hears of the next one, since that may need its vote.
void RunningNode::goOnStopping() {
  const bool hasCalls = !proposals_.empty() || reads_.size() != 0;
  const bool hasSuccessor = server_.isLeader() && bestSuccessor(server_, links_);
  const bool awaitsLeader = reportedLeader_.second == server_.id && server_.id != ServerId{0} &&
                            server_.currentTerm != reportedLeader_.first;
  if (hasSuccessor) handOver(0);
  const bool isDone = !hasSuccessor && !awaitsLeader && !(hasCalls && route_.exists());
  if (isDone || host_.now() >= stopAt_) close({Error::Code::Stopped});
}

// `why` has no text after stop().
void RunningNode::close(const Reason& why) {
  if (!isActive()) return;
  phase_ = Phase::Closing;
  stoppedBecause_ = why;
  host_.report(event::Stopped{why.code, why.text});
  expireCalls(Time::max(), refusal());
}

}  // namespace raft::node
