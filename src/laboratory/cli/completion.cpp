// Completion of command lines. The scripts of all shells ask the program that is being typed.
#include <algorithm>
#include <format>
#include <iterator>
#include <set>
#include <sstream>

#include "cli/command_line.h"
#include "cli/load.h"
#include "text/text.h"

namespace raft::cli {
namespace {

// The values of an option, as lines. A shell replaces ":file" and ":directory" by its own.
std::string valuesOf(const CLI::App& command, const CLI::Option& option) {
  const std::string type = option.get_type_name();
  if (type == "DIR") return ":directory\n";
  if (type == "PROGRAM" || option.check_lname("replay")) return ":file\n";
  if (!type.starts_with("FILE")) {
    return std::format("{}\n", text::joined(wordsFor(command, option), "\n"));
  }
  std::set<std::string> scenarios;
  if (command.get_name() != "check") {
    for (const auto& [name, file] : shippedFiles()) {
      scenarios.insert({name, name.substr(0, name.rfind('/'))});
    }
  }
  return std::format(":file\n{}\n", text::joined(scenarios, "\n"));
}

}  // namespace

std::string completions(const CLI::App& app, const std::vector<std::string>& words) {
  std::string line = text::joined(words, " ");
  std::ranges::replace(line, '=', ' ');  // shells take --model=kv for one word, or for three
  std::istringstream in(line);
  std::vector<std::string> before(std::istream_iterator<std::string>(in), {});
  std::string word;
  if (!line.empty() && line.back() != ' ') {
    word = before.back();
    before.pop_back();
  }
  const auto name = std::ranges::find_if(before, [](auto& each) { return !each.starts_with('-'); });
  const CLI::App* command = &app;
  for (const CLI::App* each : app.get_subcommands({})) {
    if (name != before.end() && each->get_name() == *name) command = each;
  }
  // The words after `--` are those of another program.
  if (command->get_name() == "grade" && std::ranges::count(before, "--") != 0) return ":file\n";
  const CLI::Option* flag = before.empty() ? nullptr : command->get_option_no_throw(before.back());
  if (flag && flag->nonpositional() && flag->get_items_expected_max() > 0) {
    return valuesOf(*command, *flag);
  }
  std::string out;
  const auto offer = [&](const std::string& each, const std::string& meaning) {
    out += each + "\t" + meaning + "\n";
  };
  if (word.starts_with('-')) {
    for (const CLI::Option* option : command->get_options()) {
      for (const std::string& each : namesOf(*option)) offer(each, option->get_description());
    }
  } else if (name == before.end() || *name == "help") {
    for (const CLI::App* each : app.get_subcommands({})) {
      offer(each->get_name(), each->get_description());
    }
  } else {
    for (const CLI::Option* option : command->get_options()) {
      if (option->get_positional()) out += valuesOf(*command, *option);
    }
  }
  return out;
}

const char* const bashCompletion = R"(# Completion for bash, written by `raftlab help --bash`.
_raftlab() {
  local word=${COMP_WORDS[COMP_CWORD]#=} program=${COMP_WORDS[0]/#\~/$HOME} kind='' offered
  mapfile -t offered < <("$program" help --complete "${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null)
  if [[ ${offered[0]} == :* ]]; then
    kind=${offered[0]#:}
    offered=("${offered[@]:1}")
    compopt -o filenames
  fi
  mapfile -t COMPREPLY < <(
    compgen ${kind:+-A "$kind"} -W "${offered[*]%%$'\t'*}" -- "$word")
}
complete -F _raftlab raftlab
)";

const char* const zshCompletion = R"zsh(#compdef raftlab
# Completion for zsh, written by `raftlab help --zsh`.
_raftlab() {
  local -a offered=(
    ${(f)"$(${(Q)~words[1]} help --complete "${(@)words[2,CURRENT]}" 2>/dev/null)"})
  local found=1
  compset -P '--*='
  case $offered[1] in
    :file) _files && found=0 ;;
    :directory) _files -/ && found=0 ;;
  esac
  offered=(${${offered:#:*}/$'\t'/:})
  _describe raftlab offered && found=0
  return found
}
if [[ $funcstack[1] == _raftlab ]]; then _raftlab "$@"; else compdef _raftlab raftlab; fi
)zsh";

const char* const fishCompletion = R"(# Completion for fish, written by `raftlab help --fish`.
function __raftlab_offered
  set -l words (string replace -r '^~/' ~/ -- (commandline -opc))
  $words[1] help --complete $words[2..] (commandline -ct) 2>/dev/null
end
function __raftlab
  set -l word (commandline -ct)
  set -l flag (string match -r -- '^--[^=]+=' "$word")
  for each in (__raftlab_offered)
    switch $each
      case :file
      case :directory
        __fish_complete_directories (string replace -- "$flag" '' "$word")
      case '*'
        echo $each
    end
  end | string replace -r -- '^' "$flag"
end
complete -c raftlab -f -a '(__raftlab)'
complete -c raftlab -n 'contains :file (__raftlab_offered)' -F
)";

}  // namespace raft::cli
