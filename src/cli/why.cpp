#include <fmt/ranges.h>

#include "cli/json_line.h"
#include "cli/load.h"
#include "cli/options.h"
#include "cli/play.h"
#include "scenario/language/parse.h"
#include "scenario/language/words.h"
#include "scenario/run/assertions.h"

namespace raft::cli {
namespace {

// Returns the exit code.
int printAnswer(const std::string& asked, const std::string& head, const scenario::Explanation& is,
                const Options& options) {
  const int code = is.isAnswered ? exitHolds : exitBadInput;
  if (options.json) {
    printJson({{"question", asked},
               {"time", is.time.count()},
               {"verdict", head},
               {"answer", is.answer},
               {"understood", is.understood},
               {"offers", is.offers}});
    return code;
  }
  if (!is.understood.empty())
    print(wrapped(options.shown(is.understood), std::max(options.width, 60u), 0));
  print(options.style().bold(
      options.shown(fmt::format("At {}, {}:\n", scenario::durationText(is.time), head))));
  for (const std::string& sentence : is.answer) {
    print(wrapped(options.shown(sentence), std::max(options.width, 60u), 2));
  }
  return code;
}

}  // namespace

int why(const Options& options) {
  const std::vector<std::string>& words = options.files;
  if (words.size() < 2) {
    return refuse(
        "why needs a scenario and a condition, such as: raftlab why my.yaml --at 300ms \"entry 3 "
        "is committed\"");
  }
  const std::vector<Loaded> scenarios = loadAll(findOne({words[0]}));
  if (scenarios.empty()) return exitBadInput;
  printError(scenarios[0].warnings);
  const scenario::Scenario& scenario = scenarios[0].scenario;
  const std::string asked = fmt::format("{}", fmt::join(words.begin() + 1, words.end(), " "));
  const scenario::Cast cast = scenario::castOf(scenario);
  const scenario::Parsed<scenario::Condition> condition = scenario::parseQuestion(asked, cast);
  if (!condition.value) return refuse("{}", condition.wrong);

  scenario::RunOptions settings = options.run;
  settings.followed = &*condition.value;
  scenario::Run run(scenario, settings);
  const std::optional<check::Violation> broken =
      scenario::brokenBy(run, [&] { run.finish(nullptr, interrupted); });
  if (broken) {
    return refuse("the run ends at {}: {}", scenario::durationText(broken->time),
                  check::tell(*broken, run.names()));
  }
  if (interrupted()) return exitInterrupted;
  if (isRefused(scenarios[0], run.result())) return exitBadInput;
  const scenario::Explanation is = run.why(*condition.value);
  // "Does not hold" would be a double negation for "Why is A not leader?".
  const std::string head =
      scenario::isQuestion(asked, cast) || !is.isAnswered
          ? is.verdict
          : fmt::format("\"{}\" {}", condition.value->text, is.holds ? "holds" : "does not hold");
  return printAnswer(asked, head, is, options);
}

}  // namespace raft::cli
