{{- $labels := include "clusterlog.labels" . }}
{{- $listeners := include "clusterlog.listeners" . | fromYaml -}}
# A DNS name for each broker. Brokers must find each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-brokers
  labels: {{ set (fromYaml $labels) "app.kubernetes.io/component" "brokers" | toJson }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ $labels }}
  ports:
    - {name: peer, port: 9401}
    - {name: http, port: 9402}
    {{- range $name, $_ := $listeners }}
    - {name: {{ $name }}, port: {{ .port }}}
    {{- end }}
---
# The bootstrap address: any ready broker.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{ $labels }}
spec:
  selector: {{ $labels }}
  ports:
    {{- range $name, $_ := $listeners }}
    - {name: {{ $name }}, port: {{ .servicePort }}, targetPort: {{ $name }}}
    {{- end }}
  {{- if .Values.console.enabled }}
    - {name: http, port: 9402, targetPort: http, appProtocol: {{ ternary "https" "http" .Values.security.enabled }}}
  # A console session is valid only on the broker that created it.
  sessionAffinity: ClientIP
  {{- end }}
{{- $external := .Values.external }}
{{- if $external.enabled }}
{{- range $id := untilStep 1 (max .Values.replicas .Values.founders | add1 | int) 1 }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $.Release.Name }}-{{ $id }}-external
  labels: {{ $labels }}
  annotations: {{ toJson $external.annotations | replace "{id}" (toString $id) }}
spec:
  type: {{ $external.type }}
  externalTrafficPolicy: {{ $external.trafficPolicy }}
  {{- if eq $external.type "LoadBalancer" }}
  loadBalancerSourceRanges: {{ toJson $external.sourceRanges }}
  {{- end }}
  # An unready broker may still lead partitions.
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: {{ $.Release.Name }}-{{ $id }}}
  ports:
    {{- range $name, $_ := $listeners }}
    - name: {{ $name }}
      port: {{ .servicePort }}
      targetPort: {{ .externalPort }}
      {{- if eq $external.type "NodePort" }}
      nodePort: {{ add .nodePortBase $id }}
      {{- end }}
    {{- end }}
{{- end }}
{{- end }}
