#include "cli/app.h"

#include <algorithm>
#include <filesystem>
#include <format>

#include "cli/command_line.h"
#include "cli/commit.h"
#include "cli/server_program.h"
#include "cli/solution.h"
#include "scenario/language/words.h"

namespace raft::cli {
namespace {

int say(const std::string& text) {
  print(text);
  return exitHolds;
}

const Commands commands = {{"run", run},       {"demo", demo},
                           {"list", list},     {"show", show},
                           {"lab", lab},       {"why", why},
                           {"check", check},   {"measure", measure},
                           {"hunt", hunt},     {"report", report},
                           {"grade", grade},   {"explore", explore},
                           {"play", playGame}, {"solution", playSolution}};

// A message for a wrong subcommand, with a correction. Empty if `word` is a subcommand.
std::string unknownSubcommand(const CLI::App& app, const std::string& word) {
  std::vector<std::string> known;
  for (const CLI::App* command : app.get_subcommands({})) known.push_back(command->get_name());
  if (std::ranges::count(known, word) != 0) return {};
  if (word.ends_with(".yaml") || word.ends_with(".yml")) {
    return std::format("there is no subcommand '{}'; to run a file: raftlab run {}", word, word);
  }
  return std::format("there is no subcommand {}{}", scenario::quoted(word),
                     scenario::suggestion(word, known, "one of: " + scenario::orList(known)));
}

// Moves the program and its arguments from the words of `raftlab grade` to `program`, so that the
// library never reads them. Returns a message for a mistake, or an empty one.
std::string takeProgram(const CLI::App& grade, std::vector<std::string>& words,
                        std::vector<std::string>& program) {
  const auto flagOf = [&](const std::string& word) {
    return word.starts_with("--") ? grade.get_option_no_throw(word.substr(0, word.find('=')))
                                  : nullptr;
  };
  const auto dashes = std::ranges::find(words, "--");
  auto first = words.begin() + 1;
  bool allKnown = true;  // otherwise, whatIsWrong() reports the flag
  while (first != dashes && first->starts_with('-')) {
    const CLI::Option* flag = flagOf(*first);
    allKnown = allKnown && flag;
    const bool takesNext = flag && flag->get_items_expected_max() > 0 && !first->contains('=');
    if (++first != dashes && takesNext) ++first;
  }
  const std::string form = "expected raftlab grade FLAGS -- PROGRAM ARGUMENTS";
  if (dashes != words.end()) {
    if (first != dashes && allKnown) {
      return std::format("{} is no flag, but stands before --: {}", scenario::quoted(*first), form);
    }
    program.assign(dashes + 1, words.end());
  } else {
    const auto late = std::find_if(first, words.end(), flagOf);
    if (late != words.end() && allKnown) {
      return std::format("{} may be meant for the grader or for {}: {}", scenario::quoted(*late),
                         scenario::quoted(*first), form);
    }
    program.assign(first, words.end());
  }
  words.erase(first, words.end());
  return {};
}

// The version, the commit if known, and the compiler.
std::string version() {
  std::string from = commit;
  if (!from.empty()) from += ", ";
#ifdef __clang__
  from += std::format("clang++ {}.{}.{}", __clang_major__, __clang_minor__, __clang_patchlevel__);
#else
  from += std::format("g++ {}.{}.{}", __GNUC__, __GNUC_MINOR__, __GNUC_PATCHLEVEL__);
#endif
  return std::format("raftlab {} ({})", RAFTLAB_VERSION, from);
}

// `words` follow `raftlab help`: a subcommand, or a hidden flag for the build and for shells.
int help(const CLI::App& app, const std::vector<std::string>& words) {
  if (words.empty()) return say(app.help());
  const std::string& about = words[0];
  if (about == "--man") return say(manPage(app));
  if (about == "--bash") return say(bashCompletion);
  if (about == "--zsh") return say(zshCompletion);
  if (about == "--fish") return say(fishCompletion);
  if (about == "--complete") return say(completions(app, {words.begin() + 1, words.end()}));
  const std::string wrong = unknownSubcommand(app, about);
  return wrong.empty() ? say(app.get_subcommand(about)->help("raftlab")) : refuse("{}", wrong);
}

}  // namespace

int runProgram(int argc, char** argv, const sim::Rules* rules) {
  std::vector<std::string> words(argv + std::min(argc, 1), argv + argc);
  const std::string invoked = argc > 0 ? argv[0] : "raftlab";
  if (const std::optional<int> failure = passToServer(invoked, words)) return *failure;
  Options options = startProgram(invoked);
  options.run.rules = rules;
  if (rules) options.program = printable(std::filesystem::path(argv[0]).filename().string());
  CLI::App app("Raftlab: watch a Raft cluster at work, break it, and see what holds.", "raftlab");
  app.set_version_flag("--version", version);
  addSubcommands(app, options);
  if (!words.empty() && !words[0].starts_with("-")) {
    const std::string wrong = unknownSubcommand(app, words[0]);
    if (!wrong.empty()) return refuse("{}", wrong);
    if (words[0] == "help") return help(app, {words.begin() + 1, words.end()});
  }
  if (!words.empty() && words[0] == "grade") {
    const std::string wrong = takeProgram(*app.get_subcommand("grade"), words, options.command);
    if (!wrong.empty()) return refuse("{}", printable(wrong));
    argc = static_cast<int>(words.size()) + 1;
  }
  return parseAndRun(app, argc, argv, options, commands);
}

}  // namespace raft::cli
