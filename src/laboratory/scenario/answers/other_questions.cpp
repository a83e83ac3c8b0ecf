#include "scenario/answers/other_questions.h"

#include <algorithm>

#include "explain/electable.h"
#include "explain/why_world.h"
#include "raft/quorum.h"
#include "scenario/answers/situation.h"
#include "scenario/answers/summaries.h"
#include "scenario/language/concepts.h"
#include "scenario/language/question_scope.h"
#include "scenario/language/words.h"

namespace raft::scenario {
namespace other_questions {
namespace {

using Questions = std::vector<std::string>;

// The candidates that get from the named voters what the question asks for.
ServerSet backedIn(const ElectionQuestion& asked, const explain::View& view) {
  return those(asked.candidates.empty() ? view.all() : asked.candidates, [&](ServerId id) {
    const ServerSet votes = explain::wouldVote(view, id) & (asked.voters | ServerSet{id});
    if (asked.isOfVotesOnly) return (asked.voters - votes).empty();
    return explain::electable(view).contains(id) && isMajority(votes, view[id].configuration);
  });
}

Explanation refusal(const std::vector<std::string>& unread, Questions offers) {
  constexpr std::size_t mostOffers = 3;
  offers.resize(std::min(offers.size(), mostOffers));
  Explanation out{.holds = false,
                  .answer = {"You can ask:"},
                  .understood = notUnderstood(unread),
                  .offers = offers,
                  .isAnswered = false};
  for (std::size_t i = 0; i < offers.size(); ++i)
    out.answer.push_back(filled("{}. {}", i + 1, offers[i]));
  return out;
}

Questions questionsAbout(const Scene& scene) {
  const std::optional<ServerId> leader = scene.world.leader();
  return {leader ? scene.say("Why is % the leader?", leader) : "Why is there no leader?",
          "What is the state of the cluster?", "Who could be elected?"};
}

Questions offersFor(const Occurred& asked, const Scene& scene) {
  const std::string state = filled("What is the state of {}?", subjectOfSituation(asked, scene));
  Questions out = conceptsNear(asked.question);
  if (isParticular(asked)) out.insert(out.begin(), state);
  for (const std::string& each : questionsAbout(scene)) {
    if (std::ranges::count(out, each) == 0) out.push_back(each);
  }
  return out;
}

Explanation stateFor(const Occurred& asked, const StateFit& fit, const Scene& scene) {
  Explanation out = situationOf(asked, scene);
  const std::string subject = subjectOfSituation(asked, scene);
  if (fit.degree == StateFit::Degree::Partly) {
    out.understood =
        filled("{} The state of {} may show the cause.", notUnderstood(fit.unread), subject);
  } else if (plainWordsOf(asked.question).size() > 2) {  // `why A` needs no interpretation
    out.understood = filled("Understood as: What is the state of {}, and why?", subject);
  }
  return out;
}

}  // namespace
}  // namespace other_questions

std::string notUnderstood(const std::vector<std::string>& phrases) {
  std::vector<std::string> all = phrases;
  for (std::string& each : all) each = quoted(each);
  return filled("Not understood: {}.", all.empty() ? "the question as a whole" : andList(all));
}

Explanation explainConcept(std::string_view question) {
  Explanation out{.holds = true, .answer = {}, .understood = "From the glossary:"};
  if (const std::optional<Article> article = faqFor(question)) {
    out.understood = "From the FAQ: " + article->title;
    out.answer = article->paragraphs;
    for (const std::string& name : article->scenarios)
      out.answer.push_back("Example: raftlab run " + name);
    return out;
  }
  for (const Article& term : definitionsFor(question))
    out.answer.push_back(filled("{}: {}", term.title, term.paragraphs[0]));
  if (!out.answer.empty()) return out;
  std::vector<std::string> offers = conceptsNear(question);
  if (offers.empty()) offers = {"What is Raft?", faq().front().title};
  return other_questions::refusal({}, offers);
}

std::optional<Explanation> explainProspects(const Occurred& asked, const Scene& scene) {
  std::vector<std::string> names;
  for (const ServerId id : scene.all()) names.push_back(scene.names.of(id));
  const std::optional<ElectionQuestion> election = parseElectionQuestion(asked.question, names);
  if (!election) return std::nullopt;
  ServerSet absent = election->absent;
  const bool meansLeader = election->isLeaderAbsent && absent.empty();
  if (const auto leader = scene.world.leader(); leader && meansLeader) absent.insert(*leader);
  explain::View view = viewOf(scene);
  view.up = view.up - absent;
  if (!absent.empty()) view.forecast = {};
  const ServerSet& named = election->candidates;
  auto [winners, answer] = explain::prospectsOf(view, named.empty() ? scene.all() : named);
  if (meansLeader && absent.empty())
    answer.insert(answer.begin(), "No server leads at this moment: name the one to leave out.");
  const std::string without = absent.empty() ? "" : scene.say(" without %", absent);
  std::string goal = "be elected";
  if (const ServerSet& voters = election->voters; !voters.empty()) {
    winners = other_questions::backedIn(*election, view);
    goal = scene.say("% the % of %", std::string(election->isOfVotesOnly ? "get" : "win with only"),
                     std::string(voters.size() == 1 ? "vote" : "votes"), voters);
  }
  const std::string byWhom = election->voters.empty() ? ", and by whose votes" : "";
  return Explanation{
      !winners.empty(), answer,
      winners.empty() && !named.empty() ? scene.say("% could not %%", named, goal, without)
                                        : scene.say("% could %%", winners, goal, without),
      scene.world.now(),
      scene.say("Understood as: % % in a new term%%?",
                named.empty() ? "Who could" : scene.say("Could %", named), goal, without, byWhom)};
}

Explanation explainOther(const Occurred& asked, const Scene& scene) {
  using namespace other_questions;
  using enum StateFit::Degree;
  const StateFit fit = stateFitOf(asked);
  Explanation out = explainConcept(asked.question);
  out.time = scene.world.now();
  const bool hasArticle = out.isAnswered && !isParticular(asked);
  if (asksForConcept(asked) || (hasArticle && fit.degree == None)) return out;
  const bool isOfFaq = hasArticle && faqFor(asked.question);
  if (isOfFaq && fit.degree == Partly) return out;
  if (fit.degree == None) {
    out = refusal(fit.unread, offersFor(asked, scene));
    out.verdict = "the question has no answer in these words";
    out.time = scene.world.now();
    return out;
  }
  Explanation state = stateFor(asked, fit, scene);
  // "What is the commit index?" may ask for its value or for its meaning.
  if (hasArticle && !isOfFaq)
    state.answer.push_back(filled("{} {}", out.understood, out.answer[0]));
  return state;
}

}  // namespace raft::scenario
