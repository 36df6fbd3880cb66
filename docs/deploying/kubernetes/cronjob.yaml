# Records one epoch every ten minutes, each with a new process. Uses the volume and the secret of
# collector.yaml and replaces its Deployment.
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: hindsight
  labels: { app.kubernetes.io/name: hindsight }
spec:
  schedule: "*/10 * * * *"
  # Do not start another epoch while one is running.
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 60
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 3
  jobTemplate:
    spec:
      backoffLimit: 0
      activeDeadlineSeconds: 300
      template:
        metadata:
          labels: { app.kubernetes.io/name: hindsight }
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          terminationGracePeriodSeconds: 30
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            runAsGroup: 65532
            fsGroup: 65532
            # With the default, every start makes all folders of the volume writable for the group,
            # and the collector refuses a folder that others can write.
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile: { type: RuntimeDefault }
          containers:
            - name: collector
              image: registry.example.org/hindsight:0.3.0
              args:
                - collect
                - --server=nats://nats.nats.svc:4222
                - --creds=/run/secrets/hindsight/system.creds
                - --system=prod
                - --keep=7d
                - --keep-size=10GB
                - --out=/var/lib/hindsight/epochs
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: { drop: [ALL] }
              resources:
                requests: { cpu: 50m, memory: 64Mi }
                limits: { memory: 512Mi }
              volumeMounts:
                - { name: epochs, mountPath: /var/lib/hindsight }
                - { name: creds, mountPath: /run/secrets/hindsight, readOnly: true }
          volumes:
            - name: epochs
              persistentVolumeClaim: { claimName: hindsight }
            - name: creds
              # 288 is 0440: readable by the group, which is fsGroup.
              secret: { secretName: hindsight-creds, defaultMode: 288 }
