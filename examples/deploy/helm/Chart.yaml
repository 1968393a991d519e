apiVersion: v2
name: synod
description: The Redis-compatible store of Synod, replicated with Paxos
type: application
version: 0.7.0
