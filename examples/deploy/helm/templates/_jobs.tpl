{{/* The label of a job's pod must differ from the nodes' label, or their services would route clients to it. */}}
{{- define "synod.jobMetadata" -}}
metadata:
  {{- include "synod.podLabels" (list (print .Release.Name "-job") .Values.jobLabels) | nindent 2 }}
  {{- with .Values.jobAnnotations }}
  {{- include "synod.annotations" . | nindent 2 }}
  {{- end }}
{{- end }}

{{- define "synod.jobPod" -}}
restartPolicy: Never
{{ include "synod.pod" . }}
{{- with (.Values.affinity).nodeAffinity }}
affinity: { nodeAffinity: {{ toJson . }} }
{{- end }}
{{- end }}

{{/* Takes the user's resources, which may be empty. */}}
{{- define "synod.jobResources" -}}
resources: {{ with . }}{{ toJson . }}{{ else }}{ requests: { cpu: 50m, memory: 256Mi }, limits: { memory: 256Mi } }{{ end }}
{{- end }}

{{/* The items of a job's list of variables that give it access to the nodes' operator ports. The user's variables replace them. */}}
{{- define "synod.jobCredentials" -}}
{{- $variables := dict }}
{{- range $variable, $key := dict "SYNOD_SECRET" "cluster-secret" "SYNOD_TOKEN" "operator-token" }}
{{- $reference := dict "name" ($.Values.secretName | default $.Release.Name) "key" $key "optional" true }}
{{- $_ := set $variables $variable (dict "name" $variable "valueFrom" (dict "secretKeyRef" $reference)) }}
{{- end }}
{{- with .Values.insecure }}{{ $_ := set $variables "SYNOD_INSECURE" (dict "name" "SYNOD_INSECURE" "value" (toString .)) }}{{ end }}
{{- range .Values.env }}
{{- if has .name (list "SYNOD_SECRET" "SYNOD_TOKEN" "SYNOD_INSECURE") }}{{ $_ := set $variables .name . }}{{ end }}
{{- end }}
{{- range $variables }}
- {{ toJson . }}
{{- end }}
{{- end }}

{{/* Takes the context, a name and a job's spec. A job cannot be changed or run twice, so each spec and revision gets its own. */}}
{{- define "synod.job" -}}
{{- $ := first . -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ trunc 47 $.Release.Name }}-{{ index . 1 }}-{{ print $.Release.Revision (last .) | sha256sum | trunc 7 }}
  labels: {{ include "synod.labels" $ }}
spec:
  {{- last . | nindent 2 }}
{{- end }}

{{/* Takes the context, an action of "synod kubernetes" and its options, and returns a pod template that runs it. */}}
{{- define "synod.membersPod" -}}
{{- $ := first . }}
{{- $cluster := dict "name" "SYNOD_CLUSTER" "value" (include "synod.cluster" $) }}
{{- range $.Values.env }}{{ if eq .name "SYNOD_CLUSTER" }}{{ $cluster = . }}{{ end }}{{ end -}}
{{ include "synod.jobMetadata" $ }}
spec:
  {{- include "synod.jobPod" $ | nindent 2 }}
  # A job that the next release deletes must stop changing members at once.
  terminationGracePeriodSeconds: 1
  containers:
    - name: members
      {{- include "synod.container" $ | nindent 6 }}
      command:
        - sh
        - -c
        - |
          {{ include "synod.checkNamespace" $ }}
          # The search list shows whether the cluster's domain differs from cluster.local.
          for domain in $(cat /etc/resolv.conf); do
            case $domain in {{ $.Release.Namespace }}.svc.*) SYNOD_AT="{{ $.Release.Name }}.${domain%.}.:7300"; break; esac
          done
          exec synod kubernetes "$@"
        - sh
      args: {{ concat (list (index . 1) $.Release.Name (include "synod.replicas" $)) (slice . 2) | toJson }}
      env:
        - {{ toJson $cluster }}
        {{- with ($.Values.restore).from }}
        - { name: SYNOD_RESTORE, value: {{ quote . }} }
        {{- end }}
        - { name: NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
        # An absolute name, so that the answer that no pod runs does not depend on an upstream resolver.
        - { name: SYNOD_AT, value: "{{ include "synod.domain" $ }}.cluster.local.:7300" }
        {{- include "synod.jobCredentials" $ | trim | nindent 8 }}
      {{- include "synod.jobResources" dict | nindent 6 }}
  {{- if $.Values.secretName }}
      volumeMounts: [{{ include "synod.secretMount" $ }}]
  volumes: [{{ include "synod.secretVolume" $ }}]
  {{- end }}
{{- end }}
