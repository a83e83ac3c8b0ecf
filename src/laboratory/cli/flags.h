// What flags.cpp and tool_flags.cpp make their subcommands and flags of.
#pragma once
#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cli/command_line.h"
#include "cli/quantities.h"
#include "scenario/language/words.h"

namespace raft::cli {

// The words that a flag accepts, each with its meaning.
template <class T>
using Choices = std::vector<std::pair<std::string, T>>;

template <class T>
std::vector<std::string> wordsOf(const Choices<T>& choices) {
  std::vector<std::string> out;
  for (const auto& [word, choice] : choices) out.push_back(word);
  return out;
}

// An option without checks. --help shows `type` for its value.
template <class Out>
CLI::Option* addOption(CLI::App& app, const char* name, const char* type, Out& out,
                       const char* help) {
  return app.add_option(name, out, help)->type_name(type);
}

// A flag with a value for `parse`, which reports mistakes in it. whatIsWrong() reports a missing
// value.
template <class T, class Out>
CLI::Option* addOption(CLI::App& app, const std::string& flag, const char* type, Out& out,
                       std::function<scenario::Parsed<T>(const std::string&)> parse,
                       const std::string& help) {
  const auto read = [flag, &out, parse = std::move(parse)](const std::string& text) {
    if (text.empty()) return;
    const scenario::Parsed<T> parsed = parse(text);
    if (!parsed.value) throw CLI::ValidationError(flag, parsed.wrong);
    const T& value = *parsed.value;
    out = value;
  };
  return app.add_option_function<std::string>(flag, read, help)->type_name(type);
}

template <class TimeOrDuration>
void addTime(CLI::App& app, const std::string& flag, std::optional<TimeOrDuration>& out,
             const std::string& help) {
  addOption<Duration>(app, flag, "TIME", out, parseTime, help);
}

// A flag that is one of some words.
template <class T>
CLI::Option* addChoice(CLI::App& app, const std::string& flag, const char* type, T& out,
                       const Choices<T>& choices, const std::string& help) {
  const auto parse = [choices](const std::string& word) -> scenario::Parsed<T> {
    const auto choice = std::ranges::find(choices, word, &Choices<T>::value_type::first);
    if (choice != choices.end()) return {choice->second};
    const std::vector<std::string> words = wordsOf(choices);
    return scenario::Wrong("unknown value '{}'{}", word,
                           scenario::suggestion(word, words, scenario::orList(words)));
  };
  return addOption<T>(app, flag, type, out, parse, help);
}

// Flags of several subcommands.
void addAscii(CLI::App& app, Options& options);
void addPage(CLI::App& app, Options& options);
void addTelling(CLI::App& app, Options& options);
void addLimits(CLI::App& app, Options& options);
void addSeeds(CLI::App& app, Options& options, const char* help);

// Adds subcommands that the help shows under one heading, which names their reader.
struct SubcommandGroup {
  CLI::App& app;
  Options& options;
  const char* heading = "";

  void operator()(const char* name, const char* description, const char* footer,
                  auto... addFlags) const {
    CLI::App& command = *app.add_subcommand(name, description);
    command.group(heading)->footer(std::string("\nExamples:") + footer);
    (addFlags(command, options), ...);
  }
};

}  // namespace raft::cli
