#!/usr/bin/env python3
"""The largest broker's memory under full load, or the cost of a scrape of /metrics. One round warms up."""
import time

import cluster as harness
from process import resident_mib
from spread import spread

import samples

LOADS = {"consume": "bench consume --topic kept --warm-up=1s",
         "produce": "bench produce --topic stream --partitions 12 --config retention.time=1s --duration=3s"}


def memory(cluster: harness.Cluster, rounds: int) -> None:
    cluster.cli("bench", "produce", "--topic", "kept", "--partitions", "12", "--count=500000")
    for name, load in LOADS.items():
        sizes = []
        for _ in range(rounds + 1):
            cluster.cli(*load.split())
            sizes.append(max(map(resident_mib, cluster.processes.values())))
        samples.record(name, sizes[1:])
        harness.say(f"{name}: {spread(sizes[1:])} MiB")


def scrape(cluster: harness.Cluster, rounds: int, topics: int) -> None:
    for topic in range(topics):
        cluster.cli("topic", "create", f"wide-{topic}", "--partitions", "1000")
    sizes, times = [], []
    for _ in range(rounds + 1):
        time.sleep(2)
        started = time.monotonic()
        sizes.append(len(harness.wait_for("a scrape", lambda: cluster.http(1, "/metrics"), 30)) / 1000)
        times.append(1000 * (time.monotonic() - started))
    samples.record("scrape KB", sizes[1:])
    samples.record("scrape ms", times[1:])
    harness.say(f"a scrape: {spread(sizes[1:])} KB, {spread(times[1:])} ms")


def main() -> None:
    parser = harness.parser(__doc__, ("rounds", 5))
    parser.add_argument("--scrape", type=int, metavar="TOPICS", help="of 1,000 partitions each")
    options = parser.parse_args()
    harness.build()
    with harness.Cluster() as cluster:
        if options.scrape:
            scrape(cluster, options.rounds, options.scrape)
        else:
            memory(cluster, options.rounds)


if __name__ == "__main__":
    main()
