{{/* The parts of a pod that runs the image's program: a node, or a restore. */}}

{{/* Takes the context and the container's own variables. Helm refuses duplicate names, so the user's variables replace the chart's. */}}
{{- define "synod.env" -}}
{{- $ := first . }}
{{- $name := $.Release.Name }}
{{- $domain := include "synod.domain" $ }}
{{- $initial := int $.Values.initialReplicas }}
{{- /* Only the first node of the list can be restored. The order has no other effect. */}}
{{- $first := ($.Values.restore).from | empty | ternary 0 (int ($.Values.restore).ordinal) }}
{{- $peers := list }}
{{- range until $initial }}
{{- $peers = append $peers (include "synod.peer" (list $ (mod (add $first .) $initial))) }}
{{- end }}
{{- /* An initial pod without data asks these later pods whether the cluster exists. Synod 0.8 accepts no ids here. */}}
{{- $seeds := printf "%s-%d.%s:7101,%s-%d.%s:7101" $name $initial $domain $name (add1 $initial) $domain }}
{{- $data := "/data" }}
{{- with ($.Values.restore).cluster }}{{ $data = printf "/data/restored/%s" . }}{{ end }}
{{- $values := dict
  "SYNOD_CLUSTER" (include "synod.cluster" $)
  "SYNOD_PEERS" (join "," $peers)
  "SYNOD_SEEDS" $seeds
  "SYNOD_ADDRESS" (printf "$(SYNOD_NODE).%s:7101" $domain)
  "SYNOD_DATA" $data
  "SYNOD_OPERATOR" "0.0.0.0:7300"
  "SYNOD_MAXMEMORY" (printf "%dmb" (int $.Values.maxmemoryMiB))
  "SYNOD_AUTO_JOIN" "true" }}
{{- if ($.Values.tls).volume }}
{{- $values = merge $values (dict "SYNOD_TLS_KEY" "/etc/synod/tls/tls.key" "SYNOD_TLS_CERT" "/etc/synod/tls/tls.crt" "SYNOD_TLS_CA" "/etc/synod/tls/ca.crt") }}
{{- end }}
{{- if ($.Values.tls).wildcard }}{{ $values = set $values "SYNOD_TLS_WILDCARD" "true" }}{{ end }}
{{- with $.Values.insecure }}{{ $values = set $values "SYNOD_INSECURE" . }}{{ end }}
{{- $secrets := dict
  "SYNOD_SECRET" "cluster-secret"
  "SYNOD_SECRET_ALTERNATE" "cluster-secret-alternate"
  "SYNOD_TOKEN" "operator-token"
  "SYNOD_TOKEN_ALTERNATE" "operator-token-alternate"
  "SYNOD_REDIS_PASSWORD" "redis-password"
  "SYNOD_REDIS_PASSWORD_ALTERNATE" "redis-password-alternate" }}
{{- $transports := include "synod.transports" $ | splitList "," }}
{{- /* A program with its own transport refuses these variables, so the default sets none. */}}
{{- if ne (join "," $transports) "tcp" }}{{ $values = set $values "SYNOD_TRANSPORT" (first $transports) }}{{ end }}
{{- with ($.Values.transport).from }}
{{- if eq . (first $transports) }}{{ fail "transport.from equals transport.name. Set it to the previous transport, or clear it" }}{{ end }}
{{- $values = set $values "SYNOD_TRANSPORT_FROM" . }}
{{- end }}
{{- if and ($.Values.tls).volume (not (has "tcp" $transports)) }}{{ fail "tls.volume is set, but only the transport tcp uses these certificates. Clear it" }}{{ end }}
{{- if has "nats" $transports }}
{{- if contains "@" ($.Values.transport.natsUrl | default "") }}{{ fail "transport.natsUrl has a login. Move it to the secret's nats-token, or nats-user and nats-password" }}{{ end }}
{{- $values = set $values "SYNOD_NATS_URL" (required "NATS needs its servers in transport.natsUrl" $.Values.transport.natsUrl) }}
{{- $secrets = merge $secrets (dict "SYNOD_NATS_TOKEN" "nats-token" "SYNOD_NATS_USER" "nats-user" "SYNOD_NATS_PASSWORD" "nats-password") }}
{{- end }}
{{- range $.Values.env }}
{{- if and ($.Values.restore).cluster (has .name (list "SYNOD_CLUSTER" "SYNOD_DATA")) }}
{{- fail (printf "env sets %s, which restore.cluster must control. Remove it from env" .name) }}
{{- end }}
{{- $values = unset $values .name }}
{{- $secrets = unset $secrets .name }}
{{- end -}}
env:
  {{- range rest . }}
  - {{ toJson . }}
  {{- end }}
  {{- range $variable, $value := $values }}
  - { name: {{ $variable }}, value: {{ quote $value }} }
  {{- end }}
  {{- range $variable, $key := $secrets }}
  - name: {{ $variable }}
    valueFrom:
      secretKeyRef: { name: {{ include "synod.secretName" $ }}, key: {{ $key }}, optional: true }
  {{- end }}
  {{- range $.Values.env }}
  - {{ toJson . }}
  {{- end }}
{{- end }}

{{/* Not empty if the values mount a volume at /tmp. Otherwise the chart does: SQLite, for example, needs temporary files. */}}
{{- define "synod.hasOwnTmp" -}}
{{ range .Values.volumeMounts }}{{ if eq (clean .mountPath) "/tmp" }}true{{ end }}{{ end }}
{{- end }}

{{- define "synod.memory" -}}
{{ add 400 (div (mul 5 .Values.maxmemoryMiB) 2) }}Mi
{{- end }}

{{/* The request equals the limit, so that a node within its budget is not evicted for lack of memory. */}}
{{- define "synod.resources" -}}
{{- $memory := include "synod.memory" . -}}
resources:
  requests: { cpu: {{ .Values.cpu | quote }}, memory: {{ $memory }} }
  limits: { memory: {{ $memory }} }
{{- end }}

{{/* The container, except for its variables. It ends with its list of mounts. */}}
{{- define "synod.program" -}}
{{ include "synod.container" . }}
{{- with .Values.command }}
command: {{ toJson . }}
{{- end }}
{{ include "synod.resources" . }}
volumeMounts:
  - { name: data, mountPath: /data }
  {{- if not (include "synod.hasOwnTmp" .) }}
  - { name: synod-tmp, mountPath: /tmp }
  {{- end }}
  {{- if .Values.secretName }}
  - {{ include "synod.secretMount" . }}
  {{- end }}
  {{- if (.Values.tls).volume }}
  - { name: synod-tls, mountPath: /etc/synod/tls, readOnly: true }
  {{- end }}
  {{- range .Values.volumeMounts }}
  - {{ toJson . }}
  {{- end }}
{{- end }}

{{/* The items of the pod's list of volumes, except for the data. */}}
{{- define "synod.volumes" -}}
{{- if not (include "synod.hasOwnTmp" .) }}
- { name: synod-tmp, emptyDir: {} }
{{- end }}
{{- if .Values.secretName }}
- {{ include "synod.secretVolume" . }}
{{- end }}
{{- with (.Values.tls).volume }}
- {{ toJson (merge (dict "name" "synod-tls") .) }}
{{- end }}
{{- range .Values.volumes }}
- {{ toJson . }}
{{- end }}
{{- end }}
