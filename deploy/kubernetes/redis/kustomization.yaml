# Serves Redis clients at clusterlog.NAMESPACE.svc:6379, with the client port's TLS, logins and
# network policy.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

patches:
  - target: {kind: StatefulSet, name: clusterlog}
    patch: |
      - {op: add, path: /spec/template/spec/containers/0/ports/-, value: {name: redis, containerPort: 9407}}
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: CLUSTERLOG__Redis__Listen, value: "0.0.0.0:9407"}
  - target: {kind: Service, name: clusterlog}
    patch: |
      - {op: add, path: /spec/ports/-, value: {name: redis, port: 6379, targetPort: redis}}
  - target: {kind: NetworkPolicy, name: clusterlog}
    patch: |
      - {op: add, path: /spec/ingress/0/ports/-, value: {port: redis}}
