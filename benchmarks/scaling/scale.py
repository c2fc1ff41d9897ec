#!/usr/bin/env python3
"""How cost grows with brokers, partitions, connections and cores, and how much of the disk is used: one thing is changed at a
time, and each point is measured at full speed and at 1,000 records a second, 1,024 B each, with fsync on.

Usage: benchmarks/run scale [--rounds N] [POINT ...]   (default: one round of all; POINT names some of them)

Beside the figures stands what the disk takes of synced writes when nothing else uses it, and which share of that the brokers
write. All processes share this machine.
"""
import argparse
import os
import statistics
import sys
import time

import bare
import cluster as harness
import samples
from cluster import Cluster, say
from process import cpu_seconds, resident_mib

SECONDS = 6
USUAL = {"brokers": 3, "partitions": 12, "connections": 1, "cores": os.cpu_count()}
POINTS = {
    "as usual": {},
    "1 partition": {"partitions": 1},
    "100 partitions": {"partitions": 100},
    "1,000 partitions": {"partitions": 1000},
    "1 broker": {"brokers": 1},
    "5 brokers": {"brokers": 5},
    "16 connections": {"connections": 16},
    "64 connections": {"connections": 64},
    "1 core": {"cores": 1},
}


def load(cluster, point, duration, *options):
    """Runs one load; returns its result, and the processor time that each broker took a second."""
    def used():
        return [cpu_seconds(process) for process in cluster.processes.values()]
    command = ("bench", "produce", "--topic", "scale", "--record-size", "1024", "--connections", str(point["connections"]))
    before, started = used(), time.monotonic()
    result = cluster.cli(*command, "--duration", f"{duration}s", *options)
    seconds = time.monotonic() - started
    return result, statistics.mean(after - then for after, then in zip(used(), before)) / seconds


def measure(point, rounds, seconds):
    """One row for each round, after a warm-up: full speed, and a paced load."""
    cores = os.sched_getaffinity(0)
    disk = bare.disk()
    os.sched_setaffinity(0, sorted(cores)[:point["cores"]])
    try:
        with Cluster(size=point["brokers"]) as cluster:
            replicas = min(3, point["brokers"])
            cluster.cli("topic", "create", "scale", "--partitions", str(point["partitions"]), "--replicas", str(replicas))
            durations = [SECONDS] + [seconds] * rounds
            paced_rounds = [load(cluster, point, one, "--rate", "1000", "--linger", "0") for one in durations][1:]
            full_rounds = [load(cluster, point, one) for one in durations][1:]
            return [{
                "MB/s": full["mbPerSecond"],
                "% of the disk": 100 * replicas * full["mbPerSecond"] / disk,
                "CPU s/GB, each broker": 1000 * full_cpu / full["mbPerSecond"],
                "MiB, largest broker": max(map(resident_mib, cluster.processes.values())),
                "p50 at 1,000/s": paced["latencyMs"]["p50"],
                "p99 at 1,000/s": paced["latencyMs"]["p99"],
                "CPU at 1,000/s, each broker": 100 * paced_cpu,
            } for (paced, paced_cpu), (full, full_cpu) in zip(paced_rounds, full_rounds)]
    finally:
        os.sched_setaffinity(0, cores)


def record_ratios(rates: dict[str, list[float]]) -> None:
    """Relates each point's throughput to this run's usual one, because the standard load's figure is `compare`'s."""
    if "as usual" not in rates:
        return
    usual = statistics.median(rates["as usual"])
    for name, found in rates.items():
        samples.record(f"{name}: ratio", [rate / usual for rate in found])


def main():
    reader = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    reader.add_argument("--rounds", type=int, default=1)
    reader.add_argument("--seconds", type=int, default=SECONDS, help="of each round")
    reader.add_argument("points", nargs="*", metavar="POINT", help=", ".join(POINTS))
    options = reader.parse_args()
    if unknown := set(options.points) - set(POINTS):
        reader.error(f"there are {', '.join(POINTS)}, and not {', '.join(unknown)}")
    harness.build()
    rows = {name: [] for name in options.points or POINTS}
    for name, found in rows.items():
        found += measure({**USUAL, **POINTS[name]}, options.rounds, options.seconds)
        for title in found[0]:
            samples.record(f"{name}: {title}", [row[title] for row in found])
        say(f"{name}: " + ", ".join(f"{key} {value:.3g}" for key, value in found[-1].items()))
    record_ratios({name: [row["MB/s"] for row in found] for name, found in rows.items()})
    titles = next(iter(rows.values()))[0]
    print(f"\n| | {' | '.join(titles)} |\n{'|---' * (len(titles) + 1)}|")
    for name, found in rows.items():
        print(f"| {name} | " + " | ".join(f"{statistics.median(row[title] for row in found):.3g}" for title in titles) + " |")


if __name__ == "__main__":
    sys.exit(main())
