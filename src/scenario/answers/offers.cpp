// Offers questions about what a run has shown, those nearest to the one that was asked.
#include <algorithm>
#include <functional>
#include <set>

#include "scenario/answers/evaluate.h"
#include "scenario/answers/witness.h"
#include "scenario/language/event_kinds.h"
#include "scenario/language/event_question.h"
#include "scenario/language/event_words.h"
#include "scenario/language/parse.h"
#include "scenario/language/words.h"

namespace raft::scenario {
namespace offers {
namespace {

constexpr std::size_t maxOffers = 5;
constexpr std::size_t maxFaults = 3;  // beyond these

struct Offer {
  std::string question;
  int nearness;
  const Occurred* event = nullptr;  // what the question must be read as
};

int sharedTopics(const Occurred& asked, std::string topics) {
  std::ranges::replace(topics, '|', ' ');
  int score = 0;
  for (const std::string_view topic : asked.reading.topics) {
    if (isAmong(topics, topic)) score += topic == "not" ? 1 : isWeakTopic(topic) ? 3 : 6;
  }
  return score;
}

std::vector<Offer> aboutEvents(const Evidence& evidence, const Scene& scene) {
  std::vector<Offer> out;
  for (const auto& [key, seen] : evidence.sightings) {
    const EventKind& kind = eventKinds()[key.first];
    const int shared = sharedTopics(evidence.question, std::string(kind.topics));
    out.push_back(
        {questionOf(seen.event, kind, false, scene), shared + seen.nearness, &seen.event});
  }
  return out;
}

void addSummaries(const Evidence& evidence, const Scene& scene, std::vector<Offer>& out) {
  const Occurred& asked = evidence.question;
  const auto add = [&](std::string question, const char* topics) {
    constexpr int head = 5;  // a summary tells more than one event does
    out.push_back({std::move(question), head + sharedTopics(asked, topics)});
  };
  const auto addLoss = [&](const ServerSet& one) {
    const auto loss = evidence.elections.lost(one, false, scene.names);
    if (!loss) return;
    add(scene.say("Why did %% win term %?", one, one.empty() ? "" : " not", loss->term),
        "not win vote stand election term leader fail");
  };
  if (asked.reading.servers.empty()) addLoss({});
  for (ServerId id : asked.reading.servers) addLoss(ServerSet{id});
  if (evidence.rivalry) add("Why were there two leaders?", "leader several know step-down");
  if (evidence.retry) add("How often was the command applied?", "apply again duplicate session");
  if (blockage(scene)) add("Why is the cluster stuck?", "not progress commit client answer");
  if (!holds({.at = {}, .text = {}, .what = LogsAgree{everybody}}, scene)) {
    add("Why do the logs differ?", "entry append catch-up");
  }
  const Log& committed = scene.happenings.committed();
  if (asked.thing && evidence.hasSeenThing &&
      !indexOf(*asked.thing, committed, committed.lastIndex())) {
    add(scene.say("Why was % not committed?", thingText(*asked.thing, scene)), "not commit entry");
  }
}

// Whether the reader accounts for each word of the question, and looks for the offered event.
bool isReadAsMeant(const Offer& offer, const Cast& cast) {
  const std::optional<Condition> read = parseKnownQuestion(offer.question, cast).value;
  if (!read) return false;
  const auto* its = read->what.as<Occurred>();
  if (its && !its->reading.unread.empty()) return false;
  if (!its || !offer.event) return !offer.event;
  const std::uint16_t place = offer.event->kinds[0];
  const Voice voice = eventKinds()[place].voice;
  return std::ranges::count(read->negated ? its->obstacles : its->kinds, place) != 0 &&
         subjectOf(*its, voice) == offer.event->agent && !its->role &&
         (objectOf(*its, voice) - offer.event->patient).empty();
}

// The question without its unread words, if it has such words and still names an event. It assumes
// no event that the run lacks.
std::optional<std::string> guessAt(const Evidence& evidence, const Cast& cast, const Scene& scene) {
  const Occurred& asked = evidence.question;
  if (asked.reading.unread.empty() || asked.kinds.empty()) return std::nullopt;
  const EventKind& kind = eventKinds()[asked.kinds[0]];
  if (kind.participle.empty()) return std::nullopt;
  const std::optional<Condition> whole = parseKnownQuestion(asked.question, cast).value;
  const bool isNegated = whole && whole->negated;
  if (!isNegated && !evidence.event) return std::nullopt;
  const std::string guess = questionOf(asked, kind, isNegated, scene);
  const std::optional<Condition> read = parseKnownQuestion(guess, cast).value;
  const Occurred* its = read ? read->what.as<Occurred>() : nullptr;
  return its && its->reading.unread.empty() ? std::optional(guess) : std::nullopt;
}

// Faults are behind most that people ask about, though they seldom share a word with the question.
bool isFault(const Offer& offer) {
  if (!offer.event) return false;
  const std::string_view topics = eventKinds()[offer.event->kinds[0]].topics;
  const std::string_view first = topics.substr(0, topics.find('|'));
  return first == "lose disk" || isAmong("crash pause partition link disk flip clock", first);
}

}  // namespace
}  // namespace offers

std::string thingText(const EntryPattern& thing, const Scene& scene) {
  return scene.say.of(
      "{command?$command|noop?a no-op|index?entry $index|an entry}{term? of term $term}", {thing});
}

std::vector<std::string> offersFor(const Occurred& asked, const Scene& scene) {
  using namespace offers;
  const Evidence* evidence = scene.witness ? scene.witness->about(asked) : nullptr;
  if (!evidence) return {};
  Cast cast;
  for (ServerId id : scene.all()) cast.servers.push_back(scene.names.of(id));
  if (asked.thing && asked.thing->command) cast.commands.add(*asked.thing->command);
  std::vector<Offer> all = aboutEvents(*evidence, scene);
  addSummaries(*evidence, scene, all);
  std::multimap<std::pair<int, std::optional<Time>>, const Offer*, std::greater<>> ranked;
  for (const Offer& offer : all) {
    ranked.emplace(std::pair(offer.nearness, offer.event ? offer.event->until : Time::max()),
                   &offer);
  }
  std::vector<std::string> out;
  if (const auto guess = guessAt(*evidence, cast, scene)) out.push_back(*guess);
  std::set<std::string_view> offered;  // one question of a kind leaves room for other kinds
  for (const auto& [nearness, offer] : ranked) {
    const std::string_view kind =
        offer->event ? eventKinds()[offer->event->kinds[0]].participle : offer->question;
    if (lowered(offer->question) == lowered(asked.question)) continue;
    if (offered.contains(kind) || !isReadAsMeant(*offer, cast)) continue;
    offered.insert(kind);
    out.push_back(offer->question);
    if (out.size() == maxOffers) break;
  }
  const std::size_t most = out.size() + maxFaults;
  for (const auto& [nearness, offer] : ranked) {
    if (out.size() == most) break;
    const bool isNew = std::ranges::count(out, offer->question) == 0;
    if (isNew && isFault(*offer) && isReadAsMeant(*offer, cast)) out.push_back(offer->question);
  }
  return out;
}

}  // namespace raft::scenario
