#!/usr/bin/env python3
"""Schema lookups by id per second over HTTP, and the memory that the schemas add to each broker.

Three brokers without TLS, first open and then with Basic authentication and ACLs. The Avro schemas have about 2 KiB and
a subject each. Every connection has one request in flight, for a random id, and all go to one broker. The client writes
HTTP itself, because it shares the brokers' cores. Lookups warm up until the JIT is idle. Memory is the growth of
the resident set, from after a warm-up with 200 schemas until all are registered. Exit code 1 means a missed target.
"""
import argparse
import base64
import concurrent.futures
import contextlib
import functools
import itertools
import pathlib
import random
import select
import socket
import statistics
import sys
import tempfile
import time

import cluster as harness
import compilers
import registry
from process import cpu_seconds, resident_mib
from secure_cluster import settings

import samples

LOOKUPS_TARGET = 20_000
MEMORY_TARGET_MIB = 64
WARM_UP_SCHEMAS = 200
FIELDS = 21
PASSWORD = "a-password-for-the-benchmark"


def register(numbers: range, headers: dict[str, str]) -> list[int]:
    def attempt(number: int) -> int | None:
        body = {"schema": registry.avro_schema(f"Order{number}", FIELDS)}
        status, answer = registry.call(1 + number % 3, f"/subjects/orders-{number}-value/versions", body, headers)
        if status != 200 and not registry.is_unavailable(status):
            sys.exit(f"FAILED: schema {number} is refused with {status} {answer}")
        return int(answer["id"]) if status == 200 else None

    with concurrent.futures.ThreadPoolExecutor(12) as pool:
        return list(pool.map(lambda number: harness.wait_for("a registration", lambda: attempt(number), 60), numbers))


def read_response(connection: socket.socket) -> None:
    head, _, body = connection.recv(65536).partition(b"\r\n\r\n")
    if not head.startswith(b"HTTP/1.1 200"):
        sys.exit(f"FAILED: a lookup is answered with {head!r} {body!r}")
    start = head.index(b"Content-Length: ") + len(b"Content-Length: ")
    missing = int(head[start:head.index(b"\r", start)]) - len(body)
    if missing:
        connection.recv(missing, socket.MSG_WAITALL)


def look_up(ids: list[int], headers: dict[str, str], connection_count: int, seconds: float) -> int:
    """Returns the number of answers in one round."""
    lines = "".join(f"{name}: {value}\r\n" for name, value in ({"Host": "localhost"} | headers).items())
    shuffled = random.sample(ids, len(ids))
    requests = itertools.cycle([f"GET /schemas/ids/{one} HTTP/1.1\r\n{lines}\r\n".encode() for one in shuffled])
    count, connections = 0, {}
    with contextlib.ExitStack() as stack:
        poll = stack.enter_context(select.epoll())
        for _ in range(connection_count):
            connection = stack.enter_context(socket.create_connection(("127.0.0.1", registry.port(1))))
            connections[connection.fileno()] = connection
            poll.register(connection, select.EPOLLIN)
            connection.sendall(next(requests))
        until = time.monotonic() + seconds
        while time.monotonic() < until:
            for descriptor, _ in poll.poll(1):
                read_response(connections[descriptor])
                connections[descriptor].sendall(next(requests))
                count += 1
    return count


def measure(label: str, extra: list[str], headers: dict[str, str], options: argparse.Namespace) -> bool:
    """Prints the figures of one cluster, and returns whether they meet the targets."""
    with harness.Cluster(extra=extra, arguments_of=registry.arguments) as cluster:
        harness.wait_for("the first login", lambda: all(
            registry.call(broker, "/subjects", headers=headers)[0] == 200 for broker in cluster.ids()), 60, 1)
        register(range(options.schemas, options.schemas + WARM_UP_SCHEMAS), headers)
        before = {broker: resident_mib(process) for broker, process in cluster.processes.items()}
        ids = register(range(options.schemas), headers)
        added = [resident_mib(cluster.processes[broker]) - mib for broker, mib in before.items()]
        size = len(registry.avro_schema(f"Order{options.schemas - 1}", FIELDS))
        harness.say(f"{label}: {len(ids):,} schemas of {size:,} bytes add {', '.join(f'{mib:.0f}' for mib in added)} "
                    f"MiB, target at most {MEMORY_TARGET_MIB} for 10,000")
        run_round = functools.partial(look_up, ids, headers, options.connections)
        compilers.warm_up([compilers.Side(run_round, cluster.pids())], options.seconds)
        rates = []
        for _ in range(options.rounds):
            cpu = cpu_seconds(cluster.processes[1])
            count = run_round(options.seconds)
            cpu = cpu_seconds(cluster.processes[1]) - cpu
            rates.append(count / options.seconds)
            harness.say(f"{label}: {rates[-1]:,.0f} lookups/s, {1e6 * cpu / max(count, 1):.0f} µs of broker CPU each")
    samples.record(f"{label} rate", rates)
    samples.record(f"{label} memory", [max(added)])
    rate = statistics.median(rates)
    print(f"{label}: median {rate:,.0f} lookups/s, target at least {LOOKUPS_TARGET:,}")
    return bool(rate >= LOOKUPS_TARGET and max(added) <= MEMORY_TARGET_MIB)


def main() -> None:
    parser = harness.parser(__doc__, ("rounds", 3), ("seconds", 10), ("schemas", 10_000), ("connections", 64))
    parser.add_argument("--open-only", action="store_true", help="skip the cluster with authentication")
    options = parser.parse_args()
    harness.build()
    with tempfile.TemporaryDirectory(prefix="clusterlog-") as folder:
        password = pathlib.Path(folder, "admin.password")
        password.write_text(PASSWORD)
        secure = settings({"Authentication.Mode": "required", "Authentication.AdminPasswordFile": password,
                           "Authorization.Mode": "enforce"})
        login = {"Authorization": "Basic " + base64.b64encode(f"admin:{PASSWORD}".encode()).decode()}
        results = [measure("open", [], {}, options)]
        if not options.open_only:
            results.append(measure("Basic", secure, login, options))
    if not all(results):
        samples.missed()


if __name__ == "__main__":
    main()
