#!/usr/bin/env python3
"""Searches 1 GB of JSON for one record, by the last of its fields, and compares that with a plain consume.

Usage: benchmarks/run search [ROUNDS]     (default 3)
"""
import json
import os
import statistics
import subprocess
import sys
import time

import cluster as harness

import samples

RECORDS = 1_000_000
ITEMS = json.dumps([{"sku": f"item-{n}", "quantity": n, "description": "a useful thing " * 7} for n in range(6)])


def line_of(number: int) -> bytes:
    return f'{{"items":{ITEMS},"customer":{{"name":"customer-{number:07}"}}}}\n'.encode()


def measure(command: list[str]) -> tuple[float, float]:
    """Returns the MB/s and the peak RSS in MiB."""
    began = time.monotonic()
    with subprocess.Popen(command, stdout=subprocess.DEVNULL) as process:
        _, status, usage = os.wait4(process.pid, 0)
    if status != 0:
        sys.exit(f"FAILED: {' '.join(command)}")
    return RECORDS * len(line_of(0)) / 1e6 / (time.monotonic() - began), usage.ru_maxrss / 1024


def main() -> None:
    rounds = int(sys.argv[1]) if len(sys.argv) > 1 else 3
    harness.build()
    with harness.Cluster() as cluster:
        cluster.cli("topic", "create", "orders", "--partitions", "6", "--replicas", "1")
        with subprocess.Popen(cluster.command("produce", "orders"), stdin=subprocess.PIPE) as producer:
            assert producer.stdin
            producer.stdin.writelines(map(line_of, range(RECORDS)))

        consume = cluster.command("consume", "orders")
        search = [*consume, "--where", f"value.customer.name = 'customer-{RECORDS - 1:07}'"]
        if producer.returncode != 0 or subprocess.check_output(search) != line_of(RECORDS - 1):
            sys.exit("FAILED: the search did not find exactly the last record")

        results = [(measure(consume), measure(search)) for _ in range(rounds)]
        for column, name in enumerate(("consume", "search")):
            samples.record(name, [one[column][0] for one in results])
            samples.record(f"{name} peak", [one[column][1] for one in results])
            rate = statistics.median(one[column][0] for one in results)
            print(f"{name}: median {rate:.0f} MB/s, peak RSS {max(one[column][1] for one in results):.0f} MiB")


if __name__ == "__main__":
    main()
