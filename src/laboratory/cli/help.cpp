// The help as a man page.
#include <cctype>
#include <format>
#include <sstream>

#include "cli/command_line.h"
#include "cli/commit.h"

namespace raft::cli {
namespace {

// Text for roff that looks the same and can be pasted into a shell.
std::string roff(const std::string& text) {
  std::string out;
  for (const char c : text) {
    switch (c) {
      case '\\': out += "\\e"; break;
      case '-': out += "\\-"; break;
      case '\'': out += "\\(aq"; break;
      case '`': out += "\\(ga"; break;
      case '"': out += "\\(dq"; break;
      case '^': out += "\\(ha"; break;
      case '~': out += "\\(ti"; break;
      default: out += c;
    }
  }
  // A line that begins with a dot would be a command.
  return out.starts_with('.') ? "\\&" + out : out;
}

std::string bold(const std::string& text) { return "\\fB" + roff(text) + "\\fR"; }
std::string italic(const std::string& text) { return "\\fI" + roff(text) + "\\fR"; }

// The part of --help below the options.
struct Footer {
  std::string examples;
  std::string text;
  std::string exitCodes;
};

// A line of the examples: a command, two blanks or more, its meaning. A line without a meaning can
// join the previous one.
std::string example(const std::string& line, bool joins) {
  const std::size_t gap = line.find("  ");
  if (gap == line.npos) return (joins ? ".br\n" : ".PP\n") + roff(line) + "\n";
  const std::string what = line.substr(line.find_first_not_of(' ', gap));
  return ".TP\n" + bold(line.substr(0, gap)) + "\n" + roff(what) + "\n";
}

Footer readFooter(const std::string& footer) {
  Footer out;
  std::istringstream lines(footer);
  bool joins = false;
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("  ")) {
      out.examples += example(line.substr(2), joins);
    } else if (!line.empty() && line != "Examples:") {
      out.text += (out.text.empty() ? "" : " ") + line;
    }
    joins = line.starts_with("  ") && line.find("  ", 2) == line.npos;
  }
  const std::string codes = "Exit codes: ";
  if (const std::size_t at = out.text.find(codes); at != out.text.npos) {
    out.exitCodes = out.text.substr(at + codes.size());
    out.text.resize(at);
  }
  while (out.text.ends_with(' ')) out.text.pop_back();
  return out;
}

std::string usage(const CLI::App& command) {
  std::string flags;
  std::string arguments;
  for (const CLI::Option* option : command.get_options()) {
    if (option == command.get_help_ptr()) continue;
    if (!option->get_positional()) flags = " [" + italic("OPTIONS") + "]";
    if (!option->get_positional()) continue;
    const char* const more = option->get_expected_max() > 1 ? "..." : "";
    if (option->get_type_name() == "PROGRAM") arguments += " [" + bold("--") + "]";
    arguments += " [" + italic(option->get_type_name()) + more + "]";
  }
  // The library does not parse the words after `help`.
  if (command.get_name() == "help") arguments = " [" + italic("SUBCOMMAND") + "]";
  return bold("raftlab " + command.get_name()) + flags + arguments;
}

std::string options(const CLI::App& command) {
  std::string out;
  for (const CLI::Option* option : command.get_options()) {
    if (command.get_parent() && option == command.get_help_ptr()) continue;  // each has it
    std::string names;
    for (const std::string& name : namesOf(*option)) {
      names += (names.empty() ? "" : ", ") + bold(name);
    }
    const bool valued = option->get_items_expected_max() > 0;
    if (valued) names += (names.empty() ? "" : " ") + italic(option->get_type_name());
    out += ".TP\n" + names + "\n" + roff(option->get_description()) + "\n";
  }
  return out;
}

std::string describe(const CLI::App& command) {
  std::string out = ".SS " + usage(command) + "\n" + roff(command.get_description()) + ".\n";
  out += options(command);
  const Footer footer = readFooter(command.get_footer());
  out += ".PP\nExamples:\n" + footer.examples;
  if (!footer.text.empty()) out += ".PP\n" + roff(footer.text) + "\n";
  if (!footer.exitCodes.empty()) out += ".PP\nExit codes: " + roff(footer.exitCodes) + "\n";
  return out;
}

std::string groupHeading(std::string group) {
  for (char& c : group) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  return ".SH COMMANDS TO " + group + "\n";
}

// Sections that --help does not have.
const char* const surroundings = R"(.SH TIMES AND SIZES
A time is a number with us, ms, s, min or h, such as 300ms or 1.5h.
A size is a number of bytes, or a number with a unit, such as 1.5GB or 64MiB.
The units kB, MB, GB and TB are powers of 1000; KiB, MiB, GiB and TiB are powers of 1024.
The B may be left out, and case does not matter.
.SH ENVIRONMENT
.TP
.B RAFTLAB_SCENARIOS
The folder of the scenarios that ship, instead of the installed one
.TP
.B NO_COLOR
If it is set and not empty, no colours
.TP
.B TMPDIR
Where the servers of a program that is graded get their folders
.SH FILES
Below the folder that Raftlab is installed to, which is
.I /usr
for Debian\(aqs package:
.TP
.I share/raftlab/scenarios
The scenarios that ship
.TP
.I share/raftlab/grading
The skeletons for your own Raft, and a reference
.TP
.I share/doc/raftlab
The documents, those of
.I docs/
among them, and examples of histories
)";

}  // namespace

std::string manPage(const CLI::App& app) {
  std::string name = app.get_description();  // "Raftlab: watch a cluster."
  if (const std::size_t colon = name.find(": "); colon != name.npos) name.erase(0, colon + 2);
  if (name.ends_with('.')) name.pop_back();
  std::string out = std::format(
      ".\\\" Written by `raftlab help --man`, of the words of `raftlab --help`.\n"
      ".TH RAFTLAB 1 \"{}\" \"Raftlab {}\" \"User Commands\"\n"
      ".SH NAME\nraftlab \\- {}\n.SH SYNOPSIS\n",
      commitDate, RAFTLAB_VERSION, roff(name));
  std::string commands;
  std::string group;
  for (const CLI::App* command : app.get_subcommands({})) {
    out += usage(*command) + "\n.br\n";
    if (command->get_group() != group) commands += groupHeading(command->get_group());
    group = command->get_group();
    commands += describe(*command);
  }
  out += bold("raftlab") + " [" + bold("--help") + "|" + bold("--version") + "]\n";
  const Footer footer = readFooter(app.get_footer());
  out += commands + ".SH OPTIONS\n" + options(app);
  out += ".SH EXAMPLES\n" + footer.examples;
  out += ".SH EXIT STATUS\n" + roff(footer.exitCodes) + "\n";
  return out + surroundings + ".SH SEE ALSO\n" + roff(footer.text) + "\n";
}

}  // namespace raft::cli
