# docs/server/kubernetes.md shows the use of these values.

# The name of the objects. Default: the release's, or RELEASE-ALIAS as a dependency of a chart.
# Another name is another cluster, with empty volumes.
fullnameOverride: ""
# `enabled` is accepted for a parent chart's `condition`. A default here would override its tags.

image:
  repository: ""  # required: build the Dockerfile, and push it to your registry
  tag: ""  # default: the chart's appVersion
  pullSecrets: []  # names of secrets

# 1, 3, 5 or 7. Before you lower it, remove the members of the last pods.
members: 3
# Those of the pods 0, 1 and so on, such as [2, 1]. The healthy pod with the highest one leads.
priorities: []
# Holds the version of the store, so that you can roll an upgrade back. 0 lets it rise.
maxVersion: 0
# A rollout's pause after each pod. CoreDNS may serve that pod's old address for 30 seconds.
minReadySeconds: 35

# Each pod's request and limit, in Mi or Gi; at least 768Mi. max-memory follows from it.
memory: 2Gi
# Each pod's request. There is no limit, since a throttled leader misses its heartbeats.
cpu: 500m
# Each member's volume; at least `memory`. To change it later, see "Expand the volumes".
storage:
  size: 8Gi
  class: ""  # default: the cluster's

# An existing secret with the key `password`. Default: a random one, named as the other objects.
passwordSecret: ""
# The admin password admits members, and allows backups and changes of users. It is random, in
# NAME-admin-password. With false, the chart gives these rights to the client password instead.
adminPassword: null
# An existing secret with the key `password`, in place of that one. `helm template` needs it: with
# passwordSecret alone, it generates no admin password.
adminPasswordSecret: ""
# An existing secret with tls.crt, tls.key and ca.crt, for TLS between members and for clients.
# Setting or clearing it later needs an outage: see "Enable or disable TLS".
tlsSecret: ""
# Only members reach the members' port.
networkPolicy: true

# Further flags of `raftlab serve`, such as `election-timeout: 1s`.
# max-request, max-reply, snapshot-after and script-memory (MiB or GiB) count against `memory`.
settings: {}
# Further host names of the members' page, such as that of an ingress.
httpHosts: []
clusterDomain: cluster.local

# `required` gives each member a node of its own. `preferred` also runs on fewer nodes.
spread: required
nodeSelector:
  kubernetes.io/arch: amd64  # or arm64; members on different architectures refuse each other
tolerations: []
priorityClassName: ""  # names an existing PriorityClass
serviceAccount:  # The pods mount no token of it.
  create: false
  name: ""  # default: as the other objects with `create`, else the namespace's default account
  annotations: {}
podLabels: {}  # also for the backups' pods
podAnnotations: {}
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

backup:
  claim: ""  # an existing PersistentVolumeClaim for the files
  schedule: ""  # for the CronJob, such as "0 3 * * *"
  keep: 7  # files
  maxAgeHours: 26  # an alert fires if the last backup is older
# The name of the backup with which a new release begins. It needs `members: 1`.
restore: ""

# A PodMonitor and alerts, for the Prometheus Operator.
prometheus:
  enabled: false
  labels: {}  # those by which your Prometheus selects them
