#!/usr/bin/env python3
"""Peak broker memory under 64 saturating producers on 100 partitions. Each round has a new cluster; the client needs 5 GB of memory,
and the brokers up to 20 GB of disk.
"""

import cluster as harness
from process import peak_mib, resident_mib
from spread import spread

import samples

LOAD = "bench produce --topic stream --partitions 100 --connections 64 --duration=10s"


def measure():
    with harness.Cluster() as cluster:
        rate = cluster.cli(*LOAD.split())["mbPerSecond"]
        largest = max(cluster.processes.values(), key=peak_mib)
        samples.record("peak", [peak_mib(largest)])
        return rate, peak_mib(largest), resident_mib(largest, "RssFile")


def main():
    rounds = harness.arguments(__doc__, ("rounds", 3)).rounds
    harness.build()
    rate, peak, code = map(spread, zip(*(measure() for _ in range(rounds)), strict=True))
    harness.say(f"{rate} MB/s; peak RSS {peak} MiB, of which {code} are mapped program files; target at most 256")


if __name__ == "__main__":
    main()
