#!/usr/bin/env python3
"""The rate at which the EF Core outbox's relay moves a backlog from PostgreSQL to three brokers.

PostgreSQL has its default settings, with fsync. Each round starts a new relay process, and the brokers warm up first.
Exit code 1 means that the target was missed, and 77 that PostgreSQL is not installed; POSTGRES_BIN can name its folder
of programs.
"""
import contextlib
import itertools
import statistics
import subprocess
import sys

import cluster as harness
import compilers
from outbox_shop import PROJECT, TIMEOUT, Shop
from postgres import Postgres

import samples

TARGET = 5_000


def drain_backlog(cluster: harness.Cluster, shop: Shop, first: int, count: int) -> float:
    """Returns the records per second."""
    last = first + count - 1
    shop.write(first, last)
    seconds = float(subprocess.check_output(shop.command("drain"), timeout=TIMEOUT))
    if cluster.records_acknowledged() < last:
        sys.exit("FAILED: the brokers acknowledged too few records")
    harness.say(f"{count / seconds:,.0f} records/s")
    return count / seconds


def main() -> None:
    arguments = harness.arguments(__doc__, ("records", 100_000), ("rounds", 3))
    server = Postgres()
    harness.build(PROJECT)
    firsts = itertools.count(1, arguments.records)
    with server as database, harness.Cluster() as cluster, contextlib.closing(Shop(cluster, database)) as shop:
        def run_round() -> float:
            return drain_backlog(cluster, shop, next(firsts), arguments.records)

        shop.restart("write")
        compilers.warm_up([compilers.Side(lambda _: run_round(), cluster.pids())], seconds_min=0)
        rates = [run_round() for _ in range(arguments.rounds)]
    samples.record("rate", rates)
    median = statistics.median(rates)
    print(f"median {median:,.0f} records/s; the target is {TARGET:,}")
    if median < TARGET:
        samples.missed()


if __name__ == "__main__":
    main()
