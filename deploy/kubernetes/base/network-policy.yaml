# Who may connect. Health checks and metrics need no login, so only this policy restricts them.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: clusterlog
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: clusterlog
  policyTypes: [Ingress, Egress]
  ingress:
    # Clients: pods of any namespace with the label clusterlog-client=true.
    - ports:
        - {port: client}
      from:
        - namespaceSelector: {}
          podSelector:
            matchLabels:
              clusterlog-client: "true"
    # Brokers among themselves; the client port is for the command line in a broker's pod.
    - ports:
        - {port: peer}
        - {port: client}
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: clusterlog
    # Prometheus, in the namespace "monitoring". The nodes' own probes need no rule.
    - ports:
        - {port: http}
      from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
  egress:
    - to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: clusterlog
    - ports:
        - {port: 53, protocol: UDP}
        - {port: 53, protocol: TCP}
    # OTLP over gRPC and HTTP.
    - ports: [{port: 4317}, {port: 4318}]
    # S3 over HTTPS (also OIDC), SeaweedFS and MinIO.
    - ports: [{port: 443}, {port: 8333}, {port: 9000}]
