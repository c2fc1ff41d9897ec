apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: clusterlog
spec:
  serviceName: clusterlog-brokers
  selector:
    matchLabels:
      app.kubernetes.io/name: clusterlog
  replicas: 3
  # Pod clusterlog-1 is broker 1.
  ordinals:
    start: 1
  # No broker is ready without a majority, so they must start together.
  podManagementPolicy: Parallel
  # RollingUpdate would delete a pod while another is down. Run deploy/rollout after each change instead.
  updateStrategy:
    type: OnDelete
  minReadySeconds: 10
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  template:
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # A broker hands its partitions over when it is told to stop, for at most ShutdownTimeout, which is 30 s.
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: clusterlog
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: clusterlog
      containers:
        - name: broker
          image: clusterlog
          ports:
            - {name: client, containerPort: 9400}
            - {name: peer, containerPort: 9401}
            - {name: http, containerPort: 9402}
          envFrom:
            - configMapRef:
                name: clusterlog-settings
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: CLUSTERLOG__BrokerId
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            # The node's zone, which Kubernetes 1.35 and later write on each pod; empty before.
            - name: CLUSTERLOG__Rack
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            - name: CLUSTERLOG__ClientAdvertised
              value: $(POD).clusterlog-brokers.$(NAMESPACE).svc:9400
            - name: CLUSTERLOG__PeerAdvertised
              value: $(POD).clusterlog-brokers:9401
            - name: CLUSTERLOG__JoinToken
              valueFrom: {secretKeyRef: {name: clusterlog-join-token, key: token}}
          # Nothing answers before the write-ahead log has been read, which after a crash may take minutes.
          startupProbe:
            httpGet: {path: /health/live, port: http}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 900
          livenessProbe:
            httpGet: {path: /health/live, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /health/ready, port: http}
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 2
          lifecycle:
            # New clients stop coming before the broker begins to hand over.
            preStop:
              sleep: {seconds: 5}
          resources:
            requests: {cpu: "1", memory: 1Gi}
            # No limit of CPU: a broker that is held back delays whoever waits for its acknowledgements.
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: data, mountPath: /var/lib/clusterlog}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 256Mi}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 100Gi
