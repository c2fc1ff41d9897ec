apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: clusterlog
spec:
  template:
    spec:
      containers:
        - name: broker
          startupProbe: {httpGet: {scheme: HTTPS}}
          livenessProbe: {httpGet: {scheme: HTTPS}}
          readinessProbe: {httpGet: {scheme: HTTPS}}
          volumeMounts:
            - {name: secrets, mountPath: /etc/clusterlog/secrets, readOnly: true}
      volumes:
        # 288 is mode 0440.
        - name: secrets
          secret: {secretName: clusterlog-security, defaultMode: 288}
