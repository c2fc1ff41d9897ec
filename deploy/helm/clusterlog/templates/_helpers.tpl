{{- define "clusterlog.labels" -}}
{app.kubernetes.io/name: clusterlog, app.kubernetes.io/instance: {{ quote .Release.Name }}}
{{- end }}

{{- define "clusterlog.secret" -}}
{{ .Values.security.secret | default (print .Release.Name "-security") }}
{{- end }}

{{/* The enabled listeners, each with the container port that external clients reach. */}}
{{- define "clusterlog.listeners" -}}
{{- range $name, $listener := .Values.listeners }}
{{- if .enabled }}
{{ $name }}: {{ merge (dict "externalPort" (add .port (empty .externalSetting | ternary 0 100))) $listener | toJson }}
{{- end }}
{{- end }}
{{- end }}

{{/* Rejects combinations that values.schema.json cannot express. */}}
{{- define "clusterlog.validate" -}}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,49}$" .Release.Name) }}
{{- fail "the release name must start with a letter and have at most 50 letters, digits and hyphens" }}
{{- end }}
{{- if and .Values.replicas (lt (int .Values.replicas) (int .Values.founders)) }}
{{- fail "replicas must be 0 or at least founders; for a single broker, install with founders=1" }}
{{- end }}
{{- with dig "metadata" "annotations" "clusterlog/founders" "" (lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name) }}
{{- if ne (int .) (int $.Values.founders) }}
{{- fail (print "founders cannot be changed from " . "; change only replicas") }}
{{- end }}
{{- end }}
{{- if not .Values.listeners.client.enabled }}
{{- fail "listeners.client cannot be disabled" }}
{{- end }}
{{- with .Values.external }}
{{- if and .enabled (or (not .host) (and (eq .type "LoadBalancer") (not (contains "{id}" .host)))) }}
{{- fail "external.host is required, and with LoadBalancer it must contain {id}, as in log-{id}.example.com" }}
{{- end }}
{{- end }}
{{- end }}
