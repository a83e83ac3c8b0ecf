#include "cli/load.h"

#include <algorithm>
#include <cstdlib>

#include "scenario/language/words.h"
#include "scenario/yaml.h"
#include "trace/notation.h"

#ifdef __linux__
#include <format>

#include <sys/auxv.h>

#include "text/text.h"
#endif

namespace raft::cli {
namespace {

namespace fs = std::filesystem;

bool isScenario(const fs::path& path) {
  return path.extension() == ".yaml" || path.extension() == ".yml";
}

bool isWithin(const fs::path& path, const fs::path& folder) {
  return std::ranges::mismatch(path, folder).in2 == folder.end();
}

// Whether a link leads to a folder outside the trees that are searched already. Adds it to them.
bool leadsFurther(const fs::path& link, std::vector<fs::path>& trees) {
  std::error_code error;
  const fs::path target = fs::canonical(link, error);
  const auto contains = [&](const fs::path& tree) { return isWithin(target, tree); };
  const bool leadsBack = isWithin(fs::canonical(link.parent_path(), error), target);
  if (leadsBack || std::ranges::any_of(trees, contains)) return false;
  trees.push_back(target);
  return true;
}

// Emacs locks a file with such a link, and hides it.
bool isBrokenLink(const fs::directory_entry& entry) {
  std::error_code error;
  return entry.is_symlink(error) && !entry.exists(error) &&
         !entry.path().filename().string().starts_with('.');
}

// Adds the scenarios of a folder and of those below it. If a folder cannot be read, prints the
// reason and returns false: no scenario may be skipped in silence.
bool collect(const fs::path& folder, std::vector<fs::path>& trees, std::vector<std::string>& out) {
  bool good = true;
  std::error_code error;
  fs::directory_iterator at(folder, error);
  for (; !error && at != fs::directory_iterator(); at.increment(error)) {
    std::error_code gone;  // files that vanish meanwhile are neither
    if (at->is_directory(gone)) {
      const bool isNew = !at->is_symlink(gone) || leadsFurther(at->path(), trees);
      if (isNew && !collect(at->path(), trees, out)) good = false;
    } else if (isScenario(at->path()) && at->is_regular_file(gone)) {
      out.push_back(at->path().string());
    } else if (isScenario(at->path()) && isBrokenLink(*at)) {
      good = blame(at->path().string(), "this link leads nowhere: expected a scenario; remove it");
    }
  }
  if (error) blame(folder.string(), "cannot be read: {}", error.message());
  return good && !error;
}

bool collect(const fs::path& folder, std::vector<std::string>& out) {
  std::error_code error;
  std::vector<fs::path> trees = {fs::canonical(folder, error)};
  return collect(folder, trees, out);
}

std::optional<fs::path> shipped(const std::string& name) {
  const fs::path path = shippedScenarios() / name;
  std::error_code error;
  if (fs::exists(path, error)) return path;
  std::vector<fs::path> same;
  for (const auto& [each, file] : shippedFiles()) {
    if (each == fs::path(name).lexically_normal()) return file;
    // The last part of the name is enough if only one scenario has it.
    if (fs::path(each).filename() == name) same.push_back(file);
  }
  return same.size() == 1 ? std::optional(same[0]) : std::nullopt;
}

// "'a' or 'b'": the scenarios whose names contain `part`, or with `begin` those whose last part
// begins with it. Empty if there are none or many.
std::string namesWith(const std::string& part, const ShippedFiles& files, bool begin) {
  std::vector<std::string> out;
  for (const auto& [name, file] : files) {
    const std::size_t last = name.rfind('/') + 1;  // 0 without a folder
    const std::size_t at = name.rfind(part);
    if (at == name.npos || at + part.size() <= last || (begin && at > last)) continue;
    out.push_back("'" + name + "'");
  }
  return part.size() < 3 || out.size() > 8 ? "" : scenario::orList(out);
}

// A suggestion for an argument that does not exist: a file with another ending, or shipped
// scenarios or a folder of them with a similar name.
std::string whatIsNear(const std::string& argument) {
  for (const char* ending : {".yaml", ".yml"}) {
    const fs::path near = fs::path(argument).replace_extension(ending);
    std::error_code error;
    if (fs::exists(near, error)) return "; did you mean '" + printable(near.string()) + "'?";
  }
  std::map<std::string, std::string> known;  // from what people may type to the name
  const ShippedFiles files = shippedFiles();
  for (const auto& [name, file] : files) {
    const fs::path path = name;
    known.emplace(path.filename().string(), name);
    known.emplace(name, name);
    if (path.has_parent_path()) known.emplace(path.parent_path().string(), path.parent_path());
  }
  std::vector<std::string> words;
  for (const auto& [word, name] : known) words.push_back(word);
  fs::path plain = argument;
  if (isScenario(plain)) plain.replace_extension();
  for (const std::string& word : {plain.string(), plain.filename().string()}) {
    const std::string longer = namesWith(word, files, /*begin=*/true);
    if (!longer.empty()) return "; did you mean " + longer + "?";
    const std::optional<std::string> near = scenario::nearest(word, words);
    if (near) return "; did you mean '" + known[*near] + "'?";
  }
  const std::string around = namesWith(plain.string(), files, /*begin=*/false);
  if (!around.empty()) return "; did you mean " + around + "?";
  return "; `raftlab list` shows the names";
}

// Adds the files for one argument. Otherwise prints the reason and returns false.
bool find(const std::string& argument, std::vector<std::string>& out) {
  if (argument.empty())
    return blame("''", "expected a file, a folder or a name from `raftlab list`");
  if (argument == "-") {  // standard input
    out.push_back(argument);
    return true;
  }
  std::error_code error;
  fs::path path = argument;
  fs::file_status status = fs::status(path, error);
  if (status.type() == fs::file_type::none) {
    return blame(argument, "cannot be read: {}", error.message());
  }
  if (!fs::exists(status)) {
    const std::optional<fs::path> known = shipped(argument);
    if (!known) {
      return blame(argument, "there is no such file, folder or scenario{}", whatIsNear(argument));
    }
    path = *known;
    status = fs::status(path, error);
  }
  if (!fs::is_directory(status)) {
    out.push_back(path.string());
    return true;
  }
  std::vector<std::string> files;
  const bool complete = collect(path, files);
  if (complete && files.empty()) {
    return blame(argument, "there is no scenario in this folder (no *.yaml or *.yml)");
  }
  std::ranges::sort(files);
  out.insert(out.end(), files.begin(), files.end());
  return complete;
}

}  // namespace

fs::path programFolder() {
#ifdef __linux__
  // Unlike /proc/self/exe, the auxiliary vector is there in a chroot, too.
  const auto* name = reinterpret_cast<const char*>(getauxval(AT_EXECFN));
#else
  const char* name = nullptr;  // POSIX has no way to ask, so ./raftlab sets RAFTLAB_SCENARIOS
#endif
  std::error_code error;
  const fs::path program = fs::canonical(name ? name : "", error);
  return error ? "/" : program.parent_path();
}

std::string lineOf(const std::string& text, std::uint32_t number) {
  const std::vector<std::string_view> lines = text::linesOfFile(text);
  return std::string(1 <= number && number <= lines.size() ? lines[number - 1] : "");
}

std::string mistakeText(const std::string& path, const scenario::Mistake& mistake,
                        std::string line) {
  const Style style{wantsColour(stderr)};
  std::string out = std::format("{}:{}:{}: {}\n", printable(path), mistake.at.line,
                                mistake.at.column, printable(mistake.message));
  std::replace(line.begin(), line.end(), '\t', ' ');
  while (!line.empty() && line.back() == '\r') line.pop_back();
  if (line.empty() || trace::columns(line) > 160) return out;
  const std::string number = std::to_string(mistake.at.line);
  const std::size_t before = std::min<std::size_t>(mistake.at.column - 1, line.size());
  const std::size_t pad = number.size() + 3 + trace::columns(printable(line.substr(0, before)));
  return out + std::format("  {} {} {}\n  {}{}\n", number, style.faint("|"), printable(line),
                           std::string(pad, ' '), style.bad("^"));
}

std::string mistakesText(const std::string& path, const std::string& text,
                         const std::vector<scenario::Mistake>& mistakes) {
  constexpr std::size_t most = 10;
  std::string out;
  for (std::size_t i = 0; i < std::min(mistakes.size(), most); ++i) {
    const std::string line = lineOf(text, mistakes[i].at.line);
    out += mistakeText(path, mistakes[i], line);
  }
  if (mistakes.size() <= most) return out;
  return out + std::format("{}: and {}\n", printable(path),
                           trace::counted(mistakes.size() - most, "more mistake"));
}

fs::path shippedFolder(const char* name) {
  const fs::path installed = fs::path(RAFTLAB_INSTALLED_SCENARIOS_DIR).parent_path();
  const fs::path below = "share/raftlab";
  const fs::path program = programFolder();
  // Installed programs have share/ beside bin/, and a build has it inside. Your own program with
  // raftlab::cli may be anywhere, so it uses the installed files, ours or those of Debian's
  // package. All folders come from the same one: the lab of another may not fit this program.
  for (const fs::path& folder :
       {program / ".." / below, program / below, installed, "/usr" / below}) {
    std::error_code error;
    if (!fs::exists(folder / "scenarios", error)) continue;
    const fs::path found = fs::weakly_canonical(folder / name, error);
    if (!error) return found;
  }
  return installed / name;
}

fs::path shippedScenarios() {
  if (const char* folder = std::getenv("RAFTLAB_SCENARIOS"); folder && *folder) return folder;
  return shippedFolder("scenarios");
}

ShippedFiles shippedFiles() {
  const fs::path folder = shippedScenarios();
  std::vector<std::string> files;
  collect(folder, files);
  std::ranges::sort(files);  // of two files with one name, the same is taken everywhere
  ShippedFiles out;
  for (const std::string& file : files) {
    out.emplace(fs::path(file).lexically_relative(folder).replace_extension().string(), file);
  }
  return out;
}

Found findFiles(const std::vector<std::string>& arguments) {
  Found out;
  for (const std::string& argument : arguments) {
    if (!find(argument, out.files)) ++out.missing;
  }
  return out;
}

std::vector<std::string> findOne(const std::vector<std::string>& arguments) {
  const Found found = findFiles(arguments);
  if (found.missing != 0) return {};
  if (found.files.size() == 1) return found.files;
  refuse("{} names {} scenarios: expected one, such as {}",
         scenario::quoted(text::joined(arguments, " ")), found.files.size(), found.files[0]);
  return {};
}

std::vector<Loaded> loadAll(const std::vector<std::string>& files) {
  std::vector<Loaded> out;
  for (const std::string& path : files) {
    const std::optional<std::string> text = readFile(path, mostOfAScenario);
    if (!text) continue;
    scenario::Read read = scenario::readYaml(*text);
    printError(mistakesText(path, *text, read.mistakes));
    if (!read.scenario) continue;
    std::vector<scenario::Mistake> warnings = read.scenario->warnings;
    for (scenario::Mistake& each : warnings) each.message.insert(0, "warning: ");
    std::string told = mistakesText(path, *text, warnings);
    out.push_back({path, *text, std::move(*read.scenario), std::move(told)});
  }
  return out;
}

}  // namespace raft::cli
