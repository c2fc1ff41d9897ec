# ../development with the listeners of all gateways.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - ../development

components:
  - ../gateways
  - ../management
  - ../schema-registry
  - ../redis
  - ../pubsub
