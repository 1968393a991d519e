{{- if .Values.podMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "synod.labels" . }}
spec:
  selector:
    matchLabels: {{ include "synod.labels" . }}
  podMetricsEndpoints: [{ port: operator }]
{{- end }}
