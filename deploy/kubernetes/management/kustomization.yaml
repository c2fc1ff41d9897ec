# RabbitMQ's management API at clusterlog.NAMESPACE.svc, with the client port's TLS, logins and network policy.
# Clients expect port 15672 without TLS, and 15671 with it.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

patches:
  - target: {kind: StatefulSet, name: clusterlog}
    patch: |
      - {op: add, path: /spec/template/spec/containers/0/ports/-, value: {name: management, containerPort: 9409}}
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: CLUSTERLOG__Amqp__Management__Listen, value: "0.0.0.0:9409"}
      # Adds the Service's names to those in the settings.
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value:
          name: CLUSTERLOG__Web__AllowedHosts
          value: "$(CLUSTERLOG__Web__AllowedHosts),clusterlog,clusterlog.$(NAMESPACE),\
            clusterlog.$(NAMESPACE).svc,clusterlog.$(NAMESPACE).svc.cluster.local"
  - target: {kind: Service, name: clusterlog}
    patch: |
      - {op: add, path: /spec/ports/-, value: {name: management, port: 15672, targetPort: management}}
      - {op: add, path: /spec/ports/-, value: {name: management-tls, port: 15671, targetPort: management}}
  - target: {kind: NetworkPolicy, name: clusterlog}
    patch: |
      - {op: add, path: /spec/ingress/0/ports/-, value: {port: management}}
