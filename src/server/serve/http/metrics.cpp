#include "serve/http/metrics.h"

#include <algorithm>
#include <concepts>
#include <format>
#include <fstream>

#include <unistd.h>

#include "raft/server.h"

namespace raft::serve {
namespace {

double secondsOf(Duration time) { return std::chrono::duration<double>(time).count(); }

// No label has a user's text, so nothing needs an escape.
class MetricsWriter {
 public:
  // Begins a metric. add() gives it its values.
  void begin(std::string_view name, std::string_view type, std::string_view help) {
    name_ = name;
    text_ += std::format("# HELP {0} {1}\n# TYPE {0} {2}\n", name, help, type);
  }
  void add(std::string_view suffix, std::integral auto value) {
    text_ += std::format("{}{} {}\n", name_, suffix, value);
  }
  void add(std::string_view suffix, double value) {
    text_ += std::format("{}{} {:.15g}\n", name_, suffix, value);
  }

  void gauge(std::string_view name, std::uint64_t value, std::string_view help) {
    begin(name, "gauge", help);
    add("", value);
  }
  void counter(std::string_view name, std::uint64_t value, std::string_view help) {
    begin(name, "counter", help);
    add("", value);
  }
  void histogram(std::string_view name, const Histogram& values, std::string_view help) {
    constexpr double microsecondsPerSecond = 1e6;
    begin(name, "histogram", help);
    std::uint64_t count = 0;
    for (std::size_t i = 0; i < Histogram::bounds.size(); ++i) {
      const double bound = static_cast<double>(Histogram::bounds[i]) / microsecondsPerSecond;
      count += values.counts[i];
      add(std::format("_bucket{{le=\"{:g}\"}}", bound), count);
    }
    count += values.counts.back();
    add("_bucket{le=\"+Inf\"}", count);
    add("_sum", secondsOf(values.sum));
    add("_count", count);
  }

  const std::string& text() const { return text_; }

