#!/usr/bin/env python3
"""What creating a queue costs with few and with many queues: latency and the brokers' CPU time.

Usage: benchmarks/run many-queues [QUEUES] [--tenant] [--server DLL]     (default 10,000)
Three brokers, and one AMQP client that declares a queue at a time. Exit code 1 if the last 200 queues cost more than
twice as much as the first 200. Needs pika.
"""
import statistics
import sys
import time
from typing import Any

import cluster as harness
from amqp_large import amqp_port, open_channel
from process import cpu_seconds

SAMPLE = 200
WARM_UP = 1000
RATIO_MAX = 2


def declare(cluster: Any, channel: Any, numbers: range) -> tuple[float, float]:
    """The median latency, and the CPU time per queue, in milliseconds."""
    cpu_before = sum(map(cpu_seconds, cluster.processes.values()))
    latencies = []
    for number in numbers:
        started = time.monotonic()
        channel.queue_declare(f"shop.{number}", durable=True)
        latencies.append(time.monotonic() - started)
    cpu = sum(map(cpu_seconds, cluster.processes.values())) - cpu_before
    latency_ms = 1000 * statistics.median(latencies)
    cpu_ms = 1000 * cpu / len(numbers)
    harness.say(f"queues {numbers.start + 1} to {numbers.stop}: latency {latency_ms:.1f} ms, CPU {cpu_ms:.1f} ms")
    return latency_ms, cpu_ms


def main() -> int:
    reader = harness.parser(__doc__, ("queues", 10_000))
    reader.add_argument("--tenant", action="store_true", help="the queues belong to a tenant with limits")
    reader.add_argument("--server", default=harness.SERVER)
    options = reader.parse_args()
    harness.build()
    room = str(10 * options.queues)
    with harness.Cluster(
            server=options.server,
            extra=("--set", f"Topics.TopicsMax={room}", "--set", f"Topics.ReplicasPerBrokerMax={room}"),
            arguments_of=lambda broker: ("--amqp-listen", f"127.0.0.1:{amqp_port(broker)}")) as cluster:
        if options.tenant:
            cluster.cli("tenant", "create", "shop", "--partitions", room, "--definitions", room)
        channel = open_channel(0)
        # Without this, JIT compilation would make the first queues look expensive.
        for _ in range(WARM_UP):
            channel.queue_declare("shop.warm", durable=True)
            channel.queue_delete("shop.warm")
        costs = [declare(cluster, channel, range(first, first + SAMPLE)) for first in range(0, options.queues, SAMPLE)]
    latency, cpu = (last / first for first, last in zip(costs[0], costs[-1], strict=True))
    harness.say(f"last against first: latency {latency:.2f}, CPU {cpu:.2f}")
    return 1 if max(latency, cpu) > RATIO_MAX else 0


if __name__ == "__main__":
    sys.exit(main())
