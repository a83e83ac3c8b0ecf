# Each value of the chart, and none at its default.
image: {repository: registry.example/raftlab, tag: frozen, pullSecrets: [pull]}
members: 1
maxVersion: 3
minReadySeconds: 40
memory: 4Gi
cpu: 750m
storage: {size: 16Gi, class: fast}
passwordSecret: own-password
tlsSecret: own-tls
networkPolicy: false
settings:
  election-timeout: 1s
  max-request: 4MiB
  max-reply: 16MiB
  snapshot-after: 32MiB
  script-memory: 128MiB
  script-instructions: 100000000
  no-scripts: true
httpHosts: [page.example]
clusterDomain: cluster.example
spread: preferred
nodeSelector: {kubernetes.io/arch: arm64, pool: stores}
tolerations: [{key: dedicated, operator: Exists, effect: NoSchedule}]
podAnnotations: {team: storage}
podSecurityContext:
  runAsNonRoot: false
  runAsUser: 20001
  runAsGroup: 20002
  fsGroup: 20003
  fsGroupChangePolicy: Always
  seccompProfile: {type: Localhost, localhostProfile: store.json}
backup: {claim: files, schedule: "0 3 * * *", keep: 1234}
restore: first.backup
prometheus: {enabled: true, labels: {release: ours}}
