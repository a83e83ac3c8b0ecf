apiVersion: v2
name: raftlab
description: A linearizable store for Redis clients, replicated by Raft
version: 0.17.0
appVersion: 0.17.0
