# Whoever empties nodes takes one broker at a time, and waits until it is ready elsewhere.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: clusterlog
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: clusterlog
  maxUnavailable: 1
  # An unready broker may still vote, so it can be evicted only while all others are ready.
  unhealthyPodEvictionPolicy: IfHealthyBudget
