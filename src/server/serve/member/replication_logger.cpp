#include "serve/member/replication_logger.h"

#include <algorithm>
#include <format>
#include <set>
#include <utility>

#include "machine/entry.h"
#include "raft/wire.h"
#include "redis/request.h"
#include "serve/limits.h"
#include "serve/member/election_logger.h"
#include "serve/member/log.h"
#include "text/text.h"
#include "trace/step_facts.h"

namespace raft::serve {
namespace {

// Other entries serve the cluster itself. So does an empty request, which expires keys.
bool isClientsWrite(const Entry& entry) {
  if (entry.type != EntryType::Command) return false;
  const auto stamped = wire::valueOf<machine::StampedPayload>(entry.command.bytes());
  if (!stamped) return false;
  const auto payload = wire::valueOf<machine::Payload>(stamped->payload);
  const auto* batch = payload ? std::get_if<machine::CommandBatch>(&*payload) : nullptr;
  const auto hasCommands = [](std::string_view request) {
    return redis::RequestReader::open(request).value_or(redis::RequestReader()).size() != 0;
  };
  return batch != nullptr && std::ranges::any_of(batch->commands, hasCommands);
}

// A sentence quotes the command of an entry, so it gets this one in place of the real one.
Entries redacted(const Entry& entry) { return {Entry{.term = entry.term, .command = "a write"}}; }

void logReplicationFact(const trace::Fact& fact) {
  LogEntry entry = logEntryOf(fact);
  entry.kind = replicationKind;
  writeLog(entry);
}

void logReplicationStep(const trace::Step& step, trace::What what) {
  const raft::Server& server = step.after;
  std::string reason =
      trace::reasonFor(what, {step, memberNames(), server.currentTerm, server.configuration}).text;
  logReplicationFact({.time = step.time,
                      .server = server.id,
                      .term = server.currentTerm,
                      .what = std::move(what),
                      .reason = std::move(reason)});
}

class ReplicationLogger final : public StepListener {
 public:
  explicit ReplicationLogger(std::shared_ptr<StepListener> next) : next_(std::move(next)) {}

  void started(Time now, const raft::Server& server) override {
    next_->started(now, server);
    if (server.currentTerm != Term{0}) restartedWith_ = server.log.lastIndex();
  }

  // Under load, a step costs only this loop: no entry is decoded, and no sentence is made.
  void stepped(Time now, const Input& input, const Effects& effects,
               const raft::Server& after) override {
    next_->stepped(now, input, effects, after);
    const trace::Step step = {now, input, effects, after};
    if (restartedWith_ && isCatchingUp(step)) return;
    if (inBurst_ != 0 && now - lastWrite_ >= writeBurstPause) endBurst(after);
    for (const Fact& fact : effects.facts) {
      if (const auto* appended = fact.as<EntriesAppended>()) noteAppended(step, *appended);
      if (const auto* lost = fact.as<EntriesTruncated>()) forgetFrom(lost->first);
    }
    if (!followed_.empty()) followWrites(step);
  }

  void synced(Duration took) override { next_->synced(took); }
  void stopped(Time now, const node::event::Stopped& why) override { next_->stopped(now, why); }

 private:
  // Logs the end of it. A new leader's commit index counts only once it is of that leader's term.
  bool isCatchingUp(const trace::Step& step) {
    const raft::Server& server = step.after;
    if (server.isLeader()) restartedWith_.reset();
    if (!restartedWith_) return false;
    const auto* envelope = std::get_if<Envelope>(&step.input);
    const auto* request =
        envelope != nullptr ? std::get_if<AppendEntries::Request>(&envelope->message) : nullptr;
    if (request == nullptr || request->term != server.currentTerm ||
        request->leaderCommit != server.commitIndex ||
        server.log.term(server.commitIndex) != server.currentTerm) {
      return true;
    }
    writeLog({replicationKind, "caughtUp",
              std::format("Member {} has caught up: it has all that member {} has committed, up to "
                          "index {}. It restarted with entries up to index {}.",
                          server.id.value, request->leaderId.value, server.commitIndex.value,
                          restartedWith_->value)});
    restartedWith_.reset();
    return true;
  }

  void noteAppended(const trace::Step& step, const EntriesAppended& appended) {
    std::uint64_t place = 0;
    for (; place < appended.entries.size() && inBurst_ <= maxLoggedWritesPerBurst; ++place) {
      const Entry& entry = appended.entries[place];
      if (!isClientsWrite(entry)) continue;
      lastWrite_ = step.time;
      if (++inBurst_ > maxLoggedWritesPerBurst) {
        logSilence(step.after);
        continue;
      }
      const Index index = appended.first + place;
      followed_.insert(index);
      logReplicationStep(step,
                         EntriesAppended{index, redacted(entry), appended.source, appended.from});
    }
    if (inBurst_ <= maxLoggedWritesPerBurst) return;
    inBurst_ += appended.entries.size() - place;
    lastWrite_ = step.time;
  }

  void forgetFrom(Index first) { followed_.erase(followed_.lower_bound(first), followed_.end()); }

  void followWrites(const trace::Step& step) {
    if (step.after.isLeader()) logSendsAndCommits(step);
    const Apply& apply = step.effects.apply;
    for (const Index index : followed_) {
      if (index < apply.first || index >= apply.first + apply.entries.size()) continue;
      const Entry& entry = apply.entries[index.value - apply.first.value];
      logReplicationStep(step, trace::Applied{index, redacted(entry)});
    }
    followed_.erase(followed_.begin(), followed_.upper_bound(step.after.lastApplied));
  }

  // Leaves out later attempts to send, which go on for as long as a follower is down.
  void logSendsAndCommits(const trace::Step& step) const {
    const auto hasFollowed = [&](Index first, Index last) {
      return followed_.lower_bound(first) != followed_.upper_bound(last);
    };
    trace::Remembered known;
    known.remember(step.after);
    for (const trace::Fact& fact : trace::factsOf(step, memberNames(), known)) {
      const auto* sent = fact.as<trace::EntriesSent>();
      const auto* commit = fact.as<CommitAdvanced>();
      if ((sent != nullptr && !sent->again && hasFollowed(sent->first, sent->last)) ||
          (commit != nullptr && hasFollowed(commit->before + 1, commit->after))) {
        logReplicationFact(fact);
      }
    }
  }

  static void logSilence(const raft::Server& server) {
    if (!server.isLeader()) return;
    writeLog({replicationKind, "burstBegan",
              std::format("Member {} gets writes too fast to log each one. It counts their entries "
                          "until they pause.",
                          server.id.value)});
  }

  void endBurst(const raft::Server& server) {
    const std::uint64_t count = std::exchange(inBurst_, 0);
    if (count <= maxLoggedWritesPerBurst || !server.isLeader()) return;
    writeLog({replicationKind, "burstEnded",
              std::format(
                  "Member {} has appended {}, and has committed up to index {}.", server.id.value,
                  text::counted(count - maxLoggedWritesPerBurst, "more entry", "more entries"),
                  server.commitIndex.value)});
  }

  const std::shared_ptr<StepListener> next_;
  std::optional<Index> restartedWith_;  // the end of its log at a restart, until it has caught up
  std::uint64_t inBurst_ = 0;           // entries since the writes last paused
  Time lastWrite_ = {};
  std::set<Index> followed_;  // writes that are logged as appended, and are not applied yet
};

}  // namespace

std::shared_ptr<StepListener> makeReplicationLogger(std::shared_ptr<StepListener> next) {
  return std::make_shared<ReplicationLogger>(std::move(next));
}

}  // namespace raft::serve
