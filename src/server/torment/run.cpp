#include "torment/run.h"

#include <algorithm>
#include <format>
#include <future>
#include <thread>

#include "serve/flags/subcommand.h"
#include "text/text.h"
#include "torment/cache_client.h"
#include "torment/clients.h"
#include "torment/election_watch.h"
#include "torment/messaging/message_clients.h"
#include "torment/messaging/queue_clients.h"
#include "torment/tracking_client.h"

namespace raft::torment {
namespace {

using namespace std::chrono_literals;

// Nothing if the run is aborted.
std::optional<MemberNumbers> awaitService(const Testbed& testbed, RunState& run) {
  const auto write = [&] { return callServer(testbed, 0, {"DEL", "none"}).has_value(); };
  if (!run.await("the new cluster takes a write", write)) return std::nullopt;
  std::optional<MemberNumbers> numbers = awaitAgreedVoters(testbed, run);
  if (!numbers) return std::nullopt;
  // All members are this program, so they soon raise the store's version to one with eviction.
  const auto evicts = [&] { return enableEviction(testbed); };
  if (!run.await("the new cluster has eviction", evicts)) return std::nullopt;
  std::vector<std::string> members;
  for (const auto& [server, number] : *numbers) {
    members.push_back(letterOf(server) + " is member " + number);
  }
  run.log("The cluster works: " + text::andList(members) + ".");
  return numbers;
}

void reportProgress(const RunState& run, const ClientStats& stats, const ObjectPool& objects,
                    Duration time) {
  constexpr Duration pause = 10s;
  for (Duration passed = pause; run.sleep(pause); passed += pause) {
    run.log(std::format("{} % of the time: {} with a result, {} judged", 100 * passed / time,
                        text::counted(stats.answered(), "operation"),
                        text::counted(objects.objectsChecked(), "object")));
  }
}

void noteOperations(const ClientStats& stats, Summary& summary) {
  summary.operations = stats.outcomes();
  summary.answered = stats.answered();
  summary.hasEnoughOperations =
      hasEnoughOperations(stats) &&
      std::min(summary.queues.delivered, summary.messages) >= enoughOperations;
  summary.longestOutage = stats.longestOutage();
}

void runWorkload(const RunPlan& plan, Testbed& testbed, RunState& run, RunRecord& record) {
  std::optional<MemberNumbers> numbers = awaitService(testbed, run);
  if (!numbers) return;
  ObjectPool objects(run, plan.folder);
  ClientStats stats(run, plan.wantsChart);
  ElectionJudge judge;
  Nemesis nemesis(testbed, run, stats, judge, std::move(*numbers));
  const MessagingEnvironment messaging = {testbed, run, stats, plan.folder};
  Summary& summary = record.summary;
  Duration end = {};
  run.begin(plan.time);
  {
    std::vector<std::jthread> clients = startClients(plan.seed, testbed, run, objects, stats);
    const std::jthread progress([&] { reportProgress(run, stats, objects, plan.time); });
    const std::jthread locker(
        [&] { summary.locks = runLockClient(plan.seed, testbed, run, judge); });
    const std::jthread workers([&] { summary.queues = runQueueClients(plan.seed, messaging); });
    const std::jthread listeners(
        [&] { summary.messages = runMessageClients(plan.seed, messaging); });
    const std::jthread cacher([&] { summary.cache = runCacheClient(plan.seed, messaging); });
    const std::jthread tracker(
        [&] { summary.invalidations = runTrackingClient(plan.seed, testbed, run); });
    const std::jthread calm(
        [&](const std::stop_token& stop) { watchForCalm(stop, testbed, run, judge); });
    const std::jthread overload([&](const std::stop_token& stop) {
      watchForOverload(stop, testbed, run, plan.folder, judge);
    });
    nemesis.run(plan.seed, plan.kinds, plan.time);
    end = run.now();
    stats.close();
    for (std::jthread& client : clients) client.request_stop();
  }
  if (!run.isAborted()) run.log("All faults are healed. The members are compared.");
  const auto contents = awaitEqualContents(testbed, run);
  objects.finish(contents ? &*contents : nullptr);

  summary.faults = nemesis.counts();
  noteOperations(stats, summary);
  summary.objects = objects.objectsChecked();
  summary.members = testbed.members().size();
  summary.keys = contents ? contents->size() : 0;
  summary.elections = judge.tally(testbed.elections(), end);
  record.commandToCheck = objects.commandToCheck();
  record.chart.faults = nemesis.marks();
  stats.moveTo(record.chart);
}

}  // namespace

Result<RunRecord> runPlan(const RunPlan& plan) {
  RunState run(plan.story);
  const bool hasImages = plan.kinds.contains(FaultKind::PowerCut) ||
                         plan.kinds.contains(FaultKind::FullDisk) ||
                         plan.kinds.contains(FaultKind::AllFull);
  const auto made =
      Testbed::make({plan.folder, plan.servers, hasImages, plan.kinds.contains(FaultKind::Clock),
                     plan.slowness, plan.leaseReads},
                    run);
  if (!made) return std::unexpected(made.error());
  Testbed& testbed = **made;
  RunRecord record;
  std::future<void> workload =
      std::async(std::launch::async, [&] { runWorkload(plan, testbed, run, record); });
  while (workload.wait_for(0s) != std::future_status::ready) {
    if (run.isAborted()) testbed.close();  // which also ends each wait for a reply
    testbed.supervise();
  }
  testbed.close();
  workload.get();
  if (const Result<> kept = testbed.keepFolders(); !kept) serve::printError(kept.error().message);

  Summary& summary = record.summary;
  summary.kinds = plan.kinds;
  for (std::size_t i = 0; i < testbed.size(); ++i)
    summary.snapshots += testbed.logCounts(i).snapshots;
  summary.failure = run.failure();
  summary.inconclusiveReason = run.inconclusiveReason();
  summary.isInterrupted = serve::isStopRequested();
  record.chart.length = run.now();
  return record;
}

}  // namespace raft::torment
