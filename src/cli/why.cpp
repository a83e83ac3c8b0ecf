#include "cli/why.h"

#include <algorithm>

#include <fmt/ranges.h>

#include "cli/json_line.h"
#include "cli/load.h"
#include "cli/options.h"
#include "cli/play.h"
#include "scenario/language/parse.h"
#include "scenario/language/words.h"
#include "scenario/run/assertions.h"
#include "text/text.h"

namespace raft::cli {

int printAnswer(const std::string& asked, const scenario::Cast& cast,
                const scenario::Condition& condition, const scenario::Explanation& is,
                const Options& options) {
  // "Does not hold" would be a double negation for "Why is A not leader?".
  const std::string head =
      scenario::isQuestion(asked, cast) || condition.what.is<scenario::Occurred>()
          ? is.verdict
          : fmt::format("\"{}\" {}", condition.text, is.holds ? "holds" : "does not hold");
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
  if (!is.understood.empty()) print(wrapped(options.shown(is.understood), options.width, 0));
  const std::string heading = fmt::format("At {}, {}:", scenario::durationText(is.time), head);
  for (const std::string& line : text::linesOf(options.shown(heading), options.width))
    print(options.style().bold(line) + "\n");
  for (const std::string& sentence : is.answer) {
    print(wrapped(options.shown(sentence), options.width, 2));
  }
  return code;
}

int why(const Options& options) {
  const std::vector<std::string>& words = options.files;
  if (words.empty()) {
    return refuse(
        "why needs a scenario, and may take a question or a condition, such as: raftlab why "
        "my.yaml --at 300ms \"entry 3 "
        "is committed\"");
  }
  const std::vector<Loaded> scenarios = loadAll(findOne({words[0]}));
  if (scenarios.empty()) return exitBadInput;
  printError(scenarios[0].warnings);
  const scenario::Scenario& scenario = scenarios[0].scenario;
  std::string asked = fmt::format("{}", fmt::join(words.begin() + 1, words.end(), " "));
  const scenario::Cast cast = scenario::castOf(scenario);
  if (asked.empty() || std::ranges::count(cast.servers, asked) != 0) asked = "why " + asked;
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
  return printAnswer(asked, cast, *condition.value, run.why(*condition.value), options);
}

}  // namespace raft::cli
