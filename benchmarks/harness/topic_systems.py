"""The systems of `compare` that have partitioned topics: ClusterLog, its Kafka listener, and a running Kafka."""
import contextlib
import pathlib
import subprocess
import tempfile
import types
import uuid
from collections.abc import Callable, Iterator
from typing import Any, ClassVar, Self

import compilers
import peers
import topic_loads
from cluster import Cluster
from process import cpu_seconds
from topic_loads import KEYED, PLAIN, ZSTD, Client, Shape

Result = dict[str, Any]

# The names of a shape's produce and consume loads.
LOADS = {
    PLAIN: ("produce-12-1024", "consume-12-1024"),
    ZSTD: ("produce-zstd", "consume-zstd"),
    KEYED: ("produce-keyed", None),
}


class TopicSystem:
    """Runs the plain, compressed and keyed loads, each on a new topic."""

    client = "native"
    shapes: tuple[Shape, ...] = tuple(LOADS)

    def servers(self) -> str:
        raise NotImplementedError

    def pids(self) -> list[int]:
        raise NotImplementedError

    def topic(self, partitions: int) -> contextlib.AbstractContextManager[str]:
        raise NotImplementedError

    def measure_shapes(self, rounds: list[Result], duration: float, warm_up: float) -> None:
        """Adds the loads to each round. A load's client warms up once and stays connected."""
        for shape in self.shapes:
            for action, name in zip(("produce", "consume"), LOADS[shape], strict=True):
                if not name:
                    continue
                with self.topic(shape.partitions) as topic, tempfile.TemporaryDirectory() as folder:
                    target = (self.servers(), topic, shape, pathlib.Path(folder))
                    if action == "consume":
                        with topic_loads.connect(self.client, "produce", *target) as producer:
                            producer.run(topic_loads.FILL_SECONDS, topic_loads.FILL_RATE)
                    with topic_loads.connect(self.client, action, *target) as client:
                        self.warm_client(client, warm_up)
                        for run in rounds:
                            run[name] = self.run_round(client, duration)

    def warm_client(self, client: Client, seconds: float, rate: float = 0) -> None:
        client.run(seconds, rate)

    def run_round(self, client: Client, seconds: float) -> Result:
        brokers = [types.SimpleNamespace(pid=pid) for pid in self.pids()]
        before = sum(map(cpu_seconds, brokers))
        result = client.run(seconds)
        gb = result["records"] * topic_loads.RECORD_BYTES / 1e9
        return result | ({"brokerCpuPerGb": (sum(map(cpu_seconds, brokers)) - before) / gb} if brokers else {})


class Native(TopicSystem, peers.ClusterLog):
    """ClusterLog with its own client. The CLI runs the plain loads."""

    shapes = (ZSTD, KEYED)

    def servers(self) -> str:
        return str(self.bootstrap)

    def pids(self) -> list[int]:
        return [process.pid for process in self.processes.values()]

    @contextlib.contextmanager
    def topic(self, partitions: int) -> Iterator[str]:
        name = uuid.uuid4().hex
        self.cli("topic", "create", name, "--partitions", str(partitions))
        yield name
        self.cli("topic", "delete", name, "--yes")


class KafkaProtocol(TopicSystem):
    """A cluster that Kafka's clients drive. Only topics with new, random names are created and deleted."""

    warm_up = peers.Peer.warm_up

    # Small batches compile the most code per byte written, so the later warm-ups do not fill the disk.
    shapes = (KEYED, ZSTD, PLAIN)

    def warm_client(self, client: Client, seconds: float, rate: float = 0) -> None:
        compilers.warm_up(lambda step: client.run(step, rate), [*self.pids(), client.process.pid], seconds)

    @contextlib.contextmanager
    def java_latency(self, rate: float, seconds: float, warm_up: float) -> Iterator[Callable[[], Result]]:
        """Yields a function that runs one round.

        Without a linger, librdkafka sends a request per record. Kafka serves a connection's requests one at a time,
        and on a slow machine falls behind by seconds. The Java client batches what waits.
        """
        shape = Shape(batch_bytes=16 * 1024, linger=0)
        with (self.topic(shape.partitions) as topic, tempfile.TemporaryDirectory() as folder,
              topic_loads.connect("java", "latency", self.servers(), topic, shape, pathlib.Path(folder)) as client):
            self.warm_client(client, warm_up, rate)
            yield lambda: client.run(seconds, rate)

    @contextlib.contextmanager
    def topic(self, partitions: int) -> Iterator[str]:
        with self.topic_name() as name:
            peers.run_load("create", "kafka", [self.servers()], topic=name, partitions=partitions)
            yield name

    @contextlib.contextmanager
    def topic_name(self) -> Iterator[str]:
        name = f"clusterlog-bench-{uuid.uuid4().hex}"
        try:
            yield name
        finally:
            subprocess.run(peers.load_command("delete", "kafka", [self.servers()], topic=name), check=False)

    def measure(self, _kind: str, workload: str, **options: float) -> Result:
        """The warm-up and the latency with librdkafka."""
        linger = 0 if workload == "latency" else PLAIN.linger
        with self.topic_name() as name:
            return dict(peers.run_load(workload, "kafka", [self.servers()], topic=name, linger=linger, **options))


class KafkaListener(KafkaProtocol, Cluster):
    kinds: ClassVar = {"clusterlog-kafka": "majority, synced"}

    def __init__(self, client: str) -> None:
        Cluster.__init__(self, arguments_of=lambda broker: ("--kafka-listen", f"127.0.0.1:{self.port(broker) + 3}"))
        self.client = client

    def servers(self) -> str:
        return f"127.0.0.1:{self.port(1) + 3}"

    def pids(self) -> list[int]:
        return [process.pid for process in self.processes.values()]


class RunningKafka(KafkaProtocol):
    """A Kafka cluster of at least three brokers that the user has started."""

    kinds: ClassVar = {"kafka": "all in-sync replicas, in their page cache (no fsync)"}

    def __init__(self, client: str, address: str, pids: list[int]) -> None:
        self.client, self.address, self.process_ids = client, address, pids

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        pass

    def servers(self) -> str:
        return self.address

    def pids(self) -> list[int]:
        return self.process_ids


class RabbitMq(peers.RabbitMq):
    """Streams have compressed batches too."""

    def measure_topics(self, kind: str, **load: float) -> dict[str, Result]:
        if kind != "rabbitmq-stream":
            return {}
        values = topic_loads.values_file(self.folder, ZSTD)
        produced = self.measure(kind, "produce", zstd=True, values=values, window=ZSTD.window, **load)
        consumed = self.measure(kind, "consume", count=produced["records"], warm_up=load["warm_up"])
        return {"produce-zstd": produced, "consume-zstd": consumed}
