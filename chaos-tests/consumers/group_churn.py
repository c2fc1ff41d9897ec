#!/usr/bin/env python3
"""A consumer group of 1, then 12, then 3 processes reads 12 partitions under steady load, while members join, leave, are
killed with -9, and stand still (SIGSTOP) for longer than their session: no rebalance stops those whom it does not concern,
every record is processed, twice only where a crash came before the commit, and no zombie goes on with what others have.

Usage: chaos-tests/run group-churn [MINUTES] [RATE] [--brokers]
  MINUTES     how long it goes on (default 2)
  RATE        records a second (default 1,200)
  --brokers   meanwhile brokers are killed with -9 and started again, those that lead the group's coordinator most often
SEED replays the choices of an earlier run. Prints what was found as a table; exit code 1 if a promise was broken.
"""
import os
import random
import signal
import subprocess
import sys
import time

import cluster as harness
import group_diaries
from cluster import Cluster, say, wait_for
from load import PROJECT as LOAD, Load

GROUP, TOPIC, PARTITIONS = "churn", "steady", 12
PROJECT = "chaos-tests/ClusterLog.GroupMember"
MEMBER = harness.ROOT / PROJECT / "bin/Release/net10.0/ClusterLog.GroupMember.dll"
SESSION_SECONDS = 6
PAUSE_SECONDS = SESSION_SECONDS + 2.5
FEWEST, MOST, LAST = 1, 12, 3
SPARE = 3


class Members:
    """Processes of the group, by number, each with a diary; and one that reads the topic without the group."""

    def __init__(self, cluster):
        self.cluster = cluster
        self.folder = cluster.folder / "diaries"
        self.folder.mkdir()
        self.log = open(cluster.folder / "members.log", "ab")
        self.running, self.paused, self.ending, self.spare = {}, {}, [], []
        self.pauses = []
        self.started, self.prepared_at = 0, 0
        self.witness = self.begin("witness", "witness")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for process in [*self.running.values(), *self.ending, *self.spare, self.witness]:
            process.kill()
            process.wait()
        self.log.close()

    def begin(self, kind, name):
        return subprocess.Popen(
            ["dotnet", str(MEMBER), kind, self.cluster.bootstrap, GROUP, TOPIC, str(self.folder / name), str(SESSION_SECONDS)],
            stdin=subprocess.PIPE, stdout=self.log, stderr=self.log)

    def prepare(self):
        """Starts processes ahead of their joining, one every second and a half: a start takes a core for a while."""
        if len(self.spare) < SPARE and time.monotonic() > self.prepared_at + 1.5:
            self.prepared_at = time.monotonic()
            self.started += 1
            self.spare.append(self.begin("diary", str(self.started)))

    def join(self):
        process = self.spare.pop(0)
        number = self.started - len(self.spare)
        say(f"member {number} joins")
        self.running[number] = process
        process.stdin.write(b"join\n")
        process.stdin.flush()

    def leave(self, number):
        say(f"member {number} leaves")
        process = self.running.pop(number)
        process.stdin.close()
        self.ending.append(process)

    def kill(self, number):
        say(f"member {number} is killed")
        process = self.running.pop(number)
        process.kill()
        process.wait()

    def pause(self, number):
        say(f"member {number} stands still for {PAUSE_SECONDS} s")
        self.running[number].send_signal(signal.SIGSTOP)
        self.paused[number] = time.monotonic()

    def resume(self, for_seconds=PAUSE_SECONDS):
        """Lets those go on that have stood still for so long."""
        for number, since in list(self.paused.items()):
            if time.monotonic() >= since + for_seconds:
                del self.paused[number]
                self.pauses.append((str(number), since, time.monotonic()))
                self.running[number].send_signal(signal.SIGCONT)

    def awake(self):
        return [number for number in self.running if number not in self.paused]

    def check(self):
        """No member ends but when it is told to, and then in order."""
        for number, process in self.running.items():
            assert process.poll() is None, f"member {number} has ended with exit code {process.returncode}: see {self.log.name}"
        for process in [process for process in self.ending if process.poll() is not None]:
            assert process.returncode == 0, f"a member that left has exit code {process.returncode}: see {self.log.name}"
            self.ending.remove(process)

    def stop(self):
        for process in [self.witness, *self.spare]:
            process.stdin.close()
        for number in list(self.running):
            self.leave(number)
        for process in [*self.ending, *self.spare, self.witness]:
            assert process.wait(60) == 0, f"a member ended with exit code {process.returncode}: see {self.log.name}"


