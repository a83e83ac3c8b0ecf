// `raftlab demo`: short stories for somebody who is new to Raft, the challenge's requirements that
// they have shown, and what to try next.
#include <algorithm>
#include <filesystem>
#include <format>
#include <iterator>
#include <string>
#include <system_error>
#include <vector>

#include "cli/challenge.h"
#include "cli/tell.h"

namespace raft::cli {
namespace {

constexpr const char* introduction =
    "Raft keeps the same log of commands on several servers, so that a service survives the "
    "failure of some. One server leads. If the others hear nothing from it for a random time, they "
    "elect a new one. (§ cites the Raft paper.)";
constexpr const char* aboutTheList =
    "The challenge asks for this. A tick means that the expectations about it held:";

// The tutorial of this installation, or of the checkout that the scenarios belong to.
std::string tutorial() {
  namespace fs = std::filesystem;
  const fs::path page = "docs/tutorial.md";
  const fs::path above = shippedFolder("scenarios").parent_path();
  for (const fs::path& file : {above / page, above.parent_path() / "doc/raftlab" / page}) {
    std::error_code error;
    if (fs::equivalent(file, page, error)) break;
    if (fs::exists(file, error)) return file.string();
  }
  return page.string();
}

std::string nextSteps(const Options& options) {
  return std::format(
      "Next, break a cluster here or in your browser, or ask why:\n"
      "  {0} play --seed 2\n"
      "  {0} lab\n"
      "  {0} why 3-leader-crash --at 200ms \"is there no leader?\"\n"
      "Or follow the tutorial: {1}\n",
      forShell({options.invoked}), printable(tutorial()));
}

// Returns nothing after a mistake in any story, and prints it.
std::vector<Loaded> loadStories(const Options& options) {
  const Found found = findFiles(options.files);
  std::vector<Loaded> stories = loadAll(found.files);
  bool right = stories.size() == found.files.size() + found.missing;
  for (const Loaded& each : stories) {
    const std::string wrong = wrongMarks(each);
    printError(each.warnings + wrong);
    right = right && wrong.empty();
  }
  if (!right) stories.clear();
  return stories;
}

std::string asProse(std::string_view text, const Options& options) {
  return wrapped(options.shown(text), std::min(options.width, 100U));
}

// The options with which `raftlab run` plays the demo's stories.
Options withDemoStories(Options options) {
  options.files = {(shippedScenarios() / "challenge").string()};
  options.abridged = true;
  return options;
}

// The checklist's name for one of `stories`: examples have numbers, and edge cases have letters.
std::string labelOf(const Loaded& story, const std::vector<Loaded>& stories) {
  const auto earlier = std::count_if(stories.data(), &story, [&](const Loaded& each) {
    return isEdgeCase(each) == isEdgeCase(story);
  });
  if (!isEdgeCase(story)) return std::to_string(earlier + 1);
  return {static_cast<char>('a' + earlier % 26)};
}

// An edge case in two lines: what happens, and the command that shows it.
std::string summaryOf(const Loaded& story, const std::string& label, const Options& options) {
  const std::string name = "challenge/" + std::filesystem::path(story.path).stem().string();
  return std::format("\n{}  {}\n",
                     asProse(std::format("Edge case {}. {}.", label, titleOf(story)), options),
                     forShell({options.invoked, "run", name}));
}

// Returns the exit code, which is exitFails if a requirement is not shown.
int tellDemo(const Options& options) {
  const Options all = withDemoStories(options);
  const std::vector<Loaded> stories = loadStories(all);
  if (stories.empty()) return interrupted() ? exitInterrupted : exitBadInput;
  print(asProse(introduction, options) + "\n");
  std::vector<Mark> marks;
  const auto collect = [&](const Loaded& story, const Outcome& outcome) {
    std::ranges::copy(marksOf(story, labelOf(story, stories), outcome), std::back_inserter(marks));
  };
  int code = playAll(stories, all, collect, [&](const Loaded& story) {
    return isEdgeCase(story) ? summaryOf(story, labelOf(story, stories), options) : "";
  });
  if (code != exitHolds && code != exitFails) return code;
  // RAFTLAB_SCENARIOS may name stories of the user's own, which claim nothing.
  if (!marks.empty()) {
    print("\n" + asProse(aboutTheList, options) + checklist(marks, options));
    if (!isSolved(marks)) code = exitFails;
  }
  if (code == exitHolds) print("\n" + nextSteps(options));
  return code;
}

}  // namespace

int demo(const Options& options) {
  return options.html.empty() ? tellDemo(options) : run(withDemoStories(options));
}

}  // namespace raft::cli
