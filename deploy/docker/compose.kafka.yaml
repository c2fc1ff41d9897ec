# Adds the Kafka listener to compose.yaml, with the client port's TLS and logins:
#
#   docker compose -f deploy/docker/compose.yaml -f deploy/docker/compose.kafka.yaml up --build --wait
#
# Clients on this machine connect to localhost:9092. For clients in the network "clusterlog" instead, replace each
# "localhost" below with the service's name, and connect to broker-1:9403.

services:
  broker-1:
    environment:
      CLUSTERLOG__Kafka__Listen: 0.0.0.0:9403
      CLUSTERLOG__Kafka__Advertised: localhost:9403
    ports: ["127.0.0.1:9092:9403", "127.0.0.1:9403:9403"]

  broker-2:
    environment:
      CLUSTERLOG__Kafka__Listen: 0.0.0.0:9413
      CLUSTERLOG__Kafka__Advertised: localhost:9413
    ports: ["127.0.0.1:9413:9413"]

  broker-3:
    environment:
      CLUSTERLOG__Kafka__Listen: 0.0.0.0:9423
      CLUSTERLOG__Kafka__Advertised: localhost:9423
    ports: ["127.0.0.1:9423:9423"]
