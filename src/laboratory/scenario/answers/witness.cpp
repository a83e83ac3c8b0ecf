#include "scenario/answers/witness.h"

#include <algorithm>

#include "scenario/answers/evaluate.h"
#include "scenario/language/event_kinds.h"
#include "scenario/language/parse.h"

namespace raft::scenario {
namespace witness {
namespace {

using namespace trace;

// The servers that a field of a fact names.
ServerSet serversIn(const auto&) { return {}; }
ServerSet serversIn(const ServerId& id) { return id == ServerId{0} ? ServerSet{} : ServerSet{id}; }
ServerSet serversIn(const ServerSet& servers) { return servers; }
ServerSet serversIn(const Envelope& envelope) { return {envelope.from, envelope.to}; }
ServerSet serversIn(const ChangeConfiguration& c) { return c.voters | c.learners | c.removed; }
ServerSet serversIn(const Change& change) { return change.servers; }
ServerSet serversIn(const std::optional<ServerId>& id) { return id ? serversIn(*id) : ServerSet{}; }

// The parties of a fact beside its server.
ServerSet othersIn(const trace::Fact& fact, const trace::Step* step, const ServerSet& all) {
  if (fact.is<Partitioned, Healed, PropertyViolated>()) return all;
  if (const auto* used = fact.as<ConfigurationUsed>()) {
    if (!step->after.isLeader()) return {};  // a follower only learns of the change
    const auto differ = [](const ServerSet& a, const ServerSet& b) { return (a - b) | (b - a); };
    return differ(used->before.members(), used->after.members()) |
           differ(used->before.voters, used->after.voters);
  }
  ServerSet named;
  fact.what.visit([&](const auto& kind) {
    withFields(kind, [&](const auto&... fields) { ((named = named | serversIn(fields)), ...); });
  });
  return named - serversIn(fact.server);
}

const Envelope* envelopeOf(const trace::Fact& fact) {
  return fact.what.visit([](const auto& kind) -> const Envelope* {
    if constexpr (requires { kind.envelope; }) return &kind.envelope;
    return nullptr;
  });
}

// Entries from an index on. Commands that no log has accepted have index 0.
struct Span {
  Index first = 0;
  Entries entries = {};

  bool has(const EntryPattern& thing) const {
    for (std::uint64_t i = 0; i < entries.size(); ++i) {
      const bool isThere = !thing.index || (first != Index{0} && *thing.index == first + i);
      if (isThere && matches(thing, entries[i])) return true;
    }
    return false;
  }
};

Span spanOf(const Log& log, Index first, Index last) {
  first = std::max(first, log.baseIndex() + 1);
  last = std::min(last, log.lastIndex());
  return first <= last ? Span{first, log.between(first, last)} : Span{};
}
Span spanOf(const Envelope& envelope) {
  const auto* request = std::get_if<AppendEntries::Request>(&envelope.message);
  return request ? Span{request->prevLogIndex + 1, request->entries} : Span{};
}
Span spanOf(const auto& commands) {
  Log log;
  for (const Command& command : commands) log.append(Entry{.term = 0, .command = command});
  return {0, log.from(1)};
}

// The entries that a fact is about. Nothing if its kind is about none.
struct EntriesOf {
  const Log& before;
  const trace::Step* step;  // null for a fact of the world
  Index committed;          // the server's commit index before the step
  using Result = std::optional<Span>;

