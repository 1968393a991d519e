# The store's image from examples/deploy/Dockerfile, or that of a program that calls runNode. It needs "sh" and "synod" on its PATH.
image: registry.example.com/synod-kv:0.15.0
# Empty selects the image's own command.
command: []
# The ports for clients. Each gets a service named RELEASE-NAME, which listens on servicePort or else on the same port.
ports:
  - { name: redis, port: 7001, servicePort: 6379 }

# The cluster's name. It is stored with the data, so it cannot change after the first start.
cluster: shop
# The number of nodes that form the cluster. Its first start needs them all, so set this too if you install fewer than three replicas.
# Leave it unchanged when you scale.
initialReplicas: 3
# The number of members. 0 stops all pods, and keeps the members.
replicas: 3
# "helm install" founds the cluster, unless a pod has data. An upgrade never does. Argo CD renders every release as an installation, so set
# false there after the first one.
init: true
# Starts the update with this revision number even if the cluster cannot spare a voter. Set it only for an update that repairs the cluster,
# to one more than the last revision in "helm history". Later updates are checked again.
forceUpdate: 0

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
# How long a pod keeps serving after its deletion, so that load balancers can remove it. This is part of stopSeconds.
preStopSeconds: 3

# With a machine for each node, use DoNotSchedule: two nodes on one machine fail together.
whenUnsatisfiable: ScheduleAnyway
# The same for zones. DoNotSchedule needs the label topology.kubernetes.io/zone on the machines.
whenZonesUnsatisfiable: ScheduleAnyway

# The secret with the keys cluster-secret, which closes the peer and operator ports, and for the store redis-password. A node that lacks
# them exits, and names what is missing. The key operator-token is optional. Each key has a form with "-alternate", for a rotation.
# A secret that is named here must exist. Empty selects the one with the release's name.
secretName: ""
# SYNOD_INSECURE: true admits callers without credentials on all ports, and a list such as "peer,operator" on those. Set it only while an
# open cluster is upgraded, or adopts a secret. See docs/reference/helm-chart.md.
insecure: false

# The transport between the nodes, and to their Synod clients.
transport:
  # tcp, nats or zmq. ZeroMQ uses the ports 17101 and 27101, which cluster-secret closes.
  name: tcp
  # To change the transport of a running cluster, set this to the previous name. Clear it in any upgrade after the clients have moved.
  from: ""
  # The NATS servers, separated by commas. They need TLS and a login, which is the secret's key nats-token, or nats-user and nats-password.
  natsUrl: ""

# Programs that connect to the nodes as Synod clients, such as a web tier. A client is as trusted as a member.
clients:
  # The sources to admit, as in a NetworkPolicy: [{ podSelector: { matchLabels: { app: web } } }]. Empty admits none.
  from: []

# Certificates for the peer port, in place of cluster-secret.
tls:
  # A volume with tls.key, tls.crt and ca.crt, such as { secret: { secretName: NAME } } or a volume of cert-manager's CSI driver.
  volume: {}
  # Accepts a certificate for *.RELEASE that all pods share. It does not distinguish the nodes.
  wildcard: false

# Further entries for each node's container. A variable replaces the chart's variable of the same name, and a mount at /tmp
# replaces its emptyDir.
env: []
envFrom: []
volumes: []
volumeMounts: []

# Passed on to the nodes' pods.
podLabels: {}
podAnnotations: {}
serviceAccountName: ""
# Passed on to the jobs' pods too. Of the affinity, jobs get only the nodeAffinity.
nodeSelector: {}
tolerations: []
affinity: {}
imagePullSecrets: []
priorityClassName: ""
# For the jobs' pods, and for the clients' services.
jobLabels: {}
jobAnnotations: {}
serviceAnnotations: {}

# Creates a PodMonitor for the Prometheus Operator.
podMonitor: false

# A scheduled backup to a separate volume.
backup:
  enabled: false
  schedule: 30 2 * * *
  keep: 7
  size: 20Gi
  # Empty selects the default class, not storage.className. It cannot change once the claim exists.
  className: ""
  # The requests and limits of the backup's pods. Empty requests 50m of CPU and 256Mi, with the memory limit of a node.
  resources: {}

# A restore creates a new cluster beside the previous data. See examples/deploy/README.md.
restore:
  # The name of the new cluster, which replaces "cluster" and selects the data directory. Keep it for as long as that cluster runs.
  cluster: ""
  # A file on the backup volume, or "latest". While it is set, all pods are stopped.
  from: ""
  # The claim of the backup volume. Empty selects that of the scheduled backups.
  claim: ""
  # The initial pod whose volume receives the data. Where volumes are bound to zones, choose one in the zone of the backup volume.
  # Keep it until the new cluster has started.
  ordinal: 0