class Brokers:
    """Kills one at a time, and starts it again some seconds later."""

    def __init__(self, cluster, chance):
        self.cluster, self.chance = cluster, chance
        self.down, self.at = None, time.monotonic() + 10
        self.kills = []

    def step(self):
        if time.monotonic() < self.at:
            return
        if self.down:
            say(f"broker {self.down} starts again")
            self.cluster.start(self.down)
            self.down, self.at = None, time.monotonic() + self.chance.uniform(15, 30)
        elif all(self.cluster.http(broker, "/health/ready") for broker in self.cluster.ids()):
            self.down = self.choose()
            self.kills.append(time.monotonic())
            self.cluster.kill(self.down)
            self.at = time.monotonic() + self.chance.uniform(3, 8)

    def choose(self):
        """Two times of three the one that leads the group's coordinator."""
        coordinator = coordinator_leader(self.cluster)
        chosen = coordinator if self.chance.random() < 2 / 3 else self.chance.choice(self.cluster.ids())
        say(f"broker {chosen} is killed; broker {coordinator} leads the group's coordinator")
        return chosen

    def end(self):
        if self.down:
            self.cluster.start(self.down)
        self.cluster.wait_ready()


def coordinator_leader(cluster):
    number = next(group["coordinator"] for group in cluster.cli("group", "list")["groups"] if group["name"] == GROUP)
    groups = cluster.cli("cluster", "status", "--all", check=False)["groups"]
    return next(group["leader"] for group in groups if (group["topic"], group["partition"]) == ("__groups", number))


def wanted(part):
    """How many members there are to be when this part of the time is over: from few to many to some."""
    if part < 0.45:
        return round(FEWEST + (MOST - FEWEST) * part / 0.45)
    return round(MOST - (MOST - LAST) * min(1, max(0, part - 0.55) / 0.35))


def change(members, count, chance):
    """One event: towards the number that is wanted, or another that leaves it as it is."""
    awake = members.awake()
    if not members.spare:
        return
    if len(members.running) < count:
        members.join()
    elif len(members.running) > count and awake:
        chance.choice([members.leave, members.kill])(chance.choice(awake))
    elif len(awake) > 1:
        event = chance.choice([members.pause, members.pause, members.kill, members.leave])
        event(chance.choice(awake))
        if event != members.pause:
            members.join()


def churn(members, brokers, seconds, chance):
    begun = time.monotonic()
    next_at = begun
    while (now := time.monotonic()) < begun + seconds:
        members.check()
        members.resume()
        members.prepare()
        if brokers:
            brokers.step()
        if now >= next_at:
            change(members, wanted((now - begun) / seconds), chance)
            next_at = now + chance.choice([0, 1, 2, 3, 6]) * min(1, seconds / 240) + 0.5
        time.sleep(0.05)


def settle(cluster, members):
    """Waits until the group rests and has processed everything; gives how many partitions each member has."""
    def is_done():
        group = cluster.cli("group", "describe", GROUP)
        return group if (group["state"], group["lag"], len(group["members"])) == ("stable", 0, len(members.running)) else None
    group = wait_for("the group having processed everything", is_done, 120, every=0.5)
    return [len(member["assigned"]) for member in group["members"]]


def main():
    parser = harness.parser(__doc__, ("minutes", 2.0), ("rate", 1200))
    parser.add_argument("--brokers", action="store_true")
    given = parser.parse_args()
    harness.build(PROJECT, LOAD)
    seed = int(os.environ.get("SEED", random.randrange(10**6)))
    say(f"SEED={seed}")
    chance = random.Random(seed)
    with Cluster() as cluster:
        cluster.cli("topic", "create", TOPIC, "--partitions", str(PARTITIONS), "--replicas", "3")
        with Members(cluster) as members, Load(cluster.bootstrap, TOPIC, given.rate) as load:
            members.prepare()
            members.join()
            wait_for("the group being there", lambda: cluster.cli("group", "list")["groups"], 60, every=0.5)
            brokers = Brokers(cluster, chance) if given.brokers else None
            churn(members, brokers, given.minutes * 60, chance)
            if brokers:
                brokers.end()
            members.resume(for_seconds=0)
            verdict = load.finish()
            shares = settle(cluster, members)
            members.stop()
            is_right = group_diaries.judge(
                members.folder, verdict["acknowledged"], shares, members.pauses, brokers.kills if brokers else [])
            assert is_right, "a promise was broken"
    print("ok")


if __name__ == "__main__":
    sys.exit(main())
