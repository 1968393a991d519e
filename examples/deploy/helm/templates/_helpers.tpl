{{/*
"helm upgrade --reuse-values" ignores the defaults of a newer chart. So every value that the chart of 0.7 lacked may be nil here.
*/}}

{{/* The label of the nodes' pods. It has the release's name, so that two clusters can share a namespace. */}}
{{- define "synod.labels" -}}
{ app.kubernetes.io/name: {{ .Release.Name | quote }} }
{{- end }}

{{/* Takes a pod's name label, and the user's further labels. */}}
{{- define "synod.podLabels" -}}
labels:
  app.kubernetes.io/name: {{ first . | quote }}
  {{- range $key, $value := last . }}
  {{- if eq $key "app.kubernetes.io/name" }}
  {{- fail "The chart selects its pods by app.kubernetes.io/name. Remove that label from podLabels and jobLabels" }}
  {{- end }}
  {{ quote $key }}: {{ quote $value }}
  {{- end }}
{{- end }}

{{/*
The name of the headless service, and the domain of its pods. It resolves in any cluster domain. The name of an absent pod ends up at the
upstream resolver, where a shorter one, such as chat-3.chat, could be a public name.
*/}}
{{- define "synod.domain" -}}
{{ .Release.Name }}.{{ .Release.Namespace }}.svc
{{- end }}

{{/* A shell command that fails if the addresses point into another namespace. It needs the variable NAMESPACE. */}}
{{- define "synod.checkNamespace" -}}
if [ "$NAMESPACE" != {{ quote .Release.Namespace }} ]; then echo "The chart was rendered for another namespace. Pass --namespace $NAMESPACE to Helm."; exit 1; fi
{{- end }}

{{/* Takes the context and an ordinal, and returns that pod as ID=HOST:PORT. */}}
{{- define "synod.peer" -}}
{{- $pod := printf "%s-%d" (first .).Release.Name (last .) -}}
{{ $pod }}={{ $pod }}.{{ include "synod.domain" (first .) }}:7101
{{- end }}

{{- define "synod.secretName" -}}
{{ .Values.secretName | default .Release.Name | quote }}
{{- end }}

{{- define "synod.cluster" -}}
{{ (.Values.restore).cluster | default .Values.cluster }}
{{- end }}

{{/* The transport and, during a swap, the old one, separated by a comma. */}}
{{- define "synod.transports" -}}
{{ (.Values.transport).name | default "tcp" }}{{ with (.Values.transport).from }},{{ . }}{{ end }}
{{- end }}

{{/* The number of pods. */}}
{{- define "synod.replicas" -}}
{{ if (.Values.restore).from }}0{{ else }}{{ int .Values.replicas }}{{ end }}
{{- end }}

{{/* The ports for clients, as JSON. */}}
{{- define "synod.ports" -}}
{{ if kindIs "slice" .Values.ports }}{{ toJson .Values.ports }}{{ else }}[{ "name": "redis", "port": 7001, "servicePort": 6379 }]{{ end }}
{{- end }}

{{/* Annotations must be strings, but "--set" also produces numbers and booleans. */}}
{{- define "synod.annotations" -}}
annotations:
  {{- range $key, $value := . }}
  {{ quote $key }}: {{ quote $value }}
  {{- end }}
{{- end }}

{{/* The settings that all pods share. */}}
{{- define "synod.pod" -}}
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
{{- range $key, $value := pick .Values "nodeSelector" "tolerations" "imagePullSecrets" "priorityClassName" }}
{{- if $value }}
{{ $key }}: {{ toJson $value }}
{{- end }}
{{- end }}
{{- end }}

{{/* The settings that all containers share. */}}
{{- define "synod.container" -}}
image: {{ .Values.image | quote }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
{{- end }}

{{/* Kubernetes starts no pod whose secret volume is missing. The variables cannot ensure that, because each key is optional. */}}
{{- define "synod.secretVolume" -}}
{ name: synod-secret, secret: { secretName: {{ include "synod.secretName" . }} } }
{{- end }}

{{- define "synod.secretMount" -}}
{ name: synod-secret, mountPath: /etc/synod/secret, readOnly: true }
{{- end }}
