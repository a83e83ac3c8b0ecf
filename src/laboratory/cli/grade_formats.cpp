// The results of `raftlab grade` for programs: JSON, JUnit's XML and Gradescope's JSON.
#include <algorithm>
#include <chrono>
#include <format>

#include <nlohmann/json.hpp>

#include "cli/grading.h"

namespace raft::cli {
namespace {

using Json = nlohmann::ordered_json;

const char* gradeWord(Grade grade) {
  switch (grade) {
    case Grade::Passed: return "passed";
    case Grade::Failed: return "failed";
    case Grade::CannotStart: return "cannot start";
    case Grade::Inconclusive: return "inconclusive";
    case Grade::Interrupted: break;
  }
  return "interrupted";
}

Json textOrNull(const std::string& text) { return text.empty() ? Json() : Json(text); }

int pointsOf(const autograder::TestResult& test) {
  return test.outcome == autograder::Outcome::Passed ? 1 : 0;
}

Json testAsJson(const autograder::TestResult& test) {
  return {{"name", test.name},
          {"part", test.part},
          {"labPart", textOrNull(test.labPart)},
          {"title", test.title},
          {"outcome", outcomeWord(test.outcome)},
          {"runs", test.runs},
          {"tookEffect", test.tookEffect},
          {"note", textOrNull(test.note)},
          {"rule", test.finding ? Json(test.finding->rule) : Json()},
          {"sentence", test.finding ? Json(test.finding->sentence) : Json()},
          {"seed", test.finding ? Json(test.seed) : Json()},
          {"points", pointsOf(test)}};
}

Json findingAsJson(const autograder::Finding& finding) {
  return {{"sentence", finding.sentence},
          {"advice", finding.advice},
          {"lastWords", finding.stderrTail}};
}

Json failureAsJson(const autograder::Failure& failure, const Graded& graded) {
  const autograder::Finding finding = failure.record.finding.value_or(autograder::Finding{});
  Json out = {{"test", failure.test},
              {"seed", failure.record.seed},
              {"rule", finding.rule},
              {"section", finding.section}};
  out.update(findingAsJson(finding));
  out["events"] = Json::array();
  for (const autograder::StoryLine& event : graded.events) {
    const std::chrono::duration<double, std::milli> time = event.time - Time{};
    out["events"].push_back({{"time", time.count()}, {"sentence", event.sentence}});
  }
  out["file"] = textOrNull(graded.file);
  out["repeat"] = graded.repeat;
  return out;
}

// In ASCII, no character of the program can command a terminal.
std::string asciiTextOf(const Json& json) {
  return json.dump(2, ' ', /*ensure_ascii=*/true, Json::error_handler_t::replace) + "\n";
}

// Why a test has no point. Empty if it has passed.
std::string feedbackOn(const autograder::TestResult& test, const Graded& graded) {
  if (test.finding) {
    return std::format("{}\nTo repeat it, grade with --topic {} --seeds {}{}{}\n",
                       findingText(*test.finding, {}), test.name, test.seed,
                       graded.fair ? " --fair" : "",
                       graded.sizes.empty() ? "" : " --servers " + graded.sizes);
  }
  if (test.outcome != autograder::Outcome::NotRun || !test.note.empty()) return test.note;
  if (graded.report.interrupted) return "Not run, because grading was interrupted.";
  return graded.report.cannotStart ? "Not run, because the program did not start."
                                   : "Not run, because an earlier test failed.";
}

// For an attribute or an element. XML has no way to write control characters, U+FFFE and U+FFFF.
std::string forXml(std::string_view bytes) {
  const std::string harmless = printable(bytes);
  std::string out;
  for (std::string_view rest = harmless; !rest.empty();) {
    const auto [character, code] = text::takeCharacter(rest);
    switch (code) {
      case '&': out += "&amp;"; break;
      case '<': out += "&lt;"; break;
      case '>': out += "&gt;"; break;
      case '"': out += "&quot;"; break;
      case 0xfffe: out += "\\ufffe"; break;
      case 0xffff: out += "\\uffff"; break;
      default: out += character;
    }
  }
  return out;
}

struct JunitCase {
  std::string name;
  std::string element = {};  // "failure", "error" or "skipped"; empty: it has passed
  std::string message = {};
  std::string type = {};
  std::string text = {};
  int points = 0;
  int maxPoints = 0;  // 0: the case is no test
};

JunitCase junitCaseOf(const autograder::TestResult& test, const Graded& graded) {
  const autograder::Report& report = graded.report;
  switch (test.outcome) {
    case autograder::Outcome::Passed: return {test.name};
    case autograder::Outcome::Skipped: return {test.name, "skipped", test.note};
    case autograder::Outcome::Inconclusive: return {test.name, "error", test.note, "inconclusive"};
    case autograder::Outcome::Failed: {
      const autograder::Finding finding = test.finding.value_or(autograder::Finding{});
      const bool isShown = report.failure && report.failure->test == test.name;
      return {test.name, "failure", finding.sentence, finding.rule,
              isShown ? failureText(*report.failure, graded, {}) : findingText(finding, {})};
    }
    case autograder::Outcome::NotRun: break;
  }
  if (!test.note.empty()) return {test.name, "error", test.note, "time limit"};
  // Readers count a skipped test as harmless, so it needs a failure beside it.
  if (gradeOf(graded) == Grade::Failed) {
    return {test.name, "skipped", "It was not run, because an earlier test failed."};
  }
  return {test.name, "error", "It was not run.", gradeWord(gradeOf(graded))};
}

std::string junitCounts(const std::vector<JunitCase>& cases) {
  const auto count = [&](const char* element) {
    return std::ranges::count(cases, element, &JunitCase::element);
  };
  return std::format(R"(tests="{}" failures="{}" errors="{}" skipped="{}")", cases.size(),
                     count("failure"), count("error"), count("skipped"));
}

std::string junitPoints(int points, int maxPoints) {
  return std::format(R"(<properties><property name="points" value="{}"/>)"
                     R"(<property name="maxPoints" value="{}"/></properties>)",
                     points, maxPoints);
}

std::string junitCase(const std::string& part, const JunitCase& each) {
  std::string out =
      std::format("    <testcase classname=\"{}\" name=\"{}\">\n", forXml(part), forXml(each.name));
  // The outcome comes first, for readers that look only at the first child.
  if (!each.element.empty()) {
    const std::string type = each.type.empty() ? "" : " type=\"" + forXml(each.type) + "\"";
    out += std::format("      <{0} message=\"{1}\"{2}>{3}</{0}>\n", each.element,
                       forXml(each.message), type, forXml(each.text));
  }
  return out + "      " + junitPoints(each.points, each.maxPoints) + "\n    </testcase>\n";
}

std::string junitSuite(const std::string& part, const std::vector<JunitCase>& cases) {
  std::string body;
  int points = 0;
  int maxPoints = 0;
  for (const JunitCase& each : cases) {
    body += junitCase(part, each);
    points += each.points;
    maxPoints += each.maxPoints;
  }
  return std::format("  <testsuite name=\"{}\" {}>\n    {}\n{}  </testsuite>\n", forXml(part),
                     junitCounts(cases), junitPoints(points, maxPoints), body);
}

}  // namespace

std::string gradedAsJson(const Graded& graded, const Options& options) {
  const autograder::Report& report = graded.report;
  const Seeds seeds = seedsToGrade(options);
  Json tests = Json::array();
  for (const autograder::TestResult& test : report.tests) tests.push_back(testAsJson(test));
  Json parts = Json::array();
  for (const PartScore& each : scoresOf(report))
    parts.push_back({{"name", each.name}, {"points", each.points}, {"maxPoints", each.maxPoints}});
  std::vector<std::string> notes = report.notes;
  if (std::string why = strictSentence(graded); !why.empty()) notes.push_back(std::move(why));
  notes.insert(notes.end(), graded.fileNotes.begin(), graded.fileNotes.end());
  const Json out = {
      {"verdict", gradeWord(gradeOf(graded))},
      {"level", report.cannotStart ? Json() : Json(report.level)},
      {"solvesChallenge", report.solvesChallenge ? Json(*report.solvesChallenge) : Json()},
      {"seeds", options.replay.empty() ? Json::array({seeds.first, seeds.last}) : Json()},
      {"tests", tests},
      {"failure", report.failure ? failureAsJson(*report.failure, graded) : Json()},
      {"cannotStart", report.cannotStart ? findingAsJson(*report.cannotStart) : Json()},
      {"notes", notes},
      {"points", countOf(report, autograder::Outcome::Passed)},
      {"maxPoints", report.tests.size()},
      {"requiredPoints", std::ranges::count(report.tests, false, &autograder::TestResult::isExtra)},
      {"parts", parts}};
  return asciiTextOf(out);
}

// The format: https://gradescope-autograders.readthedocs.io/en/latest/specs/
std::string gradedForGradescope(const Graded& graded) {
  const autograder::Report& report = graded.report;
  Json tests = Json::array();
  for (const autograder::TestResult& test : report.tests) {
    Json tags = Json::array({test.part});
    if (scoredPartOf(test) != test.part) tags.push_back(test.labPart);
    tests.push_back({{"name", test.name + ": " + test.title},
                     {"score", pointsOf(test)},
                     {"max_score", 1},
                     {"output", feedbackOn(test, graded)},
                     {"tags", tags}});
  }
  const Json extra = {{"verdict", gradeWord(gradeOf(graded))},
                      {"level", report.cannotStart ? Json() : Json(report.level)}};
  // Without `output_format`, Gradescope would render the program's debug output as HTML.
  return asciiTextOf({{"score", countOf(report, autograder::Outcome::Passed)},
                      {"output", feedbackText(graded)},
                      {"output_format", "text"},
                      {"extra_data", extra},
                      {"tests", tests}});
}

std::string gradedAsJunit(const Graded& graded) {
  const autograder::Report& report = graded.report;
  std::vector<std::pair<std::string, std::vector<JunitCase>>> parts;
  if (report.cannotStart) {
    parts.push_back({"program",
                     {{"starts", "error", report.cannotStart->sentence, "cannot start",
                       findingText(*report.cannotStart, {})}}});
  }
  for (const autograder::TestResult& test : report.tests) {
    if (parts.empty() || parts.back().first != test.part) parts.push_back({test.part, {}});
    JunitCase& added = parts.back().second.emplace_back(junitCaseOf(test, graded));
    added.points = pointsOf(test);
    added.maxPoints = 1;
  }
  if (const std::string why = strictSentence(graded); !why.empty()) {
    std::string notes;
    for (const std::string& note : report.notes) notes += note + "\n";
    parts.push_back({"program", {{"notes", "failure", why, "strict", notes}}});
  }
  std::string suites;
  std::vector<JunitCase> all;
  for (const auto& [part, cases] : parts) {
    suites += junitSuite(part, cases);
    all.insert(all.end(), cases.begin(), cases.end());
  }
  return std::format(
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
      "<testsuites name=\"raftlab grade\" {}>\n{}</testsuites>\n",
      junitCounts(all), suites);
}

}  // namespace raft::cli
