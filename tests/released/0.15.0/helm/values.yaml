# The first group has each value that chart 0.14.0 lacks, and none at its default.
enabled: true
fullnameOverride: frozen
adminPassword: true
adminPasswordSecret: own-admin
priorityClassName: high
serviceAccount: {create: true, name: own-account, annotations: {role: storage}}
podLabels: {team: storage}

image: {repository: registry.example/raftlab}
maxVersion: 4
passwordSecret: own-password
backup: {claim: files, schedule: "0 3 * * *"}
