# What Prometheus needs to know: the brokers' HTTP ports, and the alerts.
global:
  scrape_interval: 15s

rule_files:
  - alerts.yaml

scrape_configs:
  - job_name: clusterlog
    # Remove these two lines for brokers without TLS. Targets must be named in the brokers' certificates.
    scheme: https
    tls_config: {ca_file: /etc/prometheus/clusterlog-ca.crt}
    static_configs:
      - targets: ["log-1.example:9402", "log-2.example:9402", "log-3.example:9402"]