  Result operator()(const auto& f) const {
    if constexpr (requires {
                    Span{f.first, f.entries};
                    f.entries.begin();
                  }) {
      return Span{f.first, f.entries};
    } else if constexpr (requires {
                           f.first == Index{} && f.last == Index{};
                           Index{f.first};
                         }) {
      return spanOf(step->after.log, f.first, f.last);
    } else if constexpr (requires { f.envelope; }) {
      return spanOf(f.envelope);
    } else {
      return std::nullopt;
    }
  }
  Result operator()(const EntriesTruncated& f) const { return spanOf(before, f.first, f.last); }
  Result operator()(const FateTold& f) const { return spanOf(before, f.first, f.last); }
  Result operator()(const SnapshotInstalled& f) const {
    return spanOf(before, committed + 1, f.lastIndex);  // the snapshot has the others for certain
  }
  Result operator()(const SnapshotTaken& f) const { return spanOf(before, 1, f.lastIncludedIndex); }
  Result operator()(const CommitAdvanced& f) const {
    return spanOf(step->after.log, f.before + 1, f.after);
  }
  Result operator()(const CommitHeldBack& f) const {
    return spanOf(step->after.log, step->after.commitIndex + 1, f.index);
  }
  Result operator()(const AppendAccepted&) const { return spanOf(std::get<Envelope>(step->input)); }
  Result operator()(const AppendRefused&) const { return spanOf(std::get<Envelope>(step->input)); }
  Result operator()(const ProposalRefused&) const {
    return spanOf(std::get<raft::Propose>(step->input).commands);
  }
  Result operator()(const ClientAsked& f) const { return spanOf(std::array{f.command}); }
  Result operator()(const Replied& f) const { return Span{f.index, Entries{f.entry}}; }
  Result operator()(const Crashed& f) const {
    return spanOf(before, f.durableIndex + 1, f.lastIndex);
  }
  Result operator()(const DiskLost&) const { return spanOf(before, 1, before.lastIndex()); }
  Result operator()(const TornTailDropped& f) const { return spanOf(before, f.entry, f.entry); }
};

bool isAnyOrAmong(const ServerSet& asked, const ServerSet& parties) {
  return asked.empty() || !(asked & parties).empty();
}

}  // namespace
}  // namespace witness

// A fact, with all that a question may ask of it.
struct Witness::Seen {
  const trace::Fact& fact;
  const Witness& witness;
  ServerSet actor = witness::serversIn(fact.server);
  ServerSet others =
      witness::othersIn(fact, witness.step_,
                        ServerSet::firstServers(static_cast<std::uint32_t>(witness.known_.size())));

  bool hasParties(const Occurred& asked, Voice voice) const {
    using witness::isAnyOrAmong;
    const ServerSet subject = subjectOf(asked, voice);
    const ServerSet object = objectOf(asked, voice);
    const ServerSet subjects = voice == Voice::Suffers     ? others
                               : voice == Voice::TakesPart ? actor | others
                                                           : actor;
    const ServerSet objects = voice == Voice::DoesTo    ? others
                              : voice == Voice::Suffers ? actor
                                                        : actor | others;
    const bool isObjectsRole = asked.passive && voice == Voice::DoesTo;
    return isAnyOrAmong(subject, subjects) && isAnyOrAmong(object, objects) &&
           (!asked.role || hasRole(isObjectsRole ? objects : subjects, *asked.role));
  }
  bool hasRole(const ServerSet& servers, RoleName role) const {
    const trace::Step* step = witness.step_;
    if (step && servers.contains(step->after.id) && roleOf(step->after) == role) return true;
    return std::ranges::any_of(witness.known_, [&](const auto& each) {
      return servers.contains(each.first) && each.second.role == role;
    });
  }
  bool hasDetails(const Occurred& asked) const {
    const Envelope* envelope = witness::envelopeOf(fact);
    const bool isOtherMessage =
        envelope && !asked.messages.empty() &&
        std::ranges::count(asked.messages, trace::messageName(envelope->message)) == 0;
    const bool endsTerm = fact.is<ElectionTimedOut, BecameFollower, TermAdopted>();
    const bool isInOtherTerm = asked.term && !actor.empty() && fact.term != *asked.term &&
                               !(endsTerm && known().term == *asked.term);
    if (isOtherMessage || isInOtherTerm) return false;
    if (!asked.thing) return true;
    const std::optional<witness::Span> span =
        fact.what.visit(witness::EntriesOf{known().log, witness.step_, known().commitIndex});
    return !span || span->has(*asked.thing);
  }
  const Known& known() const {
    static const Known none;
    const auto found = witness.known_.find(fact.server);
    return found == witness.known_.end() ? none : found->second;
  }

