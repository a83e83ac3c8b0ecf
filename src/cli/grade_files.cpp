// The files that `raftlab grade` writes. It overwrites nothing that its user has written.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <system_error>

#include "cli/grading.h"
#include "cli/load.h"

namespace raft::cli {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view failureFileHeader = "# Written by raftlab grade.\n";

// Also true for a link that leads nowhere.
bool isTaken(const fs::path& path) {
  std::error_code error;
  return fs::exists(fs::symlink_status(path, error));
}

// Whether both names lead to one file, which need not exist yet. Devices are never the same.
bool isSameFile(const fs::path& one, const fs::path& other) {
  if (one.empty() || other.empty()) return false;
  std::error_code error;
  if (fs::exists(one, error)) {
    return fs::is_regular_file(one, error) && fs::equivalent(one, other, error);
  }
  const fs::path whole = fs::weakly_canonical(fs::absolute(one, error), error);
  return !error && whole == fs::weakly_canonical(fs::absolute(other, error), error);
}

// Whether it is a regular file that begins with `text`.
bool fileBeginsWith(const fs::path& path, std::string_view text) {
  std::error_code error;
  if (!fs::is_regular_file(path, error)) return false;
  std::string begin(text.size(), '\0');
  std::ifstream file(path, std::ios::binary);
  return file.read(begin.data(), static_cast<std::streamsize>(begin.size())) && begin == text;
}

bool outputIsFree(const std::string& path, std::string_view flag, const Options& options) {
  if (path.empty()) return true;
  const auto isIt = [&](const std::string& other) {
    return isTaken(other) && isSameFile(path, other);
  };
  const char* input = isIt(options.replay)                         ? "the file that is replayed"
                      : std::ranges::any_of(options.command, isIt) ? "a file of your program"
                                                                   : nullptr;
  if (input) refuse("{}{} is {}: expected another name", flag, printable(path), input);
  return !input && canWrite(path, flag);
}

}  // namespace

int writeSkeleton(const Options& options) {
  if (!options.command.empty()) {
    return refuse("--new takes no program: raftlab grade --new {}", options.language);
  }
  const bool isPython = options.language == "python";
  const std::string skeleton = isPython ? "my_raft.py" : "my_raft.js";
  const std::string next =
      forShell({options.invoked, "grade", "--", isPython ? "python3" : "node", skeleton});
  if (isTaken(skeleton)) {
    return refuse("{} is there already, so nothing was written. Move it away, or grade it: {}",
                  skeleton, next);
  }
  std::vector<std::string> names = {skeleton};
  if (isPython) names.emplace_back("raftlab.py");
  std::vector<std::pair<std::string, std::string>> files;
  for (const std::string& name : names) {
    const auto text = readFile(shippedFolder("grading") / options.language / name);
    if (!text) return exitBadInput;
    std::error_code error;
    if (fileBeginsWith(name, *text) && fs::file_size(name, error) == text->size()) continue;
    if (isTaken(name)) {
      return refuse("another {} is there already, so nothing was written. Move it away first",
                    name);
    }
    files.emplace_back(name, *text);
  }
  // The skeleton comes last: if the disk is full, the command can be repeated.
  for (auto file = files.rbegin(); file != files.rend(); ++file) {
    if (!writeFile(file->first, file->second)) return exitBadInput;
  }
  print(fmt::format("Wrote {}{}. Grade it, and it tells you what to write next:\n  {}\n", skeleton,
                    files.size() > 1 ? ", and raftlab.py for it to import" : "", next));
  return exitHolds;
}

bool outputsAreFree(const Options& options) {
  if (isSameFile(options.html, options.junit)) {
    refuse("--html and --junit both name {}: expected two files", printable(options.html));
    return false;
  }
  return outputIsFree(options.html, "--html: ", options) &&
         outputIsFree(options.junit, "--junit: ", options);
}

std::string writeFailureFile(std::string text, std::string_view ending, const Options& options) {
  text.insert(0, failureFileHeader);
  for (std::uint64_t number = 1;; ++number) {
    const std::string name = number == 1 ? fmt::format("failure{}", ending)
                                         : fmt::format("failure-{}{}", number, ending);
    if (isSameFile(name, options.html) || isSameFile(name, options.junit)) continue;
    std::error_code error;
    // A link leads to a file that somebody has put aside.
    const bool isOurs = !fs::is_symlink(name, error) && fileBeginsWith(name, failureFileHeader);
    if (isOurs || !isTaken(name)) return writeFile(name, text) ? name : "";
  }
}

}  // namespace raft::cli
