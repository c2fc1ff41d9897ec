#!/usr/bin/env python3
"""Minutes of full produce load: memory and GC pauses by minute, and needless elections.

Usage: benchmarks/run soak [MINUTES] [--server DLL] [--cli DLL]     (default 10)
Exit code 1 if there was an election or a record failed. Retention bounds the disk space used.
"""
import sys
import time

import cluster as harness
from cluster import Cluster, parser, say, wait_for
from figures import largest_mib

TOPIC = "load"
IDLE_SECONDS = 5


def elections(cluster):
    scrapes = (wait_for("a scrape", lambda broker=broker: cluster.http(broker, "/metrics"), 30) for broker in cluster.ids())
    return sum(int(line.split()[-1]) for scrape in scrapes for line in scrape.splitlines()
               if line.startswith("clusterlog_broker_elections_total"))


def suspicions(cluster):
    return sum(cluster.log(broker).count(" is suspected ") for broker in cluster.ids())


def settled_elections(cluster):
    """The count if it stays the same for a while, else None: a new cluster first elects and balances its leaders."""
    before = elections(cluster)
    time.sleep(IDLE_SECONDS)
    return before if elections(cluster) == before else None


def main():
    reader = parser(__doc__, ("minutes", 10))
    reader.add_argument("--server", default=harness.SERVER)
    reader.add_argument("--cli", default=harness.CLI)
    options = reader.parse_args()
    harness.CLI = options.cli
    harness.build()
    with Cluster(server=options.server) as cluster:
        cluster.cli("topic", "create", TOPIC, "--partitions", "12", "--replicas", "3", "--config", "retention.bytes=64MiB")
        elections_before = wait_for("leaders settling", lambda: settled_elections(cluster), 120)
        suspicions_before = suspicions(cluster)
        print("| minute | MB/s | retries | largest RSS, MiB | GC pauses of broker 1 so far, s |\n|---|---|---|---|---|")
        failed = 0
        for minute in range(1, options.minutes + 1):
            load = cluster.cli("bench", "produce", "--topic", TOPIC, "--duration", "60s")
            failed += load["failed"]
            paused = cluster.metric(1, "dotnet_gc_pause_time_seconds_total")
            print(f"| {minute} | {load['mbPerSecond']:.0f} | {load['retries']} | {largest_mib(cluster):.0f} | {paused:.2f} |", flush=True)
        time.sleep(IDLE_SECONDS)
        needless = elections(cluster) - elections_before
        say(f"{needless} elections, {suspicions(cluster) - suspicions_before} suspicions, {failed} failed records")
    return 1 if needless or failed else 0


if __name__ == "__main__":
    sys.exit(main())
