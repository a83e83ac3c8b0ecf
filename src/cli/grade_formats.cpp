// The results of `raftlab grade` for programs: JSON, and JUnit's XML.
#include <chrono>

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

Json testAsJson(const grade::TestResult& test) {
  return {{"name", test.name},
          {"part", test.part},
          {"title", test.title},
          {"outcome", outcomeWord(test.outcome)},
          {"runs", test.runs},
          {"tookEffect", test.tookEffect},
          {"note", textOrNull(test.note)},
          {"rule", test.finding ? Json(test.finding->rule) : Json()},
          {"sentence", test.finding ? Json(test.finding->sentence) : Json()},
          {"seed", test.finding ? Json(test.seed) : Json()}};
}

Json findingAsJson(const grade::Finding& finding) {
  return {{"sentence", finding.sentence},
          {"advice", finding.advice},
          {"lastWords", finding.stderrTail}};
}

Json failureAsJson(const grade::Failure& failure, const Graded& graded) {
  const grade::Finding finding = failure.record.finding.value_or(grade::Finding{});
  Json out = {{"test", failure.test},
              {"seed", failure.record.seed},
              {"rule", finding.rule},
              {"section", finding.section}};
  out.update(findingAsJson(finding));
  out["events"] = Json::array();
  for (const grade::StoryLine& event : graded.events) {
    const std::chrono::duration<double, std::milli> time = event.time - Time{};
    out["events"].push_back({{"time", time.count()}, {"sentence", event.sentence}});
  }
  out["file"] = textOrNull(graded.file);
  out["repeat"] = graded.repeat;
  return out;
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
};

JunitCase junitCaseOf(const grade::TestResult& test, const Graded& graded) {
  const grade::Report& report = graded.report;
  switch (test.outcome) {
    case grade::Outcome::Passed: return {test.name};
    case grade::Outcome::Skipped: return {test.name, "skipped", test.note};
    case grade::Outcome::Inconclusive: return {test.name, "error", test.note, "inconclusive"};
    case grade::Outcome::Failed: {
      const grade::Finding finding = test.finding.value_or(grade::Finding{});
      const bool isShown = report.failure && report.failure->test == test.name;
      return {test.name, "failure", finding.sentence, finding.rule,
              isShown ? failureText(*report.failure, graded, {}) : findingText(finding, {})};
    }
    case grade::Outcome::NotRun: break;
  }
  // Readers count a skipped test as harmless, so it needs a failure beside it.
  if (gradeOf(report) == Grade::Failed) {
    return {test.name, "skipped", "It was not run, because an earlier test failed."};
  }
  return {test.name, "error", "It was not run.", gradeWord(gradeOf(report))};
}

std::string junitCounts(const std::vector<JunitCase>& cases) {
  const auto count = [&](const char* element) {
    return std::ranges::count(cases, element, &JunitCase::element);
  };
  return fmt::format(R"(tests="{}" failures="{}" errors="{}" skipped="{}")", cases.size(),
                     count("failure"), count("error"), count("skipped"));
}

std::string junitSuite(const std::string& part, const std::vector<JunitCase>& cases) {
  std::string out = fmt::format("  <testsuite name=\"{}\" {}>\n", forXml(part), junitCounts(cases));
  for (const JunitCase& each : cases) {
    out +=
        fmt::format(R"(    <testcase classname="{}" name="{}")", forXml(part), forXml(each.name));
    if (each.element.empty()) {
      out += "/>\n";
      continue;
    }
    const std::string type = each.type.empty() ? "" : " type=\"" + forXml(each.type) + "\"";
    out += fmt::format(">\n      <{0} message=\"{1}\"{2}>{3}</{0}>\n    </testcase>\n",
                       each.element, forXml(each.message), type, forXml(each.text));
  }
  return out + "  </testsuite>\n";
}

}  // namespace

std::string gradedAsJson(const Graded& graded, const Options& options) {
  const grade::Report& report = graded.report;
  const Seeds seeds = seedsToGrade(options);
  Json tests = Json::array();
  for (const grade::TestResult& test : report.tests) tests.push_back(testAsJson(test));
  const Json out = {
      {"verdict", gradeWord(gradeOf(report))},
      {"level", report.cannotStart ? Json() : Json(report.level)},
      {"solvesChallenge", report.solvesChallenge ? Json(*report.solvesChallenge) : Json()},
      {"seeds", options.replay.empty() ? Json::array({seeds.first, seeds.last}) : Json()},
      {"tests", tests},
      {"failure", report.failure ? failureAsJson(*report.failure, graded) : Json()},
      {"cannotStart", report.cannotStart ? findingAsJson(*report.cannotStart) : Json()},
      {"notes", report.notes}};
  // In ASCII, so that no character of the program can command a terminal.
  return out.dump(2, ' ', /*ensure_ascii=*/true, Json::error_handler_t::replace) + "\n";
}

std::string gradedAsJunit(const Graded& graded) {
  const grade::Report& report = graded.report;
  std::vector<std::pair<std::string, std::vector<JunitCase>>> parts;
  if (report.cannotStart) {
    parts.push_back({"program",
                     {{"starts", "error", report.cannotStart->sentence, "cannot start",
                       findingText(*report.cannotStart, {})}}});
  }
  for (const grade::TestResult& test : report.tests) {
    if (parts.empty() || parts.back().first != test.part) parts.push_back({test.part, {}});
    parts.back().second.push_back(junitCaseOf(test, graded));
  }
  std::string suites;
  std::vector<JunitCase> all;
  for (const auto& [part, cases] : parts) {
    suites += junitSuite(part, cases);
    all.insert(all.end(), cases.begin(), cases.end());
  }
  return fmt::format(
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
      "<testsuites name=\"raftlab grade\" {}>\n{}</testsuites>\n",
      junitCounts(all), suites);
}

}  // namespace raft::cli
