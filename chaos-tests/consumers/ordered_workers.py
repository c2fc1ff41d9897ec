#!/usr/bin/env python3
"""Tasks with keys and delays are worked on by processes that are killed with -9: those of a key one after the other, none before it is due.

Usage: chaos-tests/run ordered-workers [tasks] [keys] [processes] [handlers of each] [seconds between faults]
"""
import collections
import itertools
import os
import random
import subprocess
import sys
import time

import cluster as harness
from cluster import Cluster, say
from crashing_workers import PROJECT, SUBSCRIPTION, TOPIC, Workers, left

TASK_MILLISECONDS = 2
DELAY_SECONDS = 15


def produce(cluster, numbers, keys, *options):
    """Task n has key n modulo the number of keys."""
    lines = "".join(f"{number % keys}:{number}\n" for number in numbers)
    produced = subprocess.run(
        cluster.command("produce", TOPIC, "--key-separator", ":", *options), input=lines.encode(), stdout=subprocess.DEVNULL, check=False)
    assert produced.returncode == 0, f"produce ended with exit code {produced.returncode}"


def check(tasks, keys, done):
    missing = {number for number in range(tasks) if number % 1000} - {number for number, *_ in done}
    assert not missing, f"{len(missing)} tasks are not done, such as {min(missing)}"
    early = [number for number, _, _, is_early in done if is_early]
    assert not early, f"{len(early)} tasks were begun before they were due, such as {early[0]}"
    of_key = collections.defaultdict(list)
    for number, began, ended, _ in done:
        of_key[number % keys].append((began, ended, number))
    for times in of_key.values():
        times.sort()
        for first, second in itertools.pairwise(times):
            assert first[1] <= second[0], f"tasks {first[2]} and {second[2]} of one key were worked on at the same time"
        for is_delayed in (False, True):
            # One that was done again may come late the second time.
            numbers = list(dict.fromkeys(number for _, _, number in times if (number >= tasks // 2) == is_delayed))
            assert numbers == sorted(numbers), f"of one key tasks were done in the order {numbers}"
    say(f"{tasks:,} tasks of {len(of_key)} keys were done {len(done):,} times, in order and none early")


def main():
    arguments = harness.arguments(
        __doc__, ("tasks", 20_000), ("keys", 500), ("processes", 4), ("handlers", 10), ("seconds", 3.0))
    harness.build(PROJECT)
    seed = int(os.environ.get("SEED", random.randrange(10**6)))
    say(f"SEED={seed}")
    chance = random.Random(seed)
    with Cluster() as cluster:
        cluster.cli("topic", "create", TOPIC, "--partitions", "6", "--replicas", "3")
        cluster.cli("subscription", "create", SUBSCRIPTION, "--topic", TOPIC, "--config", "order=key", "--config", "lease=5s",
                    "--config", "failures.max=15", "--config", "backoff=10ms", "--config", "backoff.max=100ms")
        half = arguments.tasks // 2
        produce(cluster, range(half, arguments.tasks), arguments.keys, "--deliver-after", f"{DELAY_SECONDS}s")
        produce(cluster, range(half), arguments.keys)
        started = time.monotonic()
        with Workers(cluster, arguments.processes, arguments.handlers, TASK_MILLISECONDS) as workers:
            while left(cluster) > 0:
                time.sleep(arguments.seconds)
                number = chance.randrange(arguments.processes)
                say(f"kill of worker {number}; {left(cluster):,} tasks are left")
                workers.kill(number)
            say(f"nothing is left after {time.monotonic() - started:.0f} s")
            workers.stop()
            check(arguments.tasks, arguments.keys, workers.done())
    print("ok")


if __name__ == "__main__":
    sys.exit(main())
