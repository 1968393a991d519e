{{- define "synod.bindBackups" -}}
activeDeadlineSeconds: 3600
template:
  {{- include "synod.jobMetadata" . | nindent 2 }}
  spec:
    restartPolicy: Never
    {{- include "synod.pod" . | nindent 4 }}
    affinity:
      {{- with (.Values.affinity).nodeAffinity }}
      nodeAffinity: {{ toJson . }}
      {{- end }}
      # A restore mounts this volume together with that of the first pod.
      podAffinity:
        preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { statefulset.kubernetes.io/pod-name: {{ .Release.Name }}-0 }
    containers:
      - name: list
        {{- include "synod.container" . | nindent 8 }}
        command: [ls, -l, /backups]
        {{- include "synod.jobResources" .Values.backup.resources | nindent 8 }}
        volumeMounts:
          - { name: backups, mountPath: /backups }
    volumes:
      - name: backups
        persistentVolumeClaim: { claimName: {{ .Release.Name }}-backups }
{{- end }}

{{- if .Values.backup.enabled }}
{{- $name := .Release.Name }}
{{- $addresses := list }}
{{- range until (int .Values.replicas) }}
{{- $addresses = append $addresses (printf "%s-%d.%s:7300" $name . (include "synod.domain" $)) }}
{{- end }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}-backups
  # The backups outlive the release. Argo CD would otherwise prune them once backups are disabled.
  annotations: { helm.sh/resource-policy: keep, argocd.argoproj.io/sync-options: "Prune=false,Delete=false" }
spec:
  accessModes: [ReadWriteOnce]
  {{- with .Values.backup.className }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests: { storage: {{ .Values.backup.size }} }
{{- if not (.Values.restore).from }}
---
# Most storage classes bind a claim only when a pod uses it, and "helm --wait" waits for that. The job's log lists the backups.
{{ include "synod.job" (list . "backups" (include "synod.bindBackups" .)) }}
{{- end }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}-backup
spec:
  schedule: {{ .Values.backup.schedule | quote }}
  concurrencyPolicy: Forbid
  failedJobsHistoryLimit: 3
  jobTemplate:
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: 3600
      template:
        metadata:
          # Must differ from the nodes' label, or their services would route clients to this pod.
          {{- include "synod.podLabels" (list (print $name "-backup") .Values.jobLabels) | nindent 10 }}
          {{- with .Values.jobAnnotations }}
          {{- include "synod.annotations" . | nindent 10 }}
          {{- end }}
        spec:
          {{- include "synod.jobPod" . | nindent 10 }}
          containers:
            - name: backup
              {{- include "synod.container" . | nindent 14 }}
              command: [synod, backup, /backups, --keep, {{ .Values.backup.keep | quote }}]
              {{- /* A state may be a single chunk, which the backup then holds in memory. */}}
              {{- $resources := dict "requests" (dict "cpu" "50m" "memory" "256Mi") "limits" (dict "memory" (include "synod.memory" .)) }}
              {{- include "synod.jobResources" (.Values.backup.resources | default $resources) | nindent 14 }}
              env:
                - name: SYNOD_AT
                  value: {{ join "," $addresses | quote }}
                {{- include "synod.jobCredentials" . | trim | nindent 16 }}
              volumeMounts:
                - { name: backups, mountPath: /backups }
          volumes:
            - name: backups
              persistentVolumeClaim: { claimName: {{ $name }}-backups }
{{- end }}
