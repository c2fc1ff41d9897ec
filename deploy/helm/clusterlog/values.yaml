# See docs/operations/kubernetes.md. Objects are named after the release.

image:
  repository: clusterlog
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

replicas: 3
# Brokers 1 to this number create the cluster, and the others join it. Cannot be changed later.
founders: 3

# Moves replicas to new or returned brokers, and away from filling disks.
# Default: on for a new release, and unchanged by an upgrade. Tools that only render the chart always turn it on.
autoBalance: null

# Keeps the feature level, so that "helm rollback" works until "clusterlog cluster upgrade finalize".
holdUpgrade: false

# TLS, logins, ACLs, audit and encryption at rest.
security:
  enabled: true
  # Holds the files of deploy/create-secrets. Default: RELEASE-security.
  secret: ""
  # Takes the certificate from another Secret, with the keys tls.crt, tls.key and ca.crt.
  tlsSecret: ""
  # Further CA bundles: a ConfigMap, such as trust-manager writes, and the key in it for each purpose.
  # Without a key, the first three use ca.crt, any trusted issuer may log in, and the last two use the system's CAs.
  trust:
    configMap: ""
    clients: ""
    peers: ""
    servers: ""
    loginIssuers: ""
    push: ""
    oidc: ""
  # See docs/security/tls.md.
  certificateLogin:
    enabled: true
    amqp: false
    http: false
    schemaRegistry: false
    redis: false
    # commonname (the default), subject, dns, uri or email.
    userFrom: ""
    userRules: ""

# Client protocols. Each entry becomes container ports, settings, Service ports and network policy rules.
#   setting:         prefix of the broker's Listen and Advertised settings
#   externalSetting: the same for the external listener at port + 100; omit it if the protocol advertises no addresses
#   nodePortBase:    with external.type NodePort, broker N gets this port + N
listeners:
  client: {enabled: true, port: 9400, servicePort: 9400, nodePortBase: 30400, setting: Client, externalSetting: External.Client.}
  kafka: {enabled: true, port: 9403, servicePort: 9092, nodePortBase: 30700, setting: Kafka., externalSetting: External.Kafka.}
  amqp: {enabled: false, port: 9404, servicePort: 5672, nodePortBase: 31000, setting: Amqp.}
  aws: {enabled: false, port: 9405, servicePort: 9324, nodePortBase: 31300, setting: Aws.}
  # RabbitMQ's management API. NServiceBus expects servicePort 15671 with TLS.
  management: {enabled: false, port: 9409, servicePort: 15672, nodePortBase: 31600, setting: Amqp.Management.}
  schema-registry: {enabled: false, port: 9406, servicePort: 8081, nodePortBase: 31900, setting: SchemaRegistry.}
  redis: {enabled: false, port: 9407, servicePort: 6379, nodePortBase: 32200, setting: Redis.}
  pubsub: {enabled: false, port: 9408, servicePort: 8085, nodePortBase: 32500, setting: PubSub.}

# One Service per broker, for clients outside Kubernetes. {id} in host and annotations is the broker id.
external:
  enabled: false
  # LoadBalancer or NodePort.
  type: LoadBalancer
  # Such as log-{id}.example.com. With NodePort, one name or address that reaches any node is enough.
  host: ""
  annotations: {}
  # Local preserves the client's address, but each name must then reach its broker's node.
  trafficPolicy: Cluster
  # CIDRs that the load balancers admit. Default: all.
  sourceRanges: []

# The web console and HTTP API.
console:
  enabled: true
  ingress:
    # A host name turns the Ingress on.
    host: ""
    className: ""
    tlsSecret: ""
    annotations: {}
    # The network policy admits this namespace.
    controllerNamespace: ingress-nginx

# Tiered storage.
objectStorage:
  # s3://bucket/prefix or azure://account/container/prefix
  location: ""
  # For stores other than AWS, such as http://seaweedfs.storage:8333.
  endpoint: ""
  region: ""
  # Holds AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AZURE_STORAGE_KEY.
  credentialsSecret: ""
  # The source of keyless credentials that the network policy opens: webIdentity, podIdentity or instanceProfile.
  # Default: webIdentity if serviceAccountAnnotations names a role or an Azure client id. Otherwise, without a
  # credentialsSecret: podIdentity for S3, and instanceProfile, the node's managed identity, for Azure.
  identity: ""

# Scheduled backups. They use the endpoint, region and credentials of objectStorage.
backup:
  # A location as above. Empty turns them off.
  location: ""
  interval: 24h
  # Daily backups start this long after midnight UTC.
  offset: 0h
  keep: 7
  # The key in security.secret that encrypts them, from clusterlog-server keygen.
  key: backup.key

monitoring:
  # Such as http://collector.monitoring:4317.
  otlpEndpoint: ""
  # Needs the Prometheus operator.
  serviceMonitor: false
  serviceMonitorLabels: {}
  # A Secret with the username and password of a user with Describe on the cluster. Without it, Prometheus gets
  # pseudonyms for the names of tenants, and autoscalers do not find their subscriptions.
  loginSecret: ""
  # The network policy admits scrapes from this namespace.
  namespace: monitoring

# Admits pods labeled clusterlog-client=true. Lets brokers reach DNS and the services that they are configured to use.
networkPolicy:
  enabled: true
  # A policy sees the port of the pod behind a Service, not the one in a URL. If they differ, list the Service's
  # targetPort here, as a number or name. It replaces the port in the brokers' settings, or adds to several.
  podPorts: {objectStorage: [], otlp: [], oidc: [], push: [], links: []}
  extraIngress: []
  extraEgress: []

rollout:
  # An image with bash and kubectl. If set, a Job restarts the brokers after each upgrade or rollback.
  # Set it under Argo CD or Flux, which otherwise report success while the brokers keep their old version.
  image: ""
  minReadySeconds: 10
  # AlwaysAllow lets a node drain evict an unready broker even while another broker is down.
  unhealthyPodEvictionPolicy: IfHealthyBudget

# Scales your worker Deployments, by name, on queue depth. See docs/operations/kubernetes.md#autoscaling-workers.
#   mailer: {subscription: emails, recordsPerWorker: 100, minReplicas: 1, maxReplicas: 20}
autoscalers: {}

# Broker settings, such as Storage.WalFileBytes: 32 MiB. They override those that the chart derives. Quote "off", which YAML reads as false.
settings: {}

storage:
  size: 100Gi
  className: ""

resources:
  requests: {cpu: "1", memory: 1Gi}
  # No CPU limit, because throttling raises tail latency.
  limits: {memory: 2Gi}

# Turn this off on a cluster with one node.
oneBrokerPerNode: true
# ScheduleAnyway or DoNotSchedule.
zoneSpread: ScheduleAnyway
nodeSelector: {}
tolerations: []
podAnnotations: {}
# For IRSA: {eks.amazonaws.com/role-arn: ARN}. Tiered storage and scheduled backups both use this account.
serviceAccountAnnotations: {}

# A Job applies this after every install and upgrade; see docs/operations/apply.md.
apply:
  # A file's content, as in --set-file apply.definition=cluster.yaml, or the same as values.
  # definition: {topics: [{name: orders, partitions: 6}]}
  # Also delete what the definition lacks, with its records, in the sections that it has.
  prune: false
