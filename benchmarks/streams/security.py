#!/usr/bin/env python3
"""The cost of TLS with ACLs and of encryption at rest, and a neighbour's p99 beside a client over its quota.

Runs in turns, and prints medians and the median of each round's ratio. The first throughput round warms up and is not counted.
Exit code 1 means that a target was missed. `benchmarks/run against` compares plaintext with an earlier commit.
"""
import statistics
import subprocess
import sys

import cluster as harness
from secure_cluster import SecureCluster

import samples

LOADS = {
    "produce": "bench produce --topic app.stream --partitions 12 --config retention.bytes=32MiB --warm-up=1s --duration=2s",
    "consume": "bench consume --topic app.kept --warm-up=1s",
}
FILL = "bench produce --topic app.kept --partitions 12 --count=500000"
NEIGHBOUR = "bench produce --topic app.paced --partitions 3 --rate=1000 --linger=0 --warm-up=1s --duration=3s"
NOISY = "bench produce --topic noisy.stream --partitions 3 --duration=60s"


def report(name, baseline, measured, target):
    ratios = [new / old for old, new in zip(baseline, measured, strict=True)]
    harness.say(f"{name}: {statistics.median(measured):.4g} against {statistics.median(baseline):.4g},"
                f" ratio {statistics.median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f}), target {target}")
    samples.record(name, ratios)
    return statistics.median(ratios)


def throughput(plain, tls, encrypted, rounds):
    """Yields whether each target is met."""
    clusters = [plain, tls, encrypted]
    for cluster in clusters:
        cluster.cli(*FILL.split())
    for name, load in LOADS.items():
        rates = {cluster: [] for cluster in clusters}
        for turn in range(rounds + 1):
            for cluster in clusters[turn % 3:] + clusters[:turn % 3]:
                rates[cluster].append(cluster.cli(*load.split())["mbPerSecond"])
        for label, cluster, target in (("TLS with ACLs", tls, 0.65), ("encryption at rest", encrypted, 0.8)):
            yield report(f"{label}, {name}, MB/s", rates[plain][1:], rates[cluster][1:], f"at least {target}") >= target


def quota(cluster, rounds):
    def rejections():
        return sum(cluster.metric(broker, "clusterlog_broker_quota_exceeded_total") for broker in cluster.ids())

    def p99():
        return cluster.cli(*NEIGHBOUR.split())["latencyMs"]["p99"]

    cluster.add_user("noisy")
    cluster.admin("quota", "set", "noisy", "--produce-bytes", "1MiB")
    alone, beside = [], []
    for _ in range(rounds):
        alone.append(p99())
        before = rejections()
        with subprocess.Popen(cluster.command(*NOISY.split(), *cluster.login("noisy")), stdout=subprocess.DEVNULL) as noisy:
            try:
                harness.wait_for("a quota rejection", lambda before=before: rejections() > before, 30, 0.25)
                beside.append(p99())
                if noisy.poll() is not None:
                    sys.exit("FAILED: the client over its quota exited during the measurement")
            finally:
                noisy.kill()
    return report("p99 beside a client over its quota, ms", alone, beside, "under 2") < 2


def main():
    rounds = harness.arguments(__doc__, ("rounds", 3)).rounds
    harness.build()
    with SecureCluster(0, tls=True) as tls:
        with SecureCluster(30) as plain, SecureCluster(60, encrypted=True) as encrypted:
            met = list(throughput(plain, tls, encrypted, rounds))
        met.append(quota(tls, rounds))
    if not all(met):
        samples.missed()


if __name__ == "__main__":
    main()
