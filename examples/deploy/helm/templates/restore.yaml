{{- $restore := .Values.restore | default dict }}
{{- if $restore.from }}
{{- if or (not $restore.cluster) (eq $restore.cluster .Values.cluster) }}
{{- fail "A restore creates a new cluster. Set restore.cluster to a name that has not been used, such as shop-2" }}
{{- end }}
{{- if ge (int $restore.ordinal) (int .Values.initialReplicas) }}
{{- fail "Only an initial pod can be restored. Set restore.ordinal below initialReplicas" }}
{{- end }}
{{- if and .Values.replicas (lt (int .Values.replicas) (int .Values.initialReplicas)) }}
{{- fail "The first start of the restored cluster needs all initial pods. Lower initialReplicas to replicas" }}
{{- end }}
{{- $name := .Release.Name }}
{{- $pod := printf "%s-%d" $name (int $restore.ordinal) }}
{{- $path := eq $restore.from "latest" | ternary "/backups" (printf "/backups/%s" $restore.from) }}
# A hook, so that a failed restore fails the release, and "--reuse-values" does not go on to start an empty cluster.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-restore
  labels: {{ include "synod.labels" . }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-succeeded,hook-failed
spec:
  backoffLimit: 0
  # A finished pod would keep its claims from being deleted.
  ttlSecondsAfterFinished: 3600
  template:
    {{- include "synod.jobMetadata" . | nindent 4 }}
    spec:
      {{- include "synod.jobPod" . | nindent 6 }}
      {{- with .Values.serviceAccountName }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      containers:
        - name: restore
          {{- include "synod.env" (list . (dict "name" "SYNOD_NODE" "value" $pod) (dict "name" "SYNOD_RESTORE" "value" $path)) | nindent 10 }}
          {{- with .Values.envFrom }}
          envFrom: {{ toJson . }}
          {{- end }}
          {{- include "synod.program" . | nindent 10 }}
            - { name: synod-backups, mountPath: /backups, readOnly: true }
      volumes:
        - { name: data, persistentVolumeClaim: { claimName: data-{{ $pod }} } }
        - { name: synod-backups, persistentVolumeClaim: { claimName: {{ $restore.claim | default (printf "%s-backups" $name) | quote }} } }
        {{- include "synod.volumes" . | trim | nindent 8 }}
{{- end }}
