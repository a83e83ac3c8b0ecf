#include "torment/lock_client.h"

#include <algorithm>
#include <format>
#include <thread>

#include "raft/random.h"
#include "text/text.h"
#include "torment/control.h"
#include "torment/object_pool.h"
#include "torment/time_rules.h"

namespace raft::torment {
namespace {

using namespace std::chrono_literals;

Duration trueTime() {
  return std::chrono::floor<Duration>(std::chrono::system_clock::now().time_since_epoch());
}

// Parses a reply to TIME.
Duration timeIn(const serve::RespReply& reply) {
  if (reply.elements.size() != 2) return {};
  return std::chrono::seconds(text::parseCount(reply.elements[0].text).value_or(0)) +
         Duration(text::parseCount(reply.elements[1].text).value_or(0));
}

class LockClient {
 public:
  LockClient(std::uint64_t seed, const Testbed& testbed, RunState& run, const ElectionJudge& judge)
      : testbed_(testbed),
        run_(run),
        judge_(judge),
        random_(Random::stream(seed, hashOf("locks"), 0)) {}

  LockTally run() {
    for (std::uint64_t number = 1; run_.sleep(pause); ++number) {
      key_ = std::format("{}lock:{}", expiringPrefix, number);
      isField_ = number % 2 == 0;
      timeSets_ = testbed_.timeSets();
      const std::optional<TimedLock> lock = take();
      while (lock && run_.sleep(pause) && !hasEnded(*lock)) continue;
    }
    return tally_;
  }

 private:
  static constexpr Duration pause = 100ms;

  struct Answer {
    serve::RespReply reply;
    TimedCall times;
  };

  // At any member. Nothing after an error.
  std::optional<Answer> ask(const Commands& commands) {
    const Servers members = testbed_.members();
    server_ = members[random_.below(members.size())];
    const Duration begin = run_.now();
    const Duration call = trueTime();
    std::optional<serve::RespReply> reply = askServer(testbed_, server_, commands, 1s);
    if (!reply || reply->isError()) return std::nullopt;
    return Answer{std::move(*reply),
                  {.call = call, .reply = trueTime(), .isCalm = judge_.isCalmSince(begin)}};
  }

  // A second field keeps the hash alive, so that only the field expires.
  Commands commandsToTake(const std::string& millis) const {
    if (!isField_) return {{"SET", key_, "held", "PX", millis}};
    return {{"HSET", key_, "lock", "held", "other", "stays"},
            {"HPEXPIRE", key_, millis, "FIELDS", "1", "lock"},
            {"EXPIRE", key_, "10"}};
  }

  std::optional<TimedLock> take() {
    const auto lifetime = std::chrono::milliseconds(500 + random_.below(2000));
    Commands commands = {{"MULTI"}, {"TIME"}};
    commands.append_range(commandsToTake(std::to_string(lifetime.count())));
    commands.push_back({"EXEC"});
    std::optional<Answer> answer = ask(commands);
    if (!answer || answer->reply.elements.size() != commands.size() - 2) return std::nullopt;
    if (std::ranges::any_of(answer->reply.elements, &serve::RespReply::isError))
      return std::nullopt;
    answer->times.told = timeIn(answer->reply.elements[0]);
    checkTime(answer->times);
    return TimedLock{answer->times, lifetime};
  }

  // The GET stands alone, because a member answers that by its own idea of the time.
  bool hasEnded(const TimedLock& lock) {
    std::optional<Answer> time = ask({{"TIME"}});
    if (!time) return false;
    time->times.told = timeIn(time->reply);
    checkTime(time->times);
    std::optional<Answer> read = isField_ ? ask({{"HGET", key_, "lock"}}) : ask({{"GET", key_}});
    if (!read) return false;
    read->times.told = time->times.told;
    const bool isHeld = read->reply.kind != serve::RespReply::Kind::Null;
    const std::optional<std::string> mistake = whyLockIsWrong(lock, read->times, isHeld);
    if (mistake && isHeld && hasTimeCaughtUp()) return true;
    report(mistake);
    tally_.locks += isHeld ? 0 : 1;
    return !isHeld;
  }

  // A lock keeps its remaining time then, so it ends later. The members' logs are read with a
  // delay.
  bool hasTimeCaughtUp() const {
    std::this_thread::sleep_for(2 * pause);
    return testbed_.timeSets() != timeSets_;
  }

  void checkTime(const TimedCall& time) {
    tally_.maxLag = std::max(tally_.maxLag, time.call - time.told);
    report(whyTimeIsWrong(time));
  }

  // A step of the machine's own clock moves the clocks of all members.
  void report(const std::optional<std::string>& mistake) {
    if (!mistake) return;
    if (std::chrono::abs(trueTime() - run_.now() - startOfRun_) > maxTimeLead) {
      return run_.markInconclusive("This machine's own clock has jumped. " + *mistake);
    }
    run_.fail(std::format("{} That is the answer of {} at {:.1f} s.", *mistake, letterOf(server_),
                          std::chrono::duration<double>(run_.now()).count()));
  }

  const Testbed& testbed_;
  RunState& run_;
  const ElectionJudge& judge_;
  Random random_;
  const Duration startOfRun_ = trueTime() - run_.now();
  std::string key_ = {};
  bool isField_ = false;        // of a hash
  std::uint64_t timeSets_ = 0;  // before the lock was taken
  std::size_t server_ = 0;      // the server asked last
  LockTally tally_ = {};
};

}  // namespace

LockTally runLockClient(std::uint64_t seed, const Testbed& testbed, RunState& run,
                        const ElectionJudge& judge) {
  return LockClient(seed, testbed, run, judge).run();
}

}  // namespace raft::torment
