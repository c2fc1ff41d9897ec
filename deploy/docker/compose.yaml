# Three brokers on one machine, to develop and test against:
#
#   docker compose -f deploy/docker/compose.yaml up --build --wait
#   docker compose -f deploy/docker/compose.yaml run --rm client topic create greetings --partitions 3
#   docker compose -f deploy/docker/compose.yaml run --rm -T client produce greetings < file
#   docker compose -f deploy/docker/compose.yaml run --rm client cluster status
#
# A new cluster has TLS, logins, ACLs, audit and encryption at rest. The service "client" logs in as admin.
# The web console is at https://localhost:9402/. Its password is admin.password in the volume client-secrets.
# Clients on this machine connect to 127.0.0.1:9400, and containers in the network "clusterlog" to broker-1:9400.
# See docs/operations/deployment.md.

name: clusterlog

x-broker: &broker
  image: clusterlog
  # Only broker-1 builds the image.
  pull_policy: never
  command: [run, --config, /secrets/broker/security.json]
  depends_on:
    setup: {condition: service_completed_successfully}
  restart: unless-stopped
  # Above ShutdownTimeout, which is 30 s.
  stop_grace_period: 45s
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  healthcheck:
    test: [CMD, clusterlog-server, health]
    interval: 10s
    timeout: 5s
    retries: 3
    start_period: 10m

x-settings: &settings
  CLUSTERLOG__ClusterName: compose
  CLUSTERLOG__Cluster: 1=broker-1:9401,2=broker-2:9401,3=broker-3:9401
  CLUSTERLOG__External__Client__Listen: 0.0.0.0:9500
  CLUSTERLOG__External__Client__Advertised: 1=127.0.0.1:9400,2=127.0.0.1:9410,3=127.0.0.1:9420
  # Three brokers share the machine.
  CLUSTERLOG__Storage__WalFileBytes: 32 MiB

services:
  setup:
    image: clusterlog-setup
    build: {context: ../.., dockerfile: deploy/docker/Dockerfile, target: setup}
    command: [broker-1, broker-2, broker-3]
    network_mode: none
    cap_drop: [ALL]
    volumes:
      - ca:/secrets/ca
      - broker-secrets:/secrets/broker
      - client-secrets:/secrets/client
      - broker-1:/brokers/1:ro
      - broker-2:/brokers/2:ro
      - broker-3:/brokers/3:ro

  broker-1:
    <<: *broker
    build: {context: ../.., dockerfile: deploy/docker/Dockerfile}
    environment:
      <<: *settings
      CLUSTERLOG__BrokerId: 1
      CLUSTERLOG__ClientAdvertised: broker-1:9400
    ports: ["127.0.0.1:9400:9500", "127.0.0.1:9402:9402"]
    volumes: ["broker-1:/var/lib/clusterlog", "broker-secrets:/secrets/broker:ro"]

  broker-2:
    <<: *broker
    environment:
      <<: *settings
      CLUSTERLOG__BrokerId: 2
      CLUSTERLOG__ClientAdvertised: broker-2:9400
    ports: ["127.0.0.1:9410:9500", "127.0.0.1:9412:9402"]
    volumes: ["broker-2:/var/lib/clusterlog", "broker-secrets:/secrets/broker:ro"]

  broker-3:
    <<: *broker
    environment:
      <<: *settings
      CLUSTERLOG__BrokerId: 3
      CLUSTERLOG__ClientAdvertised: broker-3:9400
    ports: ["127.0.0.1:9420:9500", "127.0.0.1:9422:9402"]
    volumes: ["broker-3:/var/lib/clusterlog", "broker-secrets:/secrets/broker:ro"]

  client:
    image: clusterlog
    pull_policy: never
    profiles: [client]
    entrypoint: [clusterlog]
    command: [cluster, status]
    environment:
      XDG_CONFIG_HOME: /secrets/client
    volumes: ["client-secrets:/secrets/client:ro"]
    depends_on:
      broker-1: {condition: service_healthy}
      broker-2: {condition: service_healthy}
      broker-3: {condition: service_healthy}

networks:
  default:
    name: clusterlog

volumes:
  ca:
  broker-secrets:
  client-secrets:
  broker-1:
  broker-2:
  broker-3:
