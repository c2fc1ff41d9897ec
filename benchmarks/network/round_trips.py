"""The round trips between brokers that an operation takes: its latency divided by the links' round trip."""
import os
import pathlib
import statistics
import subprocess
import time
from collections.abc import Callable
from typing import Any

import confluent_kafka
import pika
from linked_cluster import AMQP, KAFKA, Figures, LinkedCluster
from namespaces import address

# The first operations of a series open connections and compile code, and are not counted.
WARM_UP, COUNT = 5, 15


def produce(cluster: LinkedCluster) -> Figures:
    def bench(topic: str, *options: str) -> dict:
        return dict(cluster.cli("bench", "produce", "--topic", topic, "--record-size=100", "--warm-up=2s", *options))

    # Slow enough that each write is acknowledged before the next.
    rate = max(1, int(1000 / (2 * cluster.links.round_trip_ms + 20)))
    with cluster.topic("quiet", 1), cluster.topic("busy", 16):
        quiet = bench("quiet", "--linger=0", f"--rate={rate}", "--duration=3s")
        busy = bench("busy", "--linger=1", "--rate=1600", "--duration=4s")
        kafka = statistics.quantiles(busy_kafka_ms(), n=10)
    p90 = next(point["ms"] for point in busy["latencyByPercentile"] if point["percentile"] == 90)
    return in_round_trips(cluster, {
        "a quiet produce": quiet["latencyMs"]["p50"],
        "16 busy partitions, native, p50": busy["latencyMs"]["p50"],
        "16 busy partitions, native, p90": p90,
        "16 busy partitions, Kafka, p50": kafka[4],
        "16 busy partitions, Kafka, p90": kafka[8]})


def busy_kafka_ms() -> list[float]:
    """The native client spaces small batches while many are in flight. librdkafka shows the brokers' share."""
    latencies: list[float] = []

    def note(error: object, message: Any) -> None:
        if error:
            raise SystemExit(f"FAILED: a write to 16 busy partitions: {error}")
        latencies.append(1000 * message.latency())

    producer = kafka_producer({"on_delivery": note})
    for _ in range(500):
        for partition in range(16):
            producer.produce("busy", bytes(100), partition=partition)

        # A latency ends when its report is polled, so a sleep would add to it.
        next_round = time.monotonic() + 0.01
        while (seconds := next_round - time.monotonic()) > 0:
            producer.poll(max(seconds, 0.001))
    producer.flush()
    return latencies[len(latencies) // 3:]


def amqp(cluster: LinkedCluster) -> Figures:
    with pika.BlockingConnection(pika.ConnectionParameters(address(1), AMQP)) as connection:
        channel = connection.channel()
        channel.queue_declare("confirmed", durable=True)
        channel.exchange_declare("named", durable=True)
        channel.queue_bind("confirmed", "named", "confirmed")

    leader = cluster.leaders("confirmed")[0]
    with pika.BlockingConnection(pika.ConnectionParameters(address(leader), AMQP)) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        persistent = pika.BasicProperties(delivery_mode=2)
        default = median_ms(lambda: channel.basic_publish("", "confirmed", bytes(100), persistent))
        named = median_ms(lambda: channel.basic_publish("named", "confirmed", bytes(100), persistent))
    return in_round_trips(cluster, {"AMQP confirm, default exchange": default, "AMQP confirm, named exchange": named})


def transactions(cluster: LinkedCluster) -> Figures:
    def transact() -> None:
        producer.begin_transaction()
        for partition in (0, 1):
            producer.produce("pair", bytes(100), partition=partition)
        producer.commit_transaction(60)

    with cluster.topic("pair", 2):
        times = {"a native transaction": printed_median(cluster.probe("transaction-times", WARM_UP + COUNT))}

        # The default backoff of 100 ms after CONCURRENT_TRANSACTIONS would count as round trips.
        producer = kafka_producer({"transactional.id": "kafka", "retry.backoff.ms": 1})
        producer.init_transactions(60)
        times["a Kafka transaction, version 1"] = median_ms(transact)

        # Only the Java client has version 2.
        if jars := os.environ.get("KAFKA_CLASSPATH"):
            program = ["java", "-cp", jars, str(pathlib.Path(__file__).with_name("Transactions.java"))]
            arguments = [f"{address(1)}:{KAFKA}", str(WARM_UP + COUNT)]
            times["a Kafka transaction, version 2"] = printed_median([*program, *arguments])
    return in_round_trips(cluster, times)


def printed_median(command: list[str]) -> float:
    return statistics.median(map(float, subprocess.check_output(command).split()[WARM_UP:]))


def kafka_producer(settings: dict[str, Any]) -> Any:
    return confluent_kafka.Producer(
        {"bootstrap.servers": f"{address(1)}:{KAFKA}", "linger.ms": 0, "log_level": 3} | settings)


def median_ms(operation: Callable[[], object]) -> float:
    times = []
    for _ in range(WARM_UP + COUNT):
        started = time.monotonic()
        operation()
        times.append(1000 * (time.monotonic() - started))
    return statistics.median(times[WARM_UP:])


def in_round_trips(cluster: LinkedCluster, milliseconds: Figures) -> Figures:
    return {f"{name}, round trips": value / cluster.links.round_trip_ms for name, value in milliseconds.items()}
