# Maintenance takes one node at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "synod.labels" . }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ include "synod.labels" . }}
---
# A peer is fully trusted, so even with credentials, only the nodes and the listed clients may reach that port.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "synod.labels" . }}
spec:
  podSelector:
    matchLabels: {{ include "synod.labels" . }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{ include "synod.labels" . }}
    - ports:
        {{- range include "synod.ports" . | fromJsonArray }}
        - { port: {{ quote .name }} }
        {{- end }}
        - { port: operator }
    {{- with (.Values.clients).from }}
    - from: {{ toJson . }}
      ports:
        - { port: peers }
        {{- if contains "zmq" (include "synod.transports" $) }}
        - { port: 27101 }
        {{- end }}
    {{- end }}
