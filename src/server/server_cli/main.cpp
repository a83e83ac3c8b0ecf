// The program raftlab-server: it reads the command line, and runs a subcommand.
#include <algorithm>
#include <cstdio>

#include <CLI/CLI.hpp>
#include <fcntl.h>
#include <unistd.h>

#include "serve/flags/settings_file.h"
#include "serve/flags/subcommand.h"
#include "serve/transfer/transfer.h"
#include "text/text.h"
#include "torment/slowness.h"
#include "torment/torment.h"
#include "torment/wall_clock.h"

namespace raft::serve {
namespace {

using Words = std::vector<std::string>;

std::vector<Subcommand> allSubcommands() {
  return {
      serveSubcommand(),
      clusterSubcommand(),
      adminSubcommand(),
      inspectSubcommand(),
      recoverSubcommand(),
      restoreSubcommand(),
      rewindSubcommand(),
      transfer::importSubcommand(),
      transfer::exportSubcommand(),
      torment::tormentSubcommand(),
  };
}

// The flags of the subcommand, and --settings, which no file can set.
std::vector<Flag> allFlagsOf(const Subcommand& command) {
  std::vector<Flag> flags = command.flags;
  if (command.hasSettings) {
    flags.push_back({"settings", "FILE", "Read flags from this configuration file", {}});
  }
  return flags;
}

void define(CLI::App& program, const Subcommand& command) {
  CLI::App& app = *program.add_subcommand(command.name, command.summary);
  app.footer(command.footer)
      ->allow_extras();  // unexpectedArgument() reports them, with a suggestion
  for (const Flag& flag : allFlagsOf(command)) {
    const std::string name = "--" + flag.name;
    CLI::Option* option =
        flag.type.empty() ? app.add_flag(name) : app.add_option(name)->type_name(flag.type);
    option->description(flag.help)->multi_option_policy(CLI::MultiOptionPolicy::TakeAll);
  }
}

std::string unexpectedArgument(const Subcommand& command, const std::string& word) {
  if (!word.starts_with('-')) {
    return "`" + command.name + "` takes no " + text::quoted(word) +
           ": expected a flag before it, or commas without spaces in a list";
  }
  Words known;
  for (const Flag& flag : allFlagsOf(command)) known.push_back("--" + flag.name);
  const std::string flag = word.substr(0, word.find('='));
  return "`" + command.name + "` has no flag " + text::quoted(flag) +
         text::suggestion(flag, known, "one of: " + text::orList(known));
}

Result<FlagValues> givenFlags(const Subcommand& command, const CLI::App& app) {
  FlagValues values;
  for (const Flag& flag : allFlagsOf(command)) {
    const std::string name = "--" + flag.name;
    const Words& given = app.get_option(name)->results();
    if (given.empty()) continue;
    if (given.size() > 1) return notDone(name + " is given more than once");
    if (given[0].empty() || given[0].starts_with("--")) return notDone(name + " needs a value");
    values[flag.name] = {given[0], name};
  }
  for (const std::string& word : app.remaining()) {
    const bool isFlag = word.starts_with('-') && (word != "-" || !command.takesDash);
    if (command.operands == nullptr || isFlag) return notDone(unexpectedArgument(command, word));
    command.operands->push_back(word);
  }
  return values;
}

Result<> configure(const Subcommand& command, const CLI::App& app) {
  Result<FlagValues> values = givenFlags(command, app);
  if (!values) return std::unexpected(values.error());
  if (!command.hasSettings) return setFlags(command.flags, *values);
  const MisspeltVariables misspelt = addEnvironment(allFlagsOf(command), *values);
  if (const auto file = values->find("settings"); file != values->end()) {
    if (Result<> read = addSettingsFile(file->second, command.flags, *values); !read) return read;
  }
  if (Result<> checked = checkSpelling(misspelt, *values); !checked) return checked;
  values->erase("settings");
  return setFlags(command.flags, *values);
}

// The completions of the last word, in the form of cli::completions().
std::string completions(const Subcommand& command, const Words& words) {
  std::string line;
  for (const std::string& word : words) line += " " + word;
  std::ranges::replace(line, '=', ' ');  // shells take --data=x for one word, or for three
  const std::string_view before = text::trimmed(std::string_view(line).substr(0, line.rfind(' ')));
  std::string flags = "--help\tPrint the flags, and examples\n";
  for (const Flag& flag : allFlagsOf(command)) {
    if (!flag.type.empty() && before.ends_with(" --" + flag.name)) {
      return flag.type == "DIR" ? ":directory\n" : flag.type == "FILE" ? ":file\n" : "\n";
    }
    flags += "--" + flag.name + "\t" + flag.help + "\n";
  }
  return flags;
}

int printOutput(const std::string& answer) {
  const bool isWritten = std::fputs(answer.c_str(), stdout) >= 0 && std::fflush(stdout) == 0;
  return isWritten ? exitSuccess : reportBadInput("cannot write the output");
}

int parseAndRun(CLI::App& program, const Subcommand& command, Words words) {
  const std::string last = words.back();
  try {
    std::ranges::reverse(words);  // as the library wants them
    program.parse(words);
  } catch (const CLI::CallForHelp&) {
    return printOutput(program.help());
  } catch (const CLI::CallForVersion&) {
    return printOutput(programVersion() + "\n");
  } catch (const CLI::ArgumentMismatch&) {  // a flag takes any next word, so it is the last one
    return reportBadInput(last.substr(0, last.find('=')) + " needs a value");
  } catch (const CLI::ParseError& error) {
    return reportBadInput(error.what());
  }
  const Result<> set = configure(command, *program.get_subcommand(command.name));
  return set ? command.run() : reportBadInput(set.error().message);
}

int runProgram(Words words) {
  const std::string name = text::printable(invocation().program);
  CLI::App program("A linearizable store for Redis clients.", name);
  program.set_version_flag("--version", programVersion())->description("Print the version");
  program.require_subcommand(0, 1)->footer("\nThe flags of a subcommand: " + name + " help serve");
  program.get_formatter()->column_width(32);
  const std::vector<Subcommand> commands = allSubcommands();
  Words names;
  for (const Subcommand& command : commands) {
    define(program, command);
    names.push_back(command.name);
  }
  const auto take = [&](std::string_view word) {
    const bool isFirst = !words.empty() && words[0] == word;
    if (isFirst) words.erase(words.begin());
    return isFirst;
  };
  if (take("--version")) return printOutput(programVersion() + "\n");
  const bool wantsHelp = take("help") || take("--help") || take("-h");
  const bool completes = wantsHelp && take("--complete");
  if (words.empty()) return printOutput(program.help());
  const auto command = std::ranges::find(commands, words[0], &Subcommand::name);
  if (command == commands.end()) {
    return reportBadInput("there is no subcommand " + text::quoted(words[0]) +
                          text::suggestion(words[0], names, text::orList(names) + " first"));
  }
  invocation().subcommand = command->name;
  if (completes) return printOutput(completions(*command, words));
  return parseAndRun(program, *command, wantsHelp ? Words{words[0], "--help"} : words);
}

// Otherwise a socket or a data file could get the number of a closed stream, and receive its
// output.
void fillStandardStreams() {
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    if (::fcntl(stream, F_GETFD) < 0) ::open("/dev/null", O_RDWR);
  }
}

}  // namespace
}  // namespace raft::serve

int main(int argc, char** argv) {
  try {
    if (argc > 0 && *argv[0] != '\0') raft::serve::invocation().program = argv[0];
    raft::torment::WallClock::unlinkSharedMemory();
    raft::torment::Slowness::obeyVariable();
    raft::serve::fillStandardStreams();
    return raft::serve::runProgram({argv + std::min(argc, 1), argv + argc});
  } catch (const std::exception& exception) {
    raft::serve::printError(exception.what());
    return raft::serve::exitFailure;
  }
}
