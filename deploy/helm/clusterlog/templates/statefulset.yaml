{{- include "clusterlog.validate" . }}
{{- $labels := include "clusterlog.labels" . }}
{{- $secret := include "clusterlog.secret" . }}
{{- $security := .Values.security }}
{{- $settings := include "clusterlog.effectiveSettings" . | fromYaml }}
{{- $scheme := eq (get $settings "Tls.HttpMode") "required" | ternary "HTTPS" "HTTP" -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels: {{ $labels }}
  annotations: {clusterlog/founders: {{ quote .Values.founders }}}
spec:
  serviceName: {{ .Release.Name }}-brokers
  selector:
    matchLabels: {{ $labels }}
  replicas: {{ .Values.replicas }}
  ordinals: {start: 1}
  # No broker is ready without a majority, so they must start together.
  podManagementPolicy: Parallel
  # RollingUpdate would delete a pod while another is down. The rollout script replaces the pods instead.
  updateStrategy: {type: OnDelete}
  minReadySeconds: {{ .Values.rollout.minReadySeconds }}
  template:
    metadata:
      {{- if hasKey (.Values.serviceAccountAnnotations | default dict) "azure.workload.identity/client-id" }}
      {{- /* Azure's webhook gives its token only to pods with this label. */}}
      labels: {{ set (fromYaml $labels) "azure.workload.identity/use" "true" | toJson }}
      {{- else }}
      labels: {{ $labels }}
      {{- end }}
      annotations: {{ toJson .Values.podAnnotations }}
    spec:
      serviceAccountName: {{ .Release.Name }}
      automountServiceAccountToken: false
      enableServiceLinks: false
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      # Above ShutdownTimeout, which is 30 s.
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      {{- if .Values.oneBrokerPerNode }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector: {matchLabels: {{ $labels }}}
      {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ .Values.zoneSpread }}
          labelSelector: {matchLabels: {{ $labels }}}
      containers:
        - name: broker
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          ports:
            - {name: peer, containerPort: 9401}
            - {name: http, containerPort: 9402}
            {{- range $name, $_ := include "clusterlog.listeners" . | fromYaml }}
            - {name: {{ $name }}, containerPort: {{ .port }}}
            {{- if and $.Values.external.enabled .externalSetting }}
            - {name: {{ $name }}-ext, containerPort: {{ .externalPort }}}
            {{- end }}
            {{- end }}
          {{- with .Values.objectStorage.credentialsSecret }}
          envFrom:
            - secretRef: {name: {{ quote . }}}
          {{- end }}
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: CLUSTERLOG__BrokerId
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            {{- if not $settings.Rack }}
            - name: CLUSTERLOG__Rack
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            {{- end }}
            {{- if not $settings.JoinToken }}
            - name: CLUSTERLOG__JoinToken
              valueFrom: {secretKeyRef: {name: {{ $secret }}, key: join.token, optional: true}}
            {{- end }}
            {{- range $key, $value := $settings }}
            - {name: CLUSTERLOG__{{ replace "." "__" $key }}, value: {{ quote $value }}}
            {{- end }}
            # For the CLI in a broker's pod.
            - {name: CLUSTERLOG_BOOTSTRAP, value: {{ quote $settings.ClientAdvertised }}}
            {{- if $security.enabled }}
            - {name: CLUSTERLOG_TLS_CA, value: /etc/clusterlog/tls/ca.crt}
            - {name: CLUSTERLOG_USER, value: admin}
            - {name: CLUSTERLOG_PASSWORD_FILE, value: /etc/clusterlog/secrets/admin.password}
            {{- end }}
          # Recovery after a crash can take minutes.
          startupProbe:
            httpGet: {path: /health/live, port: http, scheme: {{ $scheme }}}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 900
          livenessProbe:
            httpGet: {path: /health/live, port: http, scheme: {{ $scheme }}}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /health/ready, port: http, scheme: {{ $scheme }}}
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 2
          lifecycle:
            preStop: {sleep: {seconds: 5}}
          resources: {{ toJson .Values.resources }}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: data, mountPath: /var/lib/clusterlog}
            - {name: tmp, mountPath: /tmp}
            {{- if $security.enabled }}
            - {name: secrets, mountPath: /etc/clusterlog/secrets, readOnly: true}
            - {name: tls, mountPath: /etc/clusterlog/tls, readOnly: true}
            {{- if ($security.trust).configMap }}
            - {name: trust, mountPath: /etc/clusterlog/trust, readOnly: true}
            {{- end }}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 256Mi}
        {{- if $security.enabled }}
        {{- $stem := empty $security.tlsSecret | ternary "broker" "tls" }}
        # 288 is mode 0440.
        - name: secrets
          secret: {secretName: {{ $secret }}, defaultMode: 288}
        - name: tls
          secret:
            secretName: {{ $security.tlsSecret | default $secret }}
            defaultMode: 288
            items: [{key: ca.crt, path: ca.crt}, {key: {{ $stem }}.crt, path: tls.crt}, {key: {{ $stem }}.key, path: tls.key}]
        {{- with ($security.trust).configMap }}
        - name: trust
          configMap: {name: {{ quote . }}}
        {{- end }}
        {{- end }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources: {requests: {storage: {{ quote .Values.storage.size }}}}
