#include "scenario/answers/summaries.h"

#include "scenario/language/event_kinds.h"
#include "scenario/language/parse.h"
#include "scenario/language/words.h"

namespace raft::scenario {

std::optional<Explanation> lostElection(const Evidence& evidence, const Scene& scene) {
  const Occurred& asked = evidence.question;
  const ServerSet who = subjectOf(asked, Voice::Does);
  const auto loss = evidence.elections.lost(who, asked.first, scene.names);
  if (!loss) return std::nullopt;
  const char* const no = who.empty() ? "" : " not";
  Explanation out{
      true, loss->tally,
      scene.say("% %% won term %", who, who.size() > 1 ? "have" : "has", no, loss->term),
      loss->time, scene.say("Why did %% win term %?", who, no, loss->term)};
  if (evidence.event && !asked.term) {
    out.answer.push_back(scene.say("At %, %.", evidence.event->time, evidence.event->deed));
  }
  if (!asked.term && !asked.until && !scene.world.leader()) {
    extend(out.answer, explain::whyNoLeader(viewOf(scene)));
  }
  return out;
}

std::optional<Explanation> applications(const Evidence& evidence, const Scene& scene) {
  const Occurred& asked = evidence.question;
  const EntryPattern thing = asked.thing.value_or(EntryPattern{.command = evidence.retried});
  const ServerSet named = subjectOf(asked, Voice::Does);
  const ServerId id = named.empty() ? explain::authority(viewOf(scene)) : *named.begin();
  if (!thing.command || !scene.world.isUp(id)) return std::nullopt;
  const Log log = scene.logOf(id);
  std::vector<std::string> places;
  bool hasSession = false;
  for (Index i : placesCarriedOut(thing, id, scene)) {
    places.push_back(trace::placeIn(log, i));
    hasSession |= log[i].command.bytes() != Commands::withoutSession(log[i].command.bytes());
  }
  if (places.empty()) return std::nullopt;
  const std::string times = places.size() == 1   ? "once"
                            : places.size() == 2 ? "twice"
                                                 : filled("{} times", places.size());
  Explanation out{true,
                  {},
                  scene.say("%'s state machine has carried out % %, as %", id, *thing.command,
                            times, text::andList(places)),
                  scene.world.now(),
                  scene.say("How often was % applied, and why?", *thing.command)};
  if (evidence.restarted.contains(id)) {
    out.verdict += ", since its restart";
    out.answer.push_back(scene.say(
        "% had also applied it at %. After the restart at %, it built its state again (§5.3).", id,
        evidence.firstApplied.at(id), evidence.restarted.at(id)));
  }
  if (places.size() > 1 && !hasSession) {
    out.answer.emplace_back(
        evidence.retry
            ? "The command has no session, so the state machine cannot tell a retry from a "
              "new command (thesis §6.3)."
            : "The command was proposed that often and has no session, so each counts as a "
              "new command (thesis §6.3).");
  }
  if (hasSession)
    out.answer.emplace_back(
        "With a session, the state machine recognises a retry and repeats its first answer (thesis "
        "§6.3).");
  if (evidence.retry) extend(out.answer, evidence.retry->causes);
  if (out.answer.empty())
    out.answer.emplace_back(
        "Each server applies each committed entry, and builds its state again after a restart "
        "(§5.3).");
  return out;
}

}  // namespace raft::scenario
