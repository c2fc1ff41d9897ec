#!/usr/bin/env python3
"""Writes go on soon after the broker that leads most is killed with -9, told to stop, or frozen with SIGSTOP: records at a
steady pace, and the longest wait for an acknowledgement.

Usage: failover.py [ROUNDS] [--only killed|stopped|frozen] [--server DLL] [--cli DLL]     (default 3 rounds, each with every fault)
Exit code 1 if writes stood still for longer than LIMITS say, or a record was refused.
"""
import json
import signal
import statistics
import subprocess
import sys

import cluster as harness
from cluster import Cluster, parser, say, wait_for

TOPIC = "failover"
RATE = 2_000
LINES = 12_000
LINES_BEFORE = LINES // 3

# Seconds: the median, and the worst.
LIMITS = {"killed": (2, 4), "stopped": (0.3, 1), "frozen": (1, 4)}
SIGNALS = {"killed": signal.SIGKILL, "stopped": signal.SIGTERM, "frozen": signal.SIGSTOP}


def longest_wait(cluster, lines, sign):
    """Of any record, while the leader of most partitions goes by a signal."""
    victim = cluster.leader_of_most(TOPIC)
    before = cluster.records_acknowledged()
    producing = subprocess.Popen(
        cluster.command("produce", TOPIC, "--file", str(lines), "--rate", str(RATE), "--output", "json"),
        stdout=subprocess.PIPE, text=True)
    wait_for("lines being acknowledged", lambda: cluster.records_acknowledged() >= before + LINES_BEFORE, 60)
    if sign == signal.SIGSTOP:
        cluster.processes[victim].send_signal(sign)
    else:
        cluster.kill(victim, sign)
    output, _ = producing.communicate(timeout=120)
    summary = json.loads(output)
    assert producing.returncode == 0 and summary["failed"] == 0, output
    if sign == signal.SIGSTOP:
        cluster.processes[victim].send_signal(signal.SIGCONT)
    else:
        cluster.start(victim)
    cluster.wait_ready()
    return summary["latencyMs"]["max"] / 1000


def main():
    reader = parser(__doc__, ("rounds", 3))
    reader.add_argument("--only", choices=SIGNALS)
    reader.add_argument("--server", default=harness.SERVER)
    reader.add_argument("--cli", default=harness.CLI)
    options = reader.parse_args()
    harness.CLI = options.cli
    harness.build()
    waits = {how: [] for how in SIGNALS if options.only in (None, how)}
    with Cluster(server=options.server) as cluster:
        cluster.cli("topic", "create", TOPIC, "--partitions", "6", "--replicas", "3")
        lines = cluster.folder / "lines"
        lines.write_text("".join(f"line {i}\n" for i in range(LINES)))
        for round_number in range(1, options.rounds + 1):
            for how, seconds in waits.items():
                seconds.append(longest_wait(cluster, lines, SIGNALS[how]))
            say(f"round {round_number}: longest wait " + ", ".join(f"{waits[how][-1]:.2f} s {how}" for how in waits))
    is_kept = True
    for how, seconds in waits.items():
        median_max, worst_max = LIMITS[how]
        median, worst = statistics.median(seconds), max(seconds)
        is_kept &= median <= median_max and worst <= worst_max
        print(f"{how}: median {median:.2f} s of at most {median_max}, worst {worst:.2f} s of at most {worst_max}")
    return 0 if is_kept else 1


if __name__ == "__main__":
    sys.exit(main())
