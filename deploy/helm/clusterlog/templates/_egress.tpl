{{/* The port of a URL. */}}
{{- define "clusterlog.urlPort" -}}
{{ regexFind ":[0-9]+$" (urlParse .).host | trimPrefix ":" | default (lower . | hasPrefix "https:" | ternary 443 80) }}
{{- end }}

{{/* The port of each destination, by the keys of networkPolicy.podPorts. Takes the effective settings. */}}
{{- define "clusterlog.settingPorts" -}}
{{- $stores := list }}
{{- range list "TieredStorage" "Backup" }}
{{- if get $ (print . ".Location") }}
{{- $stores = append $stores (get $ (print . ".Endpoint") | default "https://s3.amazonaws.com") }}
{{- end }}
{{- end -}}
objectStorage:
  {{- range uniq $stores }}
  - {{ include "clusterlog.urlPort" . }}
  {{- end }}
otlp: [{{ with get . "Otlp.Endpoint" }}{{ include "clusterlog.urlPort" . }}{{ end }}]
oidc: [{{ with get . "Authentication.Oidc.Issuer" }}{{ include "clusterlog.urlPort" . }}{{ end }}]
push:
  {{- range get . "Push.AllowedDestinations" | nospace | splitList "," | compact }}
  - {{ regexMatch `^(\[.*\][^:]*|[^:]*):[0-9]+$` . | ternary (splitList ":" . | last) 443 }}
  {{- end }}
links:
  {{- range get . "Links.AllowedSources" | nospace | splitList "," | compact }}
  {{- $hasPort := regexMatch `^(\[.*\][^:]*|[^:]*):[0-9]+$` . }}
  {{- range $hasPort | ternary (splitList ":" . | last | list) (list 9092 9093 9094 9400) }}
  - {{ . }}
  {{- end }}
  {{- end }}
{{- end }}

{{/* Egress rules to the services that the brokers are configured to use. Takes the chart's context. */}}
{{- define "clusterlog.egress" -}}
{{- $settings := include "clusterlog.effectiveSettings" . | fromYaml }}
{{- $services := include "clusterlog.settingPorts" $settings | fromYaml }}
{{- $ports := list }}
{{- range $name, $derived := $services }}
{{- $given := get ($.Values.networkPolicy.podPorts | default dict) $name }}
{{- $derived = $derived | default list }}
{{- /* With several destinations, the chart cannot tell which of them the given ports replace. */}}
{{- $ports = concat $ports (gt (len $derived) 1 | ternary $derived list) ($given | default $derived) }}
{{- end }}

{{- $identity := "" }}
{{- if $services.objectStorage }}
{{- $account := .Values.serviceAccountAnnotations | default dict }}
{{- $hasClientId := hasKey $account "azure.workload.identity/client-id" }}
{{- $hasRole := or (hasKey $account "eks.amazonaws.com/role-arn") $hasClientId }}
{{- $locations := print (get $settings "TieredStorage.Location") " " (get $settings "Backup.Location") | lower }}
{{- $ambient := contains "azure://" $locations | ternary "instanceProfile" "podIdentity" }}
{{- $keyless := empty .Values.objectStorage.credentialsSecret | ternary $ambient "" }}
{{- $identity = .Values.objectStorage.identity | default (ternary "webIdentity" $keyless $hasRole) }}
{{- end }}
{{- if eq $identity "webIdentity" }}
{{- $ports = append $ports (float64 443) }}
{{- end }}
- ports:
    - {port: 53, protocol: UDP}
    - {port: 53, protocol: TCP}
    {{- range uniq $ports }}
    - port: {{ toJson . }}
    {{- end }}
{{- if eq $identity "podIdentity" }}
- to: [{ipBlock: {cidr: 169.254.170.23/32}}, {ipBlock: {cidr: "fd00:ec2::23/128"}}]
  ports: [{port: 80}]
{{- else if eq $identity "instanceProfile" }}
- to: [{ipBlock: {cidr: 169.254.169.254/32}}, {ipBlock: {cidr: "fd00:ec2::254/128"}}]
  ports: [{port: 80}]
{{- end }}
{{- end }}
