"""The line client for kafka-python. See README.md. The values of settings are JSON."""
import json
import sys
from typing import Any

from kafka import (
    ConsumerRebalanceListener,
    KafkaConsumer,
    KafkaProducer,
    TopicPartition,
)
from kafka.errors import KafkaError


def produce(settings: dict[str, Any]) -> None:
    producer = KafkaProducer(**settings)
    for line in sys.stdin:
        topic, key, value = line.split()
        delivery = producer.send(topic, value.encode(), key.encode())
        delivery.add_callback(confirm, value)
        delivery.add_errback(lambda error: print(f"not delivered: {error!r}", file=sys.stderr))
    producer.flush(120)


def confirm(value: str, _: object) -> None:
    # One write, because two threads call this.
    sys.stdout.write(f"{value}\n")
    sys.stdout.flush()


class Listener(ConsumerRebalanceListener):
    def __init__(self, consumer: KafkaConsumer, seeks: bool) -> None:
        self.consumer = consumer
        self.seeks = seeks
        self.positions: dict[TopicPartition, int] = {}
        self.new: list[TopicPartition] = []

    def on_partitions_revoked(self, revoked: set[TopicPartition]) -> None:
        self.new = []

    def on_partitions_assigned(self, assigned: set[TopicPartition]) -> None:
        self.new = list(assigned)
        for partition in assigned:
            print("assigned", partition.topic, partition.partition, flush=True)
            if self.seeks:
                self.consumer.seek(partition, self.positions.get(partition, 0))


def consume(settings: dict[str, Any], topics: str, group: str, commits: str, start: str) -> None:
    consumer = KafkaConsumer(group_id=group, auto_offset_reset=start, enable_auto_commit=commits == "auto", **settings)
    listener = Listener(consumer, seeks=commits == "seek")
    consumer.subscribe(topics.split(","), listener=listener)
    while True:
        # A poll that ends during a rebalance makes it join once more, so this is longer than a rebalance.
        batches = consumer.poll(5000)
        for partition, records in batches.items():
            for record in records:
                print("record", record.topic, record.partition, record.offset, record.value.decode())
                listener.positions[partition] = record.offset + 1
        sys.stdout.flush()
        try:
            if batches and commits == "manual":
                consumer.commit()

            # The library allows no request inside the listener.
            if listener.new and commits == "seek":
                partitions, listener.new = listener.new, []
                consumer.end_offsets(partitions)
        except (KafkaError, KeyError, AttributeError) as error:
            # Bugs in end_offsets raise the last two if a partition has no leader, or changes it meanwhile.
            print(f"failed: {error!r}", file=sys.stderr)


def main(role: str, brokers: str, *arguments: str) -> None:
    pairs = (argument.split("=", 1) for argument in arguments if "=" in argument)
    settings = {"bootstrap_servers": brokers} | {name: json.loads(value) for name, value in pairs}
    if role == "produce":
        produce(settings)
    else:
        consume(settings, *arguments[:4])


if __name__ == "__main__":
    main(*sys.argv[1:])
