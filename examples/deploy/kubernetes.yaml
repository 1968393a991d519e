# Three nodes of the store with Kubernetes: kubectl apply --filename examples/deploy/kubernetes.yaml
# Redis clients in the cluster connect to synod-redis:6379.

# Gives each node a DNS name, even before it is ready: a node becomes ready only once it has reached its peers.
apiVersion: v1
kind: Service
metadata:
  name: synod
  labels: { app.kubernetes.io/name: synod }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: synod }
  ports:
    - { name: peers, port: 7101, targetPort: peers }
    - { name: operator, port: 7300, targetPort: operator }
---
apiVersion: v1
kind: Service
metadata:
  name: synod-redis
  labels: { app.kubernetes.io/name: synod }
spec:
  selector: { app.kubernetes.io/name: synod }
  ports:
    - { name: redis, port: 6379, targetPort: redis }
---
# Maintenance takes one node at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: synod
  labels: { app.kubernetes.io/name: synod }
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: synod }
---
# Without TLS, peer traffic is neither encrypted nor authenticated, so only the nodes may reach that port.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: synod
  labels: { app.kubernetes.io/name: synod }
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: synod }
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: { app.kubernetes.io/name: synod }
    - ports:
        - { port: redis }
        - { port: operator }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: synod
  labels: { app.kubernetes.io/name: synod }
spec:
  serviceName: synod
  replicas: 3
  # Pods start in parallel: the first node cannot become ready without the others.
  podManagementPolicy: Parallel
  # How long a node must be ready before a rolling update continues with the next.
  minReadySeconds: 5
  selector:
    matchLabels: { app.kubernetes.io/name: synod }
  template:
    metadata:
      labels: { app.kubernetes.io/name: synod }
    spec:
      # Otherwise Kubernetes would set SYNOD_PORT and other variables named after its services.
      enableServiceLinks: false
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        # With enough machines, use DoNotSchedule: two nodes on one machine fail together.
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: synod }
      containers:
        - name: kv
          image: registry.example.com/synod-kv:0.1.0
          env:
            - name: SYNOD_CLUSTER
              value: shop
            # The initial nodes of the store. Leave this unchanged when nodes are added.
            - name: SYNOD_PEERS
              value: synod-0=synod-0.synod:7101,synod-1=synod-1.synod:7101,synod-2=synod-2.synod:7101
            - name: SYNOD_NODE
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
            - name: SYNOD_ADDRESS
              value: $(SYNOD_NODE).synod:7101
            # kubectl create secret generic synod --from-literal=redis-password=… --from-literal=operator-token=…
            - name: SYNOD_REDIS_PASSWORD
              valueFrom:
                secretKeyRef: { name: synod, key: redis-password, optional: true }
            - name: SYNOD_TOKEN
              valueFrom:
                secretKeyRef: { name: synod, key: operator-token, optional: true }
          ports:
            - { name: redis, containerPort: 7001 }
            - { name: peers, containerPort: 7101 }
            - { name: operator, containerPort: 7300 }
          livenessProbe:
            httpGet: { path: /livez, port: operator }
            initialDelaySeconds: 10
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: operator }
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 2
          lifecycle:
            preStop:
              # Transfers leadership before this node stops, and lets clients move elsewhere before its port closes.
              exec:
                command: [sh, -c, synod transfer; sleep 3]
          resources:
            requests: { cpu: 250m, memory: 512Mi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
  volumeClaimTemplates:
    - metadata:
        name: data
        labels: { app.kubernetes.io/name: synod }
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
