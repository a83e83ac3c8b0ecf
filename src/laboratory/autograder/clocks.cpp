#include "autograder/clocks.h"

#include <algorithm>
#include <cmath>
#include <format>
#include <list>
#include <thread>

#include "autograder/process/json_slice.h"
#include "autograder/words.h"

namespace raft::autograder {
namespace {

using std::chrono::milliseconds;

// Each has its own seed. So many agree by chance less than once in a million times.
constexpr std::uint32_t loneServers = 4;
constexpr milliseconds longestPause = std::chrono::seconds(6);
constexpr std::int64_t firstTick = 10;

std::int64_t wholeMillisecondsIn(Duration span) {
  return std::chrono::duration_cast<milliseconds>(span).count();
}

// The first of three servers, which hears nothing from the others.
class LoneServer {
 public:
  LoneServer(Program& program, const Traits& traits, std::uint32_t seed)
      : program_(program), folder_(program.confinement()), process_(program.acquire()) {
    const std::int64_t longest = wholeMillisecondsIn(traits.suggestedTimeout);
    const Init init{.server = 1,
                    .servers = 3,
                    .seed = seed,
                    .electionMin = std::max<std::int64_t>(longest / 2, 1),
                    .electionMax = longest,
                    .heartbeat = std::max<std::int64_t>(longest / 6, 1),
                    .directory = folder_.folderOf("n1").string()};
    const Answer answer = step(initLine(0, init, {}));
    reusable_ = answer.ready && answer.ready->reusable;
    if (!answer.wake) return;
    // Answer::wake is cut off below the milliseconds since 1970.
    std::string_view done = answer.text;
    if (done.ends_with('\n')) done.remove_suffix(1);
    done.remove_prefix(done.rfind('\n') + 1);
    wake_ = JsonMembers(JsonSlice(done))["wake"].number().value_or(*answer.wake);
  }
  ~LoneServer() {
    if (process_ && reusable_) program_.release(std::move(process_));
  }
  LoneServer(const LoneServer&) = delete;
  LoneServer& operator=(const LoneServer&) = delete;

  double wake() const { return wake_; }  // the first that it asked for

  // Wakes it. Returns whether it sends a message, or becomes a candidate.
  bool actsAt(std::int64_t now) {
    const Answer answer = step(timeLine(now));
    const bool isCandidate = answer.state.role == RoleName::Candidate;
    const bool wasCandidate = std::exchange(isCandidate_, isCandidate);
    return (isCandidate && !wasCandidate) ||
           std::ranges::any_of(answer.lines, [](const Line& line) {
             return std::holds_alternative<SendLine>(line);
           });
  }
  // Calls actsAt() for the first `wake`, or for the first tick if that is beyond `timeout`.
  bool actsAtFirstWake(std::int64_t timeout) {
    const bool isSoon = wake_ >= 1 && wake_ <= static_cast<double>(timeout);
    return actsAt(isSoon ? static_cast<std::int64_t>(std::ceil(wake_)) : firstTick);
  }

 private:
  // A process that fails here does nothing any more. The tests report the error.
  Answer step(std::string_view line) {
    Answer answer;
    if (process_ && process_->step(line, 3, answer)) process_.reset();
    return process_ ? answer : Answer();
  }

  Program& program_;
  TempFolder folder_;  // outlives the process
  std::unique_ptr<Process> process_;
  bool reusable_ = false;
  bool isCandidate_ = false;
  double wake_ = firstTick;
};

// Whether a `wake` has grown by about `pause`, in milliseconds or in seconds.
bool hasFollowed(double earlier, double later, milliseconds pause) {
  const double share = (later - earlier) / static_cast<double>(pause.count());
  return (share > 0.5 && share < 20) || (share > 0.0005 && share < 0.02);
}

}  // namespace

bool readsNow(Program& program, const Traits& traits) {
  LoneServer server(program, traits, 1);
  return !server.actsAt(1) && server.actsAt(2 * wholeMillisecondsIn(traits.timeout));
}

std::optional<std::string> readsRealClock(Program& program, const Traits& traits) {
  const std::int64_t timeout = wholeMillisecondsIn(traits.timeout);
  std::vector<double> wakes;
  std::uint32_t acted = 0;  // one may, since a busy machine pauses by itself
  for (std::uint32_t seed = 1; seed <= loneServers; ++seed) {
    LoneServer server(program, traits, seed);
    wakes.push_back(server.wake());
    server.actsAt(1);  // a deadline that begins at 0 is over at once, by any clock
    if (server.actsAtFirstWake(timeout) || server.actsAt(10 * timeout)) ++acted;
    if (acted > 1) return {};
  }
  // A timer of its own that is merely long shows that it takes the time from `now`.
  const auto longest = static_cast<double>(timeout);
  if (wakes[0] > longest && wakes[0] < 10 * longest) return {};
  std::list<LoneServer> waiting;
  for (std::uint32_t seed = 1; seed <= loneServers; ++seed) {
    waiting.emplace_back(program, traits, seed).actsAt(1);
  }
  const milliseconds pause = std::min(milliseconds(timeout * 3 / 2), longestPause);
  std::this_thread::sleep_for(pause);
  if (std::ranges::all_of(waiting,
                          [&](LoneServer& each) { return each.actsAtFirstWake(timeout); })) {
    return std::format(
        "The program reads the real clock. A server does nothing when `now` advances by {}, "
        "but acts as soon as it is woken after {} of real time.",
        spanText(traits.timeout * 10), spanText(pause));
  }
  waiting.clear();
  for (std::uint32_t seed = 1; seed <= loneServers; ++seed) {
    const double earlier = wakes[seed - 1];
    if (earlier < 10 * longest) return {};
    const double later = LoneServer(program, traits, seed).wake();
    if (!hasFollowed(earlier, later, pause)) return {};
    // A long random timeout may grow by chance. A clock never goes back.
    for (int i = 0; i < 3; ++i) {
      if (LoneServer(program, traits, seed).wake() < later) return {};
    }
  }
  return "The program reads the real clock. With the same `now` and the same seed, the first "
         "`wake` of a server grows as real time passes.";
}

}  // namespace raft::autograder
