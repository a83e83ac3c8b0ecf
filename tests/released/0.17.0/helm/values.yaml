# Chart 0.16.0 lacks priorities.
priorities: [2, 1]

fullnameOverride: frozen
image: {repository: registry.example/raftlab}
maxVersion: 6
passwordSecret: own-password
