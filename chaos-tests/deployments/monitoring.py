#!/usr/bin/env python3
"""Under a light load of only Kafka or only AMQP clients, every query of the dashboard has data and no alert fires.

Needs `prometheus` on the PATH, confluent-kafka and pika.
"""
import json
import math
import subprocess
from collections.abc import Callable
from typing import Any

import cluster as harness
import confluent_kafka
import dev_server
import pika
import prometheus
from cluster import say

BASE = harness.PORT_BASE
SOURCE_BASE = BASE + 30
RECORDS_PER_SECOND = 4

# Shorter than a load, so that what preceded it is in no rate.
RATE_INTERVAL = "45s"


def main() -> None:
    seconds = harness.arguments(__doc__, ("seconds", 120)).seconds
    harness.build()
    with dev_server.running(port_base=SOURCE_BASE):
        cli(SOURCE_BASE, "topic", "create", "mirrored", "--partitions", "1")
        check("Kafka", kafka_load, seconds)
        check("AMQP", amqp_load, seconds)
    print("ok")


def check(protocol: str, load: Callable[[int], int], seconds: int) -> None:
    with dev_server.running("--link-allow", "127.0.0.1"), prometheus.running("10s"):
        create_idle_resources()
        received = load(seconds)
        assert received > 0, f"the {protocol} client received nothing"

        queries = dashboard_queries()
        empty = [f"{title}: {expression}" for title, expression in queries if not has_data(expression)]
        assert not empty, f"no data under {protocol} clients:\n" + "\n".join(empty)

        rules = [rule for group in prometheus.ask("rules")["groups"] for rule in group["rules"]]
        failing = [rule["name"] for rule in rules if rule["health"] != "ok"]
        assert rules and not failing, f"rules that Prometheus cannot evaluate: {failing}"
        assert not alerts("firing"), f"alerts on a healthy cluster: {alerts('firing')}"
        say(f"{protocol}: {received} records; {len(queries)} queries have data; none of {len(rules)} alerts fired")
        say(f"pending for a time: {alerts('pending') or 'none'}")


def create_idle_resources() -> None:
    """Some panels have a line for each group, queue or link. These get no records, so they add no load."""
    cli(BASE, "topic", "create", "idle", "--partitions", "1")
    cli(BASE, "group", "reset", "idle-group", "--topic", "idle", "--to", "earliest", "--create")
    cli(BASE, "subscription", "create", "idle-queue", "--topic", "idle")
    cli(BASE, "link", "create", "idle-link", "--clusterlog", f"127.0.0.1:{SOURCE_BASE}", "--topic", "mirrored")


def kafka_load(seconds: int) -> int:
    cli(BASE, "topic", "create", "orders", "--partitions", "3")
    servers = {"bootstrap.servers": f"127.0.0.1:{BASE + dev_server.KAFKA}"}
    producer = confluent_kafka.Producer(servers)
    consumer = confluent_kafka.Consumer({**servers, "group.id": "billing", "auto.offset.reset": "earliest"})
    consumer.subscribe(["orders"])
    received = 0
    for number in range(seconds * RECORDS_PER_SECOND):
        producer.produce("orders", b"order", key=str(number).encode())
        producer.poll(0)
        received += sum(not message.error() for message in consumer.consume(100, 1 / RECORDS_PER_SECOND))
    producer.flush(30)
    consumer.close()
    return received


def amqp_load(seconds: int) -> int:
    received = 0

    def handle(channel: Any, delivery: Any, *_: object) -> None:
        nonlocal received
        received += 1
        channel.basic_ack(delivery.delivery_tag)

    with pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", BASE + dev_server.AMQP)) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        channel.queue_declare("jobs", durable=True)
        channel.basic_consume("jobs", handle)
        for _ in range(seconds * RECORDS_PER_SECOND):
            channel.basic_publish("", "jobs", b"job")
            connection.sleep(1 / RECORDS_PER_SECOND)
    return received


def dashboard_queries() -> list[tuple[str, str]]:
    """Each panel's title and query, with the values that Grafana would give its variables."""
    panels = json.loads((prometheus.MONITORING / "dashboard.json").read_text())["panels"]
    return [(panel["title"], target["expr"].replace("$instance", ".*").replace("$__rate_interval", RATE_INTERVAL))
            for panel in panels for target in panel.get("targets", [])]


def has_data(expression: str) -> bool:
    return any(math.isfinite(float(sample["value"][1])) for sample in prometheus.query(expression))


def alerts(state: str) -> list[str]:
    """The alerts that have been in a state since Prometheus started."""
    samples = prometheus.query(f'last_over_time(ALERTS{{alertstate="{state}"}}[1d])')
    return sorted({sample["metric"]["alertname"] for sample in samples})


def cli(port: int, *arguments: str) -> None:
    command = [*harness.launcher(harness.CLI), *arguments, "--bootstrap", f"127.0.0.1:{port}"]
    subprocess.run(command, stdout=subprocess.DEVNULL, check=True)


if __name__ == "__main__":
    main()
