#!/usr/bin/env python3
"""Broker memory with and without tiered storage, and remote reads against the plain download rate of SeaweedFS.

One broker takes each size in 1 KiB records, and a consumer reads them back. The plain download is a GET of each object in turn,
on one connection. Needs `weed` on PATH, and free disk space of twice the largest size. Exits with 1 if a target is missed.
"""
import re
import statistics
import sys
import tempfile
import time

import cluster as harness
from cluster import Cluster, say, wait_for
from process import peak_mib
from seaweed import Seaweed

import samples

EXTRA_MIB_MAX = 64
RATE_SHARE_MIN = 0.5


def produce(cluster, size, partitions, *config):
    cluster.cli("bench", "produce", "--topic", "t", "--partitions", str(partitions), "--replicas", "1", "--count", str(size // 1024),
                *(part for setting in config for part in ("--config", setting)))


def consume(cluster, size):
    return cluster.cli("bench", "consume", "--topic", "t", "--count", str(size // 1024))["mbPerSecond"]


def download(store):
    with store.request("?list-type=2&prefix=tiered/") as listing:
        keys = re.findall(r"<Key>([^<]+)", listing.read().decode())
    buffer, size, start = bytearray(1 << 20), 0, time.monotonic()
    for key in keys:
        with store.request(f"/{key}") as response:
            while count := response.readinto(buffer):
                size += count
    return size / 1e6 / (time.monotonic() - start)


def measure(size, partitions, rounds):
    with Cluster(1) as cluster:
        produce(cluster, size, partitions)
        local = statistics.median(consume(cluster, size) for _ in range(rounds))
        usual = peak_mib(cluster.processes[1])
    with (tempfile.TemporaryDirectory(prefix="clusterlog-weed-") as folder, Seaweed(folder, harness.PORT_BASE + 40) as store,
          Cluster(1, ["--tiered-storage", f"s3://{store.bucket}"], environment_of=lambda _: store.env) as cluster):
        produce(cluster, size, partitions, "remote.storage=true", f"local.retention.bytes={size // 10 // partitions}")
        cluster.cli("topic", "alter", "t", "--config", "local.retention.time=1s")
        wait_for("every record leaving the disk", lambda: cluster.metric(1, "clusterlog_broker_tiered_size_bytes") >= size
                 and cluster.metric(1, "clusterlog_broker_topic_size_bytes") < size / 50, 1800, 1)
        rates = [(download(store), consume(cluster, size)) for _ in range(rounds)]
        plain, remote = (statistics.median(column) for column in zip(*rates, strict=True))
        tiered = peak_mib(cluster.processes[1])
        downloaded = cluster.metric(1, "clusterlog_broker_tiered_download_bytes_total") / rounds / size
    say(f"{size / 1e9:g} GB: peak RSS {tiered:.0f} MiB against {usual:.0f} ({tiered - usual:+.0f}); remote reads {remote:.0f} MB/s, "
        f"plain download {plain:.0f} ({remote / plain:.0%}), local reads {local:.0f}; {downloaded:.2f} bytes downloaded per byte read")
    samples.record("rate", [rate for _, rate in rates[1:]])
    samples.record("memory", [tiered - usual])
    return tiered - usual <= EXTRA_MIB_MAX and remote >= RATE_SHARE_MIN * plain


def main():
    parser = harness.parser(__doc__)
    parser.add_argument("--gb", type=float, nargs="+", default=[1, 10], help="sizes (default 1 10)")
    parser.add_argument("--partitions", type=int, default=1)
    parser.add_argument("--rounds", type=int, default=3)
    given = parser.parse_args()
    harness.build()
    harness.refuse_used(range(harness.PORT_BASE + 40, harness.PORT_BASE + 48))
    met = [measure(int(gb * 1e9), given.partitions, given.rounds) for gb in given.gb]
    if not all(met):
        samples.missed()


if __name__ == "__main__":
    sys.exit(main())
