// The subcommands and flags, their man page and completions for shells. All of them use the
// CLI::App that also parses the command line.
#pragma once
#include <map>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>

#include "cli/options.h"

namespace raft::cli {

// Adds all subcommands to `app`. Parsing then fills `options`, which must outlive it.
void addSubcommands(CLI::App& app, Options& options);
// The same for those from `solution` to `why` alone.
void addLearningSubcommands(CLI::App& app, Options& options);

// Catches signals, and returns the options that the terminal implies.
Options startProgram(const std::string& invoked);
// The function of each subcommand, by its name.
using Commands = std::map<std::string, int (*)(const Options&)>;
// Parses the command line, which fills `options`, and carries out its subcommand or reports its
// first mistake. Returns the exit code.
int parseAndRun(CLI::App& app, int argc, char** argv, const Options& options,
                const Commands& commands);

// "-q" and "--quiet". Empty for an argument without a flag.
std::vector<std::string> namesOf(const CLI::Option& option);
// The words that an option accepts. Empty: any.
std::vector<std::string> wordsFor(const CLI::App& command, const CLI::Option& option);

// Uses the macros of man(7).
std::string manPage(const CLI::App& app);

// Scripts that complete a command line of raftlab. A shell sources them (completion.cpp).
extern const char* const bashCompletion;
extern const char* const zshCompletion;
extern const char* const fishCompletion;
// What may stand in place of the last of these words, for the scripts: lines with a word, or with a
// word, a tab and its meaning. The first may be ":file" or ":directory", if such may stand there.
std::string completions(const CLI::App& app, const std::vector<std::string>& words);

}  // namespace raft::cli
