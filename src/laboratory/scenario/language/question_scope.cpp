#include "scenario/language/question_scope.h"

#include <algorithm>

#include "scenario/language/concepts.h"
#include "scenario/language/event_reader.h"

namespace raft::scenario {
namespace question_scope {
namespace {

using Words = std::vector<std::string>;

// The topics and the further words for what situationOf() tells.
constexpr std::string_view stateTopics =
    "not leader follower stand term vote entry commit apply append progress happen stop crash "
    "pause partition follow change lose delete know";
constexpr std::string_view stateWords =
    "my our i we me they them state status role roles situation wrong broken ok okay healthy alive "
    "work working doing value values data empty zero high low big large short longer ahead same "
    "equal different differ differs pending waiting stale outdated anything everything everyone "
    "anyone other others both think thinks believe believes show shows contain contains look like "
    "here right currently stay stays remain remains odd strange weird through out date safe "
    "majority quorum";

// A number or a single letter is a value or a key.
bool isOfState(const std::string& word) {
  return word.size() == 1 || parseCount(word) || isAmong(stateWords, word);
}

// Whether the phrase is about Raft, or a second clause, and so leaves the subject as it is.
bool isSideline(const std::string& phrase) {
  const Words words = plainWordsOf(phrase);
  const bool isMisspelt =
      phrase.size() > 5 &&
      nearest(phrase, {"committed", "applied", "leader", "follower", "candidate", "election"});
  return words.empty() || isMisspelt || topicsAt(words).words != 0 || phrase.contains('=') ||
         isAmong(event_question::conjunctions, words[0]) || isAmong("without and", words[0]);
}

// Sorts the words of a clause into servers and others.
struct Clause {
  Words words = {};
  ServerSet servers = {};
  ServerSet voters = {};
  bool expectsVoters = false;

  void add(std::string_view word, std::string_view next, const Words& names) {
    auto name = std::ranges::find(names, word);
    const bool isArticle = word == "a" && isAmong("leader new majority vote server node", next);
    if (name == names.end() && !isArticle) name = std::ranges::find(names, lowered(word), lowered);
    if (name != names.end()) {
      (expectsVoters ? voters : servers)
          .insert(ServerId(static_cast<std::uint32_t>(name - names.begin()) + 1));
      return;
    }
    const bool followsVote = !words.empty() && isAmong("vote votes", words.back());
    words.push_back(lowered(word));
    const std::string& last = words.back();
    if (voters.empty() && (last == "elect" || (last == "for" && followsVote)))
      std::swap(voters, servers);
    if (isAmong("for can could would will", last)) expectsVoters = false;
    if (isAmong("from with by", last) || (last == "of" && followsVote)) expectsVoters = true;
  }
  bool hasOnly(std::string_view known) const {
    return std::ranges::all_of(words, [&](const auto& it) { return isAmong(known, it); });
  }
};

bool asksForElection(const Clause& clause) {
  const Words& words = clause.words;
  constexpr std::string_view known =
      "who whom which whose what can can't cannot could couldn't would will might may not be "
      "become get is are elect elected electable eligible win lead leader leaders election vote "
      "votes for by with from of to in and or the a an these this given logs server servers node "
      "nodes followers candidates next new now still ever possible possibly majority enough it "
      "them each why term anyone here";
  const bool isPossibility = hasAnyOf(
      words, "can can't cannot could couldn't would will might may electable eligible possible");
  const bool isOfWinning =
      hasAnyOf(words, "elect elected electable eligible win lead") ||
      (hasAnyOf(words, "leader leaders") && hasAnyOf(words, "be become possible")) ||
      (hasAnyOf(words, "vote votes majority") && hasAnyOf(words, "for get"));
  const bool hasSubject =
      !clause.servers.empty() || hasAnyOf(words, "who which whose what anyone elected");
  return isPossibility && isOfWinning && hasSubject && words[0] != "why" && clause.hasOnly(known);
}

bool supposesAbsence(const Clause& clause) {
  constexpr std::string_view gone =
      "without down dead gone crash crashes crashed fail fails failed die dies died stops";
  return hasAnyOf(clause.words, gone) &&
         (!clause.servers.empty() || hasAnyOf(clause.words, "leader")) &&
         clause.hasOnly(filled("if when is are were goes and the leader now {}", gone));
}

}  // namespace
}  // namespace question_scope

bool isParticular(const Occurred& asked) {
  const bool namesEntry = asked.thing && (asked.thing->command || asked.thing->index);
  return !asked.reading.servers.empty() || namesEntry || asked.term || asked.until ||
         hasAnyOf(plainWordsOf(asked.question), "did was were happened now") ||
         lowered(asked.question).starts_with("why has");
}

bool isGeneral(const Occurred& asked) {
  const std::vector<std::string> words = plainWordsOf(asked.question);
  const bool isIndefinite =
      hasAnyOf(words, "a an") && !hasAnyOf(words, "the there who which still my nobody");
  return !isParticular(asked) && (isIndefinite || hasAnyOf(words, "raft mean need purpose must") ||
                                  lowered(asked.question).starts_with("can there"));
}

bool asksForConcept(const Occurred& asked) {
  const std::vector<std::string> words = plainWordsOf(asked.question);
  const std::optional<Article> article = faqFor(asked.question);
  if (article && plainWordsOf(article->title) == words) return true;
  if (words.empty() || isParticular(asked)) return false;
  const bool isDefined = !definitionsFor(asked.question).empty();
  if (isGeneral(asked) || words[0] == "how") return article || isDefined;
  // "What is the term?" and "What is committed?" ask for the state.
  const bool isDefinite = hasAnyOf(words, "the there") || words.back().ends_with("ed");
  return isDefined && (!isDefinite || hasAnyOf(words, "for do"));
}

StateFit stateFitOf(const Occurred& asked) {
  using namespace question_scope;
  using enum StateFit::Degree;
  Words unread = asked.reading.unread;
  std::erase_if(unread, isOfState);
  if (isGeneral(asked)) return {None, unread};
  const auto isTold = [](std::string_view topic) { return isAmong(stateTopics, topic); };
  if (unread.empty() && std::ranges::all_of(asked.reading.topics, isTold)) return {Wholly};
  // The state comes with its causes, so it may hold the answer to a "why" about the same subject.
  const bool mayHoldIt =
      hasAnyOf(plainWordsOf(asked.question), "why") && std::ranges::all_of(unread, isSideline);
  return {mayHoldIt ? Partly : None, unread};
}

std::optional<ElectionQuestion> parseElectionQuestion(std::string_view text,
                                                      const std::vector<std::string>& servers) {
  using namespace question_scope;
  const std::vector<std::string_view> words = piecesOf(text, " ,?()");
  Clause question;
  Clause supposition;
  Clause* clause = &question;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string word = lowered(words[i]);
    if (isAmong("if when without", word)) clause = &supposition;
    if (isAmong("who which can could would by", word)) clause = &question;
    clause->add(words[i], i + 1 < words.size() ? words[i + 1] : "", servers);
  }
  if (!asksForElection(question)) return std::nullopt;
  if (!supposition.words.empty() && !supposesAbsence(supposition)) return std::nullopt;
  return ElectionQuestion{
      question.servers, supposition.servers, hasAnyOf(supposition.words, "leader"), question.voters,
      !question.voters.empty() &&
          !hasAnyOf(question.words,
                    "elect elected electable eligible win lead leader majority enough")};
}

}  // namespace raft::scenario
