apiVersion: v2
name: clusterlog
description: A clustered log and queue service
version: 0.3.0
appVersion: 0.3.0
kubeVersion: ">=1.31.0-0"
