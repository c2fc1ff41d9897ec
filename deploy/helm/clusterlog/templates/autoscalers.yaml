{{- range $deployment, $_ := .Values.autoscalers }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ quote $deployment }}
  labels: {{ include "clusterlog.labels" $ }}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ quote $deployment }}}
  minReplicas: {{ .minReplicas | default 1 }}
  maxReplicas: {{ .maxReplicas }}
  metrics:
    - type: External
      external:
        metric:
          name: clusterlog_queue_depth
          selector: {matchLabels: {service: {{ $.Release.Name }}-brokers, subscription: {{ quote .subscription }}}}
        target: {type: AverageValue, averageValue: "{{ int .recordsPerWorker }}"}
  {{- with .behavior }}
  behavior: {{ toJson . }}
  {{- end }}
{{- end }}
