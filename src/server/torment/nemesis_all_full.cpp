// The fault that fills all disks, and its judge. No other fault acts meanwhile, so nothing excuses
// a member that stops answering reads.
#include <algorithm>
#include <format>
#include <thread>

#include "text/text.h"
#include "torment/clients.h"
#include "torment/nemesis.h"
#include "torment/object_pool.h"

namespace raft::torment {
namespace all_full {
namespace {

using namespace std::chrono_literals;
using linear::Outcome;
using Words = serve::RespClient::Words;

// A busy machine can cause an election. The disks stay full while the judge waits.
constexpr std::chrono::seconds patience = 10s;

struct Write {
  std::string name = {};
  Commands commands = {};
  std::string deletedKey = {};  // empty: none
};

std::vector<Write> writesOn(const std::string& prefix) {
  const std::string script = "return redis.call('DEL', KEYS[1])";
  const std::string large(5'000'000, 'x');
  const auto key = [&](int number) { return prefix + std::to_string(number); };
  Words deletion = {"DEL"};
  for (int i = 0; i < 110'000; ++i) deletion.push_back(key(4 + i));
  return {{"a small script", {{"EVAL", script, "1", key(1)}}, key(1)},
          {"a PUBLISH of 5 MB", {{"PUBLISH", prefix, large}}},
          {"a script with 5 MB", {{"EVAL", script, "1", key(2), large}}, key(2)},
          {"a transaction of 5 MB",
           {{"MULTI"}, {"DEL", key(3)}, {"PUBLISH", prefix, large}, {"EXEC"}},
           key(3)},
          {"a DEL of 110,000 keys", {deletion}, key(4)}};
}

// The judge's waits outlast the fault phase, so that a late fault is judged too.
class Judge {
 public:
  Judge(const Testbed& testbed, RunState& run) : testbed_(testbed), run_(run) {}

  bool awaitRefusal(std::size_t server) const {
    return retry([&] {
      const auto reply = askServer(testbed_, server, {{"SET", "none", "", "XX"}}, patience);
      return reply && reply->errorCode() == "OOM";
    });
  }

  void perform(const Write& write, std::size_t server) const {
    const auto reply = askServer(testbed_, server, write.commands, patience);
    const Outcome outcome = reply ? outcomeOf(*reply, run_, run_.now()) : Outcome::Unknown;
    if (reply && outcome == Outcome::Unknown && reply->errorCode() != "UNKNOWN")
      return fail(write, server, "replies " + text::quoted(reply->text));
    checkReads(write, write.deletedKey.empty() ? Outcome::Unknown : outcome);
  }

  void checkReads(const Write& write, Outcome outcome = Outcome::Unknown) const {
    for (const std::size_t server : testbed_.members()) {
      std::string answer = "no reply";
      const bool isAvailable = retry([&] {
        const auto reply = askServer(testbed_, server, {{"EXISTS", write.deletedKey}}, 2s);
        if (reply) answer = reply->text;
        return reply && !reply->isError();
      });
      if (!isAvailable) {
        fail(write, server,
             std::format("answers no read for {} s: {}", patience.count(), text::quoted(answer)));
      } else if (outcome == Outcome::Ok && answer != "0") {
        fail(write, server, "still has the deleted key");
      } else if (outcome == Outcome::NotDone && answer != "1") {
        fail(write, server, "lacks a key whose deletion was refused");
      }
    }
  }

 private:
  bool retry(const std::function<bool()>& attempt) const {
    for (const Duration end = run_.now() + patience; run_.now() < end && !run_.isAborted();) {
      if (attempt()) return true;
      std::this_thread::sleep_for(100ms);
    }
    return false;
  }

  void fail(const Write& write, std::size_t server, const std::string& mistake) const {
    if (run_.isAborted()) return;
    run_.fail(std::format("With all disks full, after {}, {} {}.", write.name, letterOf(server),
                          mistake));
  }

  const Testbed& testbed_;
  RunState& run_;
};

}  // namespace
}  // namespace all_full

bool Nemesis::fillAllDisks(ActiveFault& active) {
  const Servers& members = active.victims;
  const auto writes = all_full::writesOn(
      std::format("{}all-disks-full:{:016x}:", expiringPrefix, active.fault.seed));
  if (!run_.await("the cluster is whole", [&] { return isClusterWhole(testbed_); })) return false;
  for (const all_full::Write& write : writes) {
    if (write.deletedKey.empty()) continue;
    if (!callServer(testbed_, members[0], {"SET", write.deletedKey, "", "EX", "3600"}))
      return false;
  }
  run_.noteFullDisk();
  announce(active, "all disks are full, while clients publish, run scripts and delete");
  const std::jthread filler([&](const std::stop_token& stop) {
    const std::unique_lock lock = testbed_.lockDisks();
    while (!stop.stop_requested()) {
      for (const std::size_t server : members) checkSetup(testbed_.disk(server).fill());
      std::this_thread::sleep_for(std::chrono::milliseconds(200));
    }
    for (const std::size_t server : members) checkSetup(testbed_.disk(server).removeFiller());
  });
  const all_full::Judge judge(testbed_, run_);
  const bool isEffective =
      std::ranges::all_of(members, [&](std::size_t server) { return judge.awaitRefusal(server); });
  for (const all_full::Write& write : writes)
    judge.perform(write, members[active.random.below(members.size())]);
  run_.sleep(active.fault.length);
  judge.checkReads({.name = "the clients' writes"});
  return isEffective;
}

}  // namespace raft::torment
