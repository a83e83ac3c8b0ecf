# The alerts of docs/server/monitoring.md, and two for what no member can tell.
# {} stands for the members of the release, and {set} for their StatefulSet in kube-state-metrics.
# {hours} is the value backup.maxAgeHours.
Down:
  expr: absent(up{} == 1)
  severity: critical
  summary: Prometheus reaches no member.
MemberNotReady:
  expr: kube_statefulset_status_replicas_ready{set} < kube_statefulset_replicas{set}
  for: 5m  # longer than a restart
  summary: A member's pod is not ready and gets no clients. See its events and its /readyz.
NoLeader:
  expr: raftlab_leader_id{} == 0
  severity: critical
  summary: This member serves no command. If all say so, the majority is lost.
Problem:
  expr: raftlab_problem{} == 1
  summary: This member has a problem. Its page and `admin status` tell which.
MemberDiverged:
  expr: raftlab_member_diverged{} == 1
  severity: critical
  summary: A member's data is wrong. Replace it.
MemberDown:
  expr: raftlab_member_up{} == 0
  summary: A member is down or cut off. Without a voter, the cluster survives one failure less.
NoFailureTolerance:
  expr: raftlab_failure_tolerance{} == 0 and ignoring(member) raftlab_member_healthy{} == 0
  summary: The cluster tolerates no further failure. `admin status` names the unhealthy members.
MemberReplaced:
  expr: increase(raftlab_member_replacements_total{}[1h]) > 0
  summary: A member has started without its data, and has replaced itself. Check its volume.
FrequentElections:
  expr: increase(raftlab_leader_changes_total{}[15m]) > 3
  summary: The network or a disk is too slow for the election timeout.
MemberLags:
  expr: raftlab_member_lag_entries{} > 10000
  summary: A member does not keep up.
StandbyLags:
  expr: raftlab_member_lag_seconds{} > 60 and raftlab_member_standby{} == 1
  summary: A recovery from this standby could lose over a minute of writes.
SlowDisk:
  expr: histogram_quantile(0.99, rate(raftlab_sync_duration_seconds_bucket{}[5m])) > 0.1
  summary: The disk is slow, and each write waits for a majority of disks.
Alarm:
  expr: raftlab_alarm{} == 1
  summary: This member has the alarm {{ $labels.name }}.
MemoryNearlyFull:
  expr: raftlab_data_bytes{} - raftlab_data_evictable_bytes{} > 0.8 * (raftlab_data_limit_bytes{} > 0)
  summary: Data that is never evicted nears the limit, where writes get OOM and queues lose jobs.
FailedRequests:
  expr: rate(raftlab_failed_requests_total{}[5m]) > 0
  summary: Clients get errors.
BackupOld:
  # Any member may send a backup, and reports 0 again after a restart.
  expr: >-
    time() - (max by (job) (max_over_time(raftlab_last_backup_timestamp_seconds{}[30d])) > 0)
    > {hours} * 3600
  summary: The last complete backup is {{ $value | humanizeDuration }} old. Check the backup job.
HistoryShort:
  expr: raftlab_history_missing_seconds{} > 0
  summary: This member's history is shorter than configured. Unless it is new, see its log.
