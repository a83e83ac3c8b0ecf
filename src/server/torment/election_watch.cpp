#include "torment/election_watch.h"

#include <algorithm>
#include <array>
#include <ctime>
#include <deque>
#include <fstream>
#include <sstream>
#include <thread>

#include <fcntl.h>
#include <sched.h>
#include <unistd.h>

#include "posix/descriptor.h"
#include "torment/control.h"

namespace raft::torment {
namespace {

using namespace std::chrono_literals;

// An election needs a stall of 250 ms: its timeout, less the pause between two heartbeats.
constexpr Duration lapPause = 100ms;
constexpr Duration maxLap = 200ms;
// The kernel counts in steps of 10 ms, so one lap says too little.
constexpr std::size_t lapsPerLoadSample = 5;
constexpr int foreignLoadDivisor = 4;  // other programs may take one part in this

cpu_set_t usableProcessors() {
  cpu_set_t set = {};
  ::sched_getaffinity(0, sizeof set, &set);
  return set;
}

// The busy time of the usable processors since boot, including what a hypervisor has stolen.
std::optional<Duration> machineBusyTime() {
  const cpu_set_t usable = usableProcessors();
  std::ifstream stat("/proc/stat");
  std::optional<std::int64_t> busy;
  for (std::string line; std::getline(stat, line) && line.starts_with("cpu");) {
    if (line.starts_with("cpu ")) continue;  // the sum of all
    std::istringstream numbers(line.substr(3));
    std::size_t processor = 0;
    std::array<std::int64_t, 8> ticks = {};
    numbers >> processor;
    for (std::int64_t& each : ticks) numbers >> each;
    if (!numbers || !CPU_ISSET(processor, &usable)) continue;
    const auto [user, nice, system, idle, ioWait, irq, softIrq, stolen] = ticks;
    busy = busy.value_or(0) + user + nice + system + irq + softIrq + stolen;
  }
  if (!busy) return std::nullopt;
  return Duration(1s) * *busy / ::sysconf(_SC_CLK_TCK);
}

Duration processorTimeOf(pid_t process) {
  clockid_t clock = {};
  timespec time = {};
  if (::clock_getcpuclockid(process, &clock) != 0 || ::clock_gettime(clock, &time) != 0) return {};
  return std::chrono::seconds(time.tv_sec) + Duration(time.tv_nsec / 1000);
}

// The kernel's figures of pressure would not do: a large command raises them by itself, and would
// excuse its own elections. Only differences mean something, and only while no member ends.
std::optional<Duration> foreignBusyTime(const Testbed& testbed) {
  const std::optional<Duration> all = machineBusyTime();
  if (!all) return std::nullopt;
  Duration own = processorTimeOf(::getpid());
  for (const pid_t member : testbed.processes()) own += processorTimeOf(member);
  return *all - own;
}

}  // namespace

void watchForCalm(const std::stop_token& stop, const Testbed& testbed, RunState& run,
                  ElectionJudge& judge) {
  while (!stop.stop_requested() && !run.isOver()) {
    const Duration begin = run.now();
    const bool isWhole = judge.awaitsCalm(begin) && isClusterWhole(testbed);
    std::this_thread::sleep_for(maxLap);  // in which the last election is read from its log
    if (isWhole) judge.noteWhole(begin, run.now());
    if (run.mayLackRoom(begin) && judge.isCalmSince(begin) && haveAllRoom(testbed))
      run.noteRoom(begin);
  }
}

void watchForOverload(const std::stop_token& stop, const Testbed& testbed, const RunState& run,
                      const std::filesystem::path& folder, ElectionJudge& judge) {
  struct Sample {
    Duration time;
    std::optional<Duration> foreign;
  };
  const std::filesystem::path path = folder / "probe";
  const posix::Descriptor probe(::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
  ::unlink(path.c_str());
  const cpu_set_t usable = usableProcessors();
  const int processors = CPU_COUNT(&usable);
  std::deque<Sample> samples = {{run.now(), foreignBusyTime(testbed)}};
  while (!stop.stop_requested()) {
    std::this_thread::sleep_for(lapPause);
    const bool isSynced =
        probe.get() >= 0 && ::pwrite(probe.get(), "x", 1, 0) == 1 && ::fsync(probe.get()) == 0;
    const Sample sample = {run.now(), foreignBusyTime(testbed)};
    const Sample oldest = samples.front();
    const bool isLate = !isSynced || sample.time - samples.back().time > maxLap;
    const Duration window = std::max(sample.time - oldest.time, lapPause * int{lapsPerLoadSample});
    const bool isCrowded =
        !sample.foreign || !oldest.foreign ||
        *sample.foreign - *oldest.foreign > window * processors / foreignLoadDivisor;
    if (isLate || isCrowded) judge.noteOverload(oldest.time, sample.time);
    samples.push_back(sample);
    if (samples.size() > lapsPerLoadSample) samples.pop_front();
  }
}

}  // namespace raft::torment
