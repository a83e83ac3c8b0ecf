// Questions in English, as the conditions that they ask about. event_question.h reads those about
// events.
//
// A question about a state has its verb before its subject. The verb moves behind one word after
// another, until the words are a condition: "is entry 2 committed" becomes "entry 2 is committed".
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "scenario/language/event_question.h"
#include "scenario/language/event_words.h"
#include "scenario/language/phrase.h"
#include "scenario/language/print.h"
#include "scenario/language/question_scope.h"

namespace raft::scenario {
namespace {

using Rewording = std::pair<std::string_view, std::string_view>;

// The verbs that begin a question, as conditions have them.
constexpr Rewording auxiliaries[] = {
    {"is", "is"},       {"isn't", "is not"},   {"was", "is"},       {"wasn't", "is not"},
    {"are", "are"},     {"aren't", "are not"}, {"were", "are"},     {"weren't", "are not"},
    {"has", "has"},     {"hasn't", "has not"}, {"have", "has"},     {"haven't", "has not"},
    {"do", "do"},       {"don't", "do not"},   {"does", "do"},      {"doesn't", "do not"},
    {"did", "do"},      {"didn't", "do not"},  {"can't", "do not"}, {"cannot", "do not"},
    {"won't", "do not"}};

// Applied in this order, to whole words. "?" is the end of the sentence.
constexpr Rewording rewordings[] = {{"yet ?", "?"},
                                    {"now ?", "?"},
                                    {"not yet", "not"},
                                    {"still", ""},
                                    {"already", ""},
                                    {"has been", "is"},
                                    {"has not been", "is not"},
                                    {"uncommitted ?", "not committed ?"},
                                    {"the election ?", "?"},
                                    {"win ?", "lead ?"},
                                    {"leading ?", "leader ?"},
                                    {"elected leader", "leader"},
                                    {"elected ?", "leader ?"},
                                    {"there is not a", "there is no"},
                                    {"there is not any", "there is no"},
                                    {"there is any", "there is a"},
                                    {"it's", "it is"},
                                    {"that it is", "it is"},
                                    {"do think it is", "is"},
                                    {"do believe it is", "is"},
                                    {"do act as", "is"},
                                    {"do stay", "is"},
                                    {"do remain", "is"},
                                    {"do lead ?", "is leader ?"},
                                    {"do not lead ?", "is not leader ?"},
                                    {"do become", "is"},
                                    {"do not become", "is not"},
                                    {"has become", "is"},
                                    {"has not become", "is not"},
                                    {"do not be", "is not"},
                                    {"a leader is not leader", "there is no leader"},
                                    {"do get", "is"},
                                    {"do not get", "is not"},
                                    {"do commit ?", "is committed ?"},
                                    {"do not commit ?", "is not committed ?"},
                                    {"do vote for", "has voted for"},
                                    {"do not vote for", "has not voted for"},
                                    {"do refuse to vote for", "has not voted for"},
                                    {"do refuse", "has not voted for"},
                                    {"do crash ?", "is down ?"},
                                    {"has crashed ?", "is down ?"},
                                    {"has won ?", "is leader ?"},
                                    {"has not won ?", "is not leader ?"},
                                    {"do differ ?", "do not agree ?"},
                                    {"are different ?", "do not agree ?"},
                                    {"do wait ?", "is not answered ?"},
                                    {"do return", "returned"},
                                    {"do not return", "did not return"},
                                    {"do agree", "agree"},
                                    {"do have", "has"},
                                    {"do follow", "follows"}};

std::string_view auxiliary(std::string_view word) {
  const auto* const found = std::ranges::find(auxiliaries, lowered(word), &Rewording::first);
  return found == std::end(auxiliaries) ? "" : found->second;
}

// Whether the file gives the word a meaning of its own.
bool isOwnWord(std::string_view word, const Cast& cast) {
  const auto has = [&](const std::string& text) { return isAmong(text, word); };
  return std::ranges::any_of(cast.servers, has) || std::ranges::any_of(cast.named, has) ||
         std::ranges::any_of(cast.commands.all(), has);
}

std::string_view withoutMark(std::string_view text, const Cast& cast) {
  text = trimmed(text);
  if (isOwnWord(text.substr(text.rfind(' ') + 1), cast)) return text;
  return trimmed(text.substr(0, text.find_last_not_of('?') + 1));
}

std::string reworded(std::string_view sentence) {
  std::string out = filled(" {} ? ", sentence);
  for (const auto& [said, means] : rewordings) {
    const std::size_t at = out.find(filled(" {} ", said));
    if (at != std::string::npos) out.replace(at + 1, said.size() + (means.empty() ? 1 : 0), means);
  }
  return std::string(trimmed(std::string_view(out).substr(0, out.size() - 2)));
}

// The sentences that the question may stand for, the most likely first.
std::vector<std::string> statementsOf(std::string_view question) {
  constexpr std::size_t longestSubject = 12;  // in words
  Tokens in(question);
  const std::string first = lowered(in.peek());
  if (first == "why" || first == "who") in.take();
  if (first == "who") {
    const bool isLeader = in.acceptAny({"leads", "is leader", "is the leader"}) && in.atEnd();
    return isLeader ? std::vector<std::string>{"there is a leader"} : std::vector<std::string>();
  }
  const std::string_view verb = auxiliary(in.peek());
  if (verb.empty()) return {reworded(in.rest()), filled("there is {}", in.rest())};
  in.take();
  if (in.accept("no server know that")) return {filled("{} on nobody", in.rest())};
  std::vector<std::string> out;
  Tokens words(in.rest());
  while (out.size() < 2 * longestSubject && !words.take().empty() && !words.atEnd()) {
    out.push_back(reworded(filled("{} {} {}", words.before(), verb, words.rest())));
    // "does A time out" needs no "do", and "is SetX=1 on A" is about A's log.
    if (verb == "do") out.push_back(filled("{} {}", words.before(), words.rest()));
    if (verb.starts_with("is")) out.push_back(aboutTheHolders(out.back()));
  }
  return out;
}

// Any words may be a command or a value here, so the reading that needs the fewest of them counts.
enum class Doubt : std::uint8_t { None, Value, NewCommand, Nonsense };

Doubt doubtAbout(const std::string& command, const Cast& cast) {
  if (std::ranges::count(cast.commands.all(), command) != 0) return Doubt::None;
  const bool mayBeOfClient = !command.contains(' ') && command.contains('.');  // c1.1
  return mayBeOfClient || unreadable(command).empty() ? Doubt::NewCommand : Doubt::Nonsense;
}

Doubt doubtAbout(const Condition& condition, const Cast& cast) {
  return condition.what.visit([&](const auto& c) {
    if constexpr (requires { c.key; }) {
      return isAmong("entry the", c.key) ? Doubt::Nonsense : Doubt::Value;
    } else if constexpr (requires { c.thing.command; }) {
      return c.thing.command ? doubtAbout(*c.thing.command, cast) : Doubt::None;
    } else {
      return Doubt::None;
    }
  });
}

// The word that keeps the sentence from being a condition, because it is no server.
std::optional<std::string> strangerIn(std::string_view sentence, const Cast& cast) {
  for (Tokens in(sentence); !in.atEnd() && !cast.servers.empty();) {
    const std::string_view before = in.before();
    const std::string_view word = in.take();
    if (parseSentence(filled("{} {} {}", before, cast.servers[0], in.rest()), cast).value) {
      return std::string(word);
    }
  }
  return std::nullopt;
}

Wrong unreadableQuestion(std::string_view text, const std::vector<std::string>& statements,
                         const Cast& cast) {
  std::string likely = statements.empty() ? "" : statements[0];
  if (parseSentence(likely, cast).value) likely.clear();  // the question was nonsense
  if (const std::optional<std::string> name = strangerIn(likely, cast)) {
    return {"{}", parseTarget(*name, cast).wrong};
  }
  const std::string near = conditionMeantBy(likely, cast);
  // Nearly any three words are a value "everywhere".
  if (!near.empty() && !near.ends_with("everywhere'")) {
    return {"'{}' is not a question about a condition; did you mean {}?", text, near};
  }
  return {
      "'{}' is not a question about a state or an event: expected one such as 'Why is there no "
      "leader?', 'Why did {} time out?' or 'Is entry 1 committed?'",
      text, cast.servers.empty() ? "A" : cast.servers[0]};
}

struct StateReading {
  std::optional<Condition> condition = {};
  Doubt doubt = Doubt::Nonsense;
};

StateReading bestOf(const std::vector<std::string>& statements, const Cast& cast) {
  StateReading best;
  for (const std::string& each : statements) {
    std::optional<Condition> read = parseSentence(each, cast).value;
    if (!read || doubtAbout(*read, cast) >= best.doubt) continue;
    read->text = textOf(*read, cast.servers);
    best = {read, doubtAbout(*read, cast)};
  }
  return best;
}

// "Why is A leader?" asks about the present. "Why did A win?" asks about an event, and so does "Why
// does A win?", for that is the tense of the story.
bool asksAboutState(std::string_view text, const StateReading& state, const EventQuestion& event) {
  if (!state.condition || state.condition->what.is<Happens>()) return false;
  using enum QuestionReading::Summary;
  const auto summary = event.condition.what.as<Occurred>()->reading.summary;
  if (summary != None && summary != LostElection) return false;
  Tokens in(text);
  const bool asksWhy = lowered(in.peek()) == "why";
  const std::string verb = lowered(in.peek(asksWhy ? 1 : 0));
  if (isAmong("did didn't was wasn't were weren't", verb)) return false;
  if (event.isVague) return true;
  if (state.doubt != Doubt::None) return false;
  const bool isAction = asksWhy && isAmong("do don't does doesn't won't", verb);
  return !isAction || (event.condition.negated && !state.condition->what.is<VotedFor>());
}

// Whether the condition takes mere words for a command: "data", or "SetX=2 after the crash".
bool inventsCommand(const Condition& condition, const Cast& cast) {
  return condition.what.visit([&](const auto& c) {
    if constexpr (requires { c.thing.command; }) {
      const std::string command = c.thing.command.value_or("");
      return doubtAbout(condition, cast) == Doubt::NewCommand &&
             (command.contains(' ') || command.find_first_of("=.") == std::string::npos);
    }
    return false;
  });
}

// Whether the event only shares words with the question.
bool isGuess(const Condition& read, const Occurred& wording) {
  const Occurred* event = read.what.as<Occurred>();
  if (event == nullptr || event->reading.summary != QuestionReading::Summary::None) return false;
  // An event is an example for "Why does a leader send heartbeats?". It is none if a mere noun has
  // chosen it, or if the question asks what Raft rules out.
  if (isGeneral(wording))
    return read.negated || std::ranges::all_of(wording.reading.topics, isWeakTopic);
  // "Is C behind?" asks for a state.
  return lowered(wording.question).starts_with("is ") && read.negated && !event->passive &&
         !event->agent.empty();
}

Parsed<Condition> withoutEvent(const Occurred& wording) {
  return {Condition{.at = {}, .text = wording.question, .what = wording}};
}

}  // namespace

bool isQuestion(std::string_view text, const Cast& cast) {
  const std::string_view first = Tokens(withoutMark(text, cast)).peek();
  const bool asks = isAmong("why who whom what when where which how can will", lowered(first)) ||
                    !auxiliary(first).empty();
  return asks && !isOwnWord(first, cast);
}

Parsed<Condition> parseKnownQuestion(std::string_view text, const Cast& cast) {
  if (parseElectionQuestion(text, cast.servers))
    return withoutEvent(wordingOf(withoutMark(text, cast), cast));
  if (!isQuestion(text, cast)) return parseCondition(withoutMark(text, cast), cast);
  const bool mayBeRead =
      !isAmong("whom what when where which how can will", lowered(Tokens(text).peek()));
  const std::vector<std::string> statements =
      mayBeRead ? statementsOf(withoutMark(text, cast)) : std::vector<std::string>();
  const StateReading state = bestOf(statements, cast);
  const Parsed<EventQuestion> event = parseEventQuestion(withoutMark(text, cast), cast);
  if (event.value && !asksAboutState(text, state, *event.value)) return {event.value->condition};
  if (state.condition) return {state.condition};
  if (!event.wrong.empty()) return Wrong("{}", event.wrong);
  return unreadableQuestion(trimmed(text), statements, cast);
}

Parsed<Condition> parseQuestion(std::string_view text, const Cast& cast) {
  Parsed<Condition> read = parseKnownQuestion(text, cast);
  const bool mayAsk = text.contains('?') || isAmong(lowered(text), "why");
  if (!isQuestion(text, cast) && read.value) return read;
  const std::string_view words = withoutMark(text, cast);
  const Occurred wording = wordingOf(words, cast);
  if (asksForConcept(wording)) return withoutEvent(wording);
  if (!isQuestion(text, cast) && !mayAsk) return read;
  if (read.value && !inventsCommand(*read.value, cast) && !isGuess(*read.value, wording)) {
    if (!read.value->what.is<Occurred>()) read.value->wording = wording;
    return read;
  }
  const std::string stranger = parseEventQuestion(words, cast).wrong;
  if (!stranger.empty()) return Wrong("{}", stranger);
  return withoutEvent(wording);
}

}  // namespace raft::scenario
