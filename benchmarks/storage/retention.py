#!/usr/bin/env python3
"""Retention under steady load: do partitions and disks stay within a fifth of the limit, and does throughput hold?

Three broker processes, fsync on; a topic of 4 partitions with 3 replicas and retention.bytes=64MiB. First the most that
one producer gets through is measured, then half of that is sent for MINUTES. Samples every 5 s: MB/s acknowledged, and
what each partition holds and what all take on each broker's disk, against the limits.

Usage: benchmarks/run retention [MINUTES]   (default 20)
Environment: PARTITIONS (4), RETENTION_MIB (64), RECORD_BYTES (1024), RATE (records a second; measured when absent),
WARM_UP_RECORDS (300000).
"""
import os
import statistics
import subprocess
import sys
import time

import cluster as harness
from cluster import Cluster, arguments, say

TOPIC = "retention"
PARTITIONS = int(os.environ.get("PARTITIONS", "4"))
LIMIT = int(os.environ.get("RETENTION_MIB", "64")) << 20
RECORD_BYTES = int(os.environ.get("RECORD_BYTES", "1024"))
WARM_UP_RECORDS = int(os.environ.get("WARM_UP_RECORDS", "300000"))
SAMPLE_SECONDS = 5
RANGE = (0.8, 1.2)
WAL_FILE = 64 << 20
WAL_FILES = 2  # with records that retention has passed, and with others
THROUGHPUT_MIN = 0.9


def create(cluster, topic):
    cluster.cli("topic", "create", topic, "--partitions", str(PARTITIONS), "--replicas", "3",
                "--config", f"retention.bytes={LIMIT}")


def rate_to_keep(cluster):
    if "RATE" in os.environ:
        return int(os.environ["RATE"])
    create(cluster, "warm-up")
    result = cluster.cli("bench", "produce", "--topic", "warm-up", "--record-size", str(RECORD_BYTES),
                         "--count", str(WARM_UP_RECORDS))
    say(f"at most {result['mbPerSecond']:.0f} MB/s, {result['recordsPerSecond']:,.0f} records/s")
    cluster.cli("topic", "delete", "warm-up", "--yes")
    return int(result["recordsPerSecond"] / 2)


def kept(cluster):
    """What each partition holds of records, as a share of its limit."""
    parts = cluster.cli("topic", "describe", TOPIC)["partitions"]
    return [(part["latestOffset"] - part["earliestOffset"]) * RECORD_BYTES / LIMIT for part in parts]


def watch(cluster, producer):
    """Samples until the producer ends: (second, MB/s, share of its limit by partition, share of all limits by broker's disk)."""
    samples = []
    started = last = time.monotonic()
    records = cluster.records_acknowledged()
    while producer.poll() is None:
        time.sleep(SAMPLE_SECONDS)
        now, acknowledged = time.monotonic(), cluster.records_acknowledged()
        rate = (acknowledged - records) * RECORD_BYTES / (now - last) / 1e6
        last, records = now, acknowledged
        held, disks = kept(cluster), [cluster.record_bytes(broker) / (PARTITIONS * LIMIT) for broker in cluster.ids()]
        if producer.poll() is None:
            samples.append((now - started, rate, held, disks))
            say(f"{now - started:6.0f} s  {rate:6.1f} MB/s  partitions hold {min(held):4.0%} to {max(held):4.0%} of their limit,"
                f" the disks have {min(disks):4.0%} to {max(disks):4.0%} of all limits")
    return samples


def judge(samples):
    """The verdict over the time in which every partition had reached its limit."""
    first = next((i for i, sample in enumerate(samples) if min(sample[2]) >= RANGE[0]), None)
    if first is None or len(samples) - first < 8:
        sys.exit("FAILED: too short: the limit was not reached, or hardly; give more minutes")
    steady = samples[first:]
    held, disks = ([share for sample in steady for share in sample[i]] for i in (2, 3))
    quarter = len(steady) // 4
    begin, end = (statistics.mean(sample[1] for sample in part) for part in (steady[:quarter], steady[-quarter:]))
    print(f"limit {LIMIT >> 20} MiB, {len(steady)} samples of {PARTITIONS} partitions over {steady[-1][0] - steady[0][0]:.0f} s:"
          f" they hold {min(held):.1%} to {max(held):.1%}, mean {statistics.mean(held):.1%};"
          f" the disks have {min(disks):.1%} to {max(disks):.1%}, mean {statistics.mean(disks):.1%};"
          f" throughput first quarter {begin:.1f} MB/s, last {end:.1f} MB/s ({end / begin:.0%})", flush=True)
    if min(held) < RANGE[0] or max(held) > RANGE[1]:
        sys.exit("FAILED: the partitions did not stay within a fifth of the limit")
    if max(disks) > RANGE[1] + WAL_FILES * WAL_FILE / (PARTITIONS * LIMIT):
        sys.exit("FAILED: the disks did not stay within a fifth of all limits, and some files of the write-ahead log")
    if end < THROUGHPUT_MIN * begin:
        sys.exit("FAILED: the throughput sagged")


def main():
    minutes = arguments(__doc__, ("minutes", 20.0)).minutes
    harness.build()
    with Cluster() as cluster:
        rate = rate_to_keep(cluster)
        create(cluster, TOPIC)
        say(f"{rate:,} records/s of {RECORD_BYTES} B for {minutes:g} min to {PARTITIONS} partitions")
        producer = subprocess.Popen(
            cluster.command("bench", "produce", "--topic", TOPIC, "--record-size", str(RECORD_BYTES),
                            "--rate", str(rate), "--count", str(int(rate * minutes * 60)), "--output", "json"),
            stdout=subprocess.PIPE, text=True)
        try:
            samples = watch(cluster, producer)
            result = producer.communicate()[0]
        finally:
            producer.kill()
            producer.wait()
        if producer.returncode != 0:
            sys.exit(f"FAILED: the producer ended with {producer.returncode}: {result}")
        cluster.assert_replicas_equal(TOPIC)
        judge(samples)


if __name__ == "__main__":
    sys.exit(main())
