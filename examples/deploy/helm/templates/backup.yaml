{{- if .Values.backup.enabled }}
{{- $name := .Release.Name }}
{{- $addresses := list }}
{{- range until (int .Values.replicas) }}
{{- $addresses = append $addresses (printf "%s-%d.%s:7300" $name . $name) }}
{{- end }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}-backups
  # The backups outlive the release.
  annotations: { helm.sh/resource-policy: keep }
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: { storage: {{ .Values.backup.size }} }
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}-backup
spec:
  schedule: {{ .Values.backup.schedule | quote }}
  concurrencyPolicy: Forbid
  failedJobsHistoryLimit: 3
  jobTemplate:
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: 3600
      template:
        metadata:
          # Must differ from the nodes' label, or their services would route clients to this pod.
          labels: { app.kubernetes.io/name: {{ $name }}-backup }
        spec:
          restartPolicy: Never
          {{- include "synod.podSecurity" . | nindent 10 }}
          containers:
            - name: backup
              image: {{ .Values.image | quote }}
              command: [synod, backup, /backups, --keep, {{ .Values.backup.keep | quote }}]
              env:
                - name: SYNOD_AT
                  value: {{ join "," $addresses | quote }}
                - name: SYNOD_TOKEN
                  valueFrom:
                    secretKeyRef: { name: {{ include "synod.secretName" . }}, key: operator-token }
              {{- include "synod.containerSecurity" . | nindent 14 }}
              volumeMounts:
                - { name: backups, mountPath: /backups }
          volumes:
            - name: backups
              persistentVolumeClaim: { claimName: {{ $name }}-backups }
{{- end }}
