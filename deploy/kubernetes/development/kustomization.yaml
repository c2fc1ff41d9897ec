# Three small brokers on a cluster of one node, such as kind or minikube:
#
#   kubectl create namespace clusterlog
#   kubectl apply -k deploy/kubernetes/development
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: clusterlog

resources:
  - ../base

configMapGenerator:
  - name: clusterlog-settings
    behavior: merge
    literals:
      - CLUSTERLOG__Storage__WalFileBytes=32 MiB

patches:
  - path: small.yaml
