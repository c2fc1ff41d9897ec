#!/usr/bin/env python3
"""Runs Kafka's Java clients, Streams, command-line tools, Connect and MirrorMaker 2 against `dev`.

KAFKA_CLASSPATH holds Kafka's jars, such as `kafka_2.13-4.3.1/libs/*`. A check whose classes it lacks is skipped, so
kafka-clients 3.6 with its codecs is enough for the first. Needs a JDK 17 or later. NO_BUILD=1 skips the Release build.
"""
import os
import pathlib
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "chaos-tests/harness"))
import cluster as harness
import dev_server
import java_connect
import java_tools
from java_runner import Java

PROGRAMS = pathlib.Path(__file__).resolve().parent / "java"


def program(name):
    return lambda java: java.run(PROGRAMS / f"{name}.java", java.bootstrap)


CHECKS = {
    "clients": ("org.apache.kafka.clients.admin.Admin", program("Clients")),
    "share": ("org.apache.kafka.clients.consumer.KafkaShareConsumer", program("ShareConsumers")),
    "streams": ("org.apache.kafka.streams.KafkaStreams", program("VersionedJoin")),
    "tools": ("org.apache.kafka.tools.consumer.group.ShareGroupCommand", java_tools.check),
    "connect": (java_connect.SOURCE, java_connect.check_connect),
    "mirror": (java_connect.MIRROR_MAKER, java_connect.check_mirror),
}


def main():
    parser = harness.parser(__doc__)
    parser.add_argument("--only", choices=CHECKS, action="append")
    names = parser.parse_args().only or CHECKS
    if "KAFKA_CLASSPATH" not in os.environ:
        parser.error("set KAFKA_CLASSPATH to Kafka's jars")
    harness.build()
    with tempfile.TemporaryDirectory(prefix="clusterlog-") as folder, dev_server.running():
        java = Java(pathlib.Path(folder), f"127.0.0.1:{harness.PORT_BASE + dev_server.KAFKA}")
        available = [name for name in names if java.has(CHECKS[name][0])]
        if not available:
            sys.exit("FAILED: KAFKA_CLASSPATH has none of the classes that the checks need")
        for name in names:
            if name in available:
                CHECKS[name][1](java)
            harness.say(f"{'ok' if name in available else 'skipped'}: {name}")


if __name__ == "__main__":
    main()
