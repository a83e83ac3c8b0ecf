#include "torment/run.h"

#include <future>
#include <thread>

#include <fmt/core.h>

#include "serve/flags/subcommand.h"
#include "text/text.h"
#include "torment/clients.h"

namespace raft::torment {
namespace {

using namespace std::chrono_literals;

// Nothing if the run is cut short.
std::optional<MemberNumbers> awaitService(const Testbed& testbed, Trial& trial) {
  const auto write = [&] { return askServer(testbed, 0, {"DEL", "none"}).has_value(); };
  if (!trial.await("the new cluster takes a write", write)) return std::nullopt;
  std::optional<MemberNumbers> numbers = awaitAgreedVoters(testbed, trial);
  if (!numbers) return std::nullopt;
  std::vector<std::string> members;
  for (const auto& [server, number] : *numbers) {
    members.push_back(letterOf(server) + " is member " + number);
  }
  trial.say("The cluster works: " + text::andList(members) + ".");
  return numbers;
}

void reportProgress(const Trial& trial, const Tally& tally, const Ledger& ledger, Duration time) {
  constexpr Duration pause = 10s;
  for (Duration passed = pause; trial.sleep(pause); passed += pause) {
    trial.say(fmt::format("{} % of the time: {} with a result, {} judged", 100 * passed / time,
                          text::counted(tally.answered(), "operation"),
                          text::counted(ledger.objectsJudged(), "object")));
  }
}

void conduct(const RunPlan& plan, Testbed& testbed, Trial& trial, RunRecord& record) {
  std::optional<MemberNumbers> numbers = awaitService(testbed, trial);
  if (!numbers) return;
  Ledger ledger(trial, plan.folder);
  Tally tally(trial, plan.wantsChart);
  Nemesis nemesis(testbed, trial, tally, std::move(*numbers));
  trial.begin(plan.time);
  {
    std::vector<std::jthread> clients = startClients(plan.seed, testbed, trial, ledger, tally);
    const std::jthread progress([&] { reportProgress(trial, tally, ledger, plan.time); });
    nemesis.run(plan.seed, plan.kinds);
    tally.close();
    for (std::jthread& client : clients) client.request_stop();
  }
  if (!trial.isCutShort()) trial.say("All faults are healed. The members are compared.");
  const auto contents = awaitEqualContents(testbed, trial);
  ledger.finish(contents ? &*contents : nullptr);

  record.summary = {.faults = nemesis.counts(),
                    .operations = tally.outcomes(),
                    .answered = tally.answered(),
                    .hasEnoughOperations = haveClientsDoneEnough(tally),
                    .longestOutage = tally.longestOutage(),
                    .objects = ledger.objectsJudged(),
                    .members = testbed.members().size(),
                    .keys = contents ? contents->size() : 0};
  record.commandToCheck = ledger.commandToCheck();
  record.chart.faults = nemesis.marks();
  tally.moveTo(record.chart);
}

}  // namespace

Result<RunRecord> runPlan(const RunPlan& plan) {
  Trial trial(plan.story);
  const bool hasImages =
      plan.kinds.contains(FaultKind::PowerCut) || plan.kinds.contains(FaultKind::FullDisk);
  const auto made = Testbed::make(
      {plan.folder, plan.servers, hasImages, plan.kinds.contains(FaultKind::Clock)}, trial);
  if (!made) return std::unexpected(made.error());
  Testbed& testbed = **made;
  RunRecord record;
  std::future<void> conductor =
      std::async(std::launch::async, [&] { conduct(plan, testbed, trial, record); });
  while (conductor.wait_for(0s) != std::future_status::ready) {
    if (trial.isCutShort()) testbed.close();  // which also ends each wait for a reply
    testbed.tend();
  }
  testbed.close();
  conductor.get();
  if (const Result<> kept = testbed.keepFolders(); !kept) serve::complain(kept.error().message);

  Summary& summary = record.summary;
  summary.kinds = plan.kinds;
  for (std::size_t i = 0; i < testbed.size(); ++i) summary.snapshots += testbed.seen(i).snapshots;
  summary.failure = trial.failure();
  summary.doubt = trial.doubt();
  summary.isInterrupted = serve::isAskedToStop();
  record.chart.length = trial.now();
  return record;
}

}  // namespace raft::torment
