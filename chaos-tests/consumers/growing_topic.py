#!/usr/bin/env python3
"""No record is lost, and keys stay in order, while topics grow from 2 to 4 to 16 partitions and brokers are killed.

Every client has its own topic, with a producer and groups that fall behind. With --full, each client in turn grows ten
topics under groups of every kind, twice: with its default settings and no failovers, so that every fault is due to a
growth, and with kills and the settings that it needs to survive a leader change. Order is required of native clients,
and of Kafka's where it is guaranteed, and is reported for the others.

librdkafka and kafka-python need their Python packages, KafkaJS needs `npm ci` in tests/interop, and Java needs Kafka's
jars in KAFKA_CLASSPATH.
"""
import contextlib
import random
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import cluster as harness
import growth_clients as clients
from cluster import say, wait_for
from growth_load import PATIENCE, Load, Variant

# Between the growths of one client's topics, so that each meets its producer and the kill at another stage.
STAGGER_SECONDS = 0.5

# A busy machine stalls a broker for longer than the default election timeout. After such a failover, Kafka's clients on
# their defaults repeat and lose records with or without a growth; see FOR_LEADER_CHANGES.
NO_FAILOVERS = ("--set", "Raft.ElectionTicks=100")


def grow(cluster: harness.Cluster, loads: list[Load], partitions: int, variant: Variant) -> None:
    def change(topic: str, delay: float) -> None:
        time.sleep(delay)
        cluster.cli("topic", "alter" if variant.is_plain else "grow", topic, "--partitions", str(partitions))

    def has_begun(topic: str) -> bool:
        """Reads a log, because a request could take longer than the growth."""
        return variant.is_plain or f"Topic {topic} grows to {partitions} partitions" in cluster.log(victim)

    middle = [load.topics[variant.topics // 2] for load in loads]
    victim = cluster.leader_of_most(random.choice(middle))
    for load in loads:
        load.wait_max = 0
    with ThreadPoolExecutor(len(loads) * variant.topics) as pool:
        calls = [pool.submit(change, topic, number * STAGGER_SECONDS)
                 for load in loads for number, topic in enumerate(load.topics)]
        if variant.kills:
            wait_for("the growth to begin", lambda: all(map(has_begun, middle)), 60)
            cluster.kill(victim)
            unfinished = sum(not call.done() for call in calls)
            say(f"killed broker {victim} before the end of {unfinished} of {len(calls)} growths")
        for call in calls:
            call.result()
    for load in loads:
        load.flow(seconds=1)
        say(f"{load.client.name}: {partitions} partitions; a confirmation took at most {load.wait_max:.2f} s")
    if variant.kills:
        cluster.start(victim)
        cluster.wait_ready(PATIENCE)
        wait_for("a healthy cluster", lambda: cluster.cli("cluster", "status", check=False)["isHealthy"], PATIENCE, 1)


def read_terms(cluster: harness.Cluster, loads: list[Load]) -> dict[int, int]:
    """The Raft term of each partition, by its group id."""
    topics = {topic for load in loads for topic in load.topics}
    groups = cluster.cli("cluster", "status", "--all", check=False)["groups"]
    return {group["groupId"]: group["term"] for group in groups if group["topic"] in topics}


def run(names: list[str], variant: Variant) -> list[str]:
    """Runs these clients side by side in a new cluster, and returns the faults."""
    with contextlib.ExitStack() as stack:
        cluster = harness.Cluster(extra=() if variant.kills else NO_FAILOVERS,
                                  arguments_of=lambda broker: ("--kafka-listen", clients.kafka_address(broker)))
        stack.enter_context(cluster)
        loads = [Load(clients.Client.prepare(name, cluster), cluster, variant) for name in names]
        for load in loads:
            stack.callback(load.close)
            load.begin()
        for load in loads:
            load.wait_until_started()

        # The slow groups fall behind, and commit. Kafka's do so every five seconds.
        loads[0].flow(seconds=7)
        first_terms = read_terms(cluster, loads)
        grow(cluster, loads, 4, variant)
        for load in loads:
            load.start_groups(partitions=4, are_late=True)
            load.wait_until_started(are_late=True)
        grow(cluster, loads, 16, variant)
        with ThreadPoolExecutor(len(loads)) as pool:
            faults = [fault for found in pool.map(lambda load: load.finish(16), loads) for fault in found]

        last_terms = read_terms(cluster, loads)
        changed = sum(last_terms[group] != term for group, term in first_terms.items())
        say(f"{changed} of the first {len(first_terms)} partitions had a leader change")

    if variant.is_plain and not all(any(group.reordered for group in load.groups) for load in loads):
        faults.append("a plain resize kept the order, so this scenario cannot tell the difference")
    return faults


def run_to_end(names: list[str], variant: Variant) -> list[str]:
    """A wait that times out ends only this run, so that the others still report."""
    title = f"{', '.join(names)} {'with' if variant.kills else 'without'} kills"
    say(f"{title}: {2 * variant.topics} growths each")
    try:
        faults = run(names, variant)
    except SystemExit as failure:
        say(failure.code)
        faults = [str(failure.code).removeprefix("FAILED: ")]
    return [f"{title}: {fault}" for fault in faults]


def main() -> None:
    parser = harness.parser(__doc__)
    parser.add_argument("--clients", nargs="+", choices=clients.NAMES, default=["native"])
    parser.add_argument("--full", action="store_true", help="twenty growths per client and variant, under all groups")
    parser.add_argument("--topics", type=int, help="topics per client, in place of 1, or of 10 with --full")
    parser.add_argument("--no-kills", action="store_true", help="kill no broker, to measure the producers' pause")
    parser.add_argument("--plain", action="store_true", help="use `topic alter`, and expect that to break the order")
    options = parser.parse_args()
    harness.build(clients.NATIVE_PROJECT)
    topics = options.topics or (10 if options.full else 1)
    faults = []
    if options.full:
        for name in options.clients:
            for kills in (False,) if options.no_kills else (False, True):
                variant = Variant(topics, has_all_groups=True, kills=kills, is_plain=options.plain)
                faults += run_to_end([name], variant)
    else:
        variant = Variant(topics, has_all_groups=False, kills=not options.no_kills, is_plain=options.plain)
        faults += run_to_end(options.clients, variant)

    if faults:
        sys.exit("\n".join(f"FAILED: {fault}" for fault in faults))
    say("a plain resize breaks the order" if options.plain else "nothing was lost or skipped, and order held")


if __name__ == "__main__":
    main()
