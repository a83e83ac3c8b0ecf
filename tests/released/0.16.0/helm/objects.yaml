# What the chart makes of values.yaml, for a release named `store`.
absent: [Secret]
settings:
  data: /data/member
  max-version: "5"
# Kubernetes refuses an upgrade that changes one of these fields of the StatefulSet.
immutable:
  serviceName: frozen-members
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: raftlab
      app.kubernetes.io/instance: frozen
      app.kubernetes.io/component: member
# Each object has these parts, at any depth. A text is a part of a string.
parts:
  PrometheusRule: ["170 * 3600"]
