# Gives each node a DNS name, even before it is ready: a node becomes ready only once it has reached its peers.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "synod.labels" . }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "synod.labels" . }}
  ports:
    - { name: peers, port: 7101, targetPort: peers }
    - { name: operator, port: 7300, targetPort: operator }
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-redis
  labels: {{ include "synod.labels" . }}
spec:
  selector: {{ include "synod.labels" . }}
  ports:
    - { name: redis, port: 6379, targetPort: redis }
