# Adds the schema registry's REST API to compose.yaml, with the client port's TLS and logins:
#
#   docker compose -f deploy/docker/compose.yaml -f deploy/docker/compose.schema-registry.yaml up --build --wait
#
# Clients on this machine connect to https://localhost:8081. Any broker serves any request.

services:
  broker-1:
    environment:
      CLUSTERLOG__SchemaRegistry__Listen: 0.0.0.0:9406
    ports: ["127.0.0.1:8081:9406"]

  broker-2:
    environment:
      CLUSTERLOG__SchemaRegistry__Listen: 0.0.0.0:9416
    ports: ["127.0.0.1:9416:9416"]

  broker-3:
    environment:
      CLUSTERLOG__SchemaRegistry__Listen: 0.0.0.0:9426
    ports: ["127.0.0.1:9426:9426"]
