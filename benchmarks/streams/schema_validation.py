#!/usr/bin/env python3
"""Uncompressed produce throughput with schema validation off, by id and by payload, in turns on three brokers.

Exit code 1 means that validation by id keeps less than 0.9 of the throughput.
"""
import subprocess
import sys

from queues import PROGRAM, PROJECT, harness

import samples


def main() -> None:
    rounds = harness.arguments(__doc__, ("rounds", 5)).rounds
    harness.build(PROJECT)
    with harness.Cluster() as cluster:
        command = ["dotnet", str(PROGRAM), cluster.bootstrap, "schema-validation", str(rounds)]
        done = subprocess.run(command, check=False)
        if done.returncode == 1:
            samples.missed()
        elif done.returncode:
            sys.exit("FAILED: the load failed")


if __name__ == "__main__":
    main()
