# The Kafka listener, at clusterlog.NAMESPACE.svc:9092. It has the client port's TLS, logins and network policy.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

patches:
  # Appended, because a variable can only refer to those before it.
  - target: {kind: StatefulSet, name: clusterlog}
    patch: |
      - {op: add, path: /spec/template/spec/containers/0/ports/-, value: {name: kafka, containerPort: 9403}}
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: CLUSTERLOG__Kafka__Listen, value: "0.0.0.0:9403"}
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: CLUSTERLOG__Kafka__Advertised, value: "$(POD).clusterlog-brokers.$(NAMESPACE).svc:9403"}
  - target: {kind: Service, name: clusterlog}
    patch: |
      - {op: add, path: /spec/ports/-, value: {name: kafka, port: 9092, targetPort: kafka}}
  - target: {kind: Service, name: clusterlog-brokers}
    patch: |
      - {op: add, path: /spec/ports/-, value: {name: kafka, port: 9403, targetPort: kafka}}
  - target: {kind: NetworkPolicy, name: clusterlog}
    patch: |
      - {op: add, path: /spec/ingress/0/ports/-, value: {port: kafka}}
