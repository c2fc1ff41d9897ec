# ../development with the AMQP and the SQS and SNS listeners.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - ../development

components:
  - ../gateways
