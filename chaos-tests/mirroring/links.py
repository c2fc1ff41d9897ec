#!/usr/bin/env python3
"""Links over both protocols copy a load through kills and cuts; then a promotion, the way back and a failover.

Needs kcat and confluent-kafka for Python. With --apache, the source is Apache Kafka from KAFKA_CLASSPATH.
"""
import random
import time
from typing import Any

import cluster as harness
import link_clients as clients
from cluster import say, wait_for
from link_clients import Position, Workload
from sites import KAFKA, WIRE_KAFKA, WIRE_NATIVE, ApacheSite, Site


def main() -> None:
    parser = harness.parser(__doc__, ("rounds", 1))
    parser.add_argument("--apache", action="store_true")
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 31))
    options = parser.parse_args()
    say(f"seed {options.seed}")
    harness.build()
    with (ApacheSite if options.apache else Site)(0) as source, Site(30) as target:
        protocols = ["kafka"] if options.apache else ["kafka", "clusterlog"]
        loads = {protocol: Workload(source.addresses(KAFKA), protocol, options.seed) for protocol in protocols}
        try:
            copy_through_faults(source, target, loads, options.rounds, random.Random(options.seed))
            for protocol, load in loads.items():
                compare(source, target, protocol, load)
                promote(source, target, protocol, load)
            if not options.apache:
                go_back(target, source, loads["clusterlog"])
        finally:
            for load in loads.values():
                load.stopping.set()
    say("every check held")


def require(condition: object, message: str) -> None:
    if not condition:
        raise AssertionError(message)


def create_link(source: Site, target: Site, name: str, protocol: str) -> None:
    addresses = source.addresses(WIRE_KAFKA if protocol == "kafka" else WIRE_NATIVE)
    pattern = f"{protocol}.*"
    target.cli("link", "create", name, f"--{protocol}", addresses, "--topic", pattern, "--group", pattern)


def copy_through_faults(
    source: Site, target: Site, loads: dict[str, Workload], rounds: int, dice: random.Random
) -> None:
    brokers = source.addresses(KAFKA)
    for protocol, load in loads.items():
        clients.create_topic(brokers, load.orders, clients.PARTITIONS, {})
        clients.create_topic(brokers, load.keys, 2, clients.COMPACTED)
        load.start()
        create_link(source, target, protocol, protocol)
    for protocol in loads:
        clients.create_topic(brokers, f"{protocol}.late", 1, {"retention.ms": "3600000"})

    for _ in range(rounds):
        for site, name in ((source, "source"), (target, "target")):
            broker = dice.choice(site.ids())
            say(f"kill -9 of broker {broker} of the {name}")
            site.kill(broker)
            time.sleep(dice.uniform(1, 3))
            site.start(broker)
            site.wait_ready()
        say("the link is cut, and the source compacts meanwhile")
        source.wire.cut(5, resets=True)
        time.sleep(dice.uniform(0, 1))
        say("kill -9 of the whole target, during another cut")
        target.kill_all()
        for broker in target.ids():
            target.start(broker)
        source.wire.cut(dice.uniform(1, 4), resets=False)
        target.wait_ready()

    for protocol, load in loads.items():
        clients.add_partitions(brokers, f"{protocol}.late", 2)
        require(not clients.produce_one(brokers, f"{protocol}.late", 1).error(), "the new partition refused a record")
        load.stop()


def describe(target: Site, link: str) -> dict[str, Any]:
    found = target.cli("link", "describe", link, check=False)
    stopped = [mirror for mirror in found["mirrors"] if mirror["state"] == "stopped"] if found else []
    require(not stopped, f"the copy stopped: {stopped}")
    return found or {"mirrors": [], "lagRecords": None}


