{{- $name := .Release.Name }}
{{- $peers := list }}
{{- range until (int .Values.initialReplicas) }}
{{- $peers = append $peers (printf "%s-%d=%s-%d.%s:7101" $name . $name . $name) }}
{{- end }}
{{- $memory := printf "%dMi" (add 400 (div (mul 5 .Values.maxmemoryMiB) 2)) }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{ include "synod.labels" . }}
spec:
  serviceName: {{ $name }}
  replicas: {{ .Values.replicas }}
  # Pods start in parallel: the first node cannot become ready without the others.
  podManagementPolicy: Parallel
  # How long a node must be ready before a rolling update continues with the next.
  minReadySeconds: 5
  selector:
    matchLabels: {{ include "synod.labels" . }}
  template:
    metadata:
      labels: {{ include "synod.labels" . }}
    spec:
      {{- include "synod.podSecurity" . | nindent 6 }}
      terminationGracePeriodSeconds: {{ .Values.stopSeconds }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: {{ .Values.whenUnsatisfiable }}
          labelSelector:
            matchLabels: {{ include "synod.labels" . }}
      containers:
        - name: kv
          image: {{ .Values.image | quote }}
          env:
            - name: SYNOD_CLUSTER
              value: {{ .Values.cluster | quote }}
            - name: SYNOD_PEERS
              value: {{ join "," $peers }}
            - name: SYNOD_NODE
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
            - name: SYNOD_ADDRESS
              value: $(SYNOD_NODE).{{ $name }}:7101
            - name: SYNOD_MAXMEMORY
              value: {{ int .Values.maxmemoryMiB }}mb
            - name: SYNOD_REDIS_PASSWORD
              valueFrom:
                secretKeyRef: { name: {{ include "synod.secretName" . }}, key: redis-password, optional: true }
            - name: SYNOD_TOKEN
              valueFrom:
                secretKeyRef: { name: {{ include "synod.secretName" . }}, key: operator-token, optional: true }
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - { name: redis, containerPort: 7001 }
            - { name: peers, containerPort: 7101 }
            - { name: operator, containerPort: 7300 }
          # A node does not respond while it loads a large snapshot, so the liveness probe must wait for this one.
          startupProbe:
            httpGet: { path: /startupz, port: operator }
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: {{ div .Values.startupSeconds 5 }}
          # Restarts a hung node. A command that keeps hanging it is then quarantined.
          livenessProbe:
            httpGet: { path: /livez, port: operator }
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
          # The request equals the limit, so that a node within its budget is not evicted for lack of memory.
          resources:
            requests: { cpu: {{ .Values.cpu | quote }}, memory: {{ $memory }} }
            limits: { memory: {{ $memory }} }
          {{- include "synod.containerSecurity" . | nindent 10 }}
          volumeMounts:
            - { name: data, mountPath: /data }
            {{- with .Values.volumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      {{- with .Values.volumes }}
      volumes:
        {{- toYaml . | nindent 8 }}
      {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
        labels: {{ include "synod.labels" . }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: { storage: {{ .Values.storage.size }} }
