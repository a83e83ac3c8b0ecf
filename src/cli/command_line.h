// The subcommands and flags, their man page and completions for shells. All of them use the
// CLI::App that also parses the command line.
#pragma once
#include <string>
#include <vector>

#include <CLI/CLI.hpp>

#include "cli/options.h"

namespace raft::cli {

// Adds all subcommands to `app`. Parsing then fills `options`, which must outlive it.
void addSubcommands(CLI::App& app, Options& options);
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
