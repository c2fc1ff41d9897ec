{{/* Broker settings by their names in docs/reference/settings.md. Empty ones are dropped. None depends on replicas, so scaling needs no restart. */}}
{{- define "clusterlog.settings" -}}
{{- $name := .Release.Name }}
{{- $founders := list }}
{{- $peers := list }}
{{- range until (int .Values.founders) }}
{{- $peers = append $peers (printf "%s-%d.%s-brokers:9401" $name (add1 .) $name) }}
{{- $founders = append $founders (printf "%d=%s" (add1 .) (last $peers)) }}
{{- end }}
ClusterName: {{ quote $name }}
Cluster: {{ join "," $founders }}
Join: {{ join "," $peers }}
PeerAdvertised: $(POD).{{ $name }}-brokers:9401
{{- $balances := .Values.autoBalance }}
{{- if not (kindIs "bool" $balances) }}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | toJson }}
{{- $balances = or .Release.IsInstall (contains `"CLUSTERLOG__Replication__AutoBalance","value":"true"` $running) }}
{{- end }}
{{- /* Both are left out unless they are on, because 0.3.0 refuses unknown settings. */}}
Replication.AutoBalance: {{ $balances | default "" }}
Upgrade.Hold: {{ .Values.holdUpgrade | default "" }}
Log.Format: json
Otlp.Endpoint: {{ quote .Values.monitoring.otlpEndpoint }}

{{- $external := .Values.external }}
{{- range include "clusterlog.listeners" . | fromYaml }}
{{ .setting }}Listen: 0.0.0.0:{{ .port }}
{{- if .externalSetting }}
{{ .setting }}Advertised: $(POD).{{ $name }}-brokers.$(NAMESPACE).svc:{{ .port }}
{{- if $external.enabled }}
{{ .externalSetting }}Listen: 0.0.0.0:{{ .externalPort }}
{{ .externalSetting }}Advertised: "{{ $external.host }}:{{ eq $external.type "NodePort" | ternary (print "{id+" .nodePortBase "}") .servicePort }}"
{{- end }}
{{- end }}
{{- end }}

{{- if .Values.security.enabled }}
Tls.ClientMode: required
Tls.PeerMode: required
Tls.HttpMode: required
Tls.CaFile: /etc/clusterlog/tls/ca.crt
Tls.CertificateFile: /etc/clusterlog/tls/tls.crt
Tls.KeyFile: /etc/clusterlog/tls/tls.key
{{- $trust := .Values.security.trust | default dict }}
{{- $files := dict "clients" "Tls.ClientCaFile" "peers" "Tls.PeerCaFile" "servers" "Tls.ServerCaFile"
  "loginIssuers" "Tls.Login.IssuersFile" "push" "Push.CaFile" "oidc" "Authentication.Oidc.CaFile" }}
{{- range $purpose, $setting := $files }}
{{- with get $trust $purpose }}
{{- $_ := required (printf "security.trust.%s needs security.trust.configMap" $purpose) $trust.configMap }}
{{ $setting }}: /etc/clusterlog/trust/{{ . }}
{{- end }}
{{- end }}
{{- with .Values.security.certificateLogin }}
Tls.Login.Enabled: {{ eq (toJson .enabled) "false" | ternary "false" "" }}
Tls.Login.Amqp: {{ .amqp | default "" }}
Tls.Login.Http: {{ .http | default "" }}
Tls.Login.SchemaRegistry: {{ .schemaRegistry | default "" }}
Tls.Login.Redis: {{ .redis | default "" }}
Tls.Login.UserFrom: {{ quote .userFrom }}
Tls.Login.UserRules: {{ quote .userRules }}
{{- end }}
Authentication.Mode: required
Authentication.AdminPasswordFile: /etc/clusterlog/secrets/admin.password
Authorization.Mode: enforce
Audit.Enabled: true
Encryption.KeyFile: /etc/clusterlog/secrets/master.key
{{- end }}

{{- if .Values.console.enabled }}
Web.Mode: console
{{- end }}
{{- $hasRegistry := dig "schema-registry" "enabled" false .Values.listeners }}
{{- if or .Values.console.enabled (dig "management" "enabled" false .Values.listeners) $hasRegistry }}
{{- $service := print $name ".$(NAMESPACE)" }}
Web.AllowedHosts: {{ list $name $service (print $service ".svc") (print $service ".svc.cluster.local") .Values.console.ingress.host | compact | join "," }}
{{- end }}

{{- with .Values.objectStorage }}
TieredStorage.Location: {{ quote .location }}
TieredStorage.Endpoint: {{ quote .endpoint }}
TieredStorage.Region: {{ quote .region }}
{{- end }}

{{- if .Values.backup.location }}
Backup.Location: {{ quote .Values.backup.location }}
Backup.Endpoint: {{ quote .Values.objectStorage.endpoint }}
Backup.Region: {{ quote .Values.objectStorage.region }}
Backup.Interval: {{ quote .Values.backup.interval }}
Backup.Offset: {{ quote .Values.backup.offset }}
Backup.Keep: {{ quote .Values.backup.keep }}
{{- if .Values.security.enabled }}
Backup.KeyFile: /etc/clusterlog/secrets/{{ .Values.backup.key }}
{{- end }}
{{- end }}
{{- end }}

{{/* Flattens nested settings, as --set settings.Log.Level=debug creates them. Takes a prefix and a map. */}}
{{- define "clusterlog.flatten" -}}
{{- range $key, $value := last . }}
{{- if kindIs "map" $value }}
{{- include "clusterlog.flatten" (list (print (first $) $key ".") $value) }}
{{- else }}
{{ first $ }}{{ $key }}: {{ toJson $value }}
{{- end }}
{{- end }}
{{- end }}

{{/* The derived settings and then the user's, all as strings. */}}
{{- define "clusterlog.effectiveSettings" -}}
{{- $settings := include "clusterlog.settings" . | fromYaml }}
{{- /* Brokers ignore the case of a name, so each one that the chart derives or reads gets one spelling. */}}
{{- $read := list "Rack" "JoinToken" "Tls.HttpMode" "Backup.Location" "Backup.Endpoint" "Authentication.Oidc.Issuer"
  "Push.AllowedDestinations" "Links.AllowedSources" }}
{{- $names := dict }}
{{- range concat (keys $settings) $read }}
{{- $_ := set $names (lower .) . }}
{{- end }}
{{- range $key, $value := include "clusterlog.flatten" (list "" .Values.settings) | fromYaml }}
{{- $name := $key | replace "__" "." | replace ":" "." }}
{{- $_ := set $settings (get $names (lower $name) | default $name) $value }}
{{- end }}
{{- range $key, $value := $settings }}
{{- if not (has (toJson $value) (list "null" `""`)) }}
{{ $key }}: {{ kindIs "string" $value | ternary $value (toJson $value) | quote }}
{{- end }}
{{- end }}
{{- end }}
