# A nightly backup that keeps the newest seven: kubectl apply --filename examples/deploy/kubernetes-backup.yaml
# Reading the data requires the nodes' token, so this needs the secret "synod" with its operator-token.

apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: synod-backups
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: { storage: 20Gi }
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: synod-backup
spec:
  schedule: 30 2 * * *
  concurrencyPolicy: Forbid
  failedJobsHistoryLimit: 3
  jobTemplate:
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: 3600
      template:
        metadata:
          # Must differ from the nodes' label, or their services would route clients to this pod.
          labels: { app.kubernetes.io/name: synod-backup }
        spec:
          restartPolicy: Never
          enableServiceLinks: false
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 1000
            runAsGroup: 1000
            fsGroup: 1000
            seccompProfile: { type: RuntimeDefault }
          containers:
            - name: backup
              image: registry.example.com/synod-kv:0.1.0
              command: [synod, backup, /backups, --keep, "7"]
              env:
                - name: SYNOD_AT
                  value: synod-0.synod:7300,synod-1.synod:7300,synod-2.synod:7300
                - name: SYNOD_TOKEN
                  valueFrom:
                    secretKeyRef: { name: synod, key: operator-token }
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: { drop: [ALL] }
              volumeMounts:
                - { name: backups, mountPath: /backups }
          volumes:
            - name: backups
              persistentVolumeClaim: { claimName: synod-backups }
