// One member of the runtime's benchmark. bench/runtime.py writes orders to its input, one in a
// line, and it answers each with a line of JSON. It stops at the end of its input.
#include <iostream>
#include <numeric>
#include <stdexcept>

#include "bench/runtime_parts.h"

namespace raft::bench {
namespace {

template <class T>
T valueOf(Result<T> result) {
  if (!result) throw std::runtime_error(result.error().message);
  return std::move(*result);
}

template <class T>
T argument() {
  T value = {};
  if (!(std::cin >> value)) throw std::runtime_error("An order lacks an argument.");
  return value;
}

// Repeats the call for half a second.
std::string medianMicros(const auto& call) {
  using std::chrono::steady_clock;
  std::vector<steady_clock::duration> times;
  for (const auto end = steady_clock::now() + std::chrono::milliseconds(500);
       times.empty() || steady_clock::now() < end;) {
    const auto begin = steady_clock::now();
    call();
    times.push_back(steady_clock::now() - begin);
  }
  std::ranges::sort(times);
  return std::to_string(times[times.size() / 2] / std::chrono::microseconds(1));
}

class Orders {
 public:
  explicit Orders(const Options& options) : replica_(valueOf(Replica<Pages>::open(options))) {}

  std::string obey(const std::string& order) {
    if (order == "status") return status();
    if (order == "writes") return std::to_string(valueOf(replica_.read(writesOf)));
    if (order == "time-write")
      return medianMicros([&] { valueOf(replica_.propose(std::string(16, 'x'))); });
    if (order == "time-read") return medianMicros([&] { valueOf(replica_.read(writesOf)); });
    if (order == "time-local")
      return medianMicros(
          [&] { valueOf(replica_.readLocal(writesOf, {.maxAge = std::chrono::seconds(1)})); });
    if (order == "scan-view" || order == "scan-read")
      return scans(argument<int>(), order == "scan-view");
    if (order == "finish" && load_) return load_->finish();
    if (order == "grow") {
      for (int mebibytes = argument<int>(); mebibytes > 0; --mebibytes) {
        valueOf(replica_.propose("grow"));
      }
    } else if (order == "callbacks" || order == "threads") {
      load_ = std::make_unique<Load>(replica_, argument<int>(), order == "threads");
    } else if (order == "snapshot") {
      valueOf(replica_.snapshot());
    } else if (order == "probe") {
      probe_ = std::make_unique<Probe>(replica_);
    } else if (order == "begin-add") {
      replica_.add(argument<std::string>(), nullptr, std::chrono::minutes(5));
    } else if (order == "add") {
      valueOf(replica_.add(argument<std::string>(), std::chrono::minutes(5)));
    } else {
      throw std::runtime_error("There is no order '" + order + "'.");
    }
    return "null";
  }

 private:
  static std::uint64_t writesOf(const Pages& pages) { return pages.state().writes; }

  static std::uint64_t sumOf(const Pages::State& state) {
    std::uint64_t sum = 0;
    for (const auto& page : state.pages)
      sum = std::accumulate(page->bytes.begin(), page->bytes.end(), sum);
    return sum;
  }
  // How often so many threads sum up the whole state in a second.
  std::string scans(int threads, bool usesViews) const {
    const auto scanOnLoop = [](const Pages& pages) { return sumOf(pages.state()); };
    const std::uint64_t right = valueOf(replica_.read(scanOnLoop));
    const auto scan = [&, end = Clock::now() + std::chrono::seconds(1)] {
      int count = 0;
      for (; Clock::now() < end; ++count) {
        if ((usesViews ? sumOf(*valueOf(replica_.view())) : valueOf(replica_.read(scanOnLoop))) !=
            right)
          throw std::runtime_error("A scan has given a wrong sum.");
      }
      return count;
    };
    std::vector<std::future<int>> counts(threads);
    for (auto& each : counts) each = std::async(std::launch::async, scan);
    int all = 0;
    for (auto& each : counts) all += each.get();
    return std::to_string(all);
  }

  std::string status() const {
    const Status status = replica_.status();
    if (status.isStopped) throw std::runtime_error(status.problem);
    return "{\"term\": " + std::to_string(status.term.value) +
           ", \"leads\": " + (status.role == RoleName::Leader ? "true" : "false") +
           ", \"snapshotIndex\": " + std::to_string(status.snapshotIndex.value) +
           ", \"pause\": " + std::to_string(probe_ ? probe_->longestPause() : 0) +
           ", \"work\": " + std::to_string(probe_ ? probe_->longestWork() : 0) + "}";
  }

  Replica<Pages> replica_;
  std::unique_ptr<Load> load_;
  std::unique_ptr<Probe> probe_;
};

void serve(const std::vector<std::string>& words) {
  if (words.size() < 3) {
    throw std::runtime_error(
        "usage: runtime_member DATA SNAPSHOT_AFTER_BYTES ADDRESS [FOUNDER... | standby]");
  }
  const bool isStandby = words.back() == "standby";
  Orders orders({.data = words[0],
                 .address = words[2],
                 .cluster = {words.begin() + 3, words.end() - (isStandby ? 1 : 0)},
                 .insecure = true,  // for the namespaces of tools/wire.py
                 .timeout = std::chrono::minutes(1),
                 .snapshotAfterBytes = std::stoull(words[1]),
                 .log = [](const std::string& sentence) { std::cerr << sentence + "\n"; },
                 .standby = isStandby});
  for (std::string order; std::cin >> order;) std::cout << orders.obey(order) << '\n' << std::flush;
}

}  // namespace
}  // namespace raft::bench

int main(int count, char** words) {
  std::cerr.tie(nullptr);  // the loop writes to it, and this thread to cout
  try {
    raft::bench::serve({words + 1, words + count});
    return 0;
  } catch (const std::exception& error) {
    std::cerr << error.what() << '\n';
    return 1;
  }
}
