{{- if .Values.monitoring.serviceMonitor -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}
  labels: {{ merge (include "clusterlog.labels" . | fromYaml) .Values.monitoring.serviceMonitorLabels | toJson }}
spec:
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {{ set (include "clusterlog.labels" . | fromYaml) "app.kubernetes.io/component" "brokers" | toJson }}
  endpoints:
    - port: http
      interval: 15s
      {{- if .Values.security.enabled }}
      scheme: https
      tlsConfig:
        serverName: {{ .Release.Name }}
        ca: {secret: {name: {{ .Values.security.tlsSecret | default (include "clusterlog.secret" .) }}, key: ca.crt}}
      {{- end }}
{{- end }}
