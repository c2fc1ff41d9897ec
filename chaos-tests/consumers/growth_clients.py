"""The command lines of the programs in tests/interop/growth, with the few settings that are not defaults."""
import os
import pathlib
import subprocess
import sys
from dataclasses import dataclass

import cluster as harness

NAMES = ("native", "librdkafka", "kafkajs", "kafka-python", "java")
NATIVE_PROJECT = "chaos-tests/ClusterLog.GroupMember"
FOLDER = harness.ROOT / "tests/interop/growth"

# Makes a client fetch metadata twice a second, and so also in the middle of a growth.
EAGER = {
    "librdkafka": ["topic.metadata.refresh.interval.ms=500"],
    "kafkajs": ["metadataMaxAge=500"],
    "kafka-python": ["metadata_max_age_ms=500"],
    "java": ["metadata.max.age.ms=500"],
}

# With their defaults, these repeat records after any leader change, also on Apache Kafka. KafkaJS even loses some of a
# send that spans brokers, because its retry skips the brokers that have answered. Its idempotence does not help.
FOR_LEADER_CHANGES = {
    "librdkafka": ["enable.idempotence=true"],
    "kafkajs": ["recordPerSend=true", 'retry={"retries":10}'],
    "kafka-python": ["enable_idempotence=true"],
}

# A slow consumer that fetched a parent's whole backlog at once would keep the order by chance.
SMALL_FETCHES = {
    "librdkafka": ["max.partition.fetch.bytes=20000", "queued.min.messages=500", "fetch.queue.backoff.ms=10"],
    "kafkajs": ["maxBytesPerPartition=20000"],
    "kafka-python": ["max_partition_fetch_bytes=20000"],
    "java": ["max.partition.fetch.bytes=20000"],
}


def kafka_address(broker: int) -> str:
    return f"127.0.0.1:{harness.Cluster.port(broker) + 3}"


@dataclass(frozen=True)
class Client:
    name: str
    program: list[str]
    brokers: str

    @staticmethod
    def prepare(name: str, cluster: harness.Cluster) -> "Client":
        if name == "native":
            assembly = harness.ROOT / NATIVE_PROJECT / "bin/Release/net10.0/ClusterLog.GroupMember.dll"
            return Client(name, harness.launcher(assembly), cluster.bootstrap)

        if name == "java":
            program = compile_java(cluster.folder)
        elif name == "kafkajs":
            program = ["node", "--no-warnings", str(FOLDER / "kafkajs_client.cjs")]
        else:
            program = [sys.executable, str(FOLDER / f"{name.replace('-', '_')}_client.py")]
        return Client(name, program, ",".join(kafka_address(broker) for broker in cluster.ids()))

    def command(self, role: str, arguments: list[str], settings: list[dict[str, list[str]]]) -> list[str]:
        own = [setting for table in settings for setting in table.get(self.name, [])]
        return [*self.program, role, self.brokers, *arguments, *own]


def compile_java(folder: pathlib.Path) -> list[str]:
    jars = os.environ["KAFKA_CLASSPATH"]
    subprocess.run(["javac", "-cp", jars, "-d", folder, FOLDER / "LineClient.java"], check=True)
    options = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx256m"]
    return ["java", *options, "-cp", f"{folder}{os.pathsep}{jars}", "LineClient"]
