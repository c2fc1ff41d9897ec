# ../development with the listeners for AMQP, RabbitMQ's management API, SQS and SNS, and the schema registry.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - ../development

components:
  - ../gateways
  - ../management
  - ../schema-registry
