apiVersion: v2
name: synod
description: A Synod cluster, of the Redis-compatible store or of your own program
type: application
version: 0.15.0