  std::optional<std::uint16_t> kindAmong(const std::vector<std::uint16_t>& kinds,
                                         const Occurred& asked) const {
    for (const std::uint16_t place : kinds) {
      const EventKind& kind = eventKinds()[place];
      if (kind.fits(fact) && hasParties(asked, kind.voice) && hasDetails(asked)) return place;
    }
    return std::nullopt;
  }
  // The start of an election in which the question misses the vote of a server that has none.
  std::optional<Testimony> withoutVoter(const Occurred& asked) const {
    if (!fact.is<BecameCandidate>() || asked.agent.size() != 1 || asked.agent == actor) return {};
    const auto isOfVote = [](std::uint16_t it) { return eventKinds()[it].topics == "not vote"; };
    if (std::ranges::none_of(asked.obstacles, isOfVote) || !hasDetails(asked) ||
        !witness::isAnyOrAmong(asked.patient, actor) ||
        witness.step_->after.configuration.isVoter(*asked.agent.begin()))
      return {};
    const trace::Phrase say(witness.names_);
    return Testimony{fact.time,
                     say("% does not ask % for a vote in term %", actor, asked.agent, fact.term),
                     {say("Because % is no voter in %'s configuration (§6).", asked.agent, actor)}};
  }
  // A vote for another server, as the reason why the voter has not won.
  Testimony asNoCandidate(const VoteGranted& vote) const {
    const trace::Phrase say(witness.names_);
    return {
        fact.time,
        say("% is no candidate in term %", actor, fact.term),
        {say("Because % started that election before % did, and only a candidate can win (§5.2).",
             vote.candidate, actor),
         sentenceOf(fact, witness.names_)}};
  }
};

Witness::Witness(const std::vector<Occurred>& questions, const trace::Names& names)
    : names_(names), narrator_(*this, names), causes_(names), chronicle_(names) {
  for (const Occurred& question : questions) {
    if (!about(question)) evidence_.push_back({.question = question});
  }
}

const Evidence* Witness::about(const Occurred& question) const {
  const auto found = std::ranges::find(evidence_, question, &Evidence::question);
  return found == evidence_.end() ? nullptr : &*found;
}

// The narrator of a copy would still tell the original.
trace::Narrator& Witness::narrator() {
  narrator_.tellTo(*this);
  return narrator_;
}

void Witness::tell(Time time, trace::What what, std::string reason) {
  narrator().tell(time, std::move(what), std::move(reason));
}

void Witness::started(Time time, const Server& server, bool again) {
  known_[server.id] = {server.currentTerm, roleOf(server), server.commitIndex, server.log};
  narrator().started(time, server, again);
}

void Witness::stepped(const trace::Step& step) {
  step_ = &step;
  narrator().stepped(step);
  step_ = nullptr;
  const Server& server = step.after;
  known_[server.id] = {server.currentTerm, roleOf(server), server.commitIndex, server.log};
}

void Witness::told(const trace::Fact& fact) {
  if (fact.is<trace::MessageSent>()) return;
  const Seen seen{fact, *this};
  for (Evidence& evidence : evidence_) note(seen, evidence);
  const Known& before = seen.known();
  chronicle_.note(fact, {before.log, before.commitIndex, before.term}, step_, causes_);
  causes_.remember(fact, seen.others);
  if (fact.is<trace::Crashed>()) known_[fact.server].role = RoleName::Follower;
}

void Witness::noteForSummaries(const Seen& seen, Evidence& evidence) const {
  const trace::Fact& fact = seen.fact;
  const trace::Phrase say(names_);
  if (!fact.is<BecameCandidate>() || evidence.question.term.value_or(fact.term) == fact.term) {
    evidence.elections.note(fact, step_, names_);
  }
  const auto causes = [&] {
    std::vector<std::string> out = causes_.of(fact, seen.known().log, step_);
    out.insert(out.begin(), say("At %, %.", fact.time, clauseOf(fact, names_)));
    return out;
  };
  const auto* sent = fact.as<trace::ClientAsked>();
  // All clients open their sessions with the same command, so its copies are no retries.
  if (sent && sent->attempt == 2 && sent->command.bytes() != "register" &&
      seen.hasDetails(evidence.question)) {
    evidence.retry = {fact.time, clauseOf(fact, names_), causes()};
    evidence.retried = Commands::withoutSession(sent->command.bytes());
  }
  if (fact.is<trace::Applied>() && evidence.question.thing && seen.hasDetails(evidence.question))
    evidence.firstApplied.emplace(fact.server, fact.time);
  if (fact.is<trace::Started>() && evidence.firstApplied.contains(fact.server))
    evidence.restarted[fact.server] = fact.time;
  if (!fact.is<BecameLeader>()) return;
  for (const auto& [id, old] : known_) {
    if (old.role != RoleName::Leader || old.term >= fact.term) continue;
    Testimony both{
        fact.time,
        say("% leads term % while % still leads term %", fact.server, fact.term, id, old.term),
        causes()};
    both.causes.insert(
        both.causes.begin(),
        say("% has not learned of the newer term, which would make it step down (§5.1).", id));
    evidence.rivalry = std::move(both);
  }
}

void Witness::note(const Seen& seen, Evidence& evidence) const {
  const Occurred& asked = evidence.question;
  const trace::Fact& fact = seen.fact;
  if (asked.until && fact.time > *asked.until) return;
  noteForSummaries(seen, evidence);
  const auto keep = [&](std::optional<Testimony>& kept, std::optional<std::uint16_t> kind) {
    if (kept && asked.first) return;
    kept = {fact.time, clauseOf(fact, names_), causes_.of(fact, seen.known().log, step_), kind};
  };
  // These are so frequent that they would hide a refusal.
  const bool isRoutine = fact.is<trace::MessageLost, trace::AppendAccepted, VoteGranted>();
  const std::optional<std::uint16_t> obstacle = seen.kindAmong(asked.obstacles, asked);
  const QuestionReading& reading = asked.reading;
  // A crash or a pause holds a server's timer only until it hears from a leader again.
  const bool isPassing = fact.is<trace::Crashed, trace::Paused>() &&
                         (reading.mentions("stand") || reading.mentions("time-out"));
  // The first event that silences a leader is the cause.
  const bool yields = isRoutine || isPassing ||
                      (reading.mentions("heartbeat") &&
                       fact.is<BecameFollower, SteppedDown, trace::Crashed, trace::Paused>());
  // A message that a follower misses does not keep it from stepping down.
  const bool isIdle = fact.is<trace::MessageLost>() && reading.mentions("step-down") &&
                      seen.hasRole(seen.others, RoleName::Follower);
  const bool isOpen = !asked.first || !evidence.obstacle;
  if (obstacle && !isIdle && !(yields && evidence.isObstacleRare)) {
    keep(evidence.obstacle, obstacle);
    const auto* vote = fact.as<VoteGranted>();
    if (vote && isOpen) evidence.obstacle = seen.asNoCandidate(*vote);
    evidence.isObstacleRare = !isRoutine && !isPassing;
  }
  if (auto unasked = seen.withoutVoter(asked); unasked && isOpen)
    evidence.obstacle = std::move(unasked);
  if (const std::optional<std::uint16_t> kind = seen.kindAmong(asked.kinds, asked)) {
    evidence.isObstacleRare = false;  // the event has overcome the obstacle
    keep(evidence.event, kind);
    if (evidence.count++ == 0) evidence.earliest = evidence.event;
  } else if (!evidence.event && !asked.kinds.empty() && eventKinds()[asked.kinds[0]].fits(fact)) {
    keep(evidence.similar, {});
  }
}

explain::Answer whyDeleted(const EntryPattern& thing, const Scene& scene) {
  const Evidence* evidence = scene.witness ? scene.witness->about(deletionOf(thing)) : nullptr;
  if (!evidence || !evidence->event) return {};
  explain::Answer out = evidence->event->causes;
  out.insert(out.begin(), scene.say("At %, %.", evidence->event->time, evidence->event->deed));
  return out;
}

}  // namespace raft::scenario
