#include "serve/http/metrics.h"

#include <algorithm>
#include <fstream>

#include <fmt/format.h>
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
    text_ += fmt::format("# HELP {0} {1}\n# TYPE {0} {2}\n", name, help, type);
  }
  void add(std::string_view suffix, auto value) {
    text_ += fmt::format("{}{} {}\n", name_, suffix, value);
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
      add(fmt::format("_bucket{{le=\"{}\"}}", bound), count);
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
  out.gauge("raftlab_member_id", status.id.value, "This member's number; 0 before it is added.");
  out.begin("raftlab_role", "gauge", "1 for this member's role, else 0.");
  out.add("{role=\"follower\"}", status.role == RoleName::Follower ? 1 : 0);
  out.add("{role=\"candidate\"}", status.role == RoleName::Candidate ? 1 : 0);
  out.add("{role=\"leader\"}", status.role == RoleName::Leader ? 1 : 0);
  out.gauge("raftlab_term", status.term.value, "This member's term.");
  out.begin("raftlab_election_timeout_seconds", "gauge", "The minimum that is in use.");
  out.add("", secondsOf(status.electionTimeout));
  out.gauge("raftlab_leader_id", status.leader.value_or(0).value, "The leader's number, or 0.");
  out.counter("raftlab_leader_changes_total", counts.leaderChanges,
              "Terms in which this member has known a leader.");
  out.gauge(
      "raftlab_problem", status.problem.empty() ? 0 : 1,
      "1 if this member has no leader or an urgent alarm, cannot write, or if states differ.");
  out.begin("raftlab_alarm", "gauge", "1 while this member has that alarm, else 0.");
  for (const Error::Code code : node::alarmCodes()) {
    out.add(fmt::format("{{name=\"{}\"}}", node::alarmNameOf(code)),
            std::ranges::count(status.alarms, code, &Alarm::code) != 0 ? 1 : 0);
  }
  out.gauge("raftlab_version_in_force", status.version.value, "As of the last applied entry.");
  out.gauge("raftlab_known_version", status.knownVersion.value,
            "The highest version that this member knows.");
  out.gauge("raftlab_commit_index", status.commitIndex.value, "The last committed entry.");
  out.gauge("raftlab_applied_index", status.lastApplied.value, "The last applied entry.");
  out.gauge("raftlab_snapshot_index", status.snapshotIndex.value, "The snapshot's last entry.");
  out.histogram("raftlab_commit_duration_seconds", counts.commits,
                "From a leader's taking an entry to its commit.");
}

void writeMemberMetrics(MetricsWriter& out, const Status& status) {
  const auto label = [](const MemberStatus& member) {
    return fmt::format("{{member=\"{}\"}}", member.id.value);
  };
  out.counter("raftlab_member_replacements_total", status.replacements,
              "Members that have taken the address of a removed one, since the cluster began.");
  out.begin("raftlab_member_voter", "gauge", "1 if that member votes, else 0.");
  for (const MemberStatus& each : status.members) out.add(label(each), each.isVoter ? 1 : 0);
  out.begin("raftlab_member_up", "gauge", "1 if that member answers this one, else 0.");
  for (const MemberStatus& each : status.members) out.add(label(each), each.answers ? 1 : 0);
  out.begin("raftlab_member_healthy", "gauge", "1 if that member can store and serve, else 0.");
  for (const MemberStatus& each : status.members)
    out.add(label(each), each.health == MemberHealth::Healthy ? 1 : 0);
  out.gauge("raftlab_failure_tolerance", status.failureTolerance, "How many more voters may fail.");
  out.begin("raftlab_member_round_trip_seconds", "gauge", "To that member, while it answers.");
  for (const MemberStatus& each : status.members) {
    if (each.roundTrip) out.add(label(each), secondsOf(*each.roundTrip));
  }
  out.begin("raftlab_member_lag_entries", "gauge",
            "Committed entries that that member has not applied; absent if unknown.");
  for (const MemberStatus& each : status.members) {
    if (each.lag) out.add(label(each), *each.lag);
  }
  out.begin("raftlab_member_diverged", "gauge", "1 if that member's state is wrong, else 0.");
  for (const MemberStatus& each : status.members) out.add(label(each), each.hasDiverged ? 1 : 0);
  out.begin("raftlab_member_known_version", "gauge", "The highest version that that member knows.");
  for (const MemberStatus& each : status.members) {
    if (each.knownVersion) out.add(label(each), each.knownVersion->value);
  }
  out.begin("raftlab_member_allowed_version", "gauge", "The same, within its --max-version.");
  for (const MemberStatus& each : status.members) {
    if (each.allowedVersion) out.add(label(each), each.allowedVersion->value);
  }
}

