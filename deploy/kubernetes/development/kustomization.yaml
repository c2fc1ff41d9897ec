# Three small brokers on a cluster of one node, such as kind or minikube:
#
#   kubectl create namespace clusterlog
#   deploy/create-secrets secrets --kubernetes clusterlog
#   kubectl create secret generic clusterlog-security -n clusterlog --from-file=secrets/broker
#   kubectl apply -k deploy/kubernetes/development
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: clusterlog

resources:
  - ../base

components:
  # A cluster that already runs without it must convert in steps; see docs/operations/kubernetes.md.
  - ../security

configMapGenerator:
  - name: clusterlog-settings
    behavior: merge
    literals:
      - CLUSTERLOG__Storage__WalFileBytes=32 MiB

patches:
  - path: small.yaml
