#!/usr/bin/env python3
"""The figures of docs/reference/performance.md: three broker processes and a client on this machine, 3 replicas, acks=all, fsync on. Each round
also measures what the machine can do at most (bare.py). Unless a row says otherwise, records have 1,024 B and go to 12 partitions.
Latency is measured again where the machine's host has disturbed it (host.py); the table has the median of all attempts too.

Usage: benchmarks/run figures [ROUNDS]   (default 5, of three to four minutes each, with 6 GB of disk)
"""
import collections
import contextlib
import statistics
import sys
import time

import bare
import cluster as harness
import host
from cluster import Cluster, arguments, say, wait_for
from cold_consume import forget_cached
from process import cpu_seconds, resident_mib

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


def throughput(what, run):
    """One load at its full rate, once."""
    return host.once(lambda: {f"{what}, MB/s": run()["mbPerSecond"]})


def single_records(cluster):
    def paced(*options, **load):
        return bench(cluster, "paced", "--rate=1000", *options, warm_up=4, **load)

    yield host.attempts(lambda: latencies("acknowledged, 1,000/s", paced("--linger=0")["latencyMs"]))
    yield host.attempts(lambda: latencies("consumed, 1,000/s", paced(workload="latency")["endToEndMs"]))
    yield host.attempts(bare.latencies)


def used_files(cluster):
    """Retention frees as much as comes: the steady state."""
    full = throughput("produce, batches of 128 KiB", lambda: bench(cluster, "twelve", "--batch-bytes=128KiB"))
    yield full
    yield throughput("produce, durability=memory", lambda: bench(cluster, "memory", "--batch-bytes=128KiB"))
    yield host.once(lambda: {
        "produce, batches of 1 MiB, MB/s": bench(cluster, "twelve", "--batch-bytes=1MiB")["mbPerSecond"],
        "resident, largest broker, MiB": largest_mib(cluster)})
    yield throughput("produce, 1 partition", lambda: bench(cluster, "one"))
    yield host.once(lambda: {"produce, 100 B, k/s": bench(cluster, "twelve", size=100)["recordsPerSecond"] / 1000})
    [megabytes] = full[0].result.values()
    half = f"--rate={megabytes * 1e6 / RECORD_BYTES / 2:.0f}"
    yield host.attempts(lambda: latencies("acknowledged, half the full rate", bench(cluster, "twelve", half, warm_up=4)["latencyMs"]))
    yield host.once(bare.throughputs)


def new_space(cluster):
    def consume(*options):
        return cluster.cli("bench", "consume", "--topic", "kept", *options)

    with new_topic(cluster, "kept", 12):
        yield throughput("produce, new space", lambda: bench(cluster, "kept", seconds=2, warm_up=1))
        forget_cached(cluster.folder)
        yield throughput("consume, cold", consume)
        yield throughput("consume, warm", lambda: consume("--warm-up=4s"))
    with new_topic(cluster, "thousand", 1000):
        yield host.once(lambda: {
            "produce, new space, 1,000 partitions, MB/s": bench(cluster, "thousand", seconds=2, warm_up=2)["mbPerSecond"],
            "resident, largest broker, 1,000 partitions, MiB": largest_mib(cluster)})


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


def quiet_partitions(cluster):
    yield host.once(lambda: {"idle, 1,000 partitions, % of a core for each broker": 100 * idle(cluster) / cluster.size / IDLE_SECONDS})


def row(what, rounds):
    """Of one figure: for each round its attempts, of which the first counts."""
    counted = [tried[0].result[what] for tried in rounds]
    every = statistics.median(attempt.result[what] for tried in rounds for attempt in tried)
    stolen = statistics.median(tried[0].stolen for tried in rounds)
    return f"| {what} | {statistics.median(counted):.4g} | {min(counted):.4g} to {max(counted):.4g} | {every:.4g} | {stolen:.0f} |"


def main():
    rounds = arguments(__doc__, ("rounds", 5)).rounds
    harness.build()
    found = collections.defaultdict(list)

    def repeat(loads, times=rounds):
        for _ in range(times):
            for tried in loads(cluster):
                for what in tried[0].result:
                    say(f"{what}: " + ", ".join(f"{result[what]:.4g} ({stolen:.0f} % stolen)" for stolen, result in tried))
                    found[what].append(tried)

    with Cluster() as cluster:
        create(cluster, "paced")
        bench(cluster, "paced", "--rate=1000", workload="latency", seconds=30)  # uncounted: the brokers compile their code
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
        repeat(quiet_partitions)
    print("\n| | median | least to most | median of all attempts | kept by the host, % |\n|---|---|---|---|---|")
    print("\n".join(row(*figure) for figure in found.items()))


if __name__ == "__main__":
    sys.exit(main())
