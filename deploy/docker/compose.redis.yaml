# Adds the listener for Redis clients to compose.yaml, with the client port's TLS and logins:
#
#   docker compose -f deploy/docker/compose.yaml -f deploy/docker/compose.redis.yaml up --build --wait
#
# Clients on this machine connect to rediss://localhost:6379. Any broker serves any request.

services:
  broker-1:
    environment:
      CLUSTERLOG__Redis__Listen: 0.0.0.0:9407
    ports: ["127.0.0.1:6379:9407"]

  broker-2:
    environment:
      CLUSTERLOG__Redis__Listen: 0.0.0.0:9417
    ports: ["127.0.0.1:9417:9417"]

  broker-3:
    environment:
      CLUSTERLOG__Redis__Listen: 0.0.0.0:9427
    ports: ["127.0.0.1:9427:9427"]
