#!/usr/bin/env python3
"""ClusterLog beside NATS JetStream, RabbitMQ and Redis: the same loads on three processes of each on this machine.

One system runs at a time, and all take turns in each round; the table has the medians of the rounds. The latency of streams is measured
again where the machine's host has disturbed it (host.py), but not with --quick. Whoever is root gets the
other systems installed from Debian's packages; their processes and data go when it ends. Ports are taken from PORT_BASE (19400).
"""
import argparse
import json
import os
import pathlib
import statistics
import sys

import bare
import cluster as harness
import host
from bars import draw, figure
from cluster import say
from peers import PACED, SYSTEMS, ClusterLog, install

# Of each load. Longer ones write more than the host of a virtual disk may cache, and then measure that host.
SECONDS = 3

# What is measured, by which load, the figure that tells it, its unit, and whether more is better.
ROWS = (
    ("produce 1,024 B, 12 partitions", "produce-12-1024", lambda got: got["mbPerSecond"], "MB/s", True),
    ("produce 1,024 B, 1 partition", "produce-1-1024", lambda got: got["mbPerSecond"], "MB/s", True),
    ("produce 100 B, 12 partitions", "produce-12-100", lambda got: got["recordsPerSecond"] / 1000, "k/s", True),
    ("consume 1,024 B, 12 partitions", "consume-12-1024", lambda got: got["mbPerSecond"], "MB/s", True),
    ("acknowledged, 1,000/s, p50", "latency-12-1024", lambda got: got["latencyMs"]["p50"], "ms", False),
    ("acknowledged, 1,000/s, p99", "latency-12-1024", lambda got: got["latencyMs"]["p99"], "ms", False),
    ("consumed, 1,000/s, p50", "latency-12-1024", lambda got: got["endToEndMs"]["p50"], "ms", False),
    ("consumed, 1,000/s, p99", "latency-12-1024", lambda got: got["endToEndMs"]["p99"], "ms", False),
    ("queue: receive and ack in batches", "work-batches", lambda got: got["recordsPerSecond"] / 1000, "k/s", True),
    ("queue: receive and ack one by one", "work-single", lambda got: got["recordsPerSecond"] / 1000, "k/s", True),
    ("queue: delivered, 1,000/s, p50", "work-latency", lambda got: got["endToEndMs"]["p50"], "ms", False),
    ("queue: delivered, 1,000/s, p99", "work-latency", lambda got: got["endToEndMs"]["p99"], "ms", False),
)


def main():
    options = read_arguments()
    harness.build("benchmarks/ClusterLog.Peers")
    install()
    systems = [system for system in SYSTEMS if not options.only or set(system.kinds) & {"clusterlog", *options.only}]
    runs = {kind: [] for system in systems for kind in system.kinds}
    commits = []
    attempts = 1 if options.quick else host.ATTEMPTS_MAX
    for turn in range(options.rounds):
        commits.append(host.attempts(bare.latency_with_consumer, attempts)[0].result)
        for system in systems[turn % len(systems):] + systems[:turn % len(systems)]:
            with system() as peer:
                for kind in system.kinds:
                    run = measure(peer, kind, SECONDS, attempts)
                    runs[kind].append(run)
                    say(f"round {turn + 1}, {kind}: " + ", ".join(
                        f"{figure(read(run[load]))} {unit}" for _, load, read, unit, _ in ROWS if load in run))
    results = [summary(runs, *row) for row in ROWS]
    durability = {kind: text for system in systems for kind, text in system.kinds.items()}
    print(table(results, durability, options.rounds))
    print("\nThe system calls of a synced commit alone (bare.py), 1,000/s:")
    for what in commits[0]:
        p50, p99 = (figure(statistics.median(commit[what][name] for commit in commits)) for name in ("p50", "p99"))
        print(f"- {what}: p50 {p50} ms, p99 {p99} ms")
    if options.svg:
        options.svg.write_text(draw(results, durability))
    if options.json:
        options.json.write_text(json.dumps({"cores": os.cpu_count(), "results": results, "bare": commits, "runs": runs}, indent=2) + "\n")


def read_arguments():
    reader = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    reader.add_argument("--quick", action="store_true", help="one round, in under 10 minutes")
    reader.add_argument("--rounds", type=int)
    reader.add_argument("--only", nargs="+", choices=[kind for system in SYSTEMS for kind in system.kinds])
    reader.add_argument("--svg", type=pathlib.Path)
    reader.add_argument("--json", type=pathlib.Path)
    options = reader.parse_args()
    options.rounds = options.rounds or (1 if options.quick else 5)
    return options


def measure(peer, kind, seconds, attempts):
    """All loads on one system, one after the other; what is consumed is what was produced just before."""
    load = {"duration": seconds, "warm_up": 2}
    peer.warm_up(kind)
    # Before full loads, of which a disk may still be writing some for a while.
    paced = host.attempts(lambda: peer.measure(kind, "latency", partitions=12, record_size=1024, rate=1000, **(load | PACED)), attempts)
    run = {"latency-12-1024": paced[0].result, "latency-attempts": [attempt._asdict() for attempt in paced]}
    for partitions, size in ((12, 100), (1, 1024), (12, 1024)):
        run[f"produce-{partitions}-{size}"] = peer.measure(kind, "produce", partitions=partitions, record_size=size, **load)
    # What a queue has delivered is gone, and cannot be read once more.
    again = 0 if kind == "rabbitmq-quorum" else 5
    run["consume-12-1024"] = peer.measure(
        kind, "consume", partitions=12, record_size=1024, count=run["produce-12-1024"]["records"], warm_up=again)
    return run | peer.measure_queues(kind, **load)


def summary(runs, name, load, read, unit, more):
    """One row over all rounds, of the systems that have its load."""
    values = {kind: [read(run[load]) for run in rounds] for kind, rounds in runs.items() if load in rounds[0]}
    return {"name": name, "unit": unit, "more": more,
            "medians": {kind: statistics.median(found) for kind, found in values.items()},
            "spread": {kind: (min(found), max(found)) for kind, found in values.items()}}


def table(results, durability, rounds):
    """Markdown: each system's median and spread, and in brackets how many times as good ClusterLog is."""
    title = f"Medians of {rounds} rounds, and below them the lowest and the highest" if rounds > 1 else "One round"
    lines = [f"{title}, {os.cpu_count()} cores; in brackets how many times as good ClusterLog is. A dash: not measured.", "",
             "| | " + " | ".join(durability) + " |", "|---" * (len(durability) + 1) + "|",
             "| acknowledged once it is with | " + " | ".join(durability.values()) + " |"]
    for row in results:
        cells = [cell(row, kind) for kind in durability]
        lines.append(f"| {row['name']}, {row['unit']} | " + " | ".join(cells) + " |")
    return "\n".join(lines)


def cell(row, kind):
    if kind not in row["medians"]:
        return "–"
    ours = next(iter(ClusterLog.kinds))
    value, (low, high) = row["medians"][kind], row["spread"][kind]
    ratio = row["medians"][ours] / value if row["more"] else value / row["medians"][ours]
    times = "" if kind == ours else f" ({ratio:.1f})" if ratio >= 1 else f" ({ratio:.2f})"
    return figure(value) + times + (f"<br>{figure(low)} to {figure(high)}" if high > low else "")


if __name__ == "__main__":
    sys.exit(main())
