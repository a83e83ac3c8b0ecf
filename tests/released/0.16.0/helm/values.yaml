# Chart 0.15.0 lacks backup.maxAgeHours.
backup: {claim: files, schedule: "0 3 * * 0", maxAgeHours: 170}

fullnameOverride: frozen
image: {repository: registry.example/raftlab}
maxVersion: 5
passwordSecret: own-password
prometheus: {enabled: true}
