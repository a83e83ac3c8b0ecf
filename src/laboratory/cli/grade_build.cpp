// Finds out what a directory contains, and builds a copy of it (docs/reference/grading.md).
#include <algorithm>
#include <cstdlib>
#include <format>

#include <unistd.h>

#include "autograder/process/program.h"
#include "cli/grading.h"
#include "cli/load.h"

namespace raft::cli {
namespace {

namespace fs = std::filesystem;

// The commands run in an empty directory. $1 is the source, $2 has the support, $3 is the skeleton
// or empty, and $4 is `fair` or empty.
struct Recipe {
  fs::path support = {};  // below the shipped folder; empty: none
  std::string build = {};
  std::vector<std::string> run = {};
  bool isLab = false;
  std::string warm = {};  // fills Go's cache with what each build needs; it gets only $2
};

bool hasFile(const fs::path& directory, bool (*isWanted)(const fs::path&)) {
  std::error_code error;
  const auto options = fs::directory_options::skip_permission_denied;
  for (fs::recursive_directory_iterator each(directory, options, error), end; each != end;
       each.increment(error)) {
    if (isWanted(each->path())) return true;
    if (each.depth() == 8) each.disable_recursion_pending();
  }
  return false;
}

std::optional<Recipe> recipeFor(const Options& options) {
  const fs::path directory = options.command[0];
  Recipe lab = {
      "mit", R"(sh "$2/build.sh" "$1" "$3" "$4")", {"./program"}, true, R"(sh "$2/build.sh")"};
  if (!options.skeleton.empty()) return lab;
  const std::string copy = R"(cp -RPf "$1/." .; chmod -R u+w .; find . -xtype l -delete; )";
  std::error_code error;
  for (const char* language : {"python", "javascript", "cpp", "go", "java"}) {
    const Kit kit = kitOf(language);
    if (!fs::exists(directory / kit.skeleton, error)) continue;
    if (kit.module.empty()) return Recipe{.build = copy + kit.build, .run = kit.run};
    const char* warm = R"(go build $(go list -f '{{join .Imports " "}}' "$2/raftlab.go"))";
    return Recipe{
        fs::path(language) / kit.module,
        std::format(R"({0}[ -e {1} ] || cp "$2/{1}" .; {2})", copy, kit.module, kit.build), kit.run,
        false, kit.module.ends_with(".go") ? warm : ""};
  }
  if (fs::exists(directory / "my_raft.sh", error))
    return Recipe{.build = copy + "[ ! -e build.sh ] || sh build.sh", .run = {"sh", "my_raft.sh"}};
  const auto isGoSource = [](const fs::path& file) {
    return file.extension() == ".go" && file.filename() != kitOf("go").module;
  };
  if (!hasFile(directory, isGoSource)) return std::nullopt;
  return lab;
}

// Empty if the directory can be copied to `work`.
std::string whyNotCopied(const fs::path& directory, const fs::path& work) {
  const fs::path from = fs::canonical(directory);
  if (*fs::canonical(work).lexically_relative(from).begin() != "..")
    return "contains the temporary directory";
  std::uint64_t files = 0;
  std::uint64_t bytes = 0;
  std::error_code error;
  const auto options = fs::directory_options::skip_permission_denied;
  for (fs::recursive_directory_iterator each(from, options, error), end; each != end;
       each.increment(error)) {
    if (fs::is_regular_file(each->symlink_status(error))) bytes += each->file_size(error);
    if (++files > 100'000 || bytes > (2ULL << 30)) return "has more than 2 GiB or 100,000 files";
  }
  return {};
}

// If memory runs out, the kernel should kill the submission, and not the grader.
constexpr std::string_view dieFirst = "echo 1000 2>/dev/null >/proc/self/oom_score_adj;";

// Runs the commands in the directory that is the first of `arguments`, as one step of a program. So
// they are confined like one, and end with the grader. A compiler's first errors matter most.
std::optional<autograder::ProcessError> runScript(const std::string& commands,
                                                  std::vector<std::string> arguments,
                                                  const autograder::Confinement& confinement,
                                                  const std::function<bool()>& stop,
                                                  autograder::Answer& answer) {
  const std::string script = std::format(R"(read -r line; cd "$0" || exit; {}
(set -e; {}) </dev/null >.build.out 2>.build.err
[ $? = 0 ] || {{ cat .build.err .build.out | head -n 19 >&2; exit 1; }}
[ ! -e .remarks ] || cat .remarks; echo '{{"type":"done"}}')",
                                         dieFirst, commands);
  arguments.insert(arguments.begin(), {"sh", "-c", script});
  constexpr std::chrono::minutes longest(10);
  autograder::Program program(std::move(arguments), stop, {.first = {longest, longest}},
                              confinement);
  return program.acquire()->step("\n", 1, answer);
}

// Empty if it cannot be made.
fs::path sharedCacheOf(const Recipe& recipe) {
  // NOLINTBEGIN(concurrency-mt-unsafe): no thread sets one
  const char* caches = std::getenv("XDG_CACHE_HOME");
  const char* home = std::getenv("HOME");
  // NOLINTEND(concurrency-mt-unsafe)
  const fs::path top = caches && *caches ? fs::path(caches) : fs::path(home ? home : "") / ".cache";
  fs::path cache = top / "raftlab" / (recipe.isLab ? "go-labs" : "go-programs");
  std::error_code error;
  if (cache.is_absolute()) fs::create_directories(cache, error);
  return cache.is_absolute() && access(cache.c_str(), W_OK) == 0 ? cache : fs::path();
}

// No submission runs where the shared cache is. Each gets a copy. If warming fails, so does the
// build, which says why.
void copyWarmCache(const Recipe& recipe, const fs::path& to, const Options& options,
                   const autograder::Options& grader) {
  const fs::path cache = sharedCacheOf(recipe);
  if (cache.empty()) return;
  const autograder::TempFolder work;
  const fs::path support = shippedFolder("grading") / *recipe.support.begin();
  autograder::Confinement confinement;
  if (options.sandbox)
    confinement.sandbox = sandboxCommand({{support}, {work.path(), cache}}, false);
  autograder::Answer answer;
  runScript(R"(export GOCACHE="$1"; )" + recipe.warm, {work.path(), cache, support}, confinement,
            grader.stop, answer);
  std::error_code error;  // what is not copied is compiled
  fs::copy(cache, to, fs::copy_options::recursive, error);
  const std::optional<autograder::User>& user = grader.confinement.user;
  if (!user) return;
  for (const fs::directory_entry& each : fs::recursive_directory_iterator(to))
    std::ignore = lchown(each.path().c_str(), user->id, user->group);
}

// Another user may be unable to read the shipped folder.
void copySupport(const fs::path& from, const fs::path& to) {
  fs::copy(shippedFolder("grading") / from, to, fs::copy_options::recursive);
  for (const fs::directory_entry& each : fs::recursive_directory_iterator(to))
    fs::permissions(each, fs::perms::others_read | fs::perms::others_exec, fs::perm_options::add);
}

// How the program runs that is built in `work`.
Built builtIn(const fs::path& work, const Recipe& recipe, autograder::Confinement confinement) {
  if (!confinement.sandbox.empty()) {
    confinement.folder = work.parent_path() / "servers";
    fs::create_directory(confinement.folder);
    fs::permissions(confinement.folder, fs::perms::others_exec, fs::perm_options::add);
    confinement.sandbox =
        sandboxCommand({{}, {work, confinement.folder}}, confinement.user.has_value());
  }
  Built built = {.command = {"sh", "-c", std::format(R"({} cd "$0" && exec "$@")", dieFirst), work},
                 .confinement = std::move(confinement)};
  built.command.append_range(recipe.run);
  return built;
}

}  // namespace

bool isSkeleton(const fs::path& directory) {
  return hasFile(directory, [](const fs::path& file) { return file.filename() == "labrpc.go"; });
}

bool isLab(const Options& options) { return recipeFor(options).value_or(Recipe()).isLab; }

Built buildDirectory(const Options& options, const autograder::TempFolder& scratch,
                     const autograder::Options& grader) {
  const fs::path directory = options.command[0];
  const std::string shown = text::quoted(directory.string());
  const std::optional<Recipe> recipe = recipeFor(options);
  if (!recipe) {
    return {autograder::Finding{.rule = "protocol",
                                .sentence = shown + " is a directory without a program.",
                                .advice =
                                    "It needs a lab of MIT 6.5840, my_raft.py, .js, .cpp, .go or "
                                    ".sh, or MyRaft.java. Or name your program after --."}};
  }
  const fs::path work = scratch.folderOf("work");
  const fs::path support = scratch.folderOf("support");
  if (const std::string why = recipe->isLab ? "" : whyNotCopied(directory, work); !why.empty()) {
    return {autograder::Finding{
        .rule = "protocol",
        .sentence = std::format("{} {}, so the grader cannot copy it.", shown, why),
        .advice = "Give your program a directory of its own, or name its command after --."}};
  }
  if (!recipe->support.empty()) copySupport(recipe->support, support);
  const fs::path cache = scratch.folderOf("cache");
  std::string build = recipe->build;
  if (options.sandbox || grader.confinement.user) {
    if (!recipe->warm.empty()) copyWarmCache(*recipe, cache, options, grader);
    build.insert(0, R"(export HOME="$0" GOCACHE="$0/../cache" GOPATH="$0/.go"; )");
  }
  const fs::path source = fs::canonical(directory);
  const fs::path skeleton = options.skeleton.empty() ? "" : fs::canonical(options.skeleton);
  autograder::Confinement confinement = grader.confinement;
  if (options.sandbox) {
    SandboxFiles files = {{source, support}, {work, cache}};
    if (!skeleton.empty()) files.readable.push_back(skeleton);
    confinement.sandbox = sandboxCommand(files, confinement.user.has_value());
  }
  autograder::Answer answer;
  if (const auto error =
          runScript(build, {work, source, support, skeleton, options.fair ? "fair" : ""},
                    confinement, grader.stop, answer)) {
    const bool hasEnded = error->kind == autograder::ProcessError::Kind::CannotStart;
    return {autograder::Finding{
        .rule = "protocol",
        .sentence = "The build of " + shown + (hasEnded ? " failed." : " did not finish in time."),
        .stderrTail = error->stderrTail}};
  }
  Built built = builtIn(work, *recipe, confinement);
  if (recipe->isLab) built.remarks = answer.printed;
  return built;
}

}  // namespace raft::cli
