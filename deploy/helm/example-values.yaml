# Turns on every optional part of the chart except the gateways. `chaos-tests/run kubernetes` installs it.
external:
  enabled: true
  host: log-{id}.example.com
  annotations:
    external-dns.alpha.kubernetes.io/hostname: log-{id}.example.com

console:
  ingress:
    host: console.example.com
    tlsSecret: console-tls
    annotations:
      nginx.ingress.kubernetes.io/backend-protocol: HTTPS
      nginx.ingress.kubernetes.io/affinity: cookie

objectStorage:
  location: s3://clusterlog/tiered
  endpoint: http://seaweedfs.storage:8333
  credentialsSecret: s3-credentials

monitoring:
  otlpEndpoint: http://collector.monitoring:4317
  serviceMonitor: true

rollout:
  image: registry.example/kubectl:1.34

autoscalers:
  mailer: {subscription: emails, recordsPerWorker: 100, maxReplicas: 20}

settings:
  Kafka.AssumeCodecs: true
  Storage.WalFileBytes: 32 MiB
apply:
  definition: |
    topics: [{name: orders, partitions: 6}]
    queues: [{name: billing, topic: orders}]
