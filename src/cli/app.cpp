#include "cli/app.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <ranges>
#include <sstream>

#include "cli/command_line.h"
#include "cli/commit.h"
#include "cli/json_line.h"
#include "cli/load.h"
#include "cli/server_program.h"
#include "scenario/language/words.h"

namespace raft::cli {
namespace {

int say(const std::string& text) {
  print(text);
  return exitHolds;
}

// Prints a scenario's file, to read it or to begin a new one.
int show(const Options& options) {
  if (options.files.size() != 1) return refuse("show needs one name from `raftlab list`");
  const std::vector<std::string> file = findOne(options.files);
  if (file.empty()) return exitBadInput;
  const std::optional<std::string> text = readFile(file[0], mostOfAScenario);
  return text ? say(*text) : exitBadInput;
}

int list(const Options& options) {
  const ShippedFiles files = shippedFiles();
  if (files.empty()) {
    return refuse("there are no scenarios in {} (RAFTLAB_SCENARIOS names another folder)",
                  shippedScenarios().string());
  }
  const std::size_t longest =
      std::ranges::max(files | std::views::keys, {}, &std::string::size).size();
  int code = exitHolds;
  for (const auto& [name, file] : files) {
    const std::vector<Loaded> loaded = loadAll({file});
    if (loaded.empty()) code = exitBadInput;
    for (const Loaded& each : loaded) {
      if (options.json) {
        printJson({{"name", name}, {"title", each.scenario.title}, {"file", file}});
      } else {
        print(fmt::format("{:<{}}  {}\n", name, longest, printable(each.scenario.title)));
      }
    }
  }
  return code;
}

const std::map<std::string, int (*)(const Options&)> commands = {
    {"run", run},   {"demo", demo},     {"list", list},   {"show", show},
    {"lab", lab},   {"why", why},       {"check", check}, {"measure", measure},
    {"hunt", hunt}, {"report", report}, {"grade", grade}, {"explore", explore}};

// For words that `app` or its subcommand does not accept. `command` is the name of the subcommand.
std::string leftOver(const CLI::App& app, const std::string& command) {
  const std::vector<std::string> words = app.remaining();
  const auto found =
      std::ranges::find_if(words, [](const std::string& word) { return word.starts_with("-"); });
  if (found == words.end()) {
    return fmt::format("`{}` takes no {}; to play a scenario: raftlab run {}", command,
                       scenario::quoted(words[0]), words[0]);
  }
  const std::string flag = found->substr(0, found->find('='));
  std::vector<const CLI::App*> others = app.get_subcommands({});
  std::ranges::stable_partition(others, [](const CLI::App* each) { return each->parsed(); });
  for (const CLI::App* other : others) {  // the one that was typed comes first
    if (!other->get_option_no_throw(flag)) continue;
    return fmt::format("{} belongs after its subcommand: raftlab {} {}", flag, other->get_name(),
                       flag);
  }
  std::vector<std::string> known;
  for (const CLI::Option* option : app.get_options()) {
    for (const std::string& name : option->get_lnames()) known.push_back("--" + name);
  }
  return fmt::format("`{}` has no flag {}{}", command, scenario::quoted(flag),
                     scenario::suggestion(flag, known, "one of: " + scenario::orList(known)));
}

// For two flags with different outputs. Empty if there are none.
std::string contradiction(const CLI::App& app) {
  std::vector<std::vector<std::string>> groups = {{"--json", "--quiet"}, {"--quiet", "--details"},
                                                  {"--seed", "--seeds"}, {"--merge", "--seeds"},
                                                  {"--merge", "--vary"}, {"--json", "--compare"}};
  if (app.get_name() == "run") {
    groups.push_back({"--seeds", "--html", "--mermaid", "--shiviz", "--svg", "--details"});
    groups.push_back({"--json", "--html", "--mermaid", "--shiviz", "--svg", "--details"});
  }
  if (app.get_name() == "grade") {
    for (const char* flag : {"--topic", "--seeds"}) groups.push_back({"--new", "--replay", flag});
    for (const char* flag :
         {"--html", "--junit", "--json", "--election-timeout", "--keep-going", "--strict"}) {
      groups.push_back({"--new", flag});
    }
  }
  for (std::vector<std::string>& group : groups) {
    std::erase_if(group, [&](const std::string& flag) {
      const CLI::Option* option = app.get_option_no_throw(flag);
      return !option || option->count() == 0;
    });
    if (group.size() > 1) return fmt::format("{} and {} exclude each other", group[0], group[1]);
  }
  return {};
}

// A message for a wrong subcommand, with a correction. Empty if `word` is a subcommand.
std::string unknownSubcommand(const CLI::App& app, const std::string& word) {
  std::vector<std::string> known;
  for (const CLI::App* command : app.get_subcommands({})) known.push_back(command->get_name());
  if (std::ranges::count(known, word) != 0) return {};
  if (word.ends_with(".yaml") || word.ends_with(".yml")) {
    return fmt::format("there is no subcommand '{}'; to run a file: raftlab run {}", word, word);
  }
  return fmt::format("there is no subcommand {}{}", scenario::quoted(word),
                     scenario::suggestion(word, known, "one of: " + scenario::orList(known)));
}

// A message for the first mistake in the parsed words and flags. Empty if there is none.
std::string whatIsWrong(const CLI::App& app) {
  for (const CLI::App* each : app.get_subcommands()) {
    if (each->remaining_size() != 0) return leftOver(*each, "raftlab " + each->get_name());
    for (const CLI::Option* option : each->get_options()) {
      const bool empty =
          std::ranges::count(option->results(), std::string()) != 0;  // as by --seed=
      if (option->nonpositional() && empty) return option->get_name() + " needs a value";
    }
    if (const std::string wrong = contradiction(*each); !wrong.empty()) return wrong;
  }
  return app.remaining_size() != 0 ? leftOver(app, "raftlab") : "";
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
      return fmt::format("{} is no flag, but stands before --: {}", scenario::quoted(*first), form);
    }
    program.assign(dashes + 1, words.end());
  } else {
    const auto late = std::find_if(first, words.end(), flagOf);
    if (late != words.end() && allKnown) {
      return fmt::format("{} may be meant for the grader or for {}: {}", scenario::quoted(*late),
                         scenario::quoted(*first), form);
    }
    program.assign(first, words.end());
  }
  words.erase(first, words.end());
  return {};
}

