"""Kafka clients that load one link's topics, and kcat's view of a topic."""
import itertools
import random
import subprocess
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewPartitions, NewTopic

PARTITIONS = 3
BACKLOG_MIN = 200
COMPACTED = {
    "cleanup.policy": "compact", "segment.ms": "1000", "max.compaction.lag.ms": "2000", "min.cleanable.dirty.ratio": "0"
}

Position = tuple[int, int]


def settings(brokers: str) -> dict[str, Any]:
    return {"bootstrap.servers": brokers, "log_level": 0, "reconnect.backoff.max.ms": 500}


def create_topic(brokers: str, name: str, partitions: int, config: dict[str, str]) -> None:
    admin = AdminClient(settings(brokers))
    admin.create_topics([NewTopic(name, partitions, 3, config=config)])[name].result()


def add_partitions(brokers: str, name: str, total: int) -> None:
    admin = AdminClient(settings(brokers))
    admin.create_partitions([NewPartitions(name, total)])[name].result()


def read(brokers: str, topic: str) -> dict[Position, str]:
    """The timestamp, key, value and headers of each committed record, by partition and offset."""
    command = ["kcat", "-C", "-q", "-e", "-Z", "-b", brokers, "-t", topic, "-f", r"%p %o %T %k %s %h\n"]
    options = ["-X", "check.crcs=true", "-X", "isolation.level=read_committed", "-X", "fetch.wait.max.ms=20"]
    lines = subprocess.run([*command, *options], capture_output=True, text=True, check=True, timeout=120).stdout
    fields = (line.split(" ", 2) for line in lines.splitlines())
    return {(int(partition), int(offset)): rest for partition, offset, rest in fields}


def produce_one(brokers: str, topic: str, partition: int) -> Any:
    """The delivery report of one record."""
    reports = []
    producer = Producer(settings(brokers))
    producer.produce(topic, b"single", partition=partition, on_delivery=lambda _, report: reports.append(report))
    producer.flush()
    return reports[0]


def retried(call: Callable[[], object]) -> None:
    while True:
        try:
            call()
            return
        except KafkaException as error:
            if not error.args[0].retriable():
                raise


class Workload:
    """Transactions in PREFIX.orders, overwrites and tombstones in PREFIX.keys, and a group that falls behind."""

    def __init__(self, brokers: str, prefix: str, seed: int) -> None:
        self.orders, self.keys, self.group = f"{prefix}.orders", f"{prefix}.keys", f"{prefix}.billing"
        self.brokers, self.seed = brokers, seed
        self.committed: set[str] = set()
        self.processed: list[Position] = []
        self.numbers = itertools.count()
        self.stopping = threading.Event()
        self.pool = ThreadPoolExecutor()
        self.tasks: list[Any] = []

    def start(self) -> None:
        self.stopping.clear()
        self.tasks = [self.pool.submit(loop) for loop in (self.transact, self.overwrite, self.bill)]

    def stop(self) -> None:
        self.stopping.set()
        for task in self.tasks:
            task.result()

    def transact(self) -> None:
        dice = random.Random(self.seed)
        producer = Producer(settings(self.brokers) | {"transactional.id": self.orders, "compression.type": "lz4"})
        retried(producer.init_transactions)
        while not self.stopping.wait(0.02):
            values = [f"order-{next(self.numbers)}" for _ in range(dice.randint(1, 60))]
            producer.begin_transaction()
            try:
                for value in values:
                    producer.produce(self.orders, value, key=value, headers=[("trace", value), ("empty", None)])
                if dice.random() < 0.8:
                    retried(producer.commit_transaction)
                    self.committed.update(values)
                    continue
                producer.flush()
            except KafkaException as error:
                if error.args[0].fatal():
                    raise
            retried(producer.abort_transaction)

    def overwrite(self) -> None:
        dice = random.Random(self.seed)
        producer = Producer(settings(self.brokers) | {"enable.idempotence": True, "compression.type": "gzip"})
        while not self.stopping.wait(0.02):
            for _ in range(10):
                value = f"{dice.random()}" if dice.random() < 0.9 else None
                producer.produce(self.keys, value, key=f"key-{int(dice.expovariate(0.01))}")
        producer.flush()

    def bill(self) -> None:
        """Stays behind the producer, however slow that is, so that work is left when the link ends."""
        consumer = self.join(self.brokers)
        while not self.stopping.wait(0.2):
            if len(self.committed) - len(self.processed) < BACKLOG_MIN:
                continue
            if records := [one for one in consumer.consume(20, 0.1) if not one.error()]:
                self.processed += [(one.partition(), one.offset()) for one in records]
                consumer.commit(asynchronous=True)
        consumer.close()

    def join(self, brokers: str, reset: str = "earliest") -> Consumer:
        options = {"group.id": self.group, "auto.offset.reset": reset, "enable.auto.commit": False}
        consumer = Consumer(settings(brokers) | options)
        consumer.subscribe([self.orders])
        return consumer

    def offsets(self, brokers: str) -> list[int]:
        consumer = Consumer(settings(brokers) | {"group.id": self.group})
        found = consumer.committed([TopicPartition(self.orders, number) for number in range(PARTITIONS)], 60)
        consumer.close()
        return [max(0, one.offset) for one in found]

    def finish(self, brokers: str, expected: set[Position]) -> list[Position]:
        """Runs the group until it has the last expected record of each partition. A missing offset would skip all."""
        consumer = self.join(brokers, reset="latest")
        missing = set(dict(sorted(expected)).items())
        taken: list[Position] = []
        deadline = time.monotonic() + 90
        while missing and time.monotonic() < deadline:
            records = [(one.partition(), one.offset()) for one in consumer.consume(5000, 0.1) if not one.error()]
            missing.difference_update(records)
            taken += records
        if taken:
            consumer.commit(asynchronous=False)
        consumer.close()
        return taken
