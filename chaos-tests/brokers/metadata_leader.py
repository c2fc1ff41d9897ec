#!/usr/bin/env python3
"""kill -9 of the metadata's leader at a random moment in the middle of a change: the change is done or it is not, never by
half, and asking again gives the same answer.

Usage: chaos-tests/run metadata-leader [ROUNDS [SEED [KINDS]]]
  ROUNDS   kills for each kind of change (default 50)
  SEED     of all that is random (default: the time); it is printed
  KINDS    which, separated by commas (default creation,move,add,remove)
Each kind is measured undisturbed first; the leader is then killed at a random moment of that length. Some who ask give up
early, so that nobody has told them what became of it. Four founders serve all rounds of one cluster; broker 5 joins, gets
replicas, is drained and removed, and joins again with an empty directory.
Prints for each kind: kills, at how many of them the change was under way, how many changes came to which end, and how many
gave the same answer when asked again. Exit code 1 if one is half done, answers otherwise or does not come to its end.
"""
import collections
import concurrent.futures
import random
import statistics
import sys
import time

import cluster as harness
from changes import PATIENCE, PROJECT, Changes
from cluster import Cluster, arguments, say, wait_for
from metadata_changes import JOINING, KINDS, consumed_in_order, prepare

FOUNDERS = 4
WARM_UP = 3

# Seconds that the victim stays away at the most.
DOWN_MAX = 5
TOKEN = {"CLUSTERLOG__JoinToken": "metadata-leader-killed"}


def controller(cluster, changes, rng):
    """The broker that leads the metadata by the word of another one and its own."""
    def both_say():
        asked = rng.choice(list(cluster.processes))
        first = leader_by(changes, asked)
        return first if first in cluster.processes and leader_by(changes, first) == first else None
    return wait_for("a leader of the metadata", both_say, PATIENCE)


def leader_by(changes, broker):
    answer = changes.ask("brokers", via=broker).result(PATIENCE)
    return next((known["id"] for known in answer["result"] or () if known["isController"]), None)


def measure(kind):
    """How long the change takes where nobody disturbs it, in seconds."""
    kind.prepare()
    running = kind.begin()
    began = time.monotonic()
    answers = [change.result(PATIENCE) for change in running]
    while kind.is_under_way():
        time.sleep(0.01)
    took = time.monotonic() - began
    bad = [outcome for outcome in kind.judge(answers) if outcome.wrong]
    if bad:
        sys.exit(f"FAILED undisturbed: {bad}")
    return took


def one_round(kind, length, cluster, changes, rng):
    """Begins the change, kills the metadata's leader meanwhile, and judges what has become of it."""
    kind.prepare()
    victim = controller(cluster, changes, rng)
    running = kind.begin()
    moment = rng.uniform(0, length)
    time.sleep(moment)
    caught = not all(change.done() for change in running) or kind.is_under_way()
    cluster.kill(victim)
    # The change may need the victim itself, as where a replica is to move to it.
    concurrent.futures.wait(running, timeout=DOWN_MAX)
    cluster.start(victim)
    answers = [change.result(PATIENCE) for change in running]
    changes.avoided.add(victim)
    outcomes = kind.judge(answers)
    for outcome in outcomes:
        if outcome.wrong:
            say(f"{kind.name}: broker {victim} killed {moment * 1000:.0f} ms after the beginning: {outcome}")
    if victim in cluster.processes:
        wait_for(f"broker {victim} being ready", lambda: cluster.http(victim, "/health/ready"), PATIENCE)
    changes.avoided.discard(victim)
    return caught, outcomes


def run(kinds, rounds, cluster, changes, rng):
    """All rounds of these kinds, in turn; whether all were right."""
    before = {kind: [] for kind in kinds}
    for _ in range(WARM_UP):
        for kind in kinds:
            before[kind].append(measure(kind))
    length = {kind: statistics.median(before[kind][1:]) for kind in kinds}
    say("; ".join(f"{kind.name}: {length[kind] * 1000:.0f} ms undisturbed" for kind in kinds))
    began = time.monotonic()
    results = {kind: [] for kind in kinds}
    for _ in range(rounds):
        for kind in kinds:
            results[kind].append(one_round(kind, length[kind], cluster, changes, rng))
    say(f"{rounds * len(kinds)} kills in {time.monotonic() - began:.0f} s")
    return all([report(kind, results[kind]) for kind in kinds])


def report(kind, results):
    """Prints what became of a kind's rounds; whether all were right."""
    ends = collections.Counter(outcome.end for _, outcomes in results for outcome in outcomes)
    same = sum(outcome.same for _, outcomes in results for outcome in outcomes)
    wrong = sum(bool(outcome.wrong) for _, outcomes in results for outcome in outcomes)
    print(f"{kind.name}: {len(results)} kills of the metadata's leader, {sum(caught for caught, _ in results)} with the change"
          f" under way; of {sum(ends.values())} changes {ends['done']} done, {ends['done, not told']} done without an answer"
          f" that said so, {ends['undone']} cleanly undone; {same} gave the same answer when asked again; {wrong} wrong"
          f"{kind.note()}", flush=True)
    return wrong == 0


def main():
    given = arguments(__doc__, ("rounds", 50), ("seed", int(time.time())), ("kinds", ",".join(KINDS)))
    rng = random.Random(given.seed)
    say(f"seed {given.seed}")
    harness.build(PROJECT)
    with Cluster(FOUNDERS, ["--set", "Replication.ReplaceAfter=0s"], environment_of=lambda broker: TOKEN) as cluster, \
            Changes(cluster, rng) as changes, concurrent.futures.ThreadPoolExecutor(8) as threads:
        prepare(cluster)
        produced = []
        names = given.kinds.split(",")
        # A broker that has been added is there to be removed.
        together = [[name] for name in names if name not in JOINING] + [[name for name in names if name in JOINING]]
        good = [run([KINDS[name](cluster, changes, rng, threads, produced) for name in names], given.rounds, cluster, changes, rng)
                for names in together if names]
        good.append(consumed_in_order(cluster, produced))
    return 0 if all(good) else 1


if __name__ == "__main__":
    sys.exit(main())
