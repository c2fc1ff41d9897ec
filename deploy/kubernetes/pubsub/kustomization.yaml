# Serves Google Pub/Sub clients at clusterlog.NAMESPACE.svc:8085, with the client port's TLS, logins and
# network policy.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

patches:
  - target: {kind: StatefulSet, name: clusterlog}
    patch: |
      - {op: add, path: /spec/template/spec/containers/0/ports/-, value: {name: pubsub, containerPort: 9408}}
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: CLUSTERLOG__PubSub__Listen, value: "0.0.0.0:9408"}
  - target: {kind: Service, name: clusterlog}
    patch: |
      - {op: add, path: /spec/ports/-, value: {name: pubsub, port: 8085, targetPort: pubsub}}
  - target: {kind: NetworkPolicy, name: clusterlog}
    patch: |
      - {op: add, path: /spec/ingress/0/ports/-, value: {port: pubsub}}
