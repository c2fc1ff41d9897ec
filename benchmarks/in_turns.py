#!/usr/bin/env python3
"""The latency of single records in ClusterLog, NATS JetStream, Redis and the bare calls of a synced commit (bare.py), all running at once and
taking turns of half a second, in random order. What the machine's host does then meets all alike, which it does not in `compare`, where minutes
lie between them. Every record counts; nothing is measured again. 1,000 records a second of 1,024 B to 12 partitions, with a consumer.

Usage: in_turns.py [ROUNDS]   (default 5, of a minute each, after a minute and a half to warm up)
"""
import contextlib
import json
import pathlib
import random
import statistics
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "chaos-tests"))
import bare  # noqa: E402
import cluster as harness  # noqa: E402
import host  # noqa: E402
from bars import figure  # noqa: E402
from cluster import PORT_BASE, Cluster, arguments, say  # noqa: E402
from peers import Nats, Redis, install, load_command  # noqa: E402

RATE = 1000
TURN_SECONDS = 0.5
TURNS_PER_ROUND = 30
WARM_UP_SECONDS = 30
ROWS = [(step, percentile) for step in ("acknowledged", "consumed") for percentile in ("p50", "p99")]


class Load:
    """A system's load generator, which has warmed up."""

    def __init__(self, kind, ports, *options):
        command = load_command("turns", kind, ports, *options, rate=RATE, duration=TURN_SECONDS, warm_up=WARM_UP_SECONDS)
        self.kind, self.process = kind, subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, bufsize=1)
        self.read()

    def read(self):
        return self.process.stdout.readline() or sys.exit(f"FAILED: the load of {self.kind}")

    def take_turn(self):
        self.process.stdin.write("turn\n")
        self.read()

    def end_round(self):
        self.process.stdin.write("\n")
        found = json.loads(self.read())
        self.read()
        return {"acknowledged": found["latencyMs"], "consumed": found["endToEndMs"]}

    def close(self):
        self.process.kill()
        self.process.wait()


class Bare:
    """The same of the bare calls."""

    kind = "bare"

    def __init__(self, steps):
        self.steps, self.taken = steps, ([], [])

    def take_turn(self):
        for seconds, more in zip(self.taken, bare.paced(*self.steps, rate=RATE, count=int(RATE * TURN_SECONDS))):
            seconds += more

    def end_round(self):
        taken, self.taken = self.taken, ([], [])
        return dict(zip(("acknowledged", "consumed"), map(bare.percentiles, taken)))


def one_round(loads):
    for _ in range(TURNS_PER_ROUND):
        for load in random.sample(loads, len(loads)):
            load.take_turn()
    return {load.kind: load.end_round() for load in loads}


def cell(rounds, kind, step, percentile):
    """The median, and of each round's ratio the median and the range."""
    times = [found[kind][step][percentile] / found["clusterlog"][step][percentile] for found in rounds]
    ratio = "" if kind == "clusterlog" else f" ({statistics.median(times):.2f}; {min(times):.2f} to {max(times):.2f})"
    return figure(statistics.median(found[kind][step][percentile] for found in rounds)) + ratio


def main():
    count = arguments(__doc__, ("rounds", 5)).rounds
    harness.build("benchmarks/ClusterLog.Peers")
    install()
    with contextlib.ExitStack() as running:
        # First, since its processes are forked, and would hold the others' pipes.
        least = Bare(running.enter_context(bare.steps_to_consumer()))
        cluster, nats, redis = map(running.enter_context, (Cluster(), Nats(PORT_BASE + 100), Redis(PORT_BASE + 200)))
        systems = [("clusterlog", map(cluster.port, cluster.ids())), ("nats", nats.ports("nats")), ("redis", redis.ports("redis"), *redis.options)]
        loads = [running.enter_context(contextlib.closing(Load(*system))) for system in systems] + [least]
        rounds = []
        for number in range(count):
            [(stolen, found)] = host.once(lambda: one_round(loads))
            rounds.append(found)
            say(f"round {number + 1}, {stolen:.0f} % stolen: " + "; ".join(
                f"{kind} " + ", ".join(figure(found[kind][step][percentile]) for step, percentile in ROWS) for kind in found))
    print(f"\nMedians of {count} rounds, in ms. In brackets how many times as good ClusterLog is, and from what to what in single rounds.\n")
    print("| | " + " | ".join(rounds[0]) + " |\n" + "|---" * (len(rounds[0]) + 1) + "|")
    for row in ROWS:
        print(f"| {', '.join(row)} | " + " | ".join(cell(rounds, kind, *row) for kind in rounds[0]) + " |")


if __name__ == "__main__":
    sys.exit(main())
