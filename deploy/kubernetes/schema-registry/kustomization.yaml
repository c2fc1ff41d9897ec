# The schema registry at clusterlog.NAMESPACE.svc:8081, with the client port's TLS, logins and network policy.
# Without logins, a name other than SERVICE or SERVICE.NAMESPACE.svc[.cluster.local] must be in Web.AllowedHosts.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

patches:
  - target: {kind: StatefulSet, name: clusterlog}
    patch: |
      - {op: add, path: /spec/template/spec/containers/0/ports/-, value: {name: schema-registry, containerPort: 9406}}
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: CLUSTERLOG__SchemaRegistry__Listen, value: "0.0.0.0:9406"}
  - target: {kind: Service, name: clusterlog}
    patch: |
      - {op: add, path: /spec/ports/-, value: {name: schema-registry, port: 8081, targetPort: schema-registry}}
  - target: {kind: NetworkPolicy, name: clusterlog}
    patch: |
      - {op: add, path: /spec/ingress/0/ports/-, value: {port: schema-registry}}
