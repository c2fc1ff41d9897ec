#!/usr/bin/env python3
"""Work queues on three broker processes; docs/reference/performance.md says what the figures mean.

  work      records of 1,024 B in batches and one by one, and how soon they reach a worker at 1,000 a second
  single    records that are received and acknowledged by hand, one at a time
  urgent    an urgent record behind a million others
  keys      order by key with 1,000 keys and 100 workers, with equal keys and with a slow one
  delayed   10 million delayed records, of which 100,000 fall due in one second

Each has new brokers. It fails where a record comes early, out of order or not at all; times are only told.
"""
import statistics
import subprocess
import sys

import bare
import cluster as harness
import samples
from cluster import Cluster, parser, say
from process import resident_mib

PROJECT = "benchmarks/ClusterLog.Queues"
PROGRAM = harness.ROOT / PROJECT / "bin/Release/net10.0/ClusterLog.Queues.dll"
ROUNDS = 5
LOADS = ("work", "single", "urgent", "keys", "delayed")


def main():
    given = read_arguments()
    harness.build(PROJECT)
    numbers = {"urgent": [1_000_000], "keys": [given.clients, given.task_ms], "delayed": [given.delayed, given.lead]}
    for load in given.only:
        say(load)
        with Cluster() as cluster:
            if load == "work":
                work(cluster)
            elif load == "single":
                single(cluster)
            else:
                run(cluster, load, numbers[load])


def read_arguments():
    reader = parser(__doc__)
    reader.add_argument("--only", nargs="+", choices=LOADS, default=LOADS)
    reader.add_argument("--clients", type=int, default=4, help="keys: how many clients share the workers (4)")
    reader.add_argument("--task-ms", type=int, default=20, help="keys: how long a task takes (20)")
    reader.add_argument("--delayed", type=int, default=10_000_000, help="delayed: how many records")
    reader.add_argument("--lead", type=int, default=60, help="delayed: seconds to produce and sort them before the first is due (60)")
    return reader.parse_args()


def work(cluster):
    cluster.cli("bench", "produce", "--topic", "work", "--partitions", "3", "--count", "600000")
    timed = ("--topic", "work", "--warm-up", "5s", "--duration", "5s")
    for shape in ("--workers 6 --batch 1000", "--workers 64"):
        rates = [cluster.cli("bench", "work", *timed, *shape.split())["recordsPerSecond"] for _ in range(ROUNDS)]
        say(f"{shape}: {statistics.median(rates):,.0f} records/s ({min(rates):,.0f} to {max(rates):,.0f})")
    paced = ("--topic", "work", "--warm-up", "10s", "--duration", "7s", "--workers", "64")
    for linger in ("0", "2", "5") * ROUNDS:
        waits = cluster.cli("bench", "latency", *paced, "--linger", linger)["endToEndMs"]
        least = bare.latency(count=2000)  # tells a busy host from a slow broker
        say(f"to a worker at 1,000/s, linger {linger} ms: p50 {waits['p50']:.1f} ms, p99 {waits['p99']:.1f} ms; "
            f"a bare commit: p50 {least['p50']:.2f} ms, p99 {least['p99']:.2f} ms")


def single(cluster: Cluster) -> None:
    cluster.cli("bench", "produce", "--topic", "work", "--partitions", "3", "--count", "600000")
    load = "bench work --topic work --warm-up 1s --duration 2s --workers 64 --batch 1".split()
    for name, options in (("single", []), ("prefetched", ["--prefetch", "256"])):
        rates = [cluster.cli(*load, *options)["recordsPerSecond"] for _ in range(ROUNDS + 1)][1:]
        samples.record(name, rates)
        say(f"{name}: {statistics.median(rates):,.0f} records/s ({min(rates):,.0f} to {max(rates):,.0f})")


def run(cluster, load, numbers):
    """Tells what the program says, and the brokers' memory at that moment."""
    command = ["dotnet", str(PROGRAM), cluster.bootstrap, load, *map(str, numbers)]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as program:
        for line in program.stdout:
            memory = ", ".join(f"{resident_mib(process):.0f}" for process in cluster.processes.values())
            say(f"{line.rstrip()} (brokers: {memory} MiB)")
    if program.returncode != 0:
        sys.exit(f"FAILED: {load}")


if __name__ == "__main__":
    sys.exit(main())
