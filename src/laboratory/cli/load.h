// Finds scenario files by path, by folder or by the name of a shipped one, reads them, and prints
// their mistakes.
#pragma once
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "cli/terminal.h"
#include "scenario/language/scenario.h"
#include "scenario/language/value.h"

namespace raft::cli {

inline constexpr std::size_t mostOfAScenario = 10'000'000;  // bytes

struct Loaded {
  std::string path;  // for messages
  std::string text;  // of the file
  scenario::Scenario scenario;
  std::string warnings = {};  // about its settings, as lines
};

// The folder of the running program, with links followed.
std::filesystem::path programFolder();
// A folder of shipped files: that of the program's installation or build.
std::filesystem::path shippedFolder(const char* name);
// The folder of shipped scenarios: $RAFTLAB_SCENARIOS, otherwise shippedFolder("scenarios").
std::filesystem::path shippedScenarios();
// The files of all shipped scenarios by their names: "challenge/1-basic-election".
using ShippedFiles = std::map<std::string, std::string>;
ShippedFiles shippedFiles();

// The files for all arguments, in order. "-" is standard input.
struct Found {
  std::vector<std::string> files;
  std::size_t missing = 0;  // arguments without a file, or with a folder that cannot be read
};
Found findFiles(const std::vector<std::string>& arguments);
// The only file for these arguments. If there are none or several, prints that and returns nothing.
std::vector<std::string> findOne(const std::vector<std::string>& arguments);
// The scenarios of all files without a mistake. Prints the mistakes of the others, at most ten of
// each file.
std::vector<Loaded> loadAll(const std::vector<std::string>& files);

// A line of a text, counted from 1. Empty if there is none.
std::string lineOf(const std::string& text, std::uint32_t number);
// `path:line:column: message`, then the line with a mark below it, unless it is long or empty.
std::string mistakeText(const std::string& path, const scenario::Mistake& mistake,
                        std::string line);
// Each mistake of a file with this text, up to a limit, then the number of the others.
std::string mistakesText(const std::string& path, const std::string& text,
                         const std::vector<scenario::Mistake>& mistakes);

}  // namespace raft::cli
