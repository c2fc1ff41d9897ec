#!/usr/bin/env python3
"""The time of `clusterlog doctor` with 1,000 topics, 10,000 partitions and 100 queues, also when brokers are down.

A time is that of the whole process. Exit code 1 means that one was over 5 s.
"""
import concurrent.futures
import json
import signal
import statistics
import sys
import time
import urllib.request
from typing import Any

import cluster as harness

SECONDS_MAX = 5
TOPICS, QUEUES = 1000, 100
RUNS = 5


def post(path: str, body: dict[str, Any]) -> None:
    url = f"http://127.0.0.1:{harness.Cluster.port(1) + 2}/api/v1/{path}"
    request = urllib.request.Request(url, json.dumps(body).encode(), {"Content-Type": "application/json"})
    urllib.request.urlopen(request, timeout=300).close()


def create(number: int) -> None:
    post("topics", {"name": f"topic-{number}", "partitions": 10, "replicas": 3})
    if number < QUEUES:
        post("subscriptions", {"name": f"queue-{number}", "topic": f"topic-{number}"})


def measure(cluster: harness.Cluster, state: str) -> float:
    """Returns the longest time."""
    times, codes = [], set()
    for _ in range(RUNS):
        started = time.monotonic()
        findings = cluster.cli("doctor", check=False)["findings"]
        times.append(time.monotonic() - started)
        codes |= {finding["code"] for finding in findings}
    harness.say(f"{state}: {statistics.median(times):.2f} s ({min(times):.2f} to {max(times):.2f});"
                f" findings: {', '.join(sorted(codes)) or 'none'}")
    return max(times)


def main() -> None:
    harness.arguments(__doc__)
    harness.build()
    with harness.Cluster(extra=["--web", "api"]) as cluster:
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            list(pool.map(create, range(TOPICS)))
        harness.wait_for("a healthy cluster", lambda: cluster.cli("doctor", check=False)["isHealthy"], 600, 2)
        times = [measure(cluster, "healthy")]
        cluster.processes[3].send_signal(signal.SIGSTOP)
        times.append(measure(cluster, "one broker frozen"))
        cluster.kill(3)
        times.append(measure(cluster, "one broker down"))
        cluster.kill(2)
        times.append(measure(cluster, "the majority down"))
    sys.exit(0 if max(times) <= SECONDS_MAX else 1)


if __name__ == "__main__":
    main()
