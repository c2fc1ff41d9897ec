# Adds the Kafka listener to compose.yaml, with the client port's TLS and logins:
#
#   docker compose -f deploy/docker/compose.yaml -f deploy/docker/compose.kafka.yaml up --build --wait
#
# Clients on this machine connect to localhost:9092, and containers in the network "clusterlog" to broker-1:9403.

x-kafka: &kafka
  CLUSTERLOG__Kafka__Listen: 0.0.0.0:9403
  CLUSTERLOG__External__Kafka__Listen: 0.0.0.0:9503
  CLUSTERLOG__External__Kafka__Advertised: 1=localhost:9403,2=localhost:9413,3=localhost:9423

services:
  broker-1:
    environment:
      <<: *kafka
      CLUSTERLOG__Kafka__Advertised: broker-1:9403
    ports: ["127.0.0.1:9092:9503", "127.0.0.1:9403:9503"]

  broker-2:
    environment:
      <<: *kafka
      CLUSTERLOG__Kafka__Advertised: broker-2:9403
    ports: ["127.0.0.1:9413:9503"]

  broker-3:
    environment:
      <<: *kafka
      CLUSTERLOG__Kafka__Advertised: broker-3:9403
    ports: ["127.0.0.1:9423:9503"]
