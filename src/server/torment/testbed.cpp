#include "torment/testbed.h"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <format>
#include <fstream>
#include <system_error>
#include <thread>
#include <utility>

#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "posix/descriptor.h"
#include "serve/cluster/member_process.h"
#include "serve/cluster/ports.h"
#include "text/text.h"
#include "torment/history.h"
#include "torment/system_error.h"

namespace raft::torment {

// A free port on loopback, which stays reserved while its member is down. Linux gives the port of a
// bound socket to nobody who asks for any port. With SO_REUSEADDR, the member may listen there.
class ReservedPort {
 public:
  ReservedPort() {
    const int yes = 1;
    ::setsockopt(socket_.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
    sockaddr_in address = {};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    auto* const generic = reinterpret_cast<sockaddr*>(&address);
    socklen_t size = sizeof address;
    if (::bind(socket_.get(), generic, size) == 0 &&
        ::getsockname(socket_.get(), generic, &size) == 0) {
      number_ = ntohs(address.sin_port);
    }
  }

  std::uint16_t number() const { return number_; }  // 0: there is none

 private:
  posix::Descriptor socket_ = posix::Descriptor(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  std::uint16_t number_ = 0;
};

// For several segments of the log, and several snapshots with a large command in them.
constexpr std::uint64_t diskImageBytes = std::uint64_t{256} << 20;

namespace {

// Without the sync, a power cut could give a new member the folder of the old one.
Result<> removeDurably(const std::filesystem::path& folder) {
  std::error_code error;
  if (std::filesystem::remove_all(folder, error) == 0) return {};
  if (error) return systemError("remove " + folder.string(), error.value());
  const posix::Descriptor parent(::open(folder.parent_path().c_str(), O_RDONLY | O_CLOEXEC));
  if (!parent || ::fsync(parent.get()) != 0) return systemError("remove " + folder.string());
  return {};
}

void countLine(const serve::LogLine& line, Testbed::LogCounts& counts) {
  const auto skew = std::chrono::abs(line.time - std::chrono::system_clock::now());
  const bool isFarOff = skew > std::chrono::minutes(30);
  ++counts.lines;
  counts.writeFailures += line.isDiskFull ? 1 : 0;
  counts.snapshots += line.is<node::event::SnapshotSaved>() ? 1 : 0;
  counts.clockAlarms += isFarOff && line.is<node::event::AlarmRaised>() ? 1 : 0;
  counts.votes += line.event == "voteGranted" || line.event == "becameCandidate" ? 1 : 0;
}

}  // namespace

struct Testbed::Slot {
  std::size_t server = 0;
  ReservedPort clientPort = {};
  ReservedPort realPort = {};
  std::uint16_t proxyPort = 0;
  std::unique_ptr<DiskImage> disk = {};
  std::unique_ptr<WallClock> clock = {};
  std::filesystem::path data = {};
  // The mutex guards the rest.
  std::ofstream log = {};
  LogCounts logCounts = {};
  bool hasMember = false;
  std::vector<std::string> flags = {};
  int holds = 0;
  bool mayExit = false;
  std::optional<std::string> exit = {};
  std::unique_ptr<serve::MemberProcess> process = {};
  bool isKilled = false;
  bool isListening = false;
  serve::LogEntry lastLine = {};
};

std::string letterOf(std::size_t server) { return {static_cast<char>('A' + server)}; }

std::string lettersOf(const Servers& servers) {
  std::vector<std::string> letters(servers.size());
  std::ranges::transform(servers, letters.begin(), letterOf);
  std::ranges::sort(letters);
  return text::andList(letters);
}

Testbed::Testbed(const Plan& plan, RunState& run, std::unique_ptr<Proxy> proxy)
    : plan_(plan), run_(run), proxy_(std::move(proxy)) {}

Testbed::~Testbed() = default;

Result<std::unique_ptr<Testbed>> Testbed::make(const Plan& plan, RunState& run) {
  Result<std::unique_ptr<Proxy>> proxy =
      Proxy::start(std::chrono::ceil<std::chrono::milliseconds>(plan.slowness.roundTrip / 2));
  if (!proxy) return std::unexpected(proxy.error());
  auto testbed = std::make_unique<Testbed>(plan, run, std::move(*proxy));
  std::string founders;
  for (std::size_t i = 0; i <= plan.founders; ++i) {
    if (Result<> added = testbed->addSlot(); !added) return std::unexpected(added.error());
    if (i < plan.founders) founders += (i == 0 ? "" : ",") + testbed->peerAddress(i);
  }
  for (std::size_t i = 0; i < plan.founders; ++i) testbed->install(i, {"--cluster", founders});
  return testbed;
}

Result<> Testbed::addSlot() {
  Slot& slot = *slots_.emplace_back(std::make_unique<Slot>());
  slot.server = slots_.size() - 1;
  if (slot.clientPort.number() == 0 || slot.realPort.number() == 0) {
    return notDone("There is no free port at 127.0.0.1.");
  }
  const Result<std::uint16_t> port = proxy_->add(slot.server, slot.realPort.number());
  if (!port) return std::unexpected(port.error());
  slot.proxyPort = *port;
  proxy_->setRunning(slot.server, false);
  const std::string path = plan_.folder / letterOf(slot.server);
  slot.data = path;
  slot.log.open(path + ".log");
  if (plan_.hasImages) {
    auto disk = DiskImage::make(path + ".disk", diskImageBytes);
    if (!disk) return std::unexpected(disk.error());
    slot.disk = std::move(*disk);
    slot.data = slot.disk->data();
  }
  if (plan_.hasClocks) {
    Result<WallClock> clock = WallClock::make(path + ".clock");
    if (!clock) return std::unexpected(clock.error());
    slot.clock = std::make_unique<WallClock>(std::move(*clock));
  }
  return {};
}

void Testbed::supervise() {
  std::vector<pollfd> logs;
  {
    // A new process holds this one's open files for a moment, which would keep an image mounted.
    const std::unique_lock disks(disksMutex_, std::try_to_lock);
    const std::lock_guard lock(mutex_);
    for (const auto& slot : slots_) {
      if (slot->process) readLog(*slot);
      const bool isWanted = slot->hasMember && slot->holds == 0 && !slot->exit && !isClosed_;
      if (!slot->process && isWanted && disks && !run_.isAborted()) start(*slot);
      if (slot->process) logs.push_back({slot->process->descriptor(), POLLIN, 0});
    }
  }
  constexpr int pollMilliseconds = 20;
  ::poll(logs.data(), logs.size(), pollMilliseconds);
}

void Testbed::start(Slot& slot) {
  std::vector<std::string> flags = {"--data",           slot.data,
                                    "--listen",         clientAddress(slot.server),
                                    "--peer",           peerAddress(slot.server),
                                    "--peer-listen",    serve::loopbackAt(slot.realPort.number()),
                                    "--timeout",        std::format("{}s", memberTimeout.count()),
                                    "--snapshot-after", "16KiB"};
  flags.insert(flags.end(), slot.flags.begin(), slot.flags.end());
  if (plan_.leaseReads) flags.emplace_back("--lease-reads");
  auto environment = slot.clock ? slot.clock->environment() : std::vector<std::string>();
  environment.push_back(plan_.slowness.variable());
  auto process = serve::MemberProcess::start(flags, environment);
  if (!process) return run_.markInconclusive(process.error().message);
  slot.process = std::move(*process);
  slot.isKilled = false;
  slot.lastLine = {};
  slot.log << secondsOf(run_.now()) << "  --- process " << slot.process->pid() << " starts\n";
  proxy_->setRunning(slot.server, true);
}

// The lines get the time of the run, because the member's own clock may jump.
void Testbed::readLog(Slot& slot) {
  for (const serve::LogLine& line : slot.process->update()) {
    slot.lastLine = line;
    slot.log << secondsOf(run_.now()) << "  " << line.message << '\n';
    slot.isListening |= line.event == serve::listeningEvent;
    countLine(line, slot.logCounts);
    if (line.event == "becameLeader") elections_.push_back({run_.now(), slot.server});
    if (line.is<node::event::PriorityTransfer>()) priorityTransfers_.push_back(run_.now());
    if (line.is<node::event::TimeSet>()) ++timeSets_;
    if (line.is<node::event::StateDiverged>()) {
      run_.fail(std::format("{} reports: {}", letterOf(slot.server), line.message));
    }
  }
  if (slot.process->state() == serve::MemberProcess::State::Ended) handleEnd(slot);
  slot.log.flush();
}

void Testbed::handleEnd(Slot& slot) {
  const int signal = slot.process->endSignal();
  const std::string how = signal != 0 ? std::format("by signal {}", signal)
                                      : std::format("with exit code {}", slot.process->exitCode());
  slot.log << secondsOf(run_.now()) << "  --- it ends " << how << '\n';
  slot.process.reset();
  slot.isListening = false;
  proxy_->setRunning(slot.server, false);
  if (signal == SIGKILL && slot.isKilled) return;
  slot.exit = slot.lastLine.message;
  if (signal == 0 && slot.mayExit) return;
  const std::string what = std::format("{} exited unexpectedly, {}. Its last line: {}",
                                       letterOf(slot.server), how, slot.lastLine.message);
  if (signal == SIGKILL) {
    run_.markInconclusive(what + " Another program killed it, or the machine is out of memory.");
  } else if (!slot.disk && slot.lastLine.isDiskFull) {
    run_.markInconclusive(what);
  } else {
    run_.fail(what);
  }
}

void Testbed::close() {
  const std::lock_guard lock(mutex_);
  isClosed_ = true;
  for (const auto& slot : slots_) {
    if (!slot->process) continue;
    slot->isKilled = true;
    slot->process->kill();
    while (slot->process) readLog(*slot);
  }
}

Result<> Testbed::keepFolders() {
  for (const auto& slot : slots_) {
    std::error_code ignored;
    if (!slot->disk || !std::filesystem::exists(slot->data, ignored)) continue;
    Result<> copied = slot->disk->copyTo(plan_.folder / letterOf(slot->server));
    if (!copied) return copied;
  }
  return {};
}

Servers Testbed::members() const {
  const std::lock_guard lock(mutex_);
  Servers servers;
  for (const auto& slot : slots_) {
    if (slot->hasMember) servers.push_back(slot->server);
  }
  return servers;
}

std::string Testbed::clientAddress(std::size_t server) const {
  return serve::loopbackAt(slots_[server]->clientPort.number());
}

std::string Testbed::peerAddress(std::size_t server) const {
  return serve::loopbackAt(slots_[server]->proxyPort);
}

std::filesystem::path Testbed::data(std::size_t server) const { return slots_[server]->data; }
DiskImage& Testbed::disk(std::size_t server) const { return *slots_[server]->disk; }
const WallClock& Testbed::clock(std::size_t server) const { return *slots_[server]->clock; }

Testbed::LogCounts Testbed::logCounts(std::size_t server) const {
  const std::lock_guard lock(mutex_);
  return slots_[server]->logCounts;
}

std::vector<Election> Testbed::elections() const {
  const std::lock_guard lock(mutex_);
  std::vector<Election> all = elections_;
  // The logs of the two members may be read in either order.
  for (const Duration time : priorityTransfers_) {
    const auto next = std::ranges::find_if(all, [&](const Election& it) {
      return time - std::chrono::milliseconds(100) <= it.time &&
             it.time <= time + 2 * memberTimeout;
    });
    if (next != all.end()) all.erase(next);
  }
  return all;
}

std::vector<pid_t> Testbed::processes() const {
  const std::lock_guard lock(mutex_);
  std::vector<pid_t> ids;
  for (const auto& slot : slots_) {
    if (slot->process) ids.push_back(slot->process->pid());
  }
  return ids;
}

void Testbed::install(std::size_t server, std::vector<std::string> flags) {
  const std::scoped_lock lock(disksMutex_, mutex_);
  Slot& slot = *slots_[server];
  if (Result<> removed = removeDurably(slot.data); !removed) {
    return run_.markInconclusive(removed.error().message);
  }
  slot.log << secondsOf(run_.now()) << "  --- an empty data directory, with " << flags.at(0)
           << '\n';
  slot.flags = std::move(flags);
  slot.hasMember = true;
  slot.mayExit = false;
  slot.exit.reset();
}

void Testbed::wipe(std::size_t server) {
  std::unique_lock lock(mutex_);
  std::vector<std::string> flags = slots_[server]->flags;
  lock.unlock();
  install(server, std::move(flags));
}

void Testbed::retire(std::size_t server) {
  {
    const std::lock_guard lock(mutex_);
    slots_[server]->hasMember = false;
  }
  awaitEnd(kill({server}));
}

void Testbed::hold(const Servers& servers) {
  const std::lock_guard lock(mutex_);
  for (const std::size_t server : servers) ++slots_[server]->holds;
}

void Testbed::release(const Servers& servers) {
  const std::lock_guard lock(mutex_);
  for (const std::size_t server : servers) --slots_[server]->holds;
}

Servers Testbed::kill(const Servers& servers) { return signal(servers, SIGKILL); }

Servers Testbed::signal(const Servers& servers, int number) {
  const std::lock_guard lock(mutex_);
  Servers reached;
  for (const std::size_t server : servers) {
    Slot& slot = *slots_[server];
    if (!slot.process) continue;
    slot.isKilled |= number == SIGKILL;
    slot.process->signal(number);
    reached.push_back(server);
  }
  return reached;
}

void Testbed::awaitEnd(const Servers& servers) const {
  const auto hasProcess = [&](std::size_t server) {
    const std::lock_guard lock(mutex_);
    return slots_[server]->process != nullptr;
  };
  while (std::ranges::any_of(servers, hasProcess)) {
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
}

bool Testbed::isListening(std::size_t server) const {
  const std::lock_guard lock(mutex_);
  return slots_[server]->isListening;
}

void Testbed::allowExit(std::size_t server, bool isAllowed) {
  const std::lock_guard lock(mutex_);
  slots_[server]->mayExit = isAllowed;
}

std::optional<std::string> Testbed::exitOf(std::size_t server) const {
  const std::lock_guard lock(mutex_);
  return slots_[server]->exit;
}

}  // namespace raft::torment
