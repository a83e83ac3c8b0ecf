// The sandbox of `raftlab grade --sandbox`, which bubblewrap makes (docs/reference/grading.md).
#include <algorithm>
#include <array>
#include <cstdlib>
#include <ranges>

#include <unistd.h>

#include "autograder/process/program.h"
#include "cli/grading.h"
#include "cli/load.h"

namespace raft::cli {
namespace {

namespace fs = std::filesystem;

// Where programs are installed, and the settings without which they do not start.
constexpr std::array systemFiles = {"/usr",
                                    "/opt",
                                    "/bin",
                                    "/sbin",
                                    "/lib",
                                    "/lib32",
                                    "/lib64",
                                    "/etc/alternatives",
                                    "/etc/ld.so.cache"};

bool isOfSystem(const fs::path& path) {
  return std::ranges::any_of(systemFiles, [&](const fs::path& top) {
    return std::ranges::mismatch(top, path).in1 == top.end();
  });
}

std::vector<fs::path> foldersInPath() {
  const char* path = std::getenv("PATH");  // NOLINT(concurrency-mt-unsafe): no thread sets one
  std::vector<fs::path> folders;
  for (const auto each : std::views::split(std::string_view(path ? path : ""), ':'))
    folders.emplace_back(std::string_view(each));
  return folders;
}

// Go is the one tool that the manual has users install elsewhere. Empty if PATH has none.
fs::path goRoot() {
  std::error_code error;
  fs::path root = fs::canonical(findInPath("go"), error).parent_path().parent_path();
  return !error && fs::exists(root / "src" / "runtime", error) ? root : fs::path();
}

// Debian's Java has its settings in /etc.
std::vector<fs::path> javaSettings() {
  std::vector<fs::path> found;
  std::error_code error;
  for (const fs::directory_entry& each : fs::directory_iterator("/etc", error)) {
    if (each.path().filename().string().starts_with("java-")) found.push_back(each.path());
  }
  return found;
}

// The sample solutions may lie among the system's files. So may a class, as in /opt/course.
std::vector<fs::path> privateSystemFolders() {
  std::error_code error;
  fs::path course = fs::current_path(error);
  const auto holdsPackages = [](const fs::path& folder) {
    return folder == "/opt" || folder == "/usr" || folder == "/usr/local" || folder == "/";
  };
  while (course.has_relative_path() && !holdsPackages(course.parent_path()))
    course = course.parent_path();
  std::vector<fs::path> folders = {shippedFolder("grading").parent_path(), course};
  std::erase_if(folders, [&](const fs::path& each) {
    return !isOfSystem(each.parent_path()) || !fs::exists(each, error);
  });
  return folders;
}

// `env -i`, since the sandbox can read the first variables of bubblewrap's own process.
std::vector<std::string> environmentOf(const fs::path& home) {
  std::string path = "PATH=";
  if (const fs::path go = goRoot(); !go.empty()) path += (go / "bin").string() + ":";
  for (const fs::path& folder : foldersInPath()) {
    if (isOfSystem(folder)) path += folder.string() + ":";
  }
  return {"env",
          "-i",
          path + "/usr/bin:/bin",
          "HOME=" + home.string(),
          "LANG=C.UTF-8",
          "PYTHONUNBUFFERED=1",
          "PYTHONHASHSEED=0"};
}

}  // namespace

fs::path findInPath(const std::string& program) {
  for (const fs::path& folder : foldersInPath()) {
    std::error_code error;
    fs::path file = folder / program;
    if (fs::is_regular_file(file, error) && access(file.c_str(), X_OK) == 0) return file;
  }
  return {};
}

std::vector<std::string> sandboxCommand(const SandboxFiles& files, bool changesUser) {
  const fs::path home = files.writable.empty() ? "/tmp" : files.writable[0];
  std::vector<std::string> words = environmentOf(home);
  const auto add = [&](std::initializer_list<std::string> more) { words.append_range(more); };
  add({findInPath("bwrap"), "--die-with-parent", "--new-session", "--unshare-net", "--unshare-pid",
       "--unshare-ipc", "--unshare-uts", "--cap-drop", "ALL"});
  // A namespace of users has only one of them.
  changesUser ? add({"--cap-add", "CAP_SETUID", "--cap-add", "CAP_SETGID"})
              : add({"--unshare-user"});
  add({"--proc", "/proc", "--dev", "/dev", "--perms", "1777", "--tmpfs", "/tmp"});
  // Another user could not enter the directories that a bind makes on its way.
  const auto bind = [&](const char* how, const fs::path& path) {
    add({"--dir", path.parent_path(), how, path, path});
  };
  std::vector<fs::path> system = javaSettings();
  system.append_range(systemFiles);
  for (const fs::path& each : system) bind("--ro-bind-try", each);
  for (const fs::path& each : privateSystemFolders()) add({"--tmpfs", each});
  if (const fs::path go = goRoot(); !go.empty()) bind("--ro-bind", go);
  for (const fs::path& each : files.readable) bind("--ro-bind", each);
  for (const fs::path& each : files.writable) bind("--bind", each);
  add({"--chdir", "/", "--"});
  return words;
}

bool canStartSandbox(const std::optional<autograder::User>& user) {
  std::string problem = "bwrap is not in PATH. Install it: apt-get install bubblewrap";
  if (!findInPath("bwrap").empty()) {
    autograder::Program probe({"sh", "-c", R"(read -r line; echo '{"type":"done"}')"}, {}, {},
                              {user, sandboxCommand({}, user.has_value())});
    autograder::Answer answer;
    const auto error = probe.acquire()->step("\n", 1, answer);
    if (!error) return true;
    problem =
        "bubblewrap does not start: " +
        printable(error->stderrTail.empty() ? error->sentence : error->stderrTail.back()) +
        "\nIt needs version 0.5, and the right to make namespaces, which containers often lack";
  }
  refuse(
      "--sandbox: {}.\nIn a disposable machine you can do without: leave out --sandbox, or give "
      "grade-all.sh --no-sandbox",
      problem);
  return false;
}

}  // namespace raft::cli
