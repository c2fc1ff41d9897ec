"""The clusters at the ends of a link. Clients reach them directly, and links through a wire that can be cut."""
import os
import subprocess
import uuid
from base64 import urlsafe_b64encode

import cluster as harness
from wire import Wire

# Offsets from a broker's first port. Links use the usual ports of the other protocols.
KAFKA, LINK_NATIVE, LINK_KAFKA, WIRE_NATIVE, WIRE_KAFKA, AMQP, AWS = 3, 4, 5, 6, 7, 8, 9


class Site(harness.Cluster):
    """Three brokers that compact promptly."""

    def __init__(self, port_offset: int) -> None:
        self.port_offset = port_offset
        extra = ["--link-allow", "127.0.0.1", "--set", "Compaction.Interval=00:00:00.5"]
        super().__init__(3, extra, arguments_of=self.listeners_of)
        pairs = ((WIRE_NATIVE, LINK_NATIVE), (WIRE_KAFKA, LINK_KAFKA))
        self.wire = Wire({self.port(i) + outer: self.port(i) + inner for i in self.ids() for outer, inner in pairs})

    def port(self, broker: int) -> int:  # type: ignore[override]
        return harness.Cluster.port(broker) + self.port_offset

    def addresses(self, offset: int) -> str:
        return ",".join(f"127.0.0.1:{self.port(broker) + offset}" for broker in self.ids())

    def listeners_of(self, broker: int) -> list[str]:
        arguments = ["--kafka-listen", f"127.0.0.1:{self.port(broker) + KAFKA}"]
        for name, inner, outer in (("Client", LINK_NATIVE, WIRE_NATIVE), ("Kafka", LINK_KAFKA, WIRE_KAFKA)):
            advertised = ",".join(f"{i}=127.0.0.1:{self.port(i) + outer}" for i in self.ids())
            arguments += ["--set", f"External.{name}.Listen=127.0.0.1:{self.port(broker) + inner}"]
            arguments += ["--set", f"External.{name}.Advertised={advertised}"]
        return arguments


class GatewaySite(Site):
    """A site that also serves AMQP and SQS."""

    def listeners_of(self, broker: int) -> list[str]:
        arguments = super().listeners_of(broker)
        for name, offset in (("Amqp", AMQP), ("Aws", AWS)):
            arguments += ["--set", f"{name}.Listen=127.0.0.1:{self.port(broker) + offset}"]
        return arguments


class ApacheSite(Site):
    """Three brokers of Apache Kafka, from the jars in KAFKA_CLASSPATH."""

    def __init__(self, port_offset: int) -> None:
        super().__init__(port_offset)
        self.cluster_id = urlsafe_b64encode(b"\0" + uuid.uuid4().bytes[1:]).decode().rstrip("=")

    def start(self, broker: int) -> None:
        java = ["java", "-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", os.environ["KAFKA_CLASSPATH"]]
        settings = self.folder / f"broker-{broker}.properties"
        with open(self.folder / f"broker-{broker}.log", "ab") as log:
            if not settings.exists():
                settings.write_text("".join(f"{name}={value}\n" for name, value in self.settings_of(broker).items()))
                storage = ["kafka.tools.StorageTool", "format", "-t", self.cluster_id, "-c", str(settings)]
                subprocess.run([*java, *storage], stdout=log, stderr=log, check=True)
            self.processes[broker] = subprocess.Popen([*java, "kafka.Kafka", str(settings)], stdout=log, stderr=log)

    def wait_ready(self, seconds: int = 120) -> None:
        def has_all_brokers() -> bool:
            listed = subprocess.run(["kcat", "-L", "-b", self.addresses(KAFKA)], capture_output=True, check=False)
            return b" 3 brokers:" in listed.stdout and all(harness.listens(self.port(i) + KAFKA) for i in self.ids())

        harness.wait_for("Kafka being ready", has_all_brokers, seconds, every=0.5)

    def settings_of(self, broker: int) -> dict[str, object]:
        port = self.port(broker)
        clients = f"PLAINTEXT://127.0.0.1:{port + KAFKA}"
        return {
            "process.roles": "broker,controller",
            "node.id": broker,
            "controller.quorum.voters": ",".join(f"{i}@127.0.0.1:{self.port(i) + 1}" for i in self.ids()),
            "controller.listener.names": "CONTROLLER",
            "listeners": f"{clients},CONTROLLER://127.0.0.1:{port + 1},LINK://127.0.0.1:{port + LINK_KAFKA}",
            "advertised.listeners": f"{clients},LINK://127.0.0.1:{port + WIRE_KAFKA}",
            "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,LINK:PLAINTEXT",
            "log.dirs": self.data(broker),
            "min.insync.replicas": 2,
            "log.cleaner.backoff.ms": 500,
            "log.cleaner.dedupe.buffer.size": 16 << 20,
            "offsets.topic.num.partitions": 3,
            "transaction.state.log.num.partitions": 3,
        }
