# Adds AMQP, RabbitMQ's management API, and SQS, SNS and Kinesis to compose.yaml, with the client port's TLS
# and logins:
#
#   docker compose -f deploy/docker/compose.yaml -f deploy/docker/compose.gateways.yaml up --build --wait
#
# Clients on this machine connect to amqps://localhost:5671, https://localhost:15671 (management) and
# https://localhost:9324. Any broker serves any queue.

services:
  broker-1:
    environment:
      CLUSTERLOG__Amqp__Listen: 0.0.0.0:9404
      CLUSTERLOG__Amqp__Management__Listen: 0.0.0.0:9409
      CLUSTERLOG__Aws__Listen: 0.0.0.0:9405
    ports: ["127.0.0.1:5671:9404", "127.0.0.1:9324:9405", "127.0.0.1:15671:9409"]

  broker-2:
    environment:
      CLUSTERLOG__Amqp__Listen: 0.0.0.0:9414
      CLUSTERLOG__Amqp__Management__Listen: 0.0.0.0:9419
      CLUSTERLOG__Aws__Listen: 0.0.0.0:9415
    ports: ["127.0.0.1:9414:9414", "127.0.0.1:9415:9415", "127.0.0.1:9419:9419"]

  broker-3:
    environment:
      CLUSTERLOG__Amqp__Listen: 0.0.0.0:9424
      CLUSTERLOG__Amqp__Management__Listen: 0.0.0.0:9429
      CLUSTERLOG__Aws__Listen: 0.0.0.0:9425
    ports: ["127.0.0.1:9424:9424", "127.0.0.1:9425:9425", "127.0.0.1:9429:9429"]
