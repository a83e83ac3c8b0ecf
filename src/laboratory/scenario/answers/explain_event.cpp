// The answers to questions about events, from what the witness has seen.
#include <algorithm>

#include "scenario/answers/evaluate.h"
#include "scenario/answers/other_questions.h"
#include "scenario/answers/situation.h"
#include "scenario/answers/summaries.h"
#include "scenario/answers/witness.h"
#include "scenario/language/event_kinds.h"
#include "scenario/language/event_question.h"
#include "scenario/language/parse.h"
#include "scenario/language/question_scope.h"
#include "scenario/language/words.h"

namespace raft::scenario {
namespace explain_event {
namespace {

const Evidence& evidenceOf(const Occurred& asked, const Scene& scene) {
  const Evidence* evidence = scene.witness ? scene.witness->about(asked) : nullptr;
  // The static analyzer does not see that RAFT_ASSERT ends the program.
  if (!evidence) assertionBroken({"evidence", "the run follows the question", __FILE__, __LINE__});
  return *evidence;
}

using Summary = QuestionReading::Summary;

std::string participleOf(const Occurred& asked, const EventKind& kind, const Scene& scene) {
  return scene.say.of(
      kind.participle,
      {trace::Texts{{"other", scene.say.gap(objectOf(asked, kind.voice))},
                    {"thing", thingText(asked.thing.value_or(EntryPattern()), scene)},
                    {"message", asked.messages.empty() ? "" : "yes"}}});
}

// The first entry in the server's log that it does not know as committed.
std::optional<EntryPattern> waitingAt(std::optional<ServerId> id, const Scene& scene) {
  if (!id || !scene.world.isUp(*id)) return std::nullopt;
  const Server& server = scene.world.server(*id);
  const Index next = server.commitIndex + 1;
  if (next > server.log.lastIndex()) return std::nullopt;
  return EntryPattern{.index = next, .term = server.log.term(next)};
}

// "Why has A stepped down by 318 ms?" Requires that the kind has a participle.
std::string questionOf(const Occurred& asked, const EventKind& kind, bool denied,
                       const Scene& scene) {
  const ServerSet subjects = subjectOf(asked, kind.voice);
  return scene.say.of(
             "Why $has {subject?$subject|role?$a $role|$a server} $done{term? in term "
             "$term}{until? "
             "by $until}",
             {trace::Texts{{"has", subjects.size() > 1 ? "have" : "has"},
                           {"subject", scene.say.gap(subjects)},
                           {"a", denied ? "no" : "a"},
                           {"done", (denied && !subjects.empty() ? "not " : "") +
                                        participleOf(asked, kind, scene)}},
              asked}) +
         "?";
}

void addWhyLeaderStays(const Occurred& asked, const Scene& scene, Explanation& out) {
  for (ServerId id : asked.agent) {
    if (!scene.world.isUp(id) || !scene.world.server(id).isLeader()) continue;
    out.answer.push_back(
        scene.say("A term has no time limit, and % has seen no newer one (§5.1).", id));
    if (scene.world.server(id).settings.beyond.checkQuorum) continue;
    out.answer.emplace_back("Without check quorum, a leader stays even if no majority answers.");
  }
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

  // Whether these unread words may mean another event than the one found. A contrast does not.
  bool mayMislead(const std::string& words) const {
    if (isAmong("although though instead rather despite", words.substr(0, words.find(' '))))
      return false;
    return words == "second" ? evidence.count != 2 : words != "long" || !asked.thing;
  }
  // Nothing if it may have looked for the wrong event.
  std::optional<Explanation> answer(bool denied) const {
    for (const std::string& words : asked.reading.unread)
      if (mayMislead(words)) return std::nullopt;
    // Steps act as clients, too, and no fact tells a usual answer to them.
    const bool isUntold = kind.topics.contains("client") || kind.topics.contains("session");
    const bool mayDeny = !isUntold && asked.reading.unread.empty() && !kind.participle.empty();
    const std::optional<Condition> waits =
        denied && (mayDeny || !evidence.event) ? pending() : std::nullopt;
    // Whoever has won a term was not kept from it.
    const bool isWon = asked.reading.summary == Summary::LostElection && evidence.event &&
                       (asked.term || subjects.empty());
    Explanation out{};
    if (waits) {
      out = explain(*waits, scene);
    } else if (evidence.obstacle && !isWon) {
      out = hindered(*evidence.obstacle);
    } else if (evidence.event) {
      out = happened(*evidence.event);
    } else if (mayDeny) {
      out = absent();
    } else {
      return std::nullopt;
    }
    out.holds = denied ? waits || (evidence.obstacle && !isWon) || !evidence.event
                       : evidence.event.has_value();
    out.understood = echo(denied, out);
    return out;
  }

  // The question, in the words of the kind of event that answers it.
  std::string echo(bool denied, const Explanation& out) const {
    const bool isOfObstacle =
        asked.kinds.empty() || (evidence.obstacle && asked.reading.mentions("fail"));
    const std::optional<Testimony>& found = isOfObstacle ? evidence.obstacle : evidence.event;
    const EventKind& its = found && found->kind ? eventKinds()[*found->kind] : kind;
    if (its.participle.empty() && its.topics.starts_with("lose entry") && asked.thing && !denied)
      return scene.say("Why was % lost?", thingText(*asked.thing, scene));
    if (its.participle.empty()) return scene.say("Why is it that %?", out.verdict);
    return questionOf(asked, its, denied && !isOfObstacle, scene);
  }

  Explanation about(const Testimony& event) const {
    return {.holds = true, .answer = event.causes, .verdict = event.deed, .time = event.time};
  }

  Explanation happened(const Testimony& event) const {
    Explanation out = about(event);
    const Testimony first = evidence.earliest.value_or(event);
    const bool isAlike = first.time == event.time && first.causes == event.causes;
    if (first.kind != event.kind || isAlike) return out;
    out.answer.push_back(
        scene.say("This is the latest such event. The first was at %: %.", first.time, first.deed));
    for (const std::string& cause : first.causes) {
      if (std::ranges::count(out.answer, cause) == 0) out.answer.push_back(cause);
    }
    return out;
  }

  Explanation hindered(const Testimony& obstacle) const {
    Explanation out = about(obstacle);
    const std::optional<Testimony>& event = evidence.event;
    if (event && event->deed != out.verdict) {
      const char* const order = event->time == out.time  ? "Also"
                                : event->time < out.time ? "Earlier,"
                                                         : "Then,";
      out.answer.push_back(scene.say("% at %, %.", order, event->time, event->deed));
    }
    return out;
  }

  Explanation absent() const {
    Explanation out{.holds = false, .answer = {}, .verdict = absence(), .time = scene.world.now()};
    if (asked.until) out.time = std::min(out.time, *asked.until);
    if (const std::optional<Testimony>& similar = evidence.similar) {
      out.answer.push_back(scene.say("The % event of this kind is at %: %.",
                                     asked.first ? "first" : "latest", similar->time,
                                     similar->deed));
    }
    const std::optional<Condition> state = stateOf(asked.thing);
    if (kind.topics == "send snapshot") {
      out.answer.emplace_back(
          "A leader sends its snapshot only for entries that it has discarded (§7).");
    } else if (state && !asked.until && !asked.term) {  // the present is no cause of the past
      if (cameOtherwise(*state)) return explain(*state, scene);
      extend(out.answer, explain(*state, scene).answer);
      if (asked.reading.mentions("step-down")) addWhyLeaderStays(asked, scene, out);
    }
    if (out.answer.empty()) out.answer.emplace_back("The story has no such event up to here.");
    return out;
  }

  // A server may also get an entry with a snapshot, or have it from the start.
  bool cameOtherwise(const Condition& state) const {
    const bool isGain =
        kind.matter == Matter::Log || kind.matter == Matter::Commit || kind.matter == Matter::Apply;
    return isGain && asked.thing && kind.voice == Voice::Does && holds(state, scene);
  }

  // "B has not deleted entry 2 so far"
  std::string absence() const {
    const std::string done = participleOf(asked, kind, scene);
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

  // What the question misses may still come. Then the present state says what it waits for.
  std::optional<Condition> pending() const {
    if (asked.until || asked.term || asked.first) return std::nullopt;
    const bool isOfEntry = kind.matter == Matter::Commit || kind.matter == Matter::Apply;
    const std::optional<EntryPattern> thing =
        asked.thing || !isOfEntry
            ? asked.thing
            : waitingAt(subjects.empty() ? scene.world.leader() : std::optional(*subjects.begin()),
                        scene);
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

// "Why do I see two leaders at the same time?", or a second clause.
bool isAboutRivalry(const std::string& phrase) {
  return phrase.contains(' ') || isAmong("same time once simultaneously i we see right", phrase);
}

std::optional<Explanation> answerTo(const Evidence& evidence, bool denied, const Scene& scene) {
  const Occurred& asked = evidence.question;
  switch (asked.reading.summary) {
    case Summary::None: break;
    case Summary::Applications: return applications(evidence, scene);
    case Summary::LostElection:
      if (std::optional<Explanation> out = lostElection(evidence, scene)) return out;
      break;
    case Summary::TwoLeaders: {
      if (!std::ranges::all_of(asked.reading.unread, isAboutRivalry)) return std::nullopt;
      if (const std::optional<Testimony>& both = evidence.rivalry) {
        return Explanation{true, both->causes, both->deed, both->time,
                           "Why were there two leaders?"};
      }
      Explanation out = explain({{}, {}, LeaderExists{LeaderExists::Count::Several}}, scene);
      out.understood = "Are there two leaders now?";
      return out;
    }
    case Summary::Progress: return std::nullopt;
  }
  if (asked.kinds.empty() && asked.obstacles.empty()) return std::nullopt;
  return Answering{asked, scene}.answer(denied);
}

}  // namespace
}  // namespace explain_event

void addReading(const Condition& state, const Scene& scene, Explanation& out) {
  if (!state.wording) return;
  out.understood = scene.say("Understood as: Does \"%\" hold at this moment, and why?", state.text);
  if (state.wording->question.contains("still") && state.wording->reading.mentions("leader")) {
    explain_event::addWhyLeaderStays(*state.wording, scene, out);
  }
  const bool isFollowed = scene.witness && scene.witness->about(*state.wording);
  if (!isFollowed || !lowered(state.wording->question).starts_with("why")) return;
  addPast(state, *state.wording, scene, out);
  addSequel(*state.wording, scene, out);
  addFaultsInForce(scene, out);
}

bool hasOccurred(const Occurred& asked, const Scene& scene) {
  return explain_event::evidenceOf(asked, scene).event.has_value();
}

Explanation explainEvent(const Occurred& asked, bool denied, const Scene& scene) {
  using namespace explain_event;
  if (const std::optional<Explanation> prospects = explainProspects(asked, scene))
    return *prospects;
  const std::optional<Explanation> found = answerTo(evidenceOf(asked, scene), denied, scene);
  // That this run has no example says nothing about Raft.
  if (!found || (!found->holds && isGeneral(asked))) return explainOther(asked, scene);
  Explanation out = *found;
  out.understood = "Understood as: " + out.understood;
  if (!asked.reading.unread.empty()) out.understood += " " + notUnderstood(asked.reading.unread);
  if (!asked.until && !asked.term) addSequel(asked, scene, out);
  if (asked.reading.isOfPresent) addFaultsInForce(scene, out);
  return out;
}

}  // namespace raft::scenario
