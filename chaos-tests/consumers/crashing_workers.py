#!/usr/bin/env python3
"""Tasks are worked on by processes that are killed with -9, stand still for longer than their leases, and fail: each task is done, or dead.

Usage: chaos-tests/run crashing-workers [tasks] [processes] [handlers of each] [seconds between faults]
"""
import collections
import os
import random
import signal
import subprocess
import sys
import time

import cluster as harness
from cluster import Cluster, say

TOPIC, SUBSCRIPTION, PARTITIONS = "tasks", "work", 6
LEASE_SECONDS = 2
PROJECT = "chaos-tests/ClusterLog.TaskWorker"
WORKER = harness.ROOT / PROJECT / "bin/Release/net10.0/ClusterLog.TaskWorker.dll"


class Workers:
    """Processes that work on the subscription. Each life of one has a file of the tasks that it has done."""

    def __init__(self, cluster, count, handlers):
        self.cluster, self.handlers, self.lives = cluster, handlers, 0
        self.log = open(cluster.folder / "workers.log", "ab")
        self.processes = [self.start() for _ in range(count)]

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for process in self.processes:
            process.kill()
            process.wait()
        self.log.close()

    def start(self):
        self.lives += 1
        done = self.cluster.folder / f"done-{self.lives}"
        return subprocess.Popen(
            ["dotnet", str(WORKER), self.cluster.bootstrap, SUBSCRIPTION, str(done), str(self.handlers)],
            stdin=subprocess.PIPE, stdout=self.log, stderr=self.log)

    def kill(self, number):
        self.processes[number].kill()
        self.processes[number].wait()
        self.processes[number] = self.start()

    def stand_still(self, number):
        """Longer than its leases last: others get its records, and what it says of them afterwards does not count."""
        self.processes[number].send_signal(signal.SIGSTOP)
        time.sleep(1.5 * LEASE_SECONDS)
        self.processes[number].send_signal(signal.SIGCONT)

    def stop(self):
        for process in self.processes:
            process.stdin.close()
            assert process.wait(60) == 0, f"a worker ended with exit code {process.returncode}: see {self.log.name}"

    def done(self):
        """The number of each task, as often as it was done."""
        lines = (line for file in self.cluster.folder.glob("done-*") for line in file.read_bytes().splitlines())
        return [int(line) for line in lines]


def left(cluster):
    subscription = cluster.cli("subscription", "describe", SUBSCRIPTION)
    return sum(subscription[name] for name in ("ready", "delayed", "inFlight", "waiting", "dead")) + len(subscription["unanswered"])


def check(tasks, done, dead):
    hopeless = set(range(0, tasks, 1000))
    assert sorted(dead) == sorted(hopeless), f"{len(dead)} dead letters, and not one for each of {len(hopeless)} tasks that always fail"
    times = collections.Counter(done)
    missing = set(range(tasks)) - hopeless - set(times)
    assert not missing, f"{len(missing)} tasks are neither done nor dead, such as {min(missing)}"
    repeated = sum(times.values()) - len(times)
    say(f"{len(times):,} tasks are done, {repeated:,} times one of them was done again, and {len(dead):,} are dead")


def check_brokers(cluster, tasks, dead):
    """What the brokers have counted adds up: each task was acknowledged once or died, and each delivery has had one end."""
    count = {name: int(sum(cluster.metric(broker, f"clusterlog_broker_queue_{name}_total") for broker in cluster.ids()))
             for name in ("delivered", "acked", "failed", "expired", "released", "dead", "copied")}
    say("brokers have counted " + ", ".join(f"{number:,} {name}" for name, number in count.items()))
    assert (count["acked"], count["dead"], count["copied"]) == (tasks - dead, dead, dead), f"{tasks} tasks, of which {dead} are dead"
    assert count["delivered"] == count["acked"] + count["failed"] + count["expired"] + count["released"], "deliveries and their ends differ"


def main():
    arguments = harness.arguments(__doc__, ("tasks", 1_000_000), ("processes", 5), ("handlers", 10), ("seconds", 3.0))
    harness.build(PROJECT)
    seed = int(os.environ.get("SEED", random.randrange(10**6)))
    say(f"SEED={seed}")
    chance = random.Random(seed)
    with Cluster() as cluster:
        cluster.cli("topic", "create", TOPIC, "--partitions", str(PARTITIONS), "--replicas", "3")
        cluster.cli("subscription", "create", SUBSCRIPTION, "--topic", TOPIC, "--config", f"lease={LEASE_SECONDS}s",
                    "--config", "failures.max=15", "--config", "backoff=10ms", "--config", "backoff.max=100ms")
        produced = subprocess.run(
            cluster.command("produce", TOPIC), input="".join(f"{number}\n" for number in range(arguments.tasks)).encode(),
            stdout=subprocess.DEVNULL, check=False)
        assert produced.returncode == 0, f"produce ended with exit code {produced.returncode}"
        started = time.monotonic()
        with Workers(cluster, arguments.processes, arguments.handlers) as workers:
            while left(cluster) > 0:
                time.sleep(arguments.seconds)
                number = chance.randrange(arguments.processes)
                fault = chance.choice((workers.kill, workers.stand_still))
                say(f"{fault.__name__} of worker {number}; {left(cluster):,} tasks are left")
                fault(number)
            say(f"nothing is left after {time.monotonic() - started:.0f} s")
            workers.stop()
            letters = subprocess.run(
                cluster.command("dlq", "peek", SUBSCRIPTION, "--limit", str(arguments.tasks)), stdout=subprocess.PIPE, text=True, check=True)
            dead = [int(line.rsplit("\t", 1)[1]) for line in letters.stdout.splitlines()]
            check(arguments.tasks, workers.done(), dead)
            check_brokers(cluster, arguments.tasks, len(dead))
    print("ok")


if __name__ == "__main__":
    sys.exit(main())
