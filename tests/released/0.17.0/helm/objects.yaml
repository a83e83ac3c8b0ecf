# What the chart makes of values.yaml, for a release named `store`.
absent: [Secret]
settings:
  data: /data/member
  max-version: "6"
  priority: "frozen-0.frozen-members.default.svc.cluster.local:8001=2,\
    frozen-1.frozen-members.default.svc.cluster.local:8001=1"
# Kubernetes refuses an upgrade that changes one of these fields of the StatefulSet.
immutable:
  serviceName: frozen-members
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: raftlab
      app.kubernetes.io/instance: frozen
      app.kubernetes.io/component: member
parts: {}
