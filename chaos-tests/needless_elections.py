#!/usr/bin/env python3
"""Counts elections and suspicions among three healthy brokers under full produce load, and as the load turns to idle.

Usage: needless_elections.py [MINUTES] [--server DLL] [--cli DLL]     (default 10)
Exit code 1 if there was an election or a record failed. Retention bounds the disk space used.
"""
import sys
import time

import cluster as harness
from cluster import Cluster, parser, say, wait_for

TOPIC = "load"
IDLE_SECONDS = 5


def elections(cluster):
    scrapes = (wait_for("a scrape", lambda broker=broker: cluster.http(broker, "/metrics"), 30) for broker in cluster.ids())
    return sum(int(line.split()[-1]) for scrape in scrapes for line in scrape.splitlines()
               if line.startswith("clusterlog_broker_elections_total"))


def suspicions(cluster):
    return sum(cluster.log(broker).count(" is suspected after ") for broker in cluster.ids())


def settled_elections(cluster):
    """The count if it stays the same for a while, else None: a new cluster first elects and balances its leaders."""
    before = elections(cluster)
    time.sleep(IDLE_SECONDS)
    return before if elections(cluster) == before else None


def main():
    reader = parser(__doc__, ("minutes", 10.0))
    reader.add_argument("--server", default=harness.SERVER)
    reader.add_argument("--cli", default=harness.CLI)
    options = reader.parse_args()
    harness.CLI = options.cli
    harness.build()
    with Cluster(server=options.server) as cluster:
        cluster.cli("topic", "create", TOPIC, "--partitions", "12", "--replicas", "3", "--config", "retention.bytes=64MiB")
        elections_before = wait_for("leaders settling", lambda: settled_elections(cluster), 120)
        suspicions_before = suspicions(cluster)
        load = cluster.cli("bench", "produce", "--topic", TOPIC, "--duration", f"{round(options.minutes * 60)}s")
        time.sleep(IDLE_SECONDS)
        needless = elections(cluster) - elections_before
        say(f"{load['seconds']:.0f} s at {load['mbPerSecond']:.0f} MB/s: {needless} elections,"
            f" {suspicions(cluster) - suspicions_before} suspicions, {load['retries']} retries, {load['failed']} failed records;"
            f" {sum(map(cluster.record_bytes, cluster.ids())) / 1e9:.1f} GB on disk")
    return 1 if needless or load["failed"] else 0


if __name__ == "__main__":
    sys.exit(main())