 private:
  std::string text_;
  std::string_view name_;
};

void writeRaftMetrics(MetricsWriter& out, const Status& status, const StepCounts& counts) {
  out.gauge("raftlab_member_id", status.id.value, "This member's ID; 0 before it joins.");
  out.begin(
      "raftlab_role", "gauge",
      "1 for this member's `role`, else 0: follower (includes learners), candidate or leader.");
  out.add("{role=\"follower\"}", status.role == RoleName::Follower ? 1 : 0);
  out.add("{role=\"candidate\"}", status.role == RoleName::Candidate ? 1 : 0);
  out.add("{role=\"leader\"}", status.role == RoleName::Leader ? 1 : 0);
  out.gauge("raftlab_term", status.term.value, "This member's term.");
  out.begin("raftlab_election_timeout_seconds", "gauge",
            "The minimum election timeout in use, adapted to disks and links.");
  out.add("", secondsOf(status.electionTimeout));
  out.gauge("raftlab_leader_id", status.leader.value_or(0).value, "The leader's ID; 0 if unknown.");
  out.counter("raftlab_leader_changes_total", counts.leaderChanges,
              "Terms in which this member has known a leader, including the first.");
  out.gauge("raftlab_problem", status.problem.empty() ? 0 : 1,
            "1 on leader loss, write failure, divergence, or an alarm other than a warning.");
  out.begin("raftlab_alarm", "gauge", "1 while the alarm with this `name` is active, else 0.");
  for (const Error::Code code : node::alarmCodes()) {
    out.add(std::format("{{name=\"{}\"}}", node::alarmNameOf(code)),
            std::ranges::count(status.alarms, code, &Alarm::code) != 0 ? 1 : 0);
  }
  out.gauge("raftlab_version_in_force", status.version.value,
            "The store version at the last applied entry.");
  out.gauge("raftlab_known_version", status.knownVersion.value,
            "The highest store version that this member supports.");
  out.gauge("raftlab_commit_index", status.commitIndex.value,
            "The last entry known to be committed.");
  out.gauge("raftlab_applied_index", status.lastApplied.value, "The last applied entry.");
  out.gauge("raftlab_snapshot_index", status.snapshotIndex.value, "The snapshot's last entry.");
  out.histogram("raftlab_commit_duration_seconds", counts.commits,
                "Latency from appending an entry to its commit, on the leader.");
  out.begin("raftlab_read_batches_total", "counter",
            "Batches of reads that this member has taken as the leader, by the `kind` of "
            "confirmation: lease or quorum (ReadIndex).");
  out.add("{kind=\"lease\"}", status.readsByLease);
  out.add("{kind=\"quorum\"}", status.readsByQuorum);
}

std::string labelOf(const MemberStatus& member) {
  return std::format("{{member=\"{}\"}}", member.id.value);
}

void writeDistanceMetrics(MetricsWriter& out, const Status& status) {
  out.begin("raftlab_member_round_trip_seconds", "gauge",
            "Per reachable `member`: the shortest of three measured round trips.");
  for (const MemberStatus& each : status.members) {
    if (each.roundTrip) out.add(labelOf(each), secondsOf(*each.roundTrip));
  }
  out.begin("raftlab_member_lag_entries", "gauge",
            "Per `member`: committed entries that it has not applied. Absent if unknown, as "
            "without a leader.");
  for (const MemberStatus& each : status.members) {
    if (each.lag) out.add(labelOf(each), *each.lag);
  }
  out.begin("raftlab_member_lag_seconds", "gauge",
            "Per `member`: it has all writes that are older than this. It grows while the member "
            "is silent, and is absent if unknown.");
  for (const MemberStatus& each : status.members) {
    if (each.lagTime) out.add(labelOf(each), secondsOf(*each.lagTime));
  }
}

void writeMemberMetrics(MetricsWriter& out, const Status& status) {
  out.counter("raftlab_member_replacements_total", status.replacements,
              "Members that have taken a removed member's address since the cluster began, "
              "including planned replacements.");
  out.begin("raftlab_member_voter", "gauge", "Per `member`: 1 if it votes, else 0.");
  for (const MemberStatus& each : status.members) out.add(labelOf(each), each.isVoter ? 1 : 0);
  out.begin("raftlab_member_standby", "gauge", "Per `member`: 1 if it is a standby, else 0.");
  for (const MemberStatus& each : status.members) out.add(labelOf(each), each.isStandby ? 1 : 0);
  out.begin("raftlab_member_up", "gauge", "Per `member`: 1 if it is reachable, else 0.");
  for (const MemberStatus& each : status.members) out.add(labelOf(each), each.answers ? 1 : 0);
  out.begin("raftlab_member_healthy", "gauge",
            "Per `member`: 1 if it is healthy (it can store and serve), else 0.");
  for (const MemberStatus& each : status.members)
    out.add(labelOf(each), each.health == MemberHealth::Healthy ? 1 : 0);
  out.gauge("raftlab_failure_tolerance", status.failureTolerance, "How many more voters may fail.");
  writeDistanceMetrics(out, status);
  out.begin("raftlab_member_diverged", "gauge",
            "Per `member`: 1 if its state has diverged, else 0.");
  for (const MemberStatus& each : status.members) out.add(labelOf(each), each.hasDiverged ? 1 : 0);
  out.begin("raftlab_member_known_version", "gauge",
            "Per connected `member`: the highest store version that it supports.");
  for (const MemberStatus& each : status.members) {
    if (each.knownVersion) out.add(labelOf(each), each.knownVersion->value);
  }
  out.begin("raftlab_member_allowed_version", "gauge",
            "Per connected `member`: its highest store version, capped by --max-version.");
  for (const MemberStatus& each : status.members) {
    if (each.allowedVersion) out.add(labelOf(each), each.allowedVersion->value);
  }
}

void writeDiskMetrics(MetricsWriter& out, const Status& status, const StepCounts& counts) {
  const auto self = std::ranges::find(status.members, status.id, &MemberStatus::id);
  const std::optional<MemberReport> report =
      self != status.members.end() ? self->report : std::nullopt;
  out.begin("raftlab_disk_used_bytes", "gauge",
            "The size of the data directory, including reserved space.");
  if (report) out.add("", report->diskBytes);
  out.begin("raftlab_disk_free_bytes", "gauge", "Free space on the data directory's disk.");
  if (report) out.add("", report->freeBytes);
  out.histogram("raftlab_sync_duration_seconds", counts.syncs,
                "Write and fsync latency per WAL batch.");
  out.counter("raftlab_write_failures_total", counts.failedWrites, "Failed WAL writes.");
  out.begin("raftlab_snapshots_total", "counter",
            "Log compactions, by the snapshot's `source`: own or leader.");
  out.add("{source=\"own\"}", counts.savedSnapshots);
  out.add("{source=\"leader\"}", counts.receivedSnapshots);
}

void writeStoreMetrics(MetricsWriter& out, const MetricsSample& sample) {
  out.begin("raftlab_history_seconds", "gauge",
            "How far back `rewind` reaches here without a gap. Absent without --history.");
  if (sample.history) out.add("", secondsOf(sample.history->span));
  out.begin("raftlab_history_missing_seconds", "gauge",
            "How much shorter that is than --history; 0 if it reaches the cluster's first entry.");
  if (sample.history) out.add("", secondsOf(sample.history->missing));
  out.begin("raftlab_keys", "gauge",
            "Keys in the store. Absent, like the next three, until a starting member has applied "
            "its log.");
  if (sample.isRebuilt) out.add("", sample.keys);
  out.begin("raftlab_data_bytes", "gauge", "Data counted towards --max-memory.");
  if (sample.isRebuilt) out.add("", sample.dataBytes);
  out.begin("raftlab_data_limit_bytes", "gauge",
            "The cluster's maxmemory, or else --max-memory; 0 is no limit.");
  if (sample.isRebuilt) out.add("", sample.maxDataBytes);
  out.begin("raftlab_data_evictable_bytes", "gauge",
            "The part of the data that eviction may remove.");
  if (sample.isRebuilt) out.add("", sample.evictableBytes);
  out.counter("raftlab_expired_keys_total", sample.expiredKeys,
              "Expired keys (`expired_keys` in INFO). Every member counts each key, so do not sum "
              "over members.");
  out.counter("raftlab_evicted_keys_total", sample.evictedKeys,
              "Evicted keys (`evicted_keys` in INFO). Every member counts each key, so do not sum "
              "over members.");
  out.gauge("raftlab_last_backup_timestamp_seconds", sample.lastBackupSeconds,
            "The Unix time of the last backup that this member has sent to its end; 0 if it has "
            "sent none since its start.");
}

void writeClientMetrics(MetricsWriter& out, const MetricsSample& sample) {
  out.gauge("raftlab_clients", sample.clients, "Client connections.");
  out.gauge("raftlab_blocked_clients", sample.blockedClients, "Clients in a blocking command.");
  out.counter("raftlab_refused_clients_total", sample.refusedClients,
              "Connections refused because of --max-clients.");
  out.counter("raftlab_limit_errors_total", sample.limitErrors,
              "Commands, scripts and transactions of this member's clients that were rolled back "
              "at a limit (`limit_errors` in INFO).");
  out.begin("raftlab_dropped_clients_total", "counter",
            "Dropped connections, by `reason`: login (unauthenticated), slow, and for subscribers "
            "pattern, snapshot and revoked.");
  out.add("{reason=\"login\"}", sample.dropped.strangers);
  out.add("{reason=\"slow\"}", sample.dropped.slow);
  out.add("{reason=\"pattern\"}", sample.dropped.patterns);
  out.add("{reason=\"snapshot\"}", sample.dropped.snapshots);
  out.add("{reason=\"revoked\"}", sample.dropped.revoked);
  out.begin("raftlab_access_denied_total", "counter",
            "Failed logins and denied commands of this member's clients, by `reason`: auth, cmd, "
            "key, channel or db.");
  for (const auto& [reason, count] : sample.denied) out.add("{reason=\"" + reason + "\"}", count);
  out.gauge("raftlab_unread_message_bytes", sample.unreadMessageBytes,
            "The size of the messages buffered for subscribers.");
  out.counter("raftlab_commands_total", sample.commands, "Commands answered.");
  out.begin("raftlab_failed_requests_total", "counter",
            "Failed requests, by `kind`: clusterdown (not applied) or unknown (may be applied).");
  out.add("{kind=\"clusterdown\"}", sample.failed.notDone);
  out.add("{kind=\"unknown\"}", sample.failed.unknown);
}

void writeProcessMetrics(MetricsWriter& out) {
  out.begin("raftlab_build_info", "gauge", "Always 1, with the release in the label `version`.");
  out.add("{version=\"" RAFTLAB_VERSION "\"}", 1);
  out.begin("process_resident_memory_bytes", "gauge", "Resident memory (RSS).");
  if (const std::optional<std::uint64_t> bytes = residentBytes()) out.add("", *bytes);
}

}  // namespace

std::optional<std::uint64_t> residentBytes() {
  std::uint64_t allPages = 0;
  std::uint64_t residentPages = 0;
  if (!(std::ifstream("/proc/self/statm") >> allPages >> residentPages)) return std::nullopt;
  return residentPages * static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
}

void Histogram::observe(Duration time) {
  const std::int64_t microseconds = std::chrono::ceil<std::chrono::microseconds>(time).count();
  ++counts[static_cast<std::size_t>(std::ranges::lower_bound(bounds, microseconds) -
                                    bounds.begin())];
  sum += time;
}

void StepMeter::started(Time now, const raft::Server& server) {
  if (next_) next_->started(now, server);
  lastStoredIndex_ = server.log.lastIndex();
}

bool StepMeter::isRebuilt(Index lastApplied) const {
  return lastApplied != Index{0} && lastApplied >= lastStoredIndex_;
}

void StepMeter::stepped(Time now, const Input& input, const Effects& effects,
                        const raft::Server& after) {
  if (next_) next_->stepped(now, input, effects, after);
  lastStoredIndex_ = std::min(lastStoredIndex_, after.log.lastIndex());
  if (after.currentTerm != termWithLeader_ && after.leader()) {
    termWithLeader_ = after.currentTerm;
    ++counts_.leaderChanges;
  }
  if (effects.more->compaction == Compaction::Done) ++counts_.savedSnapshots;
  if (effects.more->restore) ++counts_.receivedSnapshots;
  if (std::holds_alternative<WriteFailed>(input)) ++counts_.failedWrites;
  if (!after.isLeader()) return uncommitted_.clear();
  if (effects.proposed && std::holds_alternative<Accepted>(*effects.proposed)) {
    uncommitted_.emplace_back(after.log.lastIndex(), now);
  }
  while (!uncommitted_.empty() && uncommitted_.front().first <= after.commitIndex) {
    counts_.commits.observe(now - uncommitted_.front().second);
    uncommitted_.pop_front();
  }
}

void StepMeter::synced(Duration took) {
  if (next_) next_->synced(took);
  counts_.syncs.observe(took);
}

void StepMeter::stopped(Time now, const node::event::Stopped& why) {
  if (next_) next_->stopped(now, why);
}

std::string metricsText(const Status& status, const MetricsSample& sample) {
  MetricsWriter out;
  writeRaftMetrics(out, status, sample.steps);
  writeMemberMetrics(out, status);
  writeDiskMetrics(out, status, sample.steps);
  writeStoreMetrics(out, sample);
  writeClientMetrics(out, sample);
  writeProcessMetrics(out);
  return out.text();
}

}  // namespace raft::serve
