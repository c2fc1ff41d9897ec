#!/usr/bin/env python3
"""The cost of transactions: throughput with a commit every 100 ms, and the latency of a two-partition commit.

Runs in turns with a plain producer on three brokers, for about a minute. Exit code 1 means that a target was missed.
"""
import subprocess
import sys

from queues import PROGRAM, PROJECT, harness

import samples


def main():
    rounds = harness.arguments(__doc__, ("rounds", 5)).rounds
    harness.build(PROJECT)
    with harness.Cluster() as cluster:
        done = subprocess.run(["dotnet", str(PROGRAM), cluster.bootstrap, "transactions", str(rounds)], check=False)
        if done.returncode == 1:
            samples.missed()
        elif done.returncode:
            sys.exit("FAILED: the load failed")


if __name__ == "__main__":
    main()
