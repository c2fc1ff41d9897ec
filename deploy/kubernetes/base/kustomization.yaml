# Three brokers that found a cluster. Use it in an overlay, with the component ../security; see docs/operations/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - services.yaml
  - statefulset.yaml
  - disruption-budget.yaml
  - network-policy.yaml

labels:
  - pairs:
      app.kubernetes.io/name: clusterlog
    includeTemplates: true

# Its name ends with a hash of its content: a changed setting restarts the brokers, one after the other.
configMapGenerator:
  - name: clusterlog-settings
    envs: [settings.env]

images:
  - name: clusterlog
    newTag: latest
