# What the chart makes of values.yaml, for a release named `store`.
absent: [Secret]
settings:
  data: /data/member
  max-version: "4"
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
  StatefulSet:
    - metadata: {name: frozen}
    - .frozen-members.default.svc.cluster.local:8001
    - admin-password-file
    - secret: {name: own-admin}
    - {priorityClassName: high, serviceAccountName: own-account}
    - labels: {team: storage}
  CronJob: [own-admin, {serviceAccountName: own-account}, {labels: {team: storage}}]
  ServiceAccount:
    - metadata: {name: own-account, annotations: {role: storage}}
