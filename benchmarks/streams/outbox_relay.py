#!/usr/bin/env python3
"""The rate at which the EF Core outbox's relay moves a backlog from PostgreSQL to three brokers.

PostgreSQL has its default settings, with fsync. Each round starts a new relay process. Exit code 1 means that the
target was missed, and 77 that PostgreSQL is not installed; POSTGRES_BIN can name its folder of programs.
"""
import contextlib
import statistics
import subprocess
import sys

import cluster as harness
from outbox_shop import PROJECT, TIMEOUT, Shop
from postgres import Postgres

import samples

TARGET = 5_000


def main() -> None:
    arguments = harness.arguments(__doc__, ("records", 100_000), ("rounds", 3))
    server = Postgres()
    harness.build(PROJECT)
    rates = []
    with server as database, harness.Cluster() as cluster, contextlib.closing(Shop(cluster, database)) as shop:
        shop.restart("write")
        for done in range(0, arguments.rounds * arguments.records, arguments.records):
            shop.write(done + 1, done + arguments.records)
            seconds = float(subprocess.check_output(shop.command("drain"), timeout=TIMEOUT))
            if cluster.records_acknowledged() < done + arguments.records:
                sys.exit("FAILED: the brokers acknowledged too few records")
            rates.append(arguments.records / seconds)
            harness.say(f"{rates[-1]:,.0f} records/s")
    samples.record("rate", rates[1:])
    median = statistics.median(rates)
    print(f"median {median:,.0f} records/s; the target is {TARGET:,}")
    if median < TARGET:
        samples.missed()


if __name__ == "__main__":
    main()
