#!/usr/bin/env python3
"""Whether the memory of brokers stays flat under full load, and what the collector costs: 1,024 B to 12 partitions with retention.

Usage: steady_memory.py [MINUTES]   (default 10)
"""
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "chaos-tests"))
import cluster as harness  # noqa: E402
from cluster import Cluster, arguments  # noqa: E402
from figures import bench, create, largest_mib  # noqa: E402


def main():
    minutes = arguments(__doc__, ("minutes", 10)).minutes
    harness.build()
    with Cluster() as cluster:
        create(cluster, "steady", 12, "retention.bytes=100MiB")
        print("| minute | MB/s | resident, largest broker, MiB | paused by the collector so far, broker 1, s |\n|---|---|---|---|")
        for minute in range(1, minutes + 1):
            speed = bench(cluster, "steady", seconds=58)["mbPerSecond"]
            paused = cluster.metric(1, "dotnet_gc_pause_time_seconds_total")
            print(f"| {minute} | {speed:.0f} | {largest_mib(cluster):.0f} | {paused:.2f} |", flush=True)


if __name__ == "__main__":
    sys.exit(main())
