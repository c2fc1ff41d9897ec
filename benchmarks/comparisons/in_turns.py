#!/usr/bin/env python3
"""The latency of single records in ClusterLog, NATS JetStream, Redis and the bare calls of a synced commit (bare.py), all running at once and
taking turns of half a second, in random order. What the machine's host does then meets all alike, which it does not in `compare`, where minutes
lie between them. Every record counts; nothing is measured again. 1,000 records a second of 1,024 B to 12 partitions, with a consumer.

NATS and Redis do not sync a record before they acknowledge it. So that like stands beside like, there are also ClusterLog with durability=memory,
which does not either, and Redis with `appendfsync always`, which does.

Usage: benchmarks/run in-turns [ROUNDS]   (default 5, of a minute and a half each, after three minutes to warm up)
"""
import contextlib
import json
import random
import statistics
import subprocess
import sys

import bare
import cluster as harness
import host
from bars import figure
from cluster import PORT_BASE, Cluster, arguments, say
from peers import Nats, Redis, SyncedRedis, install, load_command

RATE = 1000
TURN_SECONDS = 0.5
TURNS_PER_ROUND = 30
WARM_UP_SECONDS = 30
ROWS = [(step, percentile) for step in ("acknowledged", "consumed") for percentile in ("p50", "p99")]

# Each has a table: one of ours, and those beside it.
TABLES = {"clusterlog": ("nats", "redis", "redis-synced", "bare"), "clusterlog-memory": ("nats", "redis")}


class Load:
    """A system's load generator, which has warmed up."""

    def __init__(self, kind, ports, *options, name=None):
        command = load_command("turns", kind, ports, *options, rate=RATE, duration=TURN_SECONDS, warm_up=WARM_UP_SECONDS)
        self.name, self.process = name or kind, subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, bufsize=1)
        self.read()

    def read(self):
        return self.process.stdout.readline() or sys.exit(f"FAILED: the load of {self.name}")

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

    name = "bare"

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
    return {load.name: load.end_round() for load in loads}


def cell(rounds, ours, name, step, percentile):
    """The median, and of each round's ratio the median and the range."""
    times = [found[name][step][percentile] / found[ours][step][percentile] for found in rounds]
    ratio = "" if name == ours else f" ({statistics.median(times):.2f}; {min(times):.2f} to {max(times):.2f})"
    return figure(statistics.median(found[name][step][percentile] for found in rounds)) + ratio


def table(rounds, ours, others):
    names = (ours, *others)
    rows = (f"| {', '.join(row)} | " + " | ".join(cell(rounds, ours, name, *row) for name in names) + " |" for row in ROWS)
    return "\n".join(("| | " + " | ".join(names) + " |", "|---" * (len(names) + 1) + "|", *rows))


def start_loads(running):
    """Starts all systems and their loads, which end with the stack."""
    def load(*arguments, **named):
        return running.enter_context(contextlib.closing(Load(*arguments, **named)))

    # First, since its processes are forked, and would hold the others' pipes.
    least = Bare(running.enter_context(bare.steps_to_consumer()))
    systems = (Cluster(), Nats(PORT_BASE + 100), Redis(PORT_BASE + 200), SyncedRedis(PORT_BASE + 300))
    cluster, nats, redis, synced = map(running.enter_context, systems)
    return [
        *(load(ours, map(cluster.port, cluster.ids())) for ours in TABLES),
        load("nats", nats.ports("nats")),
        load("redis", redis.ports("redis"), *redis.options),
        load("redis", synced.ports("redis"), *synced.options, name="redis-synced"),
        least,
    ]


def main():
    count = arguments(__doc__, ("rounds", 5)).rounds
    harness.build("benchmarks/ClusterLog.Peers")
    install()
    with contextlib.ExitStack() as running:
        loads = start_loads(running)
        rounds = []
        for number in range(count):
            [(stolen, found)] = host.once(lambda: one_round(loads))
            rounds.append(found)
            say(f"round {number + 1}, {stolen:.0f} % stolen: " + "; ".join(
                f"{name} " + ", ".join(figure(found[name][step][percentile]) for step, percentile in ROWS) for name in found))
    print(f"\nMedians of {count} rounds, in ms. In brackets how many times as good ClusterLog is, and from what to what in single rounds.\n")
    print("\n\n".join(table(rounds, *columns) for columns in TABLES.items()))


if __name__ == "__main__":
    sys.exit(main())
