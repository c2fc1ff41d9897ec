#!/usr/bin/env python3
"""Ack and queue delivery p99 against the bare system calls, when quiet and 10 s after a full load; and a trace of that load.

The bare calls (bare.py) take turns with the brokers. During the full load, a probe fsyncs one page 50 times a second beside them: if
the brokers stall and the probe does not, the disk is not the cause. The load follows the deletion of a large topic. Needs 12 GB of disk.
A round with CPU steal is repeated (host.py).
"""
import collections
import functools
import os
import pathlib
import re
import subprocess
import sys
import time

import bare
import cluster as harness
import host
from spread import compared, spread

ACKS = "bench produce --topic acks --partitions 12 --rate=1000 --linger=0"
DELIVERIES = "bench latency --topic work --partitions 3 --rate=1000 --workers=64"
FULL = "bench produce --topic full --partitions 12 --config retention.time=1s --duration=8s"


def p99(cluster, load, field, warm_up=1):
    return cluster.cli(*load.split(), f"--warm-up={warm_up}s", "--duration=4s")[field]["p99"]


def measure(cluster, turn):
    """Our p99 and the bare calls', by load. The two loads swap places each round, so that each is the first after the full load."""
    loads = [("ack", ACKS, "latencyMs", "acknowledged"), ("queue delivery", DELIVERIES, "endToEndMs", "consumed")]
    ours = [(name, p99(cluster, load, field), step) for name, load, field, step in loads[::-1 if turn % 2 else 1]]
    floor = bare.latency_with_consumer()
    return {name: (value, floor[step]["p99"]) for name, value, step in ours}


def counters(cluster):
    device = os.stat(cluster.folder).st_dev
    disk = pathlib.Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/stat")
    found = collections.Counter({"steal, ticks": host.ticks()[0], "discarded MiB": int(disk.read_text().split()[13]) / 2048 if disk.exists() else 0})
    for broker in cluster.ids():
        metrics = cluster.http(broker, "/metrics") or ""
        found["produced MB"] += sum(map(float, re.findall(r"^clusterlog_broker_produce_bytes_total\S* (\S+)", metrics, re.MULTILINE))) / 1e6
        for cause, seconds in re.findall(r'^clusterlog_broker_stalled_seconds_total\S*cause="(\w+)"\S* (\S+)', metrics, re.MULTILINE):
            found[f"{cause} stalls, ms"] += 1000 * float(seconds)
    return found


def trace_full_load(cluster, probe):
    """Prints a line per second."""
    cluster.cli("bench", "produce", "--topic=large", "--partitions=12", "--count=3000000")
    cluster.cli("topic", "delete", "large", "--yes")
    page, before = bare.memory(bare.PAGE_BYTES), counters(cluster)
    with subprocess.Popen(cluster.command(*FULL.split()), stdout=subprocess.DEVNULL) as load:
        while load.poll() is None:
            [fsyncs] = bare.paced(lambda: probe.write(page), rate=50, count=50)
            now = counters(cluster)
            harness.say(f"slowest bare fsync, ms {1000 * max(fsyncs):.0f}; " + "; ".join(f"{name} {value:.0f}" for name, value in (now - before).items()))
            before = now
    if load.returncode:
        sys.exit("FAILED: the full load")


def measure_after_load(cluster, probe, turn):
    trace_full_load(cluster, probe)
    time.sleep(9)
    return measure(cluster, turn)


def main():
    rounds = harness.arguments(__doc__, ("rounds", 4)).rounds
    harness.build()
    probe = bare.Log(bare.PIECE_BYTES)
    with harness.Cluster() as cluster:
        p99(cluster, DELIVERIES, "endToEndMs", warm_up=30)
        quiet = [host.attempts(functools.partial(measure, cluster, turn))[0] for turn in range(rounds)]
        loaded = [host.attempts(functools.partial(measure_after_load, cluster, probe, turn))[0] for turn in range(rounds)]
    for when, ours, floors in (("quiet", quiet, quiet), ("10 s after a full load", loaded, loaded), ("the same against quiet bare calls", loaded, quiet)):
        harness.say(f"{when}, at {spread(one.stolen for one in ours)}% steal; the target ratio is at most 2:")
        for name in quiet[0].result:
            harness.say(f"  {name} p99, ms: {compared([one.result[name][0] for one in ours], [one.result[name][1] for one in floors])}")


if __name__ == "__main__":
    main()
