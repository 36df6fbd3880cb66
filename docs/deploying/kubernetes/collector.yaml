# Records one NATS system every minute into a volume.
#
#   kubectl create secret generic hindsight-creds --from-file=system.creds
#   kubectl apply -f collector.yaml
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: hindsight
  labels: { app.kubernetes.io/name: hindsight }
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      # More than --keep-size, to leave room for the epoch being written.
      storage: 12Gi
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: hindsight
  labels: { app.kubernetes.io/name: hindsight }
spec:
  # Two collectors would record everything twice.
  replicas: 1
  strategy: { type: Recreate }
  selector:
    matchLabels: { app.kubernetes.io/name: hindsight }
  template:
    metadata:
      labels: { app.kubernetes.io/name: hindsight }
    spec:
      automountServiceAccountToken: false
      # SIGTERM finishes the file of the current epoch.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        # With the default, every start makes all folders of the volume writable for the group, and
        # the collector refuses a folder that others can write.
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
            - --every=1m
            - --keep=7d
            - --keep-size=10GB
            # A subfolder, because the top folder of the volume belongs to root.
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
