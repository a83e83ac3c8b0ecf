#include "scenario/language/event_question.h"

#include <algorithm>
#include <iterator>
#include <ranges>
#include <set>
#include <string>
#include <vector>

#include "scenario/language/event_kinds.h"
#include "scenario/language/event_reader.h"
#include "scenario/language/event_words.h"
#include "scenario/language/phrase.h"

namespace raft::scenario {
namespace event_question {
namespace {

struct Asked {
  std::set<std::string_view> topics = {};
  bool hasUnknownWord = false;
};

Asked topicsOf(std::span<const std::string> words) {
  Asked out;
  while (!words.empty()) {
    const Topics next = topicsAt(words);
    out.topics.insert(next.names.begin(), next.names.end());
    out.hasUnknownWord |= next.words == 0 && !isFiller(words[0]) && !isDigit(words[0][0]) &&
                          !isAmong("second third", words[0]);
    words = words.subspan(std::max<std::size_t>(next.words, 1));
  }
  return out;
}

constexpr int strongWeight = 4;  // more than all weak topics of a set

// How well a set of topics fits; 0 if the question lacks one of them.
int scoreOf(std::string_view set, const Asked& asked) {
  int score = 0;
  for (Tokens in(set); !in.atEnd();) {
    const std::string_view topic = in.take();
    if (!asked.topics.contains(topic)) return 0;
    if (isAmong("not named intransitive", topic)) continue;
    score += topic == "object" || isWeakTopic(topic) ? 1 : strongWeight;
  }
  return score;
}

struct Choice {
  std::vector<std::uint16_t> kinds = {};
  int score = 0;
  std::vector<std::string_view> sets = {};  // the sets of topics that fit
};

// The kinds that fit best, either among the obstacles or among the others.
Choice bestKinds(const Asked& asked, bool obstacles) {
  Choice best;
  for (std::uint16_t place = 0; place < eventKinds().size(); ++place) {
    for (const auto part : std::views::split(eventKinds()[place].topics, '|')) {
      const std::string_view set(part);
      const int score = set.starts_with("not ") == obstacles ? scoreOf(set, asked) : 0;
      if (score > best.score) best = {.score = score};
      if (score == 0 || score < best.score) continue;
      if (best.kinds.empty() || best.kinds.back() != place) best.kinds.push_back(place);
      best.sets.push_back(set);
    }
  }
  return best;
}

// What the best single set leaves unread. Two sets that each fit a half understand no whole.
std::vector<std::string> unreadBy(std::span<const std::string_view> sets, std::string_view also,
                                  const Reader& read) {
  std::vector<std::string> fewest = unreadAmong(read.words, also);
  for (const std::string_view set : sets) {
    std::vector<std::string> left = unreadAmong(read.words, filled("{} {}", set, also));
    if (left.size() < fewest.size()) fewest = std::move(left);
  }
  return fewest;
}

// Whether the word is a key or a value of the file.
bool isPartOfCommand(const std::string& word, const Cast& cast) {
  return cast.commands.keyInOtherCase(word) ||
         std::ranges::any_of(cast.commands.all(),
                             [&](const auto& it) { return isAmong(it, word); });
}

using Summary = QuestionReading::Summary;

// The summary that the question asks for, and the topics that it accounts for.
std::pair<Summary, std::string_view> summaryOf(const Asked& asked, const Reader& read) {
  const auto has = [&](std::string_view set) { return asked.topics.contains(set); };
  const auto isAll = [&](std::string_view used) { return unreadAmong(read.words, used).empty(); };
  if (has("several") && !has("not")) return {Summary::TwoLeaders, "several"};
  if (has("apply") && (has("count") || has("again"))) {
    return {Summary::Applications, "apply count again client"};
  }
  if (!has("named") && !has("entry") && !read.event.until && !read.event.term &&
      (has("progress") || (has("not") && has("happen"))) && isAll("progress stop")) {
    return {Summary::Progress, "progress stop"};
  }
  const bool isOfElection = has("win") || (has("election") && has("fail")) ||
                            (has("leader") && read.event.term && isAll(""));
  const bool loses = has("lose") && isAll("lose") && !has("entry") && !has("leader") &&
                     !has("message") && !has("heartbeat");
  if (has("not") ? isOfElection : loses) return {Summary::LostElection, "win stand vote receive"};
  return {Summary::None, ""};
}

}  // namespace
}  // namespace event_question

Occurred wordingOf(std::string_view text, const Cast& cast) {
  using namespace event_question;
  const Reader first(text, cast);
  const Reader second(first.rest, cast);
  Occurred out = first.event;
  out.question = std::string(text) + "?";
  std::set<std::string_view> topics;
  for (const Reader* clause : {&first, &second}) {
    out.reading.servers = out.reading.servers | clause->event.agent | clause->event.patient;
    topics.merge(topicsOf(clause->words).topics);
  }
  std::string known;
  for (const std::string_view topic : topics) known += filled("{} ", topic);
  for (const std::string& phrase : unreadAmong(first.words, known)) {
    if (!isPartOfCommand(phrase, cast)) out.reading.unread.push_back(phrase);
  }
  std::ranges::move(first.unreadForm(), std::back_inserter(out.reading.unread));
  out.reading.topics.assign(topics.begin(), topics.end());
  return out;
}

Parsed<EventQuestion> parseEventQuestion(std::string_view text, const Cast& cast) {
  using namespace event_question;
  Reader read(text, cast);
  Occurred& event = read.event;
  Asked asked = topicsOf(read.words);
  if (event.role == RoleName::Candidate && asked.topics.size() > 1) asked.topics.erase("stand");
  // To remove a server is not to delete an entry.
  if (asked.topics.contains("leave") && !asked.topics.contains("entry") && !event.patient.empty()) {
    asked.topics.erase("delete");
  }
  const bool namesSubject = !event.agent.empty() || (event.passive && !event.patient.empty());
  if (namesSubject || event.role) asked.topics.insert("named");
  if (event.patient.empty()) asked.topics.insert("intransitive");
  if (!event.patient.empty() && !event.passive) asked.topics.insert("object");

  const Choice kinds = bestKinds(asked, false);
  const Choice obstacles = bestKinds(asked, true);
  const int score = std::max(kinds.score, obstacles.score);
  const bool isVague = score < strongWeight;
  const auto [summary, summed] = summaryOf(asked, read);
  // Properties have capitals, too.
  if (score != 0 && !read.stranger.empty() && !asked.topics.contains("violate")) {
    return Wrong("{}", parseTarget(read.stranger, cast).wrong);
  }
  if (summary == Summary::None && (score == 0 || (isVague && asked.hasUnknownWord))) return {};
  // A command with no more than weak topics, as in "Why is SetX=1 stuck?", asks for its state.
  const bool isOfCommand = isVague && event.thing && event.thing->command &&
                           !asked.topics.contains("happen") && !asked.topics.contains("client");
  if (summary == Summary::None && (read.namesNoDeed() || isOfCommand)) return {};
  if (kinds.score == score) event.kinds = kinds.kinds;
  if (obstacles.score == score) event.obstacles = obstacles.kinds;
  event.question = std::string(text) + "?";
  std::vector<std::string_view> sets;
  for (const Choice* each : {&kinds, &obstacles}) {
    if (each->score == score) sets.insert(sets.end(), each->sets.begin(), each->sets.end());
  }
  std::vector<std::string> unread =
      unreadBy(sets, filled("{}{}", event.role ? "stand " : "", summed), read);
  unread.insert(unread.end(), event.reading.unread.begin(), event.reading.unread.end());
  std::ranges::move(read.unreadForm(), std::back_inserter(unread));
  const QuestionReading whole = wordingOf(text, cast).reading;
  const bool isOfPresent = read.hasPresentTense() && !event.until && !event.term;
  event.reading = {summary, unread, whole.topics, whole.servers, isOfPresent};
  const Condition condition{
      .at = {}, .text = event.question, .what = event, .negated = asked.topics.contains("not")};
  return {EventQuestion{condition, isVague}};
}

}  // namespace raft::scenario
