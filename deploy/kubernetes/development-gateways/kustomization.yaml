# ../development with the listeners for AMQP, RabbitMQ's management API, and SQS and SNS.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - ../development

components:
  - ../gateways
  - ../management
