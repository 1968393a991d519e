{{- /* The jobs that keep the members in step with the pods. They ask the nodes, because Argo CD does not support Helm's "lookup". */}}
{{- define "synod.founds" }}{{ if and .Release.IsInstall (ne (toString .Values.init) "false") (not (.Values.restore).cluster) }}true{{ end }}{{ end }}

{{- define "synod.reconcile" -}}
activeDeadlineSeconds: {{ mul 2 .Values.startupSeconds }}
template:
  {{- include "synod.membersPod" (list . (ternary "init" "reconcile" (eq (include "synod.founds" .) "true"))) | nindent 2 }}
{{- end }}

{{- $hasPods := ne (include "synod.replicas" .) "0" }}
{{- $events := list }}
{{- if $hasPods }}{{ $events = list "upgrade" "rollback" }}{{ else if (.Values.restore).from }}{{ $events = list "upgrade" }}{{ end }}
{{- range $event := $events }}
---
# Refuses an update without a spare voter, or a restore under the running cluster's name. Removes members before their pods go.
# Before a rollback, it adds the pods that a failed release has removed.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ trunc 50 $.Release.Name }}-pre-{{ $event }}
  labels: {{ include "synod.labels" $ }}
  annotations:
    helm.sh/hook: pre-{{ $event }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  # Three attempts take over 30 s, which outlasts cached DNS answers.
  backoffLimit: 2
  # Ends before Helm's default timeout, so that it removes no member after Helm has given up.
  activeDeadlineSeconds: 280
  ttlSecondsAfterFinished: 86400
  template:
    {{- $arguments := list $ "prepare" }}
    {{- /* The override names one revision, because "--reuse-values" carries it into later updates. */}}
    {{- if or (eq (int $.Values.forceUpdate) $.Release.Revision) (eq $event "rollback") }}{{ $arguments = append $arguments "--force" }}{{ end }}
    {{- /* A rollback to the installation repeats the job that founds the cluster. */}}
    {{- if and (eq $event "rollback") (include "synod.founds" $) }}{{ $arguments = append $arguments "--existing" }}{{ end }}
    {{- include "synod.membersPod" $arguments | nindent 4 }}
{{- end }}
{{- if $hasPods }}
---
# Founds the cluster on installation, and adds removed nodes that return on their old volumes.
# A hook could not: "helm --wait" runs it only once those pods are ready.
{{ include "synod.job" (list . "members" (include "synod.reconcile" .)) }}
{{- end }}
