#include "serve/cluster/member_process.h"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <filesystem>
#include <system_error>
#include <utility>

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "serve/flags/subcommand.h"

namespace raft::serve {
namespace {

// The real path, so that `ps` shows the name. After a rebuild, only the link works.
std::string executablePath() {
  const char* const link = "/proc/self/exe";
  std::error_code error;
  const std::filesystem::path path = std::filesystem::canonical(link, error);
  return error ? link : path.string();
}

std::vector<std::string> mergedEnvironment(const std::vector<std::string>& environment) {
  std::vector<std::string> all = environment;
  for (char* const* each = environ; *each != nullptr; ++each) {
    const std::string_view variable = *each;
    const std::string_view name = variable.substr(0, variable.find('=') + 1);
    const auto replacesIt = [&](const std::string& other) { return other.starts_with(name); };
    if (std::ranges::none_of(environment, replacesIt)) all.emplace_back(variable);
  }
  return all;
}

// As exec() takes them: the last one is null.
std::vector<char*> pointersTo(std::vector<std::string>& words) {
  std::vector<char*> pointers(words.size() + 1);
  for (std::size_t i = 0; i < words.size(); ++i) pointers[i] = words[i].data();
  return pointers;
}

// Runs between fork() and exec(), so it must not allocate.
[[noreturn]] void execMember(pid_t parent, int pipe, const char* program, char* const* arguments,
                             char* const* environment) {
  ::setpgid(0, 0);
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent) ::_exit(exitFailure);  // the parent died before prctl()
  const int devNull = ::open("/dev/null", O_RDONLY | O_CLOEXEC);
  if (devNull >= 0) ::dup2(devNull, STDIN_FILENO);
  ::dup2(pipe, STDOUT_FILENO);
  ::dup2(pipe, STDERR_FILENO);
  ::close_range(STDERR_FILENO + 1, ~0U, 0);  // Asio leaves its sockets open across exec()
  ::execve(program, arguments, environment);
  constexpr std::string_view message = "The program raftlab-server cannot be run.\n";
  [[maybe_unused]] const ssize_t written = ::write(pipe, message.data(), message.size());
  ::_exit(exitFailure);
}

std::unexpected<Error> cannotStartProcess(int error) {
  return notDone("Cannot start a process: " + std::generic_category().message(error) + ".");
}

}  // namespace

Result<std::unique_ptr<MemberProcess>> MemberProcess::start(
    const std::vector<std::string>& flags, const std::vector<std::string>& environment) {
  const std::string program = executablePath();
  std::vector<std::string> words = {invocation().program, "serve"};
  words.insert(words.end(), flags.begin(), flags.end());
  words.insert(words.end(), {"--log-format", "json"});
  const std::vector<char*> arguments = pointersTo(words);
  std::vector<std::string> variables = mergedEnvironment(environment);
  const std::vector<char*> variablePointers = pointersTo(variables);
  static_cast<void>(std::signal(SIGCHLD, SIG_DFL));  // if it is ignored, waitpid() learns nothing
  std::optional<posix::Pipe> log = posix::makePipe();
  if (!log) return cannotStartProcess(errno);
  const pid_t parent = ::getpid();
  const pid_t pid = ::fork();
  if (pid < 0) return cannotStartProcess(errno);
  if (pid == 0) {
    execMember(parent, log->writer.get(), program.c_str(), arguments.data(),
               variablePointers.data());
  }
  return std::unique_ptr<MemberProcess>(new MemberProcess(pid, std::move(log->reader)));
}

MemberProcess::~MemberProcess() { kill(); }

std::vector<LogLine> MemberProcess::update() {
  std::vector<LogLine> lines;
  for (const std::string& line : log_.readLines()) lines.push_back(parseLogLine(line));
  const bool hasClosedLog = log_.isClosed();  // as a process does when it ends
  wait(hasClosedLog ? 0 : WNOHANG | WUNTRACED | WCONTINUED);
  if (hasClosedLog) state_ = State::Ended;
  return lines;
}

void MemberProcess::wait(int options) {
  if (isReaped_) return;
  pid_t changed = ::waitpid(pid_, &status_, options);
  while (changed < 0 && errno == EINTR) changed = ::waitpid(pid_, &status_, options);
  if (changed == 0) return;
  if (changed > 0 && WIFSTOPPED(status_)) {
    state_ = State::Paused;
  } else if (changed > 0 && WIFCONTINUED(status_)) {
    state_ = State::Running;
  } else {
    isReaped_ = true;
  }
}

int MemberProcess::endSignal() const { return WIFSIGNALED(status_) ? WTERMSIG(status_) : 0; }
int MemberProcess::exitCode() const { return WEXITSTATUS(status_); }

void MemberProcess::signal(int number) const {
  if (!isReaped_) ::kill(pid_, number);
}

void MemberProcess::requestStop() const {
  signal(SIGTERM);
  if (state_ == State::Paused) signal(SIGCONT);
}

void MemberProcess::kill() {
  signal(SIGKILL);
  wait(0);
}

}  // namespace raft::serve