void writeDiskMetrics(MetricsWriter& out, const Status& status, const StepCounts& counts) {
  const auto self = std::ranges::find(status.members, status.id, &MemberStatus::id);
  const std::optional<MemberReport> report =
      self != status.members.end() ? self->report : std::nullopt;
  out.begin("raftlab_disk_used_bytes", "gauge", "The size of the data directory.");
  if (report) out.add("", report->diskBytes);
  out.begin("raftlab_disk_free_bytes", "gauge", "The free space on its disk.");
  if (report) out.add("", report->freeBytes);
  out.histogram("raftlab_sync_duration_seconds", counts.syncs, "To write the log and sync it.");
  out.counter("raftlab_write_failures_total", counts.failedWrites, "Failed writes of the log.");
  out.begin("raftlab_snapshots_total", "counter",
            "Snapshots that have replaced a part of the log.");
  out.add("{source=\"own\"}", counts.savedSnapshots);
  out.add("{source=\"leader\"}", counts.receivedSnapshots);
}

void writeStoreMetrics(MetricsWriter& out, const MetricsSample& sample) {
  out.gauge("raftlab_keys", sample.keys, "Keys in the store.");
  out.gauge("raftlab_data_bytes", sample.dataBytes, "The data, as --max-memory counts it.");
  out.gauge("raftlab_data_limit_bytes", sample.maxDataBytes,
            "The cluster's maxmemory, or else --max-memory; 0 is no limit.");
  out.gauge("raftlab_data_evictable_bytes", sample.evictableBytes,
            "The part of the data that eviction may remove.");
  out.counter("raftlab_expired_keys_total", sample.expiredKeys, "Keys that have expired.");
  out.counter("raftlab_evicted_keys_total", sample.evictedKeys, "Keys that were evicted.");
  out.gauge("raftlab_clients", sample.clients, "Connections of clients.");
  out.gauge("raftlab_blocked_clients", sample.blockedClients, "Clients in a blocking command.");
  out.counter("raftlab_refused_clients_total", sample.refusedClients,
              "Connections beyond --max-clients.");
  out.counter("raftlab_limit_errors_total", sample.limitErrors,
              "Commands, scripts and transactions that were undone at a limit.");
  out.begin("raftlab_dropped_clients_total", "counter", "Connections that the member has closed.");
  out.add("{reason=\"login\"}", sample.dropped.strangers);
  out.add("{reason=\"slow\"}", sample.dropped.slow);
  out.add("{reason=\"pattern\"}", sample.dropped.patterns);
  out.add("{reason=\"snapshot\"}", sample.dropped.snapshots);
  out.gauge("raftlab_unread_message_bytes", sample.unreadMessageBytes,
            "The memory of the messages that wait for subscribers.");
  out.counter("raftlab_commands_total", sample.commands, "Commands that have had a reply.");
  out.begin("raftlab_failed_requests_total", "counter", "Requests that the cluster did not serve.");
  out.add("{kind=\"clusterdown\"}", sample.failed.notDone);
  out.add("{kind=\"unknown\"}", sample.failed.unknown);
}

void writeProcessMetrics(MetricsWriter& out) {
  out.begin("raftlab_build_info", "gauge", "1, with the version as a label.");
  out.add("{version=\"" RAFTLAB_VERSION "\"}", 1);
  out.begin("process_resident_memory_bytes", "gauge", "The memory of the process.");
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
}

void StepMeter::stepped(Time now, const Input& input, const Effects& effects,
                        const raft::Server& after) {
  if (next_) next_->stepped(now, input, effects, after);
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
  writeProcessMetrics(out);
  return out.text();
}

}  // namespace raft::serve
