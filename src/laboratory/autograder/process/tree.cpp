#include "autograder/process/tree.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>
#include <string_view>
#include <system_error>

#include <fcntl.h>
#include <spawn.h>
#include <sys/resource.h>
#include <sys/select.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>
#ifdef __linux__
#include <sys/prctl.h>
#include <sys/syscall.h>
#else
extern char** environ;
#endif

#include "text/text.h"

namespace raft::autograder {
namespace {

void throwIfCallFailed(int result) {
  if (result < 0) throw std::system_error(errno, std::generic_category());
}

posix::Pipe makePipeOrThrow() {
  std::optional<posix::Pipe> pipe = posix::makePipe();
  if (!pipe) throw std::system_error(errno, std::generic_category());
  return *std::move(pipe);
}

posix::Descriptor nonBlocking(posix::Descriptor file) {
  throwIfCallFailed(fcntl(file.get(), F_SETFL, O_NONBLOCK));
  return file;
}

// Many threads with several servers each need more than the usual 1024 files. Returns the limit
// that the user has set.
rlimit raiseFileLimit() {
  rlimit users = {};
  getrlimit(RLIMIT_NOFILE, &users);
  const rlimit raised = {users.rlim_max, users.rlim_max};
  setrlimit(RLIMIT_NOFILE, &raised);
  return users;
}

// All that the supervisor needs to start the command. It must not allocate memory, because another
// thread may hold the allocator's lock during fork().
class CommandLaunch {
 public:
  explicit CommandLaunch(std::vector<std::string> command) : command_(std::move(command)) {
    static const rlimit usersLimit = raiseFileLimit();
    files_ = usersLimit;
    for (std::string& word : command_) arguments_.push_back(word.data());
    arguments_.push_back(nullptr);
    for (char** variable = environ; *variable; ++variable) {
      const std::string_view text = *variable;
      if (text.starts_with("PYTHONUNBUFFERED=") || text.starts_with("PYTHONHASHSEED=")) continue;
      environment_.push_back(*variable);
    }
    environment_.insert(environment_.end(), {unbuffered_.data(), hashSeed_.data(), nullptr});

    sigset_t signals;
    posix_spawnattr_init(&attributes_);
    sigemptyset(&signals);
    posix_spawnattr_setsigmask(&attributes_, &signals);
    sigfillset(&signals);
    posix_spawnattr_setsigdefault(&attributes_, &signals);
    posix_spawnattr_setflags(
        &attributes_, POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
  }
  ~CommandLaunch() { posix_spawnattr_destroy(&attributes_); }
  CommandLaunch(const CommandLaunch&) = delete;
  CommandLaunch& operator=(const CommandLaunch&) = delete;

  // Returns 0 or an errno.
  int start(pid_t& child) const {
    if (command_.empty()) return ENOENT;
    setrlimit(RLIMIT_NOFILE, &files_);
    return posix_spawnp(&child, arguments_[0], nullptr, &attributes_, arguments_.data(),
                        environment_.data());
  }

 private:
  std::vector<std::string> command_;
  std::string unbuffered_ = "PYTHONUNBUFFERED=1";
  std::string hashSeed_ = "PYTHONHASHSEED=0";
  std::vector<char*> arguments_;
  std::vector<char*> environment_;
  posix_spawnattr_t attributes_ = {};
  rlimit files_ = {};
};

// The supervisor. It blocks all signals, so only SIGKILL ends it before its work is done.

constexpr int supervisorSocket = 3;
using SupervisorFiles = std::array<int, 4>;  // the command's three streams, and the socket

// Renumbers the files as 0 to 3, and closes all others: they belong to other processes.
void keepOnlyTheseFiles(SupervisorFiles files) {
  constexpr int count = supervisorSocket + 1;
  for (int& file : files) {
    if (file < count) file = fcntl(file, F_DUPFD, count);
  }
  for (int number = 0; const int file : files) dup2(file, number++);
  fcntl(supervisorSocket, F_SETFD, FD_CLOEXEC);
#ifdef SYS_close_range
  if (syscall(SYS_close_range, count, ~0U, 0) == 0) return;
#endif
  const long maxFiles = std::min(sysconf(_SC_OPEN_MAX), 65'536L);
  for (int file = count; file < maxFiles; ++file) close(file);
}

// Returns when the command has ended or the socket has closed. Leaves the command a zombie, so that
// no other process gets the number of its group.
void awaitEndOfCommand(pid_t command) {
  sigset_t allButChildren;
  sigfillset(&allButChildren);
  sigdelset(&allButChildren, SIGCHLD);
  for (;;) {
    siginfo_t child = {};
    waitid(P_ALL, 0, &child, WEXITED | WNOHANG | WNOWAIT);
    if (child.si_pid == command) return;
    if (child.si_pid != 0) {
      waitpid(child.si_pid, nullptr, 0);
      continue;
    }
    fd_set socket;
    FD_ZERO(&socket);
    FD_SET(supervisorSocket, &socket);
    const int ready =
        pselect(supervisorSocket + 1, &socket, nullptr, nullptr, nullptr, &allButChildren);
    if (ready >= 0 || errno != EINTR) return;
  }
}

// In a container, /proc may show the numbers that processes have outside.
bool isSupervisorChild(pid_t process) {
  siginfo_t ignored = {};
  return waitid(P_PID, static_cast<id_t>(process), &ignored, WEXITED | WNOHANG | WNOWAIT) == 0;
}

// Returns whether the system let it kill a child.
bool killSupervisorChildren() {
  const posix::Descriptor list(open("/proc/thread-self/children", O_RDONLY | O_CLOEXEC));
  std::array<char, 4096> text = {};  // "12 13 "; a later call reads what does not fit
  if (read(list.get(), text.data(), text.size() - 1) <= 0) return false;
  bool killed = false;
  pid_t child = 0;
  for (const char c : std::string_view(text.data())) {
    if (c == ' ' && isSupervisorChild(child) && kill(child, SIGKILL) == 0) killed = true;
    child = c == ' ' ? 0 : child * 10 + (c - '0');
  }
  return killed;
}

// Returns the command's status.
int killCommandAndOrphans(pid_t command) {
  int status = SIGKILL;
  kill(-command, SIGKILL);
  // A command that runs as another user cannot be killed, and may never end.
  waitpid(command, &status, kill(command, SIGKILL) == 0 ? 0 : WNOHANG);
  // The children of each killed process become ours, so this repeats until none is left.
  for (pid_t reaped = 0; reaped >= 0;) {
    reaped = waitpid(-1, nullptr, WNOHANG);
    if (reaped == 0) reaped = killSupervisorChildren() ? waitpid(-1, nullptr, 0) : -1;
  }
  return status;
}

[[noreturn]] void runSupervisor(const CommandLaunch& launch, SupervisorFiles files) {
  setpgid(0, 0);  // so that it survives a SIGKILL for the grader's group
#ifdef __linux__
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  prctl(PR_SET_NAME, "grade-keeper");  // and a SIGKILL sent by the grader's name
#endif
  keepOnlyTheseFiles(files);
  struct sigaction wake{};
  wake.sa_handler = [](int) {};
  sigaction(SIGCHLD, &wake, nullptr);

  pid_t command = 0;
  ProcessTree::ExitStatus exitStatus = {.error = launch.start(command)};
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) close(stream);
  if (exitStatus.error == 0) {
    awaitEndOfCommand(command);
    exitStatus.status = killCommandAndOrphans(command);
  }
  _exit(::write(supervisorSocket, &exitStatus, sizeof exitStatus) < 0 ? 1 : 0);
}

// What /proc says of a process or a thread.
struct ProcStat {
  pid_t id = 0;
  char state = '?';
  pid_t parent = 0;
  std::int64_t ticks = 0;  // CPU time, including the children that it has waited for
};

std::optional<ProcStat> readProcStat(const std::filesystem::path& folder) {
  std::string line;
  std::getline(std::ifstream(folder / "stat"), line, '\0');
  const std::size_t endOfName = line.rfind(')');
  if (endOfName == line.npos) return std::nullopt;
  ProcStat stat;
  std::istringstream(line) >> stat.id;
  std::istringstream fields(line.substr(endOfName + 1));
  fields >> stat.state >> stat.parent;
  std::string skipped;
  for (int field = 5; field < 14; ++field) fields >> skipped;
  for (std::int64_t field = 14, ticks = 0; field < 18 && fields >> ticks; ++field) {
    stat.ticks += ticks;
  }
  return stat;
}

std::vector<ProcStat> procStatsIn(const std::filesystem::path& folder) {
  std::vector<ProcStat> stats;
  std::error_code gone;
  for (std::filesystem::directory_iterator entry(folder, gone), end; entry != end;
       entry.increment(gone)) {
    if (!text::parseCount(entry->path().filename().native())) continue;
    if (const std::optional<ProcStat> stat = readProcStat(entry->path())) stats.push_back(*stat);
  }
  return stats;
}

}  // namespace

ProcessTree::ProcessTree(const std::vector<std::string>& command) {
  const CommandLaunch launch(command);
  posix::Pipe in = makePipeOrThrow();
  posix::Pipe out = makePipeOrThrow();
  posix::Pipe err = makePipeOrThrow();
  input_ = nonBlocking(std::move(in.writer));
  inputReader_ = std::move(in.reader);
  output_ = nonBlocking(std::move(out.reader));
  stderr_ = nonBlocking(std::move(err.reader));
  std::array<int, 2> ends = {};
  throwIfCallFailed(socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()));
  socket_ = posix::Descriptor(ends[0]);
  const posix::Descriptor supervisorEnd(ends[1]);

  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  supervisor_ = fork();
  if (supervisor_ == 0) {
    runSupervisor(launch,
                  {inputReader_.get(), out.writer.get(), err.writer.get(), supervisorEnd.get()});
  }
  pthread_sigmask(SIG_SETMASK, &before, nullptr);  // leaves errno as it is
  throwIfCallFailed(supervisor_);
}

ProcessTree::~ProcessTree() {
  shutdown(socket_.get(), SHUT_WR);  // a supervisor that is just starting has a copy of the socket
  while (waitpid(supervisor_, nullptr, 0) < 0 && errno == EINTR) {
  }
}

ProcessTree::ExitStatus ProcessTree::exitStatus() const {
  ExitStatus exitStatus = {.status = SIGKILL};  // if the supervisor has sent nothing
  recv(socket_.get(), &exitStatus, sizeof exitStatus, MSG_DONTWAIT);
  return exitStatus;
}

std::optional<ProcessTree::Usage> ProcessTree::usage() const {
  std::multimap<pid_t, ProcStat> byParent;
  std::vector<ProcStat> tree;
  for (const ProcStat& process : procStatsIn("/proc")) {
    if (process.id == supervisor_ && process.parent == getpid()) tree.push_back(process);
    byParent.emplace(process.parent, process);
  }
  if (tree.empty()) return std::nullopt;
  Usage usage;
  while (!tree.empty()) {
    const ProcStat process = tree.back();
    tree.pop_back();
    usage.cpu += std::chrono::milliseconds(process.ticks * 1000 / sysconf(_SC_CLK_TCK));
    for (const ProcStat& thread : procStatsIn("/proc/" + std::to_string(process.id) + "/task")) {
      if (thread.state != 'S' && thread.state != 'Z') usage.asleep = false;
    }
    while (const auto child = byParent.extract(process.id)) tree.push_back(child.mapped());
  }
  return usage;
}

}  // namespace raft::autograder
