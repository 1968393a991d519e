{{- $pods := list }}
{{- range until (int (max .Values.replicas .Values.initialReplicas)) }}
{{- $pods = append $pods (include "synod.peer" (list $ .)) }}
{{- end }}
# The pods that must all be empty before a cluster is founded. In the pods' template, this list would restart them at each scaling.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-founding
  labels: {{ include "synod.labels" . }}
data:
  SYNOD_FOUND_WITH: {{ eq (.Values.foundWith | default "replicas") "none" | ternary "none" (join "," $pods) | quote }}
