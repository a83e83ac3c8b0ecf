#include "cli/command_line.h"

#include <algorithm>
#include <format>
#include <sstream>

#include "scenario/language/words.h"

namespace raft::cli {
namespace {

// For a flag that belongs to another way of doing the same. Empty for any other.
std::string flagOfAnother(const std::string& subcommand, const std::string& flag) {
  if (subcommand == "demo" && (flag == "--servers" || flag == "--seed")) {
    return std::format("the demo's stories are fixed; for a cluster of your own: raftlab play {} 4",
                       flag);
  }
  if (flag == "--mutant" &&
      (subcommand == "hunt" || subcommand == "explore" || subcommand == "run")) {
    return std::format(
        "--mutant builds a program with a planted mistake, so it needs a checkout of Raftlab's "
        "sources; there, type: ./raftlab {} --mutant NAME",
        subcommand);
  }
  return {};
}

// For words that `app` or its subcommand does not accept. `command` is the name of the subcommand.
std::string leftOver(const CLI::App& app, const std::string& command) {
  const std::vector<std::string> words = app.remaining();
  const auto found =
      std::ranges::find_if(words, [](const std::string& word) { return word.starts_with("-"); });
  if (found == words.end()) {
    return std::format("`{}` takes no {}; to play a scenario: raftlab run {}", command,
                       scenario::quoted(words[0]), words[0]);
  }
  const std::string flag = found->substr(0, found->find('='));
  if (std::string advice = flagOfAnother(app.get_name(), flag); !advice.empty()) return advice;
  std::vector<const CLI::App*> others = app.get_subcommands({});
  std::ranges::stable_partition(others, [](const CLI::App* each) { return each->parsed(); });
  for (const CLI::App* other : others) {  // the one that was typed comes first
    if (!other->get_option_no_throw(flag)) continue;
    return std::format("{} belongs after its subcommand: raftlab {} {}", flag, other->get_name(),
                       flag);
  }
  std::vector<std::string> known;
  for (const CLI::Option* option : app.get_options()) {
    for (const std::string& name : option->get_lnames()) known.push_back("--" + name);
  }
  return std::format("`{}` has no flag {}{}", command, scenario::quoted(flag),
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
    groups.push_back({"--watch", "--new", "--replay", "--topic"});
    for (const char* flag : {"--topic", "--seeds", "--servers"})
      groups.push_back({"--new", "--replay", flag});
    for (const char* flag :
         {"--html", "--junit", "--json", "--election-timeout", "--keep-going", "--strict", "--time",
          "--user", "--gradescope", "--fair", "--sandbox", "--skeleton"}) {
      groups.push_back({"--new", flag});
    }
  }
  for (std::vector<std::string>& group : groups) {
    std::erase_if(group, [&](const std::string& flag) {
      const CLI::Option* option = app.get_option_no_throw(flag);
      return !option || option->count() == 0;
    });
    if (group.size() > 1) return std::format("{} and {} exclude each other", group[0], group[1]);
  }
  return {};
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

// For an exception of the library.
std::string whatIsWrong(const CLI::ParseError& e) {
  std::string text = e.what();
  if (e.get_name() == "ValidationError") return text;  // ours
  const std::string flag = text.substr(0, text.find(':'));
  if (e.get_name() == "ArgumentMismatch" && text.ends_with("missing")) {
    return std::format("{} needs a value", flag);
  }
  if (e.get_name() == "ArgumentMismatch" && text.find("At Most 1") != text.npos) {
    return flag.starts_with("-") ? std::format("{} is given more than once", flag)
                                 : std::format("expected one {}, not several", flag);
  }
  return text + "; `raftlab --help` shows what there is";
}

}  // namespace

Options startProgram(const std::string& invoked) {
  catchSignals();
  catchLackOfMemory();
  Options options;
  options.invoked = invoked;
  options.width = terminalWidth(80);
  options.colour = wantsColour(stdout);
  return options;
}

int parseAndRun(CLI::App& app, int argc, char** argv, const Options& options,
                const Commands& commands) {
  // whatIsWrong() reports extra words, with suggestions.
  app.allow_extras();
  for (CLI::App* each : app.get_subcommands({})) each->allow_extras();
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& e) {
    if (e.get_exit_code() != 0) return refuse("{}", whatIsWrong(e));
    std::ostringstream out;
    app.exit(e, out, out);
    print(out.str());
    return exitHolds;
  }
  if (const std::string wrong = whatIsWrong(app); !wrong.empty()) return refuse("{}", wrong);
  if (app.get_subcommands().empty()) {
    print(app.help());
    return exitHolds;
  }
  const std::string name = app.get_subcommands()[0]->get_name();
  if (!commands.contains(name)) return refuse("`{0}` must come first: raftlab {0}", name);
  const int code = commands.at(name)(options);
  // A file that was not read to its end is no bad input.
  return code == exitBadInput && interrupted() ? exitInterrupted : code;
}

}  // namespace raft::cli
