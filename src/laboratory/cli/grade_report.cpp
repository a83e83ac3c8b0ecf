// The report of `raftlab grade` for a terminal.
#include <algorithm>
#include <format>

#include "cli/grading.h"
#include "trace/notation.h"

namespace raft::cli {
namespace {

using autograder::TestResult;

// A text that may contain any bytes, as one harmless line.
std::string oneLine(std::string_view text, const Options& options) {
  std::string spaced;
  for (const char each : text) spaced += each == '\t' ? "    " : std::string(1, each);
  return options.shown(trace::withoutControls(spaced));
}

// The lines of a text. The first begins with `head`, which takes `indent` columns.
std::string hanging(const std::string& head, std::size_t indent, std::string_view text,
                    const Options& options) {
  constexpr std::size_t narrowestText = 20;
  constexpr std::uint32_t widestText = 100;
  const std::size_t width =
      std::max<std::size_t>(std::min(options.width, widestText), indent + narrowestText);
  std::string out;
  for (const std::string& line :
       text::linesOf(oneLine(text, options), static_cast<std::uint32_t>(width - indent))) {
    out += (out.empty() ? head : std::string(indent, ' ')) + line + "\n";
  }
  return out;
}

std::string paragraph(std::string_view text, const Options& options) {
  return hanging("", 0, text::trimmed(text), options);
}

std::string boldParagraph(std::string_view text, const Options& options) {
  return options.style().bold(text::trimmed(paragraph(text, options))) + "\n";
}

std::string levelText(const autograder::Report& report, const Options& options) {
  const char* seen = report.level == 1   ? "commands"
                     : report.level == 2 ? "commands and state"
                                         : "commands, state and messages";
  const Seeds seeds = seedsToGrade(options);
  const std::string runs = !options.replay.empty()     ? "Replay of " + options.replay
                           : seeds.first == seeds.last ? std::format("Seed {}", seeds.first)
                                                       : "Seeds " + textOf({seeds});
  return paragraph(
      std::format("Level {}: the grader sees your program's {}. {}.", report.level, seen, runs),
      options);
}

std::string inColourOf(autograder::Outcome outcome, const std::string& text, const Style& style) {
  if (outcome == autograder::Outcome::Passed) return style.good(text);
  if (outcome == autograder::Outcome::Failed) return style.bad(text);
  return outcome == autograder::Outcome::Skipped ? style.faint(text) : style.bold(text);
}

bool isOfLab(const autograder::Report& report) {
  return std::ranges::any_of(report.tests,
                             [](const TestResult& each) { return !each.labPart.empty(); });
}

std::string headingOf(const PartScore& part, bool isLab) {
  if (part.name == "clients") return "Clients (§8)";
  if (isLab)
    return std::format("Part {}: {} of {}", part.name, part.points,
                       text::counted(part.maxPoints, "point"));
  if (part.name == "snapshots") return "Snapshots (§7)";
  return part.name.starts_with("kv") ? "Part " + part.name : "The " + part.name;
}

std::string notRunText(const autograder::Report& report, const Options& options) {
  const auto first =
      std::ranges::find(report.tests, autograder::Outcome::NotRun, &TestResult::outcome);
  if (first == report.tests.end()) return {};
  const std::uint64_t count = countOf(report, autograder::Outcome::NotRun);
  return text::counted(count, "test was", "tests were") + " not run.\n" +
         paragraph(first->note, options);
}

// A table of the tests that have a result, by part.
std::string testsText(const autograder::Report& report, const Options& options) {
  std::vector<TestResult> tests = report.tests;
  std::erase_if(tests,
                [](const auto& test) { return test.outcome == autograder::Outcome::NotRun; });
  std::size_t words = 0;
  std::size_t names = 0;
  for (const TestResult& test : tests) {
    words = std::max(words, outcomeWord(test.outcome).size());
    names = std::max(names, test.name.size());
  }
  const std::size_t indent = words + names + 6;
  std::string out;
  const std::vector<PartScore> parts = scoresOf(report);
  const auto partOf = [&](const TestResult& test) {
    return std::ranges::find(parts, scoredPartOf(test), &PartScore::name);
  };
  std::ranges::stable_sort(tests, {}, partOf);
  auto part = parts.end();
  for (const TestResult& test : tests) {
    if (std::exchange(part, partOf(test)) != partOf(test)) {
      out += options.style().bold(oneLine(headingOf(*part, isOfLab(report)), options)) + "\n";
    }
    const std::string word = std::format("{:{}}", outcomeWord(test.outcome), words);
    const std::string head =
        std::format("  {}  {:{}}  ", inColourOf(test.outcome, word, options.style()),
                    oneLine(test.name, options), names);
    out += hanging(head, indent, test.title.empty() ? test.name : test.title, options);
    out += hanging(std::string(indent, ' '), indent, test.note, options);
    if (options.keepGoing && test.finding) {
      out += hanging(std::string(indent, ' '), indent, test.finding->sentence, options);
    }
  }
  return out + notRunText(report, options);
}

// "✗ 7 tests passed, 1 failed".
std::string tallyText(const Graded& graded, const Options& options) {
  using enum autograder::Outcome;
  const autograder::Report& report = graded.report;
  std::string out = text::counted(countOf(report, Passed), "test") + " passed";
  for (const autograder::Outcome outcome : {Failed, Inconclusive, Skipped}) {
    const std::uint64_t count = countOf(report, outcome);
    if (count != 0) out += std::format(", {} {}", count, outcomeWord(outcome));
  }
  const Style style = options.style();
  switch (gradeOf(graded)) {
    case Grade::Passed: return style.good(options.shown("✓ " + out)) + "\n";
    case Grade::Interrupted: return style.bold("Interrupted: " + out) + "\n";
    case Grade::Inconclusive: return style.bold("Inconclusive: " + out) + "\n";
    default: return style.bad(options.shown("✗ " + out)) + "\n";
  }
}

std::string challengeText(const autograder::Report& report, const Options& options) {
  if (!report.solvesChallenge.value_or(false) || isOfLab(report)) return {};
  std::string out = "Your program solves the challenge.";
  if (report.failure && report.failure->record.finding &&
      !report.failure->record.finding->section.empty()) {
    const auto test = std::ranges::find(report.tests, report.failure->test, &TestResult::name);
    if (test != report.tests.end() && test->part == "paper") {
      out += " The challenge leaves out rules that Raft needs. Here is the first.";
    }
  }
  return boldParagraph(out, options);
}

// After a pass of the paper's tests: more seeds, and the optional parts that did not run.
std::string nextStepsSentence(const autograder::Report& report, const Options& options) {
  const auto lacks = [&](const char* part) {
    return std::ranges::count(report.tests, part, &TestResult::part) == 0;
  };
  const Seeds seeds = seedsToGrade(options);
  std::string out = "Next, try more seeds";
  if (seeds.last - seeds.first + 1 < 100) out += ", such as --seeds 1..100";
  out += ": they find rarer mistakes.";
  if (isOfLab(report)) return out;  // the adapter's remarks name the parts that it lacks
  std::string parts = lacks("snapshots") ? "snapshots (§7)" : "";
  if (lacks("clients")) {
    parts += parts.empty() ? "" : ", and ";
    parts += "the reads and retries of clients (§8)";
  }
  return parts.empty() ? out : out + " Then add what is optional: " + parts + ".";
}

// What a pass has shown, and what it has not. Only whole parts show something.
std::string passText(const autograder::Report& report, const Options& options) {
  const bool ranPaper = options.topics.empty() || std::ranges::contains(options.topics, "paper");
  if (!options.replay.empty() || !options.watch.empty() ||
      (!ranPaper && !std::ranges::contains(options.topics, "challenge")))
    return {};
  std::string out;
  if (ranPaper) {
    out = boldParagraph(
        std::format(
            "{} keeps the rules of Figure 2 in these runs, as far as level {} shows them{}.",
            options.topics.empty() && !isOfLab(report) ? "It" : "Your program", report.level,
            report.notes.empty() ? "" : ", and apart from the notes above"),
        options);
  }
  if (const std::uint64_t skipped = countOf(report, autograder::Outcome::Skipped); skipped != 0) {
    out += paragraph(std::format("{} skipped, so these runs show less.",
                                 text::counted(skipped, "test was", "tests were")),
                     options);
  }
  if (ranPaper) return out + paragraph(nextStepsSentence(report, options), options);
  return out +
         paragraph("The challenge leaves out rules that Raft needs. Next, grade without --topic.",
                   options);
}

// Each is followed by an empty line.
std::string notesText(const Graded& graded, const Options& options) {
  constexpr std::string_view label = "Note: ";
  std::string out;
  for (const std::string& note : graded.report.notes) {
    out += hanging(options.style().bold(std::string(label)), label.size(), note, options) + "\n";
  }
  for (const std::string& note : graded.fileNotes) out += paragraph(note, options) + "\n";
  return out;
}

std::string eventsText(const std::vector<autograder::StoryLine>& events, const Options& options,
                       const std::string& heading = "The last events") {
  std::size_t times = 0;
  for (const autograder::StoryLine& each : events)
    times = std::max(times, trace::text(each.time).size());
  std::string out;
  for (const autograder::StoryLine& each : events) {
    out += hanging(std::format("  {:>{}}  ", trace::text(each.time), times), times + 4,
                   each.sentence, options);
  }
  return out.empty() ? out : "\n" + heading + ":\n" + out;
}

}  // namespace

std::string_view outcomeWord(autograder::Outcome outcome) {
  switch (outcome) {
    case autograder::Outcome::Passed: return "passed";
    case autograder::Outcome::Failed: return "failed";
    case autograder::Outcome::Inconclusive: return "inconclusive";
    case autograder::Outcome::Skipped: return "skipped";
    case autograder::Outcome::NotRun: break;
  }
  return "not run";
}

std::string findingText(const autograder::Finding& finding, const Options& options) {
  std::string out = boldParagraph(finding.sentence, options) + paragraph(finding.advice, options);
  if (!finding.section.empty()) {
    out += paragraph(std::format("Rule: {} ({})", finding.rule, finding.section), options);
  }
  if (!finding.stderrTail.empty()) out += "\nIts last lines of standard error:\n";
  for (const std::string& line : finding.stderrTail) out += "  " + oneLine(line, options) + "\n";
  return out;
}

std::string failureText(const autograder::Failure& failure, const Graded& graded,
                        const Options& options) {
  std::string out = findingText(failure.record.finding.value_or(autograder::Finding{}), options);
  out += eventsText(graded.events, options) + "\n";
  if (failure.scenario.empty() && options.replay.empty()) {
    if (!graded.file.empty()) out += std::format("All lines of this run are in {}.\n", graded.file);
    out += "To try the same seed again:\n";
  } else {
    out += "To repeat it:\n";
  }
  return out + "  " + graded.repeat + "\n";
}

std::string feedbackText(const Graded& graded) {
  const autograder::Report& report = graded.report;
  const Options plain = {};
  if (report.cannotStart) {
    return "Your program did not start, so it has no points yet.\nCheck the names of your files "
           "and the message below, and submit again.\n\n" +
           findingText(*report.cannotStart, plain);
  }
  std::string out = notesText(graded, plain) + tallyText(graded, plain);
  out += notRunText(report, plain) + challengeText(report, plain);
  out += paragraph(strictSentence(graded), plain);
  if (!report.failure) return out;
  out += "\n" + findingText(report.failure->record.finding.value_or(autograder::Finding{}), plain);
  return out + eventsText(graded.events, plain);
}

std::string reportText(const Graded& graded, const Options& options) {
  const autograder::Report& report = graded.report;
  std::string out = levelText(report, options) + "\n" + testsText(report, options);
  out += eventsText(graded.story, options, "One run") + "\n";
  out += notesText(graded, options) + tallyText(graded, options) + challengeText(report, options);
  out += paragraph(strictSentence(graded), options);
  if (gradeOf(graded) == Grade::Passed) out += passText(report, options);
  return report.failure ? out + "\n" + failureText(*report.failure, graded, options) : out;
}

}  // namespace raft::cli
