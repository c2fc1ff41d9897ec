"""One client's topics, producers and groups while the topics grow, and the checks of their results."""
import collections
import functools
import json
import subprocess
import sys
import threading
import time
from dataclasses import dataclass

import cluster as harness
import growth_clients as clients
from cluster import say, wait_for
from growth_groups import ALL, BASIC, KEYS, Group, Kind, Partition, serial_of

RECORDS_PER_WRITE = 10
PADDING = "x" * 200
PATIENCE = 120


@dataclass(frozen=True)
class Variant:
    topics: int
    has_all_groups: bool
    kills: bool
    is_plain: bool

    @property
    def rate(self) -> int:
        """Records per second. A dozen groups on 160 partitions fetch and commit almost every record by itself."""
        return 200 if self.has_all_groups else 500


class Load:
    def __init__(self, client: clients.Client, cluster: harness.Cluster, variant: Variant) -> None:
        self.client = client
        self.cluster = cluster
        self.variant = variant
        self.topics = [f"{client.name}-{number}" for number in range(variant.topics)]
        self.processes: list[subprocess.Popen[str]] = []
        self.threads: list[threading.Thread] = []
        self.groups: list[Group] = []
        self.sent_at: list[float] = []
        self.confirmed: set[int] = set()
        self.wait_max = 0.0
        self.is_stopping = False

    def begin(self) -> None:
        for topic in self.topics:
            self.cluster.cli("topic", "create", topic, "--partitions", "2")
        self.start_groups(partitions=2)

        # On its defaults, a producer may not learn the count during the run. So every other topic has one that does.
        producers = [self.start_producer(is_eager=number == 1) for number in range(min(2, len(self.topics)))]
        self.threads.append(threading.Thread(target=self.feed, args=(producers,), daemon=True))
        self.threads += [threading.Thread(target=self.confirm, args=(producer,), daemon=True) for producer in producers]
        for thread in self.threads:
            thread.start()

    def start(self, command: list[str]) -> subprocess.Popen[str]:
        self.processes.append(subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))
        return self.processes[-1]

    def start_producer(self, is_eager: bool) -> subprocess.Popen[str]:
        settings = [clients.EAGER] if is_eager or self.variant.is_plain else []
        if self.variant.kills:
            settings.append(clients.FOR_LEADER_CHANGES)
        return self.start(self.client.command("produce", [], settings))

    def start_groups(self, partitions: int, are_late: bool = False) -> None:
        for kind in ALL if self.variant.has_all_groups else BASIC:
            has_protocol = kind.protocol == "classic" or self.client.name in ("librdkafka", "java")
            if kind.is_late == are_late and has_protocol:
                process = self.start(self.consumer_command(kind))
                is_exact = self.client.name == "native"
                self.groups.append(Group(kind, process, partitions, self.variant.rate, is_exact))

    def consumer_command(self, kind: Kind) -> list[str]:
        arguments = [",".join(self.topics), f"{self.client.name}-{kind.name}", kind.commits, kind.start]
        if kind.protocol != "classic":
            arguments.append(f"group.protocol={kind.protocol}")
        settings = [clients.SMALL_FETCHES] if kind.is_slow else []
        if self.variant.is_plain or kind.commits in ("never", "seek"):
            # No broker rebalances a group without commits, so it must notice the growth itself.
            settings.append(clients.EAGER)
        return self.client.command("consume", arguments, settings)

    def feed(self, producers: list[subprocess.Popen[str]]) -> None:
        inputs = [producer.stdin for producer in producers if producer.stdin]
        while not self.is_stopping:
            for _ in range(RECORDS_PER_WRITE):
                serial = len(self.sent_at)
                key = serial % KEYS
                topic = key % len(self.topics)
                self.sent_at.append(time.monotonic())
                inputs[topic % len(inputs)].write(f"{self.topics[topic]} key-{key} {serial}:{PADDING}\n")
            for pipe in inputs:
                pipe.flush()
            time.sleep(RECORDS_PER_WRITE / self.variant.rate)
        for pipe in inputs:
            pipe.close()

    def confirm(self, producer: subprocess.Popen[str]) -> None:
        assert producer.stdout
        for serial in map(serial_of, producer.stdout):
            self.wait_max = max(self.wait_max, time.monotonic() - self.sent_at[serial])
            self.confirmed.add(serial)

    def flow(self, seconds: int) -> None:
        """Waits until the records of so many more seconds are confirmed."""
        goal = len(self.sent_at) + seconds * self.variant.rate
        wait_for(f"confirmations for {self.client.name}", lambda: len(self.confirmed) >= goal, PATIENCE, 0.1)

    def wait_until_started(self, are_late: bool = False) -> None:
        """A group that starts at the end has a start only when it has read a partition, and has committed there."""
        for group in (group for group in self.groups if group.kind.is_late == are_late):
            wait_for(f"the start of {self.name_of(group)}", functools.partial(self.has_started, group), PATIENCE, 0.5)

    def has_started(self, group: Group) -> bool:
        read = set(group.offsets.copy())
        if group.kind.start == "earliest" or group.kind.commits == "seek":
            return bool(read)
        if not all((topic, partition) in read for topic in self.topics for partition in (0, 1)):
            return False
        if group.kind.commits == "never":
            return True
        rows = self.cluster.cli("group", "describe", self.name_of(group))["partitions"]
        return read <= {(row["topic"], row["partition"]) for row in rows if row["committedOffset"] is not None}

    def name_of(self, group: Group) -> str:
        return f"{self.client.name}-{group.kind.name}"

    def finish(self, partitions: int) -> list[str]:
        """Returns the faults."""
        for group in self.groups:
            group.pause = 0
        tail = len(self.sent_at)
        if self.variant.has_all_groups:
            for group in self.groups:
                wait_for(f"the assignment of all partitions to {self.name_of(group)}",
                         lambda group=group: len(group.assigned) == partitions * len(self.topics), PATIENCE, 0.1)
            self.flow(seconds=3)
            tail = len(self.sent_at)
            self.flow(seconds=KEYS // self.variant.rate)

        self.is_stopping = True
        for thread in self.threads:
            thread.join(PATIENCE)
        stored = self.read_stored()
        deadline = time.monotonic() + PATIENCE
        while any(group.missing(stored, tail) for group in self.groups) and time.monotonic() < deadline:
            time.sleep(0.2)
        faults = self.check_producers(stored)
        has_eager_producer = self.variant.has_all_groups and len(self.topics) > 1
        if has_eager_producer and all(partition < partitions // 2 for _, partition in stored):
            faults.append(f"{self.client.name} wrote nothing to the newest partitions, so the groups prove nothing")
        for group in self.groups:
            faults += self.check_group(group, stored, tail)
        return faults

    def read_stored(self) -> dict[Partition, list[int]]:
        """The serials in each partition, by offset."""
        stored: dict[Partition, list[int]] = collections.defaultdict(list)
        for topic in self.topics:
            output = subprocess.check_output(self.cluster.command("consume", topic, "--output", "json"), text=True)
            for record in map(json.loads, output.splitlines()):
                serials = stored[topic, record["partition"]]
                if record["offset"] != len(serials):
                    sys.exit(f"FAILED: {topic}/{record['partition']} has no offset {len(serials)}")
                serials.append(serial_of(record["value"]))
        return dict(stored)

    def check_producers(self, stored: dict[Partition, list[int]]) -> list[str]:
        copies = collections.Counter(serial for serials in stored.values() for serial in serials)
        unconfirmed = len(self.sent_at) - len(self.confirmed)
        lost = len(self.confirmed - copies.keys())
        repeated = copies.total() - len(copies)
        summary = (f"{self.client.name}: {len(self.sent_at)} sent to {len(stored)} partitions, "
                   f"{unconfirmed} not confirmed, {lost} lost, {repeated} stored twice")
        say(summary)

        # The variant without kills shows that a growth alone repeats none.
        may_repeat = self.variant.kills and self.client.name == "kafkajs"
        return [summary] if unconfirmed or lost or (repeated and not may_repeat) else []

    def check_group(self, group: Group, stored: dict[Partition, list[int]], tail: int) -> list[str]:
        missing = group.missing(stored, tail)
        summary = (f"{self.name_of(group)}: {group.count} records, {sum(map(len, missing.values()))} missing, "
                   f"{group.jumps} gaps, {group.reordered} out of order")
        say(summary)
        faults = []
        if missing or group.jumps:
            ranges = [f"{topic}/{number} {offsets[0]}-{offsets[-1]}" for (topic, number), offsets in missing.items()]
            faults.append(f"{summary}; missing in {', '.join(ranges[:5]) or 'none'}")
        if group.process.poll() is not None:
            faults.append(f"{self.name_of(group)} has exited")
        if group.reordered and self.keeps_order(group.kind):
            faults.append(summary)
        return faults

    def keeps_order(self, kind: Kind) -> bool:
        if self.variant.is_plain:
            return False
        if self.client.name == "native":
            return True

        # librdkafka needs idempotence, and leaders on two brokers, which one of several topics may lack after a kill.
        is_hurried = self.client.name == "librdkafka" and self.variant.kills and self.variant.topics == 1
        return kind in BASIC and (self.client.name == "java" or is_hurried)

    def close(self) -> None:
        self.is_stopping = True
        for process in self.processes:
            process.kill()
            process.wait()
