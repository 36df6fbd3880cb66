# Writes the recordings of one system as tables into a volume that all systems share. For each further system:
#
#   sed s/acme/globex/ export.yaml | kubectl apply -f -
#
# The volumes `recordings` and `lake` are yours. Both can be buckets that a driver mounts, but the driver of `lake`
# has to support renaming files. Only the user of this job can read the tables.
---
apiVersion: batch/v1
kind: Job
metadata:
  name: hindsight-export-acme
  labels: { app.kubernetes.io/name: hindsight }
spec:
  # A day that was written once is refused, so a second try would only repeat the first message.
  backoffLimit: 0
  activeDeadlineSeconds: 3600
  template:
    metadata:
      labels: { app.kubernetes.io/name: hindsight }
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: export
          image: registry.example.org/hindsight:0.3.0
          args:
            - export
            - /recordings/acme
            - --name=acme
            - --partition
            - --out=/lake/tables
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          resources:
            requests: { cpu: "1", memory: 256Mi }
            limits: { memory: 1Gi }
          volumeMounts:
            - { name: recordings, mountPath: /recordings, readOnly: true }
            - { name: lake, mountPath: /lake }
      volumes:
        - name: recordings
          persistentVolumeClaim: { claimName: recordings, readOnly: true }
        - name: lake
          persistentVolumeClaim: { claimName: lake }
