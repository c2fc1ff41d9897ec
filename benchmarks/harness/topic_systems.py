"""The systems of `compare` that have partitioned topics: ClusterLog, its Kafka listener, and a running Kafka."""
import contextlib
import math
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
from topic_loads import KEYED, LATENCY, PLAIN, ZSTD, Client, Shape

Result = dict[str, Any]

# The names of a shape's produce and consume loads.
LOADS = {
    PLAIN: ("produce-12-1024", "consume-12-1024"),
    ZSTD: ("produce-zstd", "consume-zstd"),
    KEYED: ("produce-keyed", None),
}

# The most that a warm-up sends uncompressed; three replicas store it. Retention is no bound: Kafka checks it only
# every five minutes. A lower rate is none either, because it would hide what the full load still compiles.
WARM_UP_RECORDS_MAX = 15e9 / topic_loads.RECORD_BYTES


class TopicSystem:
    """Runs the plain, compressed and keyed loads, each on a new topic."""

    client = "native"
    shapes: tuple[Shape, ...] = tuple(LOADS)
    pids: Callable[[], list[int]]  # Of the brokers.

    def servers(self) -> str:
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
                        fills_disk = action == "produce" and not shape.zstd
                        self.warm_client(client, warm_up, records_max=WARM_UP_RECORDS_MAX if fills_disk else math.inf)
                        for run in rounds:
                            run[name] = self.run_round(client, duration)

    def warm_client(self, client: Client, seconds: float, rate: float = 0, records_max: float = math.inf) -> None:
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

    @contextlib.contextmanager
    def topic(self, partitions: int) -> Iterator[str]:
        name = uuid.uuid4().hex
        self.cli("topic", "create", name, "--partitions", str(partitions))
        yield name
        self.cli("topic", "delete", name, "--yes")


class KafkaProtocol(TopicSystem):
    """A cluster that Kafka's clients drive. Only topics with new, random names are created and deleted."""

    # Small batches compile the most code per byte written, so the later warm-ups do not fill the disk.
    shapes = (KEYED, ZSTD, PLAIN)

    def warm_client(self, client: Client, seconds: float, rate: float = 0, records_max: float = math.inf) -> None:
        side = compilers.Side(lambda step: client.run(step, rate), [*self.pids(), client.process.pid])
        compilers.warm_up([side], seconds, lambda: client.records >= records_max)

    @contextlib.contextmanager
    def latency(self, rate: float, seconds: float, warm_up: float) -> Iterator[Callable[[], Result]]:
        """Warms up, and yields a function that runs one round."""
        shape = LATENCY[self.client]
        with (self.topic(shape.partitions) as topic, tempfile.TemporaryDirectory() as folder,
              topic_loads.connect(self.client, "latency", self.servers(), topic, shape,
                                  pathlib.Path(folder)) as client):
            self.warm_client(client, warm_up, rate)
            yield lambda: client.run(seconds, rate)

    @contextlib.contextmanager
    def topic(self, partitions: int) -> Iterator[str]:
        name = f"clusterlog-bench-{uuid.uuid4().hex}"
        try:
            peers.run_load("create", "kafka", [self.servers()], topic=name, partitions=partitions)
            yield name
        finally:
            subprocess.run(peers.load_command("delete", "kafka", [self.servers()], topic=name), check=False)


class KafkaListener(KafkaProtocol, Cluster):
    kinds: ClassVar = {"clusterlog-kafka": "majority, synced"}

    def __init__(self, client: str) -> None:
        Cluster.__init__(self, arguments_of=lambda broker: ("--kafka-listen", f"127.0.0.1:{self.port(broker) + 3}"))
        self.client = client

    def servers(self) -> str:
        return f"127.0.0.1:{self.port(1) + 3}"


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
