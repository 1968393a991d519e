{{- $name := .Release.Name }}
{{- $restore := .Values.restore | default dict }}
{{- $preStopSeconds := kindIs "invalid" .Values.preStopSeconds | ternary 3 (int .Values.preStopSeconds) }}
{{- if ge $preStopSeconds (int .Values.stopSeconds) }}
{{- fail "preStopSeconds leaves a node no time to stop, because it is part of stopSeconds. Raise stopSeconds" }}
{{- end }}
{{- $affinity := deepCopy (.Values.affinity | default dict) }}
{{- if not $affinity.podAntiAffinity }}
{{- /* The scheduler ignores all optional spread constraints for machines without a zone, so this separates the pods there. */}}
{{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (include "synod.labels" . | fromYaml)) }}
{{- $_ := set $affinity "podAntiAffinity" (dict "preferredDuringSchedulingIgnoredDuringExecution" (list (dict "weight" 100 "podAffinityTerm" $term))) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{ include "synod.labels" . }}
spec:
  serviceName: {{ $name }}
  replicas: {{ include "synod.replicas" . }}
  # Pods start in parallel: the first node cannot become ready without the others.
  podManagementPolicy: Parallel
  # How long a node must be ready before a rolling update continues with the next.
  minReadySeconds: 5
  # With the default of "partition: 0", every pod that is recreated during a stalled update would get the revision that has failed.
  updateStrategy: { type: RollingUpdate }
  selector:
    matchLabels: {{ include "synod.labels" . }}
  template:
    metadata:
      {{- include "synod.podLabels" (list $name .Values.podLabels) | nindent 6 }}
      {{- $evictable := dict "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes" "synod-tmp" }}
      {{- include "synod.annotations" (merge (deepCopy (.Values.podAnnotations | default dict)) $evictable) | nindent 6 }}
    spec:
      {{- include "synod.pod" . | nindent 6 }}
      {{- with .Values.serviceAccountName }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      affinity: {{ toJson $affinity }}
      terminationGracePeriodSeconds: {{ .Values.stopSeconds }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: {{ .Values.whenUnsatisfiable }}
          labelSelector:
            matchLabels: {{ include "synod.labels" . }}
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: {{ .Values.whenZonesUnsatisfiable | default "ScheduleAnyway" }}
          labelSelector:
            matchLabels: {{ include "synod.labels" . }}
      # A first start needs every initial pod, so one that refuses prevents an empty cluster. A pod on a new volume must start, to be replaced.
      # The container exists even without a restore, because Helm 3 never removes one that a failed release has added.
      initContainers:
        - name: check-restore
          {{- include "synod.container" . | nindent 10 }}
          command:
            - sh
            - -ec
            - |
              {{ include "synod.checkNamespace" . }}
              cd "$VOLUME"
              if [ -z "$CLUSTER" ] || [ -e "started-$CLUSTER" ]; then exit 0; fi
              if [ "$POD" = "$RESTORED_POD" ] && [ ! -e "restored/$CLUSTER/$POD.restored" ] && { [ -e "$POD" ] || [ -e restored ]; }; then
                echo "No restore of $CLUSTER has succeeded on $POD, so the cluster would start empty. The previous data is intact."
                echo "Set replicas=0. Then restore under a new name, or correct restore.cluster or restore.ordinal."
                exit 1
              fi
              : > "started-$CLUSTER"
          env:
            - { name: VOLUME, value: /data }
            - { name: CLUSTER, value: {{ $restore.cluster | default "" | quote }} }
            - { name: RESTORED_POD, value: "{{ $name }}-{{ int $restore.ordinal }}" }
            - { name: NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
          {{- include "synod.resources" . | nindent 10 }}
          volumeMounts:
            - { name: data, mountPath: /data }
      containers:
        - name: kv
          {{- include "synod.env" (list . (dict "name" "SYNOD_NODE" "valueFrom" (dict "fieldRef" (dict "fieldPath" "metadata.name")))) | nindent 10 }}
          {{- with .Values.envFrom }}
          envFrom: {{ toJson . }}
          {{- end }}
          {{- include "synod.program" . | nindent 10 }}
          ports:
            {{- range include "synod.ports" . | fromJsonArray }}
            - { name: {{ quote .name }}, containerPort: {{ .port }} }
            {{- end }}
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
                command: [sh, -c, synod transfer; sleep {{ $preStopSeconds }}]
      {{- with include "synod.volumes" . | trim }}
      volumes:
        {{- . | nindent 8 }}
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
