#!/usr/bin/env python3
"""Runs applications of EasyNetQ, MassTransit, Rebus, Wolverine, Streamiz and Confluent's serializers against `dev`.

StackExchange.Redis and Google's Pub/Sub client run too. All have their default settings.
NO_BUILD=1 skips the Release builds.
"""
import os
import pathlib
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "chaos-tests/harness"))
import cluster as harness
import dev_server

PROJECT = "tests/interop/ClusterLog.Frameworks"
PROGRAM = harness.ROOT / PROJECT / "bin/Release/net10.0/ClusterLog.Frameworks.dll"


def main() -> None:
    harness.build(PROJECT)
    amqp = f"amqp://127.0.0.1:{harness.PORT_BASE + dev_server.AMQP}"
    kafka = f"127.0.0.1:{harness.PORT_BASE + dev_server.KAFKA}"
    registry = f"http://127.0.0.1:{harness.PORT_BASE + dev_server.SCHEMA_REGISTRY}"
    native = f"127.0.0.1:{harness.PORT_BASE}"
    redis = f"127.0.0.1:{harness.PORT_BASE + dev_server.REDIS}"
    os.environ["PUBSUB_EMULATOR_HOST"] = f"127.0.0.1:{harness.PORT_BASE + dev_server.PUBSUB}"
    os.environ["METADATA_SERVER_DETECTION"] = "none"
    with dev_server.running():
        subprocess.run([*harness.launcher(PROGRAM), amqp, kafka, registry, native, redis], check=True)


if __name__ == "__main__":
    main()
