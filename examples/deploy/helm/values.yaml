# The image that examples/deploy/Dockerfile builds, in your registry.
image: registry.example.com/synod-kv:0.7.0

# The cluster's name. It is stored with the data, so it cannot change after the first start.
cluster: shop
# The number of nodes that form the cluster at its first start. Leave it unchanged when you scale.
initialReplicas: 3
# The number of pods. Pods beyond the initial ones join, and vote after "synod members add".
replicas: 3

# The memory budget of each node. The container gets 2.5 times as much, plus 400 MiB, for garbage and for snapshots.
maxmemoryMiB: 384
cpu: 250m

storage:
  size: 10Gi
  # Empty selects the default class. Local disks are fastest, because every command waits for a sync.
  className: ""

# How long a node may take to load its data before it is restarted.
startupSeconds: 1800
# A stopping node saves its state: allow 40 s plus the state's size divided by the disk's rate. An earlier kill loses nothing.
stopSeconds: 120

# With a machine for each node, use DoNotSchedule: two nodes on one machine fail together.
whenUnsatisfiable: ScheduleAnyway

# The secret with the keys redis-password and operator-token. Empty selects the release's name.
secretName: ""

# Further entries for each node's container, such as SYNOD_TLS_CERT and the volume that holds the certificate.
env: []
volumes: []
volumeMounts: []

# Creates a PodMonitor for the Prometheus Operator.
podMonitor: false

# A scheduled backup to a separate volume. It needs the operator-token.
backup:
  enabled: false
  schedule: 30 2 * * *
  keep: 7
  size: 20Gi
