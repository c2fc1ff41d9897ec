#!/usr/bin/env python3
"""The figures of docs/performance.md: three broker processes and a client on this machine, 3 replicas, acks=all, fsync on. Each round
also measures what the machine can do at most (bare.py). Unless a row says otherwise, records have 1,024 B and go to 12 partitions.

Usage: figures.py [ROUNDS]   (default 5, of three minutes each, with 6 GB of disk)
"""
import collections
import contextlib
import pathlib
import statistics
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "chaos-tests"))
import bare  # noqa: E402
import cluster as harness  # noqa: E402
from cluster import Cluster, arguments, say, wait_for  # noqa: E402
from cold_consume import forget_cached  # noqa: E402
from process import cpu_seconds, resident_mib  # noqa: E402

RECORD_BYTES = 1024
PERCENTILES = {"p50": "p50", "p99": "p99", "p99.9": "p999"}
IDLE_SECONDS = 15
IDLE_FILES_MAX = 8

# A virtual disk may be fast only for as much as its host caches: no more than some seconds of a load are kept at a time.
RETENTION = "retention.time=1s"


def create(cluster, topic, partitions=12, *settings):
    cluster.cli("topic", "create", topic, "--partitions", str(partitions), "--replicas", "3", *(f"--config={one}" for one in settings))


def bench(cluster, topic, *options, workload="produce", size=RECORD_BYTES, seconds=4, warm_up=2):
    return cluster.cli(
        "bench", workload, "--topic", topic, f"--record-size={size}", f"--duration={seconds}s", f"--warm-up={warm_up}s", *options)


def latencies(what, found):
    return {f"{what}, {name}, ms": found[key] for name, key in PERCENTILES.items()}


def largest_mib(cluster):
    return max(map(resident_mib, cluster.processes.values()))


def single_records(cluster):
    yield latencies("acknowledged, 1,000/s", bench(cluster, "paced", "--rate=1000", "--linger=0", warm_up=4)["latencyMs"])
    yield latencies("consumed, 1,000/s", bench(cluster, "paced", "--rate=1000", workload="latency", warm_up=4)["endToEndMs"])


def used_files(cluster):
    """Retention frees as much as comes: the steady state."""
    full = bench(cluster, "twelve", "--batch-bytes=128KiB")
    yield {"produce, batches of 128 KiB, MB/s": full["mbPerSecond"]}
    yield {"produce, durability=memory, MB/s": bench(cluster, "memory", "--batch-bytes=128KiB")["mbPerSecond"]}
    yield {"produce, batches of 1 MiB, MB/s": bench(cluster, "twelve", "--batch-bytes=1MiB")["mbPerSecond"]}
    yield {"resident, largest broker, MiB": largest_mib(cluster)}
    yield {"produce, 1 partition, MB/s": bench(cluster, "one")["mbPerSecond"]}
    yield {"produce, 100 B, k/s": bench(cluster, "twelve", size=100)["recordsPerSecond"] / 1000}
    half = bench(cluster, "twelve", f"--rate={full['recordsPerSecond'] / 2:.0f}", warm_up=4)
    yield latencies("acknowledged, half the full rate", half["latencyMs"])
    yield bare.measure()


def new_space(cluster):
    with new_topic(cluster, "kept", 12):
        yield {"produce, new space, MB/s": bench(cluster, "kept", seconds=2, warm_up=1)["mbPerSecond"]}
        forget_cached(cluster.folder)
        for state, *options in (("cold",), ("warm", "--warm-up=4s")):
            yield {f"consume, {state}, MB/s": cluster.cli("bench", "consume", "--topic", "kept", *options)["mbPerSecond"]}
    with new_topic(cluster, "thousand", 1000):
        yield {"produce, new space, 1,000 partitions, MB/s": bench(cluster, "thousand", seconds=2, warm_up=2)["mbPerSecond"]}
        yield {"resident, largest broker, 1,000 partitions, MiB": largest_mib(cluster)}


@contextlib.contextmanager
def new_topic(cluster, topic, partitions):
    """A topic that keeps everything until it is deleted, on brokers that have no used files left for it."""
    create(cluster, topic, partitions)
    wait_for("the brokers giving their files back", lambda: len(list(cluster.folder.glob("*/wal/*"))) <= 3 * IDLE_FILES_MAX, 120, every=1)
    yield
    cluster.cli("topic", "delete", topic, "--yes")


def idle(cluster):
    """Seconds of processor time that all brokers take meanwhile."""
    before = sum(map(cpu_seconds, cluster.processes.values()))
    time.sleep(IDLE_SECONDS)
    return sum(map(cpu_seconds, cluster.processes.values())) - before


def idling(cluster):
    yield {"idle, 1,000 partitions, % of a core for each broker": 100 * idle(cluster) / cluster.size / IDLE_SECONDS}


def main():
    rounds = arguments(__doc__, ("rounds", 5)).rounds
    harness.build()
    found = collections.defaultdict(list)

    def repeat(loads, times=rounds):
        for _ in range(times):
            for figures in loads(cluster):
                for what, figure in figures.items():
                    say(f"{what}: {figure:.4g}")
                    found[what].append(figure)

    with Cluster() as cluster:
        create(cluster, "paced")
        bench(cluster, "paced", "--rate=1000", workload="latency", seconds=10)  # uncounted: the brokers compile their code
        repeat(single_records)
        cluster.cli("topic", "delete", "paced", "--yes")
        create(cluster, "twelve", 12, RETENTION)
        create(cluster, "memory", 12, RETENTION, "durability=memory")
        create(cluster, "one", 1, RETENTION)
        bench(cluster, "twelve", seconds=10)  # uncounted: they make their files
        repeat(used_files)
        for topic in ("twelve", "memory", "one"):
            cluster.cli("topic", "delete", topic, "--yes")
        repeat(new_space)
        create(cluster, "idle", 1000)
        bench(cluster, "idle", seconds=1)
        idle(cluster)  # uncounted: what was produced goes to segments
        repeat(idling)
    print("\n| | median | least to most |\n|---|---|---|")
    for what, figures in found.items():
        print(f"| {what} | {statistics.median(figures):.4g} | {min(figures):.4g} to {max(figures):.4g} |")


if __name__ == "__main__":
    sys.exit(main())
