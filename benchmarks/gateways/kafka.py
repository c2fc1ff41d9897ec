#!/usr/bin/env python3
"""librdkafka (kcat) against the native client: throughput, broker CPU per GB and peak memory.

1 KB records, 12 partitions, 3 replicas, acks=all with idempotence, uncompressed and lz4. The clients take turns on one cluster, and each
reads back what it wrote. The first round warms up and is not counted. CPU is the sum of three brokers, per GB before compression.
The time of kcat includes its start. Needs kcat and liblz4. Exit code 1 means that a target was missed.
"""
import collections
import os
import pathlib
import shutil
import statistics
import subprocess
import sys
import time

import cluster as harness
from process import cpu_seconds, peak_mib

RECORD_BYTES = 1024
Sample = collections.namedtuple("Sample", "mb_per_second broker_cpu client_cpu peak_mib")


def address(broker):
    return f"127.0.0.1:{harness.Cluster.port(broker) + 3}"


def native(cluster, action, topic, codec, records):
    """Returns the seconds taken."""
    options = ["--compression", codec] if action == "produce" else []
    return cluster.cli("bench", action, "--topic", topic, f"--count={records}", *options)["seconds"]


def kcat(cluster, action, topic, codec, records):
    """Returns the seconds taken."""
    options = {
        "produce": ["-P", "-z", codec, "-Xacks=all", "-Xenable.idempotence=true", "-l", cluster.folder / "records"],
        # With the default queue limits, librdkafka pauses for a second whenever the application falls behind.
        "consume": ["-C", "-q", "-c", str(records), "-f", "", "-Xqueued.min.messages=10000000", "-Xqueued.max.messages.kbytes=1000000"],
    }
    started = time.monotonic()
    subprocess.run(["kcat", "-b", address(1), "-t", topic, *options[action]], stdout=subprocess.PIPE, timeout=120, check=True)
    return time.monotonic() - started


def measure(cluster, client, action, topic, codec, records):
    def cpu():
        return sum(map(cpu_seconds, cluster.processes.values())), os.times().children_user + os.times().children_system

    folders = [pathlib.Path(f"/proc/{process.pid}") for process in cluster.processes.values()]
    for folder in folders:
        (folder / "clear_refs").write_text("5")  # Resets VmHWM.
    before, seconds, after = cpu(), client(cluster, action, topic, codec, records), cpu()
    gb = records * RECORD_BYTES / 1e9
    return Sample(1000 * gb / seconds, (after[0] - before[0]) / gb, (after[1] - before[1]) / gb, max(map(peak_mib, cluster.processes.values())))


def write_input(cluster, records):
    """Gives kcat the text that the native benchmark compresses."""
    native(cluster, "produce", "input", "lz4", records)
    with (cluster.folder / "records").open("wb") as file:
        subprocess.run(cluster.command("consume", "input"), stdout=file, check=True)
        os.fsync(file)
    cluster.cli("topic", "delete", "input", "--yes")


def report(action, codec, samples):
    """Prints medians and the median of each round's ratio, and returns whether the targets are met."""
    def compare(label, field, target):
        ours, theirs = ([getattr(sample, field) for sample in samples[client][1:]] for client in (native, kcat))
        ratios = [new / old for old, new in zip(ours, theirs, strict=True)]
        print(f"  {label:<18}Kafka {statistics.median(theirs):7.2f}, native {statistics.median(ours):7.2f},"
              f" ratio {statistics.median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f}){target}")
        return statistics.median(ratios)

    print(f"{action}, compression {codec}")
    rate = compare("MB/s", "mb_per_second", ", target at least 0.5")
    cpu = compare("broker CPU s/GB", "broker_cpu", ", target at most 1.5" if codec == "none" else "")
    compare("client CPU s/GB", "client_cpu", "")
    peak = {client: max(sample.peak_mib for sample in samples[client]) for client in samples}
    print(f"  {'peak RSS, MiB':<18}Kafka {peak[kcat]:7.0f}, native {peak[native]:7.0f}, target at most 256")
    return rate >= 0.5 and (codec != "none" or cpu <= 1.5) and peak[kcat] <= 256


def main():
    options = harness.arguments(__doc__, ("rounds", 3), ("records", 500_000))
    if not shutil.which("kcat"):
        sys.exit("error: kcat is not installed")
    harness.build()
    samples = collections.defaultdict(lambda: {native: [], kcat: []})
    with harness.Cluster(arguments_of=lambda broker: ["--kafka-listen", address(broker)]) as cluster:
        write_input(cluster, options.records)
        for turn in range(options.rounds + 1):
            harness.say(f"round {turn} of {options.rounds}")
            for codec in ("none", "lz4"):
                for client in (native, kcat) if turn % 2 else (kcat, native):
                    topic = f"{client.__name__}-{codec}-{turn}"
                    cluster.cli("topic", "create", topic, "--partitions", "12")
                    for action in ("produce", "consume"):
                        samples[action, codec][client].append(measure(cluster, client, action, topic, codec, options.records))
                    cluster.cli("topic", "delete", topic, "--yes")
    met = [report(*load, found) for load, found in samples.items()]
    if not all(met):
        sys.exit("FAILED: a target was missed")


if __name__ == "__main__":
    main()