def compare(source: Site, target: Site, link: str, load: Workload) -> None:
    def is_caught_up() -> bool:
        found = describe(target, link)
        partitions = sum(len(mirror["partitions"]) for mirror in found["mirrors"])
        return found["lagRecords"] == 0 and partitions == clients.PARTITIONS + 4

    wait_for("zero lag", is_caught_up, 120, every=0.2)
    for topic in (load.orders, f"{link}.late", load.keys):
        # Each side compacts by itself, and Apache Kafka never compacts its newest segment.
        is_exact = topic != load.keys or not isinstance(source, ApacheSite)
        original = wait_for(f"{topic} being equal", lambda t=topic, e=is_exact: equal(source, target, t, e), 60, 0.5)
        gaps = sum(offset + 1 for offset in dict(sorted(original)).values()) - len(original)
        say(f"{topic}: {len(original)} records are identical by offset, around {gaps} offsets without one")
        require(gaps > 0 or topic.endswith(".late"), "neither transactions nor compaction left a gap")
        if topic == load.orders:
            values = sorted(text.split(" ")[2] for text in original.values())
            require(values == sorted(load.committed), "the mirror does not hold exactly the committed orders")
    require(clients.produce_one(target.addresses(KAFKA), load.orders, 0).error(), "the mirror accepted a producer")


def equal(source: Site, target: Site, topic: str, is_exact: bool) -> dict[Position, str] | None:
    original, copy = (clients.read(site.addresses(KAFKA), topic) for site in (source, target))
    different = [at for at in original.keys() & copy.keys() if original[at] != copy[at]]
    require(not different, f"{topic} has other records at {different[:10]}")

    def latest(records: dict[Position, str]) -> dict[str, Position]:
        return {records[at].split(" ")[1]: at for at in sorted(records)}

    return copy if (original == copy if is_exact else latest(original) == latest(copy)) else None


def promote(source: Site, target: Site, link: str, load: Workload) -> None:
    target.cli("link", "promote", link, "--yes")
    brokers = target.addresses(KAFKA)
    offsets = load.offsets(source.addresses(KAFKA))
    require(any(offsets), "the group committed nothing at the source")
    require(load.offsets(brokers) == offsets, f"the group is at {load.offsets(brokers)} instead of {offsets}")

    records = clients.read(brokers, load.orders).keys()
    unfinished = {(partition, offset) for partition, offset in records if offset >= offsets[partition]}
    require(unfinished, "the group had nothing left to do")
    taken = load.finish(brokers, unfinished)
    require(sorted(taken) == sorted(unfinished), f"the group took {len(taken)} of {len(unfinished)} records")
    require(records <= {*load.processed, *taken}, "the group skipped records")
    say(f"{link}: after the promotion the group finished its {len(taken)} records, with no gap and no repeat")

    report = clients.produce_one(brokers, f"{link}.late", 1)
    require(not report.error() and report.offset() == 1, f"a new record got {report.error() or report.offset()}")


def go_back(active: Site, standby: Site, load: Workload) -> None:
    """Makes the first site a mirror of the second, and then loses the second under load."""
    for topic in (load.orders, load.keys, "clusterlog.late"):
        standby.cli("topic", "delete", topic, "--yes")
    load.processed = list(clients.read(active.addresses(KAFKA), load.orders))
    before = load.offsets(active.addresses(KAFKA))
    load.brokers = active.addresses(KAFKA)
    load.start()
    create_link(active, standby, "back", "clusterlog")
    brokers = standby.addresses(KAFKA)
    wait_for("the mirrors", lambda: len(describe(standby, "back")["mirrors"]) == 3, 60, every=0.2)
    wait_for("new group offsets", lambda: sum(load.offsets(brokers)) > sum(before), 120, every=0.5)

    # The clients finish behind the cut, so that the lost tail is known.
    active.wire.connected.clear()
    time.sleep(1)
    load.stop()
    original = clients.read(load.brokers, load.orders)
    active.kill_all()
    report = standby.cli("link", "failover", "back", "--yes")

    copy = clients.read(brokers, load.orders)
    mirror = next(one for one in report["mirrors"] if one["topic"] == load.orders)
    ends = [partition["endOffset"] for partition in mirror["partitions"]]
    kept = {(partition, offset): text for (partition, offset), text in original.items() if offset < ends[partition]}
    require(copy == kept, f"the mirror is not the source up to the reported offsets {ends}")
    require(len(copy) < len(original), "the cut lost nothing")

    offsets = load.offsets(brokers)
    taken = load.finish(brokers, {(partition, offset) for partition, offset in copy if offset >= offsets[partition]})
    require(copy.keys() <= {*load.processed, *taken}, "the group skipped records")
    repeats = len(set(taken) & set(load.processed))
    say(f"failover: {len(original) - len(copy)} records lost, as reported; {repeats} repeated and none skipped")


if __name__ == "__main__":
    main()
