# What the chart makes of values.yaml, for a release named `store`.
absent: [NetworkPolicy, Secret]
settings:
  data: /data/member
  max-version: "3"
  restore: /backups/first.backup
  election-timeout: 1s
  max-request: 4MiB
  max-reply: 16MiB
  snapshot-after: 32MiB
  script-memory: 128MiB
  script-instructions: "100000000"
  no-scripts: "true"
# Kubernetes refuses an upgrade that changes one of these fields of the StatefulSet.
immutable:
  serviceName: store-members
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: raftlab
      app.kubernetes.io/instance: store
      app.kubernetes.io/component: member
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 16Gi}}
        storageClassName: fast
# Each object has these parts, at any depth. A text is a part of a string.
parts:
  StatefulSet:
    - {metadata: {name: store}, spec: {replicas: 1, minReadySeconds: 40}}
    - image: registry.example/raftlab:frozen
    - imagePullSecrets: [{name: pull}]
    - {requests: {cpu: 750m, memory: 4Gi}, limits: {memory: 4Gi}}
    - {name: data, mountPath: /data}
    - secret: {name: own-password}
    - secret: {name: own-tls}
    - claimName: files
    - page.example
    - .store-members.default.svc.cluster.example:8001
    - preferredDuringSchedulingIgnoredDuringExecution: <array>
    - nodeSelector: {kubernetes.io/arch: arm64, pool: stores}
    - tolerations: [{key: dedicated, operator: Exists, effect: NoSchedule}]
    - annotations: {team: storage}
    - runAsNonRoot: false
      runAsUser: 20001
      runAsGroup: 20002
      fsGroup: 20003
      fsGroupChangePolicy: Always
      seccompProfile: {type: Localhost, localhostProfile: store.json}
  CronJob: [{schedule: "0 3 * * *"}, {claimName: files}, "1234"]
  PodMonitor: [{labels: {release: ours}}]
  PrometheusRule: [{labels: {release: ours}}]
