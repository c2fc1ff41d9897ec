# TLS, logins, ACLs, audit and encryption at rest. Needs the Secret clusterlog-security, and goes after ../monitoring.
# A running cluster converts in steps; see docs/operations/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

configMapGenerator:
  - name: clusterlog-settings
    behavior: merge
    envs: [settings.env]

patches:
  - path: statefulset.yaml
  - target: {kind: ServiceMonitor, name: clusterlog}
    patch: |
      - {op: add, path: /spec/endpoints/0/scheme, value: https}
      - op: add
        path: /spec/endpoints/0/tlsConfig
        value: {serverName: clusterlog, ca: {secret: {name: clusterlog-security, key: ca.crt}}}
