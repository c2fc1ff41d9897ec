#!/usr/bin/env python3
"""Many AMQP publishers and consumers of 16 MiB messages: peak memory, elections and the latency of small messages.

Three brokers with default settings. All publishers send at once, each with confirms to one of ten queues. Then all
consumers drain the backlog. Exit code 1 if there was an election, or a message was lost or damaged. Needs pika.
"""
import os
import statistics
import sys
import threading
import time
import zlib
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import cluster as harness
import pika
from process import peak_mib
from soak import elections, settled_elections

QUEUES = 10
BODY = os.urandom(16 << 20)
CHECKSUM = zlib.crc32(BODY)
IDLE_SECONDS_MAX = 120


def amqp_port(broker: int) -> int:
    return int(harness.Cluster.port(broker)) + 4


def open_channel(client: int) -> Any:
    port = amqp_port(client % 3 + 1)
    # Heartbeats are off because a hundred Python threads can starve each other.
    channel = pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", port, heartbeat=0)).channel()
    channel.confirm_delivery()
    return channel


def publish(client: int, count: int) -> None:
    channel = open_channel(client)
    for _ in range(count):
        channel.basic_publish("", f"large-{client % QUEUES}", BODY)
    channel.connection.close()


def consume(client: int, intact: list[bool], total: int) -> None:
    channel = open_channel(client)
    channel.basic_qos(prefetch_count=1)
    seen, since = 0, time.monotonic()
    for method, _, body in channel.consume(f"large-{client % QUEUES}", inactivity_timeout=1):
        if method:
            intact.append(zlib.crc32(body) == CHECKSUM)
            channel.basic_ack(method.delivery_tag)
        if len(intact) != seen:
            seen, since = len(intact), time.monotonic()
        if seen >= total or time.monotonic() - since > IDLE_SECONDS_MAX:
            break
    channel.connection.close()


def probe(stop: threading.Event) -> list[float]:
    """The milliseconds from each small publish to its confirm."""
    channel, latencies = open_channel(0), []
    while not stop.wait(0.02):
        started = time.monotonic()
        channel.basic_publish("", "small", b"x" * 100)
        latencies.append(1000 * (time.monotonic() - started))
    channel.connection.close()
    return latencies


def measure(cluster: Any, name: str, clients: int, work: Callable[[int], None]) -> None:
    stop, started = threading.Event(), time.monotonic()
    with ThreadPoolExecutor(clients + 1) as pool:
        probing = pool.submit(probe, stop)
        try:
            list(pool.map(work, range(clients)))
        finally:
            stop.set()
        latencies = sorted(probing.result())
    peaks = ", ".join(f"{peak_mib(process):.0f}" for process in cluster.processes.values())
    harness.say(f"{name}: {time.monotonic() - started:.0f} s; peak RSS so far {peaks} MiB; small messages: median "
                f"{statistics.median(latencies):.0f} ms, p99 {latencies[len(latencies) * 99 // 100]:.0f} ms")


def main() -> int:
    options = harness.parser(__doc__, ("clients", 100), ("messages", 1)).parse_args()
    harness.build()
    with harness.Cluster(arguments_of=lambda broker: ("--amqp-listen", f"127.0.0.1:{amqp_port(broker)}")) as cluster:
        channel = open_channel(0)
        for queue in ["small", *(f"large-{number}" for number in range(QUEUES))]:
            channel.queue_declare(queue, durable=True)
        before = harness.wait_for("leaders settling", lambda: settled_elections(cluster), 120)
        total = options.clients * options.messages
        intact: list[bool] = []
        measure(cluster, "idle", 1, lambda _: time.sleep(2))
        measure(cluster, "publishing", options.clients, lambda client: publish(client, options.messages))
        measure(cluster, "consuming", options.clients, lambda client: consume(client, intact, total))
        needless = elections(cluster) - before
        harness.say(f"{sum(intact)} of {total} messages delivered intact, {needless} elections")
    return 0 if intact == [True] * total and not needless else 1


if __name__ == "__main__":
    sys.exit(main())
