# Answers questions about many systems on several machines: a scheduler, and executors that read the
# recordings from an object store. ../Containerfile.query builds the image.
#
#   kubectl create secret generic hindsight-store --from-literal=AWS_REGION=… \
#     --from-literal=AWS_ACCESS_KEY_ID=… --from-literal=AWS_SECRET_ACCESS_KEY=…
#   kubectl apply -f query.yaml
#   kubectl run ask --rm -it --image registry.example.org/hindsight-query:0.3.0 \
#     --labels app.kubernetes.io/part-of=hindsight-query --overrides … -- \
#     --scheduler hindsight-scheduler:50050 s3://acme-nats/recordings "SELECT …"
#
# Checks of your own do not travel with a question. Give each executor the same `--own-checks`.
#
# The ports have no passwords. Only pods with the label of this policy may connect.
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: hindsight-query
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/part-of: hindsight-query }
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: { app.kubernetes.io/part-of: hindsight-query }
---
apiVersion: v1
kind: Service
metadata:
  name: hindsight-scheduler
spec:
  selector: { app.kubernetes.io/name: hindsight-scheduler }
  ports:
    - { name: grpc, port: 50050, targetPort: 50050 }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: hindsight-scheduler
spec:
  # Questions that run are known to one scheduler only.
  replicas: 1
  strategy: { type: Recreate }
  selector:
    matchLabels: { app.kubernetes.io/name: hindsight-scheduler }
  template:
    metadata:
      labels:
        app.kubernetes.io/name: hindsight-scheduler
        app.kubernetes.io/part-of: hindsight-query
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: scheduler
          image: registry.example.org/hindsight-query:0.3.0
          args:
            - scheduler
            - --listen=0.0.0.0:50050
            - --advertise=hindsight-scheduler
          envFrom:
            - secretRef: { name: hindsight-store }
          ports:
            - { name: grpc, containerPort: 50050 }
          readinessProbe:
            tcpSocket: { port: grpc }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          resources:
            requests: { cpu: 250m, memory: 256Mi }
            limits: { memory: 1Gi }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: hindsight-executor
spec:
  replicas: 2
  selector:
    matchLabels: { app.kubernetes.io/name: hindsight-executor }
  template:
    metadata:
      labels:
        app.kubernetes.io/name: hindsight-executor
        app.kubernetes.io/part-of: hindsight-query
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        fsGroup: 65532
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: executor
          image: registry.example.org/hindsight-query:0.3.0
          args:
            - executor
            - --scheduler=hindsight-scheduler:50050
            - --listen=0.0.0.0:50051
            - --advertise=$(POD_IP)
            - --cores=4
            - --scratch=/scratch
          env:
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            # Recordings are copied here before they are read.
            - { name: TMPDIR, value: /scratch }
          envFrom:
            - secretRef: { name: hindsight-store }
          ports:
            - { name: flight, containerPort: 50051 }
            - { name: grpc, containerPort: 50052 }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          resources:
            requests: { cpu: "4", memory: 2Gi }
            limits: { memory: 4Gi }
          volumeMounts:
            - { name: scratch, mountPath: /scratch }
      volumes:
        - name: scratch
          emptyDir: { sizeLimit: 20Gi }
