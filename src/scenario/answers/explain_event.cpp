// The answers to questions about events, from what the witness has seen.
#include <algorithm>

#include "scenario/answers/evaluate.h"
#include "scenario/answers/witness.h"
#include "scenario/language/event_kinds.h"

namespace raft::scenario {
namespace explain_event {
namespace {

const Evidence& evidenceOf(const Occurred& asked, const Scene& scene) {
  const Evidence* evidence = scene.witness ? scene.witness->about(asked) : nullptr;
  // The static analyzer does not see that RAFT_ASSERT ends the program.
  if (!evidence) assertionBroken({"evidence", "the run follows the question", __FILE__, __LINE__});
  return *evidence;
}

struct Answering {
  const Occurred& asked;
  const Scene& scene;
  const Evidence& evidence = evidenceOf(asked, scene);
  const EventKind& kind = wordedKind();
  const ServerSet subjects = subjectOf(asked, kind.voice);

  // The first kind that has words for its absence.
  const EventKind& wordedKind() const {
    for (const auto* places : {&asked.kinds, &asked.obstacles}) {
      for (const std::uint16_t place : *places) {
        if (!eventKinds()[place].participle.empty()) return eventKinds()[place];
      }
    }
    return eventKinds()[asked.kinds.empty() ? asked.obstacles[0] : asked.kinds[0]];
  }

  Explanation about(const Testimony& event) const {
    return {.holds = true, .answer = event.causes, .verdict = event.deed, .time = event.time};
  }

  Explanation happened(const Testimony& event) const {
    Explanation out = about(event);
    if (asked.kinds.size() == 1 && evidence.count > 1 && evidence.firstTime != out.time) {
      out.answer.push_back(scene.say("This is the latest of % such events; the first was at %.",
                                     evidence.count, evidence.firstTime));
    }
    return out;
  }

  Explanation hindered(const Testimony& obstacle) const {
    Explanation out = about(obstacle);
    const std::optional<Testimony>& event = evidence.event;
    if (event && event->deed != out.verdict) {
      out.answer.push_back(scene.say("% %, %.", event->time < out.time ? "Earlier, at" : "Then, at",
                                     event->time, event->deed));
    }
    return out;
  }

  Explanation absent() const {
    Explanation out{.holds = false, .answer = {}, .verdict = absence(), .time = scene.world.now()};
    if (asked.until) out.time = std::min(out.time, *asked.until);
    if (const std::optional<Testimony>& similar = evidence.similar) {
      out.answer.push_back(
          scene.say("The latest event of this kind is at %: %.", similar->time, similar->deed));
    }
    const std::optional<Condition> state = stateOf(asked.thing);
    if (state && !asked.until) {
      if (cameOtherwise(*state)) return explain(*state, scene);
      const explain::Answer now = explain(*state, scene).answer;
      out.answer.insert(out.answer.end(), now.begin(), now.end());
    }
    if (out.answer.empty()) out.answer.emplace_back("The story has no such event up to here.");
    return out;
  }

  // A server may also get an entry with a snapshot, or have it from the start.
  bool cameOtherwise(const Condition& state) const {
    const bool isGain =
        kind.matter == Matter::Log || kind.matter == Matter::Commit || kind.matter == Matter::Apply;
    return isGain && asked.thing && !asked.term && kind.voice == Voice::Does && holds(state, scene);
  }

  // "B has not deleted entry 2 so far"
  std::string absence() const {
    if (kind.participle.empty()) return "nothing of this kind has happened so far";
    const std::string thing = scene.say.of(
        "{command?$command|noop?a no-op|index?entry $index|an entry}{term? of term $term}",
        {asked.thing.value_or(EntryPattern())});
    const std::string done = scene.say.of(
        kind.participle, {trace::Texts{{"other", scene.say.gap(objectOf(asked, kind.voice))},
                                       {"thing", thing},
                                       {"message", asked.messages.empty() ? "" : "yes"}}});
    return scene.say.of(
        "{subject?$subject {has|have} not|role?no $role has|no server has} $done"
        "{term? in term $term} so far",
        {trace::Texts{{"subject", scene.say.gap(subjects)}, {"done", done}}, asked});
  }

