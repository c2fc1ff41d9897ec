apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "clusterlog.labels" . }}
  annotations: {{ toJson .Values.serviceAccountAnnotations }}
