#!/usr/bin/env python3
"""An hour with a memory limit: large messages, slow and stalled readers, and 5,000 queues created and deleted.

Usage: benchmarks/run memory-soak [MINUTES] [--limit-mib N] [--queues N] [--server DLL]     (default 60)
Three brokers see the limit as they would in a container, and 0 means none. Exit code 1 if a broker ends, runs out of
memory, exceeds the limit or grows in the second half, or if a message is lost or damaged. Needs pika.
"""
import contextlib
import statistics
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import cluster as harness
import pika
from amqp_large import BODY, amqp_port, open_channel
from process import peak_mib, resident_mib

QUEUES_PER_HOUR = 5000
SIZES_MIB = (16, 1, 5, 11, 3, 8)
STALLED_READERS = 18
STALL_SECONDS = 20
DELIVERY_SECONDS_MAX = 120
IDLE_SECONDS = 45

# The median RSS of the last quarter may exceed that of the third by this factor, because garbage comes and goes.
GROWTH_MAX = 1.1


def body_of(number: int) -> bytes:
    return BODY[:SIZES_MIB[number % len(SIZES_MIB)] << 20]


def read_slowly(client: int, end: float) -> str:
    channel, queue, count = open_channel(client), f"slow-{client}", 0
    channel.queue_declare(queue, durable=True)
    deliveries = channel.consume(queue, inactivity_timeout=DELIVERY_SECONDS_MAX)
    while time.monotonic() < end:
        channel.basic_publish("", queue, body_of(count))
        time.sleep(3)
        method, _, body = next(deliveries)
        if body != body_of(count):
            raise RuntimeError(f"message {count} of {queue} is missing or damaged")
        channel.basic_ack(method.delivery_tag)
        count += 1
    return f"{count} large messages read slowly"


def stall(end: float) -> str:
    """Consumers that never read their sockets. When they leave, their messages go to the next ones."""
    channel, count = open_channel(0), 0
    channel.queue_declare("stalled", durable=True, arguments={"x-delivery-limit": -1})
    for number in range(2 * STALLED_READERS):
        channel.basic_publish("", "stalled", body_of(number))
    while time.monotonic() < end:
        readers = [open_channel(client) for client in range(STALLED_READERS)]
        for reader in readers:
            reader.basic_qos(prefetch_count=2)
            reader.basic_consume("stalled", lambda *_: None)
        time.sleep(STALL_SECONDS)
        for reader in readers:
            # A broker that is short of memory has closed it already.
            with contextlib.suppress(pika.exceptions.AMQPError):
                reader.connection.close()
        count += len(readers)
    return f"{count} stalled readers"


def churn(queues: int, end: float) -> str:
    channel = open_channel(2)
    for number in range(queues):
        queue = f"brief-{number}"
        channel.queue_declare(queue, durable=True)
        channel.basic_publish("", queue, b"x" * 100)
        channel.queue_delete(queue)
        time.sleep(max(0, end - time.monotonic()) / (queues - number) / 2)
    return f"{queues} queues created and deleted"


def sample(cluster: Any, end: float) -> list[list[float]]:
    """Each second's RSS of all brokers in MiB, until the end or a crash."""
    samples: list[list[float]] = []
    while time.monotonic() < end and all(process.poll() is None for process in cluster.processes.values()):
        samples.append([resident_mib(process) for process in cluster.processes.values()])
        if len(samples) % 20 == 0:
            harness.say("RSS in MiB: " + ", ".join(f"{mib:.0f}" for mib in samples[-1]))
        time.sleep(1)
    return samples


def judge(cluster: Any, broker: int, series: list[float], limit_mib: int) -> list[str]:
    process = cluster.processes[broker]
    if process.poll() is not None:
        return [f"broker {broker} ended with exit code {process.returncode}"]
    quarter = max(1, len(series) // 4)
    third, last = statistics.median(series[-2 * quarter:-quarter]), statistics.median(series[-quarter:])
    harness.say(f"broker {broker}, RSS in MiB: third quarter {third:.0f}, last quarter {last:.0f}, "
                f"peak {peak_mib(process):.0f}, idle {resident_mib(process):.0f}")
    checks = {
        "ran out of memory": "OutOfMemory" in cluster.log(broker),
        "exceeded the limit": 0 < limit_mib < peak_mib(process),
        "grew in the second half": last > GROWTH_MAX * third,
    }
    return [f"broker {broker} {what}" for what, has_failed in checks.items() if has_failed]


def main() -> int:
    reader = harness.parser(__doc__, ("minutes", 60.0))
    reader.add_argument("--limit-mib", type=int, default=512)
    reader.add_argument("--queues", type=int, help="default: 5,000 per hour")
    reader.add_argument("--server", default=harness.SERVER)
    options = reader.parse_args()
    queues = options.queues or round(QUEUES_PER_HOUR * options.minutes / 60)
    limit = options.limit_mib << 20
    # In a container, the runtime limits its heap to three quarters of the memory.
    environment = {"DOTNET_GCTotalPhysicalMemory": f"{limit:x}", "DOTNET_GCHeapHardLimit": f"{limit * 3 // 4:x}"}
    harness.build()
    with ThreadPoolExecutor(4) as pool, harness.Cluster(
            server=options.server, environment_of=lambda _: environment,
            arguments_of=lambda broker: ("--amqp-listen", f"127.0.0.1:{amqp_port(broker)}")) as cluster:
        end = time.monotonic() + 60 * options.minutes
        loads = [pool.submit(stall, end), pool.submit(churn, queues, end)]
        loads += [pool.submit(read_slowly, client, end) for client in range(2)]
        samples = sample(cluster, end)
        failures = []
        for load in loads:
            if error := load.exception(timeout=2 * DELIVERY_SECONDS_MAX):
                failures.append(f"a client failed: {error!r}")
            else:
                harness.say(load.result())
        sample(cluster, time.monotonic() + IDLE_SECONDS)
        for broker in cluster.ids():
            failures += judge(cluster, broker, [one[broker - 1] for one in samples], options.limit_mib)
    for failure in failures:
        harness.say(f"FAILED: {failure}")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
