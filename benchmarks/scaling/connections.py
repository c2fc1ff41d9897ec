#!/usr/bin/env python3
"""Times of the console's connections page and of the HTTP API with 10,000 open connections.

Needs Python's msgpack, Chromium and `npm ci` in tests/console. The connections are spread over three brokers. Each is a
native client that fetches from one topic, so the API lists them all for that topic too. Exit code 1 means that a median
is over a second.
"""
import contextlib
import json
import resource
import socket
import statistics
import struct
import subprocess
import sys
import time
import urllib.request

import cluster as harness
import msgpack
from console import url, visit

import samples

TOPIC = "watched"
PAGES = ["/connections", "/connections?q=client-99"]
ROUTES = ["/api/v1/connections", "/api/v1/connections?limit=1000", f"/api/v1/topics/{TOPIC}/connections"]
HANDSHAKE, FETCH = 0, 6


def call(client: socket.socket, api: int, *fields: object) -> None:
    """Sends a native request and waits for the start of its response."""
    body = msgpack.packb([api, 1, 1, *fields])
    client.sendall(struct.pack("<I", len(body)) + body)
    client.recv(4096)


def fetch(client: socket.socket) -> None:
    call(client, FETCH, 0, 1, 1024, [[TOPIC, 0, 0, 1024]])


def connect(number: int) -> socket.socket:
    client = socket.create_connection(("127.0.0.1", harness.Cluster.port(number % 3 + 1)))
    call(client, HANDSHAKE, f"client-{number}", "1.0")
    return client


def get(path: str, count: int) -> float:
    """Returns the milliseconds of an API request, whose result must count every connection."""
    started = time.perf_counter()
    with urllib.request.urlopen(url(1, path), timeout=60) as response:
        page = json.load(response)
    if page["total"] < count:
        sys.exit(f"FAILED: {path} has {page['total']} connections of {count}")
    return 1000 * (time.perf_counter() - started)


def report(path: str, times: list[float]) -> float:
    samples.record(path, times[1:])
    median = statistics.median(times[1:])
    harness.say(f"{path}: {median:.0f} ms ({min(times[1:]):.0f} to {max(times[1:]):.0f}), first {times[0]:.0f} ms")
    return median


def main() -> None:
    options = harness.arguments(__doc__, ("rounds", 5), ("connections", 10_000))
    harness.build()
    _, files_max = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
    driver = ["node", str(harness.ROOT / "tests/console/support/browse.js")]
    with (harness.Cluster(extra=["--web", "console"]) as cluster,
          subprocess.Popen(driver, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as browser,
          contextlib.ExitStack() as sockets):
        cluster.cli("topic", "create", TOPIC, "--partitions", "1")
        clients = [sockets.enter_context(connect(number)) for number in range(options.connections)]
        for client in clients:
            fetch(client)
        runs = range(options.rounds + 1)
        medians = [report(path, [get(path, len(clients)) for _ in runs]) for path in ROUTES]
        medians += [report(path, [visit(browser, path) for _ in runs]) for path in PAGES]
    if max(medians) >= 1000:
        samples.missed("a median is over 1000 ms")


if __name__ == "__main__":
    main()
