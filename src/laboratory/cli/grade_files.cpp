// The files that `raftlab grade` writes. It overwrites nothing that its user has written.
#include <algorithm>
#include <array>
#include <filesystem>
#include <format>
#include <fstream>
#include <system_error>

#include "cli/grading.h"
#include "cli/load.h"

namespace raft::cli {
namespace {

namespace fs = std::filesystem;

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

struct OutputFile {
  std::string flag;
  std::string path;  // empty without the flag
};

std::array<OutputFile, 3> outputFilesOf(const Options& options) {
  return {
      {{"--html", options.html}, {"--junit", options.junit}, {"--gradescope", options.gradescope}}};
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

std::string gradeCommandOf(const Kit& kit, const Options& options) {
  std::vector<std::string> words = {options.invoked, "grade", "--"};
  words.insert(words.end(), kit.run.begin(), kit.run.end());
  return forShell(words);
}

std::string firstStepsText(const Kit& kit, bool wroteModule, const Options& options) {
  std::string out = "Wrote " + kit.skeleton;
  if (wroteModule) {
    out += std::format(", and {} for it to {}", kit.module, kit.build.empty() ? "import" : "use");
  }
  out += ". ";
  if (!kit.build.empty()) {
    out += std::format("On Debian, it needs:\n  sudo apt-get install {}\n", kit.packages);
    out += std::format("Build it, now and after each change:\n  {}\n", kit.build);
  }
  return out + std::format("Grade it, and it tells you what to write next:\n  {}\n",
                           gradeCommandOf(kit, options));
}

}  // namespace

Kit kitOf(std::string_view language) {
  if (language == "python") return {"my_raft.py", "raftlab.py", {"python3", "my_raft.py"}};
  if (language == "javascript") return {"my_raft.js", "", {"node", "my_raft.js"}};
  if (language == "cpp") {
    return {"my_raft.cpp",
            "raftlab.h",
            {"./my_raft"},
            "g++ -std=c++20 -Wall -D_GLIBCXX_ASSERTIONS -o my_raft my_raft.cpp",
            "g++ nlohmann-json3-dev"};
  }
  if (language == "go") {
    return {"my_raft.go",
            "raftlab.go",
            {"./my_raft"},
            "go build -o my_raft my_raft.go raftlab.go",
            "golang-go"};
  }
  // The processes are short-lived, so Java's second compiler costs more time than it saves.
  return {"MyRaft.java",
          "Raftlab.java",
          {"java", "-XX:TieredStopAtLevel=1", "-cp", "classes:/usr/share/java/gson.jar", "MyRaft"},
          "javac -cp /usr/share/java/gson.jar -d classes MyRaft.java Raftlab.java",
          "default-jdk-headless libgoogle-gson-java"};
}

int writeSkeleton(const Options& options) {
  if (!options.command.empty()) {
    return refuse("--new takes no program: raftlab grade --new {}", options.language);
  }
  const Kit kit = kitOf(options.language);
  if (isTaken(kit.skeleton)) {
    const std::string build = kit.build.empty() ? "" : kit.build + " && ";
    return refuse("{} is there already, so nothing was written. Move it away, or grade it: {}",
                  kit.skeleton, build + gradeCommandOf(kit, options));
  }
  std::vector<std::string> names = {kit.skeleton};
  if (!kit.module.empty()) names.push_back(kit.module);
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
  print(firstStepsText(kit, files.size() > 1, options));
  return exitHolds;
}

bool outputsAreFree(const Options& options) {
  const auto outputs = outputFilesOf(options);
  for (const OutputFile& one : outputs) {
    for (const OutputFile& other : outputs) {
      if (&one == &other || !isSameFile(one.path, other.path)) continue;
      refuse("{} and {} both name {}: expected two files", one.flag, other.flag,
             printable(one.path));
      return false;
    }
  }
  return std::ranges::all_of(outputs, [&](const OutputFile& each) {
    return outputIsFree(each.path, each.flag + ": ", options);
  });
}

std::string writeOwnFile(std::string text, std::string_view stem, std::string_view ending,
                         const Options& options) {
  const std::string_view header =
      ending == ".html" ? "<!-- Written by raftlab grade. -->\n" : "# Written by raftlab grade.\n";
  text.insert(0, header);
  for (std::uint64_t number = 1;; ++number) {
    const std::string name = number == 1 ? std::format("{}{}", stem, ending)
                                         : std::format("{}-{}{}", stem, number, ending);
    const auto hasName = [&](const OutputFile& each) { return isSameFile(name, each.path); };
    if (std::ranges::any_of(outputFilesOf(options), hasName)) continue;
    std::error_code error;
    // A link leads to a file that somebody has put aside.
    const bool isOurs = !fs::is_symlink(name, error) && fileBeginsWith(name, header);
    if (isOurs || !isTaken(name)) return writeFile(name, text) ? name : "";
  }
}

}  // namespace raft::cli