// For an exception of the library.
std::string whatIsWrong(const CLI::ParseError& e) {
  const std::string text = e.what();
  if (e.get_name() == "ValidationError") return text;  // ours
  const std::string flag = text.substr(0, text.find(':'));
  if (e.get_name() == "ArgumentMismatch" && text.ends_with("missing")) {
    return fmt::format("{} needs a value", flag);
  }
  if (e.get_name() == "ArgumentMismatch" && text.find("At Most 1") != text.npos) {
    return flag.starts_with("-") ? fmt::format("{} is given more than once", flag)
                                 : fmt::format("expected one {}, not several", flag);
  }
  return text + "; `raftlab --help` shows what there is";
}

// The version, the commit if known, and the compiler.
std::string version() {
  std::string from = commit;
  if (!from.empty()) from += ", ";
#ifdef __clang__
  from += fmt::format("clang++ {}.{}.{}", __clang_major__, __clang_minor__, __clang_patchlevel__);
#else
  from += fmt::format("g++ {}.{}.{}", __GNUC__, __GNUC_MINOR__, __GNUC_PATCHLEVEL__);
#endif
  return fmt::format("raftlab {} ({})", RAFTLAB_VERSION, from);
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
  Options options;
  if (argc > 0) options.invoked = argv[0];
  if (const std::optional<int> failure = passToServer(options.invoked, words)) return *failure;
  catchSignals();
  catchLackOfMemory();
  options.width = terminalWidth(80);
  options.colour = wantsColour(stdout);
  options.run.rules = rules;
  if (rules) options.program = printable(std::filesystem::path(argv[0]).filename().string());
  CLI::App app("Raftlab: watch a Raft cluster at work, break it, and see what holds.", "raftlab");
  app.set_version_flag("--version", version);
  addSubcommands(app, options);
  // unknownSubcommand() and whatIsWrong() report extra words, with suggestions.
  app.allow_extras();
  for (CLI::App* each : app.get_subcommands({})) each->allow_extras();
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
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& e) {
    if (e.get_exit_code() != 0) return refuse("{}", whatIsWrong(e));
    std::ostringstream out;
    app.exit(e, out, out);
    return say(out.str());
  }
  if (const std::string wrong = whatIsWrong(app); !wrong.empty()) return refuse("{}", wrong);
  if (app.get_subcommands().empty()) return help(app, {});
  const std::string name = app.get_subcommands()[0]->get_name();
  if (!commands.contains(name)) return refuse("`{0}` must come first: raftlab {0}", name);
  const int code = commands.at(name)(options);
  // A file that was not read to its end is no bad input.
  return code == exitBadInput && interrupted() ? exitInterrupted : code;
}

}  // namespace raft::cli
