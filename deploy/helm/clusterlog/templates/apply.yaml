{{- with (.Values.apply).definition }}
{{- $name := print $.Release.Name "-apply" }}
{{- $security := $.Values.security }}
{{- $secret := include "clusterlog.secret" $ -}}
apiVersion: v1
kind: ConfigMap
metadata: {name: {{ $name }}}
data:
  # Text is passed on as it is, so that errors name its lines.
  definition.yaml: {{ kindIs "string" . | ternary . (toPrettyJson .) | toJson }}
{{- if $.Values.replicas }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    # After the rollout.
    helm.sh/hook-weight: "1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  # It fails until the brokers are up, and Kubernetes doubles the pause from 10 s.
  backoffLimit: 6
  template:
    metadata:
      labels: {clusterlog-client: "true"}
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      imagePullSecrets: {{ toJson $.Values.image.pullSecrets }}
      nodeSelector: {{ toJson $.Values.nodeSelector }}
      tolerations: {{ toJson $.Values.tolerations }}
      securityContext: {runAsNonRoot: true, runAsUser: 1654, fsGroup: 1654, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: apply
          image: "{{ $.Values.image.repository }}:{{ $.Values.image.tag | default $.Chart.AppVersion }}"
          imagePullPolicy: {{ $.Values.image.pullPolicy }}
          command: [clusterlog, apply, "--file", /etc/clusterlog/apply/definition.yaml]
          {{- if $.Values.apply.prune }}
          args: ["--prune", "--yes"]
          {{- end }}
          env:
            {{- $brokers := list }}
            {{- range until (int $.Values.founders) }}
            {{- $host := printf "%s-%d.%s-brokers.%s.svc" $.Release.Name (add1 .) $.Release.Name $.Release.Namespace }}
            {{- $brokers = append $brokers (print $host ":" $.Values.listeners.client.port) }}
            {{- end }}
            - {name: CLUSTERLOG_BOOTSTRAP, value: {{ join "," $brokers | quote }}}
            {{- if $security.enabled }}
            - {name: CLUSTERLOG_TLS_CA, value: /etc/clusterlog/tls/ca.crt}
            - {name: CLUSTERLOG_USER, value: admin}
            - {name: CLUSTERLOG_PASSWORD_FILE, value: /etc/clusterlog/secrets/admin.password}
            {{- end }}
          resources: {requests: {cpu: 50m, memory: 64Mi}, limits: {memory: 512Mi}}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: definition, mountPath: /etc/clusterlog/apply, readOnly: true}
            {{- if $security.enabled }}
            - {name: secrets, mountPath: /etc/clusterlog/secrets, readOnly: true}
            - {name: tls, mountPath: /etc/clusterlog/tls, readOnly: true}
            {{- end }}
      volumes:
        - name: definition
          configMap: {name: {{ $name }}}
        {{- if $security.enabled }}
        # Only the password and the CA: the brokers' keys are in the same Secrets. 288 is mode 0440.
        - name: secrets
          secret: {secretName: {{ $secret }}, defaultMode: 288, items: [{key: admin.password, path: admin.password}]}
        - name: tls
          secret: {secretName: {{ $security.tlsSecret | default $secret }}, items: [{key: ca.crt, path: ca.crt}]}
        {{- end }}
{{- end }}
{{- end }}
