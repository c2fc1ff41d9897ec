# AMQP at clusterlog.NAMESPACE.svc:5672, and SQS and SNS at port 9324, with the client port's TLS, logins and network policy.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

patches:
  - target: {kind: StatefulSet, name: clusterlog}
    patch: |
      - {op: add, path: /spec/template/spec/containers/0/ports/-, value: {name: amqp, containerPort: 9404}}
      - {op: add, path: /spec/template/spec/containers/0/env/-, value: {name: CLUSTERLOG__Amqp__Listen, value: "0.0.0.0:9404"}}
      - {op: add, path: /spec/template/spec/containers/0/ports/-, value: {name: aws, containerPort: 9405}}
      - {op: add, path: /spec/template/spec/containers/0/env/-, value: {name: CLUSTERLOG__Aws__Listen, value: "0.0.0.0:9405"}}
  - target: {kind: Service, name: clusterlog}
    patch: |
      - {op: add, path: /spec/ports/-, value: {name: amqp, port: 5672, targetPort: amqp}}
      - {op: add, path: /spec/ports/-, value: {name: aws, port: 9324, targetPort: aws}}
  - target: {kind: NetworkPolicy, name: clusterlog}
    patch: |
      - {op: add, path: /spec/ingress/0/ports/-, value: {port: amqp}}
      - {op: add, path: /spec/ingress/0/ports/-, value: {port: aws}}
