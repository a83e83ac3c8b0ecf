// Finds out what a directory contains, and builds a copy of it (docs/reference/grading.md).
#include <algorithm>
#include <format>

#include "autograder/process/program.h"
#include "cli/grading.h"
#include "cli/load.h"

namespace raft::cli {
namespace {

namespace fs = std::filesystem;

// Both commands run in an empty directory. For `build`, $1 is the source, and $2 has the support.
struct Recipe {
  fs::path support = {};  // below the shipped folder; empty: none
  std::string build = {};
  std::vector<std::string> run = {};
  bool isLab = false;
};

bool hasGoSource(const fs::path& directory) {
  std::error_code error;
  const auto options = fs::directory_options::skip_permission_denied;
  for (fs::recursive_directory_iterator each(directory, options, error), end; each != end;
       each.increment(error)) {
    if (each->path().extension() == ".go" && each->path().filename() != kitOf("go").module)
      return true;
    if (each.depth() == 8) each.disable_recursion_pending();
  }
  return false;
}

std::optional<Recipe> recipeFor(const fs::path& directory) {
  const std::string copy = R"(cp -RPf "$1/." .; chmod -R u+w .; find . -xtype l -delete; )";
  std::error_code error;
  for (const char* language : {"python", "javascript", "cpp", "go", "java"}) {
    const Kit kit = kitOf(language);
    if (!fs::exists(directory / kit.skeleton, error)) continue;
    if (kit.module.empty()) return Recipe{.build = copy + kit.build, .run = kit.run};
    return Recipe{
        fs::path(language) / kit.module,
        std::format(R"({0}[ -e {1} ] || cp "$2/{1}" .; {2})", copy, kit.module, kit.build),
        kit.run};
  }
  if (fs::exists(directory / "my_raft.sh", error))
    return Recipe{.build = copy + "[ ! -e build.sh ] || sh build.sh", .run = {"sh", "my_raft.sh"}};
  if (!hasGoSource(directory)) return std::nullopt;
  return Recipe{"mit", R"(sh "$2/build.sh" "$1")", {"./program"}, true};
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

// The build is one step of a program, so it has that user, and ends with the grader. A compiler's
// first errors matter most.
std::string scriptFor(const Recipe& recipe, bool isOtherUser) {
  return std::format(R"(read -r line; cd "$0" || exit; {} {}
(set -e; {}) </dev/null >.build.out 2>.build.err
[ $? = 0 ] || {{ cat .build.err .build.out | head -n 19 >&2; exit 1; }}
{} echo '{{"type":"done"}}')",
                     dieFirst,
                     isOtherUser ? R"(export HOME="$0" GOCACHE="$0/.cache" GOPATH="$0/.go";)" : "",
                     recipe.build, recipe.isLab ? "cat .build.out;" : "");
}

// Another user may be unable to read the shipped folder.
void copySupport(const fs::path& from, const fs::path& to) {
  fs::copy(shippedFolder("grading") / from, to, fs::copy_options::recursive);
  for (const fs::directory_entry& each : fs::recursive_directory_iterator(to))
    fs::permissions(each, fs::perms::others_read | fs::perms::others_exec, fs::perm_options::add);
}

}  // namespace

Built buildDirectory(const fs::path& directory, const autograder::TempFolder& scratch,
                     const autograder::Options& grader) {
  const std::string shown = text::quoted(directory.string());
  const std::optional<Recipe> recipe = recipeFor(directory);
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
  constexpr std::chrono::minutes longest(10);
  autograder::Program builder({"sh", "-c", scriptFor(*recipe, grader.user.has_value()), work,
                               fs::canonical(directory), support},
                              grader.stop, {.first = {longest, longest}}, grader.user);
  autograder::Answer answer;
  if (const auto error = builder.acquire()->step("\n", 1, answer)) {
    const bool hasEnded = error->kind == autograder::ProcessError::Kind::CannotStart;
    return {autograder::Finding{
        .rule = "protocol",
        .sentence = "The build of " + shown + (hasEnded ? " failed." : " did not finish in time."),
        .stderrTail = error->stderrTail}};
  }
  if (recipe->isLab) {
    return {
        .command = {"sh", "-c", std::format(R"({} exec "$0")", dieFirst), work / recipe->run[0]},
        .isLab = true,
        .remarks = answer.printed};
  }
  Built built = {
      .command = {"sh", "-c", std::format(R"({} cd "$0" && exec "$@")", dieFirst), work}};
  built.command.insert(built.command.end(), recipe->run.begin(), recipe->run.end());
  return built;
}

}  // namespace raft::cli
