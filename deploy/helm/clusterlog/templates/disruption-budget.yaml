apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "clusterlog.labels" . }}
spec:
  selector:
    matchLabels: {{ include "clusterlog.labels" . }}
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: {{ .Values.rollout.unhealthyPodEvictionPolicy }}
