#include "cli/why.h"

#include <algorithm>
#include <filesystem>
#include <format>
#include <optional>
#include <span>

#include "cli/json_line.h"
#include "cli/load.h"
#include "cli/options.h"
#include "cli/play.h"
#include "scenario/answers/other_questions.h"
#include "scenario/language/event_kinds.h"
#include "scenario/language/event_question.h"
#include "scenario/language/parse.h"
#include "scenario/language/question_scope.h"
#include "scenario/language/words.h"
#include "scenario/run/assertions.h"
#include "text/text.h"

namespace raft::cli {

namespace {

// An answer without a `head` is about no moment of a run.
void printMoment(const std::string& head, const scenario::Explanation& is, const Options& options) {
  const std::string heading = std::format("At {}, {}:", scenario::durationText(is.time), head);
  if (!head.empty()) {
    for (const std::string& line : text::linesOf(options.shown(heading), options.width))
      print(options.style().bold(line) + "\n");
  }
  for (const std::string& sentence : is.answer) {
    print(wrapped(options.shown(sentence), options.width, 2));
  }
}

// `start` is the answer for the given logs, and goes first.
int printExplanation(const std::string& asked, const std::string& head,
                     const scenario::Explanation& is, const Options& options,
                     const std::optional<scenario::Explanation>& start = {}) {
  const int code = is.isAnswered ? exitHolds : exitBadInput;
  if (options.json) {
    nlohmann::ordered_json all = {
        {"question", asked},   {"time", is.time.count()},     {"verdict", head},
        {"answer", is.answer}, {"understood", is.understood}, {"offers", is.offers}};
    if (start) all["start"] = {{"verdict", start->verdict}, {"answer", start->answer}};
    printJson(all);
    return code;
  }
  if (start) {
    printMoment("with the given logs, " + start->verdict, *start, options);
    if (options.run.until) return code;
    print("\nThe rest is about one possible run, whose leaders may replace entries.\n");
  }
  if (!is.understood.empty()) print(wrapped(options.shown(is.understood), options.width, 0));
  printMoment(head, is, options);
  return code;
}

bool mayNameScenario(const std::string& word) {
  std::error_code error;
  if (word == "-" || word.ends_with(".yaml") || std::filesystem::exists(word, error)) return true;
  return std::ranges::any_of(shippedFiles(), [&](const auto& shipped) {
    return ("/" + shipped.first + "/").contains("/" + word + "/");
  });
}

// Answers a question that comes without a scenario. Nothing if the words are no such question.
std::optional<int> answerAlone(const Options& options) {
  const std::vector<std::string>& words = options.files;
  if (mayNameScenario(words[0])) return std::nullopt;
  // In `raftlab why are timeouts random`, the subcommand is the first word.
  const std::string asked =
      std::format("{}{}", scenario::isAmong("is are do does", words[0]) ? "why " : "",
                  text::joined(words, " "));
  scenario::Explanation is = scenario::explainConcept(asked);
  if (!is.isAnswered) {
    if (!scenario::isQuestion(asked, {}) && !words[0].ends_with('?')) return std::nullopt;
    is.understood =
        "Not understood: the glossary and the FAQ do not have this question. To ask about a run "
        "or its logs, name its scenario first: raftlab why paper/figure-7 \"Who could be "
        "elected?\"";
  }
  return printExplanation(asked, "", is, options);
}

bool givesLogs(const scenario::Scenario& scenario) {
  return std::ranges::any_of(scenario.world.hosts, [](const sim::HostSettings& host) {
    return host.durable.log.lastIndex() != Index{0};
  });
}

// Who could be elected is a question about the logs that a scenario starts with, if it has any.
bool isAboutTheStart(const std::string& asked, const scenario::Scenario& scenario) {
  return scenario::parseElectionQuestion(asked, scenario::castOf(scenario).servers) &&
         givesLogs(scenario);
}

// Nothing if the run breaks at once.
std::optional<scenario::Explanation> answerAtTheStart(const scenario::Condition& condition,
                                                      const scenario::Scenario& scenario,
                                                      scenario::RunOptions settings) {
  settings.until = Time(0);
  settings.followed = &condition;
  scenario::Run run(scenario, settings);
  if (scenario::brokenBy(run, [&] { run.finish(nullptr, interrupted); })) return std::nullopt;
  return run.why(condition);
}

// No event has happened at the start. For one that befalls entries, logs tell what is committed.
std::optional<scenario::Condition> asAskedOfLogs(const scenario::Condition& condition) {
  using namespace scenario;
  const auto* event = condition.what.as<Occurred>();
  if (event == nullptr || (event->kinds.empty() && event->obstacles.empty())) return condition;
  const bool isOfEntries = std::ranges::any_of(event->kinds, [](std::uint16_t kind) {
    const Matter matter = eventKinds()[kind].matter;
    return matter == Matter::Commit || matter == Matter::Apply || matter == Matter::Deletion;
  });
  if (!isOfEntries) return std::nullopt;
  if (event->thing) return Condition{{}, {}, HasThing{{}, Stage::Committed, *event->thing}};
  return Condition{{}, {}, EntryCommits{}};
}

// A file with nothing but logs is an exercise about them, unless the user names a later time.
std::optional<scenario::Explanation> answerForGivenLogs(const scenario::Condition& condition,
                                                        const scenario::Scenario& scenario,
                                                        const scenario::RunOptions& settings) {
  const bool onlyGivesLogs =
      givesLogs(scenario) && scenario.steps.empty() && scenario.clients.empty();
  const std::optional<scenario::Condition> asked = asAskedOfLogs(condition);
  if (!onlyGivesLogs || settings.until > Time(0) || !asked) return std::nullopt;
  auto start = answerAtTheStart(*asked, scenario, settings);
  if (!start || !start->isAnswered || start->verdict.empty()) return std::nullopt;
  if (const auto& given = start->byGivenLogs)
    return scenario::Explanation{given->isSafe, given->answer, given->verdict};
  return start;
}

// For "Why can't B be elected?", the question without "why" if the given logs rule B out.
// Otherwise the cause lies in the run, and the question stays as it is.
std::string aimedAtLogs(const std::string& asked, const scenario::Scenario& scenario,
                        const scenario::RunOptions& settings) {
  if (!scenario::lowered(asked).starts_with("why ") || settings.until > Time(0)) return asked;
  const std::string rest = asked.substr(asked.find(' ') + 1);
  if (!isAboutTheStart(rest, scenario)) return asked;
  const auto condition = scenario::parseQuestion(rest, scenario::castOf(scenario)).value;
  if (!condition) return asked;
  const auto start = answerAtTheStart(*condition, scenario, settings);
  return start && !start->holds ? rest : asked;
}

std::string headOf(const std::string& asked, const scenario::Cast& cast,
                   const scenario::Condition& condition, const scenario::Explanation& is) {
  // "Does not hold" would be a double negation for "Why is A not leader?".
  if (scenario::isQuestion(asked, cast) || condition.what.is<scenario::Occurred>())
    return is.verdict;
  return std::format("\"{}\" {}", condition.text, is.holds ? "holds" : "does not hold");
}

}  // namespace

int printAnswer(const std::string& asked, const scenario::Cast& cast,
                const scenario::Condition& condition, const scenario::Explanation& is,
                const Options& options) {
  return printExplanation(asked, headOf(asked, cast, condition, is), is, options);
}

int why(const Options& options) {
  const std::vector<std::string>& words = options.files;
  if (words.empty()) {
    return refuse(
        "why needs a scenario, a question, or both, such as: raftlab why my.yaml --at 300ms "
        "\"entry 3 is committed\", or: raftlab why \"What is a term?\"");
  }
  if (const std::optional<int> code = answerAlone(options)) return *code;
  const std::vector<Loaded> scenarios = loadAll(findOne({words[0]}));
  if (scenarios.empty()) return exitBadInput;
  printError(scenarios[0].warnings);
  const scenario::Scenario& scenario = scenarios[0].scenario;
  std::string asked = text::joined(std::span(words).subspan(1), " ");
  const scenario::Cast cast = scenario::castOf(scenario);
  if (asked.empty() || std::ranges::count(cast.servers, asked) != 0) asked = "why " + asked;
  const std::string meant = aimedAtLogs(asked, scenario, options.run);
  const scenario::Parsed<scenario::Condition> condition = scenario::parseQuestion(meant, cast);
  if (!condition.value) return refuse("{}", condition.wrong);

  scenario::RunOptions settings = options.run;
  if (!settings.until && isAboutTheStart(meant, scenario)) settings.until = Time(0);
  settings.followed = &*condition.value;
  scenario::Run run(scenario, settings);
  const std::optional<properties::Violation> broken =
      scenario::brokenBy(run, [&] { run.finish(nullptr, interrupted); });
  if (broken) {
    return refuse("the run ends at {}: {}", scenario::durationText(broken->time),
                  properties::tell(*broken, run.names()));
  }
  if (interrupted()) return exitInterrupted;
  if (isRefused(scenarios[0], run.result())) return exitBadInput;
  const scenario::Explanation is = run.why(*condition.value);
  const bool isEnough = !is.isAnswered || isAboutTheStart(meant, scenario);
  return printExplanation(
      asked, headOf(asked, cast, *condition.value, is), is, options,
      isEnough ? std::nullopt : answerForGivenLogs(*condition.value, scenario, settings));
}

}  // namespace raft::cli
