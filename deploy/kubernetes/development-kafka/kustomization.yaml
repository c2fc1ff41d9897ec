# ../development with the Kafka listener.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - ../development

components:
  - ../kafka