  // The condition about the present that the event would make true.
  std::optional<Condition> stateOf(const std::optional<EntryPattern>& thing) const {
    const auto is = [](Condition::What what) { return Condition{{}, {}, std::move(what)}; };
    const auto first = [](const ServerSet& servers) { return serverAlone(*servers.begin()); };
    const ServerSet objects = objectOf(asked, kind.voice);
    const Who who = subjects.empty() ? Who() : Who{.targets = {first(subjects)}};
    const auto has = [&](Stage stage) -> std::optional<Condition> {
      const bool needsServers = subjects.empty() && stage == Stage::InLog;
      if (thing)
        return is(HasThing{needsServers ? Who{Who::Each::Any, {Target{}}} : who, stage, *thing});
      return stage == Stage::InLog ? is(LogsAgree{everybody}) : is(EntryCommits{});
    };
    switch (kind.matter) {
      case Matter::None: return std::nullopt;
      case Matter::Role:
      case Matter::Leader: return subjects.empty() ? is(LeaderExists{}) : is(LeaderIs{who});
      case Matter::Vote:
        if (subjects.empty() || objects.empty()) return is(LeaderExists{});
        return is(VotedFor{who, first(objects)});
      case Matter::Log:
      case Matter::Deletion: return has(Stage::InLog);
      case Matter::Commit: return has(Stage::Committed);
      case Matter::Apply: return has(Stage::Applied);
      case Matter::Snapshot: return is(HasSnapshot{subjects.empty() ? everybody : who});
      case Matter::Members: return is(RequestIs{RequestIs::Kind::Change});
      case Matter::Transfer: return is(RequestIs{RequestIs::Kind::Transfer});
      case Matter::Read: return is(ReadReturned{ReadReturned::Outcome::Answered});
    }
    return std::nullopt;
  }

  // The first entry in the subject's log that it does not know as committed.
  std::optional<EntryPattern> waitingEntry() const {
    const std::optional<ServerId> id =
        subjects.empty() ? scene.world.leader() : std::optional(*subjects.begin());
    if (!id || !scene.world.isUp(*id)) return std::nullopt;
    const Server& server = scene.world.server(*id);
    const Index next = server.commitIndex + 1;
    if (next > server.log.lastIndex()) return std::nullopt;
    return EntryPattern{.index = next, .term = server.log.term(next)};
  }

  // What the question misses may still come. Then the present state says what it waits for.
  std::optional<Condition> pending() const {
    if (asked.until || asked.term || asked.first) return std::nullopt;
    const bool isOfEntry = kind.matter == Matter::Commit || kind.matter == Matter::Apply;
    const std::optional<EntryPattern> thing =
        asked.thing || !isOfEntry ? asked.thing : waitingEntry();
    const bool mayCome = isOfEntry                       ? thing && isInALog(*thing)
                         : kind.matter == Matter::Leader ? !scene.world.leader()
                         : kind.matter == Matter::Read   ? isReadOpen()
                                                         : false;
    const std::optional<Condition> state = mayCome ? stateOf(thing) : std::nullopt;
    return state && !holds(*state, scene) ? state : std::nullopt;
  }
  bool isInALog(const EntryPattern& thing) const {
    for (ServerId id : scene.all()) {
      const Log log = scene.logOf(id);
      if (indexOf(thing, log, log.lastIndex())) return true;
    }
    return false;
  }
  bool isReadOpen() const {
    const std::optional<trace::ReadDeed>& last = scene.world.lastRead();
    return last && std::holds_alternative<trace::ReadAsked>(*last);
  }
};

}  // namespace
}  // namespace explain_event

bool hasOccurred(const Occurred& asked, const Scene& scene) {
  return explain_event::evidenceOf(asked, scene).event.has_value();
}

Explanation explainEvent(const Occurred& asked, bool denied, const Scene& scene) {
  const explain_event::Answering answering{asked, scene};
  const Evidence& evidence = answering.evidence;
  const std::optional<Condition> pending = denied ? answering.pending() : std::nullopt;
  Explanation out = pending             ? explain(*pending, scene)
                    : evidence.obstacle ? answering.hindered(*evidence.obstacle)
                    : evidence.event    ? answering.happened(*evidence.event)
                                        : answering.absent();
  out.holds = denied ? pending || evidence.obstacle || !evidence.event : evidence.event.has_value();
  return out;
}

explain::Answer whyDeleted(const EntryPattern& thing, const Scene& scene) {
  const Evidence* evidence = scene.witness ? scene.witness->about(deletionOf(thing)) : nullptr;
  if (!evidence || !evidence->event) return {};
  explain::Answer out = evidence->event->causes;
  out.insert(out.begin(), scene.say("At %, %.", evidence->event->time, evidence->event->deed));
  return out;
}

}  // namespace raft::scenario
