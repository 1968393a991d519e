{{/* The label of the nodes' pods. It has the release's name, so that two stores can share a namespace. */}}
{{- define "synod.labels" -}}
{ app.kubernetes.io/name: {{ .Release.Name | quote }} }
{{- end }}

{{- define "synod.secretName" -}}
{{ .Values.secretName | default .Release.Name | quote }}
{{- end }}

{{- define "synod.podSecurity" -}}
# Otherwise Kubernetes would set SYNOD_PORT and other variables named after its services.
enableServiceLinks: false
automountServiceAccountToken: false
securityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
{{- end }}

{{- define "synod.containerSecurity" -}}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
{{- end }}
