#!/usr/bin/env python3
"""A file goes through a topic to the results of a consumer group whose members are killed with -9: every line is there once.

Usage: chaos-tests/run killed-consumers [kills] [members] [lines]
"""
import collections
import os
import pathlib
import random
import subprocess
import sys

import cluster as harness
from cluster import Cluster, say, wait_for

TOPIC, GROUP, PARTITIONS = "lines", "copy", 8
PROJECT = "chaos-tests/ClusterLog.GroupMember"
MEMBER = harness.ROOT / PROJECT / "bin/Release/net10.0/ClusterLog.GroupMember.dll"
SESSION_SECONDS = 6


class Members:
    """Processes that share the topic's partitions, and a folder for what comes of them."""

    def __init__(self, cluster, count):
        self.cluster = cluster
        self.folder = cluster.folder / "results"
        self.log = open(cluster.folder / "members.log", "ab")
        self.processes = [self.start() for _ in range(count)]

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for process in self.processes:
            process.kill()
            process.wait()
        self.log.close()

    def start(self):
        return subprocess.Popen(
            ["dotnet", str(MEMBER), "results", self.cluster.bootstrap, GROUP, TOPIC, str(self.folder), str(SESSION_SECONDS)],
            stdin=subprocess.PIPE, stdout=self.log, stderr=self.log)

    def kill(self, number):
        self.processes[number].kill()
        self.processes[number].wait()
        self.processes[number] = self.start()

    def stop(self):
        for process in self.processes:
            process.stdin.close()
            assert process.wait(60) == 0, f"a member ended with exit code {process.returncode}: see {self.log.name}"

    def written(self):
        return sum(file.stat().st_size for file in self.folder.glob("*.results"))


def committed(cluster):
    group = cluster.cli("group", "describe", GROUP, check=False)
    return sum(partition["committedOffset"] or 0 for partition in group["partitions"]) if isinstance(group, dict) else 0


def check(folder, lines):
    found = []
    for file in sorted(folder.glob("*.results")):
        numbers = [int(line.split(b" ", 1)[0]) for line in file.read_bytes().splitlines()]
        assert numbers == sorted(numbers), f"{file.name} is not in the order of the file"
        found += numbers
    missing = set(range(lines)) - set(found)
    twice = [number for number, times in collections.Counter(found).items() if times > 1]
    assert not missing, f"{len(missing)} lines are missing, such as {min(missing)}"
    assert not twice, f"{len(twice)} lines are there more than once, such as {min(twice)}"


def main():
    arguments = harness.arguments(__doc__, ("kills", 10), ("members", 4), ("lines", 400_000))
    harness.build(PROJECT)
    seed = int(os.environ.get("SEED", random.randrange(10**6)))
    say(f"SEED={seed}")
    chance = random.Random(seed)
    with Cluster() as cluster:
        file = pathlib.Path(cluster.folder / "input")
        file.write_text("".join(f"{number} {'x' * (number % 100)}\n" for number in range(arguments.lines)))
        cluster.cli("topic", "create", TOPIC, "--partitions", str(PARTITIONS), "--replicas", "3")
        rate = arguments.lines // (3 * arguments.kills + 5)
        producing = subprocess.Popen(
            cluster.command("produce", TOPIC, "--file", str(file), "--rate", str(rate)), stdout=subprocess.DEVNULL)
        with Members(cluster, arguments.members) as members:
            for kill in range(1, arguments.kills + 1):
                before = members.written()
                wait_for("results being added", lambda: members.written() > before + file.stat().st_size / (4 * arguments.kills), 120)
                number = chance.randrange(arguments.members)
                say(f"{members.written():,} bytes of results; kill -9 of member {number} ({kill} of {arguments.kills})")
                members.kill(number)
            assert producing.wait(600) == 0, f"produce ended with exit code {producing.returncode}"
            say("the file is through")
            wait_for("everything being committed", lambda: committed(cluster) == arguments.lines, 120, every=0.5)
            members.stop()
            check(members.folder, arguments.lines)
    say(f"all {arguments.lines:,} lines are in the results, each once, and in order for each partition")
    print("ok")


if __name__ == "__main__":
    sys.exit(main())
