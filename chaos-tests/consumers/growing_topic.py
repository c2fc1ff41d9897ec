#!/usr/bin/env python3
"""Each key's records stay in order while topics grow from 2 to 4 to 16 partitions, and a broker is killed each time.

Every client has its own topic, with one producer and groups that fall behind. librdkafka needs Python's
confluent-kafka, and Java needs Kafka's jars in KAFKA_CLASSPATH.
"""
import argparse
import contextlib
import os
import pathlib
import random
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import cluster as harness
from cluster import say, wait_for

KEYS = 1000
RATE = 500
SLOW_RATE = 300
PADDING = "x" * 200
CLIENTS = pathlib.Path(__file__).resolve().parents[2] / "tests/interop/growth"


class Reader:
    """Checks the lines KEY:NUMBER:TIME:PADDING that a consumer prints. A repeated record is allowed."""

    def __init__(self, name: str, process: subprocess.Popen[str], is_slow: bool) -> None:
        self.name = name
        self.is_slow = is_slow
        self.seen: set[tuple[str, int]] = set()
        self.reordered = 0
        self.delay_max = 0.0
        threading.Thread(target=self.read, args=(process,), daemon=True).start()

    def read(self, process: subprocess.Popen[str]) -> None:
        assert process.stdout
        for line in process.stdout:
            key, text, sent, _ = line.split(":")
            number = int(text)
            if (key, number) not in self.seen:
                self.reordered += number > 0 and (key, number - 1) not in self.seen
                self.delay_max = max(self.delay_max, time.time() - float(sent))
                self.seen.add((key, number))
            if self.is_slow:
                time.sleep(1 / SLOW_RATE)


class Load:
    """One client's topic, producer and groups."""

    def __init__(self, client: str, cluster: harness.Cluster, options: argparse.Namespace) -> None:
        self.client = client
        self.cluster = cluster
        self.options = options
        self.sent = 0
        self.is_stopping = False
        self.processes: list[subprocess.Popen[str]] = []
        cluster.cli("topic", "create", client, "--partitions", "2")
        protocols = ["native"] if client == "native" else ["classic", "consumer"]
        self.groups = [Reader(f"{client} {one}", self.start(self.consumer(one)), is_slow=True) for one in protocols]
        follow = cluster.command("consume", client, "--follow", "--from", "earliest", "--key-separator", ":")
        self.witness = Reader(client, self.start(follow), is_slow=False)
        self.producer = self.start(self.producer_command())
        self.feeding = threading.Thread(target=self.feed, daemon=True)
        self.feeding.start()

    def start(self, command: list[str]) -> subprocess.Popen[str]:
        self.processes.append(subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))
        return self.processes[-1]

    def kafka(self, role: str, *settings: str) -> list[str]:
        program = [sys.executable, str(CLIENTS / "line_client.py")]
        if self.client == "java":
            classpath = os.environ["KAFKA_CLASSPATH"]
            program = ["java", "-XX:TieredStopAtLevel=1", "-cp", classpath, str(CLIENTS / "LineClient.java")]
        bootstrap = ",".join(kafka_address(broker) for broker in self.cluster.ids())

        # After a plain resize, Kafka's clients would go on with the earlier count for five minutes.
        refresh = "metadata.max.age.ms" if self.client == "java" else "topic.metadata.refresh.interval.ms"
        hurry = [f"{refresh}=1000"] if self.options.plain else []
        return [*program, role, self.client, f"bootstrap.servers={bootstrap}", *hurry, *settings]

    def consumer(self, protocol: str) -> list[str]:
        group = f"{self.client}-{protocol}"
        if self.client == "native":
            options = ["--group", group, "--follow", "--from", "earliest", "--key-separator", ":"]
            return list(self.cluster.command("consume", self.client, *options))

        # A consumer that fetched a parent's whole backlog at once would keep the order by chance.
        settings = ["auto.offset.reset=earliest", "max.partition.fetch.bytes=20000"]
        if self.client == "librdkafka":
            settings += ["queued.min.messages=500", "fetch.queue.backoff.ms=10"]
        return self.kafka("consume", f"group.id={group}", f"group.protocol={protocol}", *settings)

    def producer_command(self) -> list[str]:
        if self.client == "native":
            return list(self.cluster.command("produce", self.client, "--key-separator", ":"))

        # Without idempotence, which is librdkafka's default, any failover can reorder records.
        return self.kafka("produce", *([] if self.options.no_kills else ["enable.idempotence=true"]))

    def feed(self) -> None:
        assert self.producer.stdin
        while not self.is_stopping:
            for _ in range(RATE // 50):
                number, key = divmod(self.sent, KEYS)
                self.producer.stdin.write(f"key-{key}:{number}:{time.time()}:{PADDING}\n")
                self.sent += 1
            self.producer.stdin.flush()
            time.sleep(1 / 50)
        self.producer.stdin.close()

    def flow(self, records: int) -> None:
        """Waits until so many more records are stored."""
        goal = self.sent + records
        wait_for(f"records of {self.client}", lambda: len(self.witness.seen) >= goal, 120, 0.1)

    def finish(self) -> int:
        """Returns the number of reordered records. Ends the run if any is lost."""
        self.is_stopping = True
        self.feeding.join()
        if self.producer.wait(120) != 0:
            sys.exit(f"FAILED: the producer of {self.client} could not deliver every record")
        for group in self.groups:
            group.is_slow = False
        wait_for(f"all records of {self.client}", lambda: all(len(one.seen) == self.sent for one in self.groups), 120)
        for group in self.groups:
            say(f"{group.name}: {self.sent} records, {group.reordered} out of order")
        return sum(group.reordered for group in self.groups)

    def close(self) -> None:
        for process in self.processes:
            process.kill()
            process.wait()


def kafka_address(broker: int) -> str:
    return f"127.0.0.1:{harness.Cluster.port(broker) + 3}"


def grow(cluster: harness.Cluster, loads: list[Load], partitions: int, options: argparse.Namespace) -> None:
    def has_begun(load: Load) -> bool:
        """Reads a log, because a request could take longer than the growth."""
        return options.plain or f"Topic {load.client} grows to {partitions} partitions" in cluster.log(victim)

    verb = "alter" if options.plain else "grow"
    victim = cluster.leader_of_most(random.choice(loads).client)
    for load in loads:
        load.witness.delay_max = 0
    with ThreadPoolExecutor(len(loads)) as pool:
        calls = [pool.submit(cluster.cli, "topic", verb, one.client, "--partitions", str(partitions)) for one in loads]
        if not options.no_kills:
            wait_for("the growth to begin", lambda: all(map(has_begun, loads)), 60)
            cluster.kill(victim)
            say(f"killed broker {victim} during {sum(not call.done() for call in calls)} of {len(calls)} growths")
        for call in calls:
            call.result()
    for load in loads:
        load.flow(RATE)
        say(f"{load.client}: {partitions} partitions; the longest wait of a record was {load.witness.delay_max:.2f} s")
    if not options.no_kills:
        cluster.start(victim)
        cluster.wait_ready()
        wait_for("a healthy cluster", lambda: cluster.cli("cluster", "status", check=False)["isHealthy"], 60, 1)


def main() -> None:
    parser = harness.parser(__doc__)
    parser.add_argument("--clients", nargs="+", choices=("native", "librdkafka", "java"), default=["native"])
    parser.add_argument("--no-kills", action="store_true", help="kill no broker, to measure the producers' pause")
    parser.add_argument("--plain", action="store_true", help="use `topic alter`, and expect that to break the order")
    options = parser.parse_args()
    harness.build()
    with contextlib.ExitStack() as stack:
        cluster = harness.Cluster(arguments_of=lambda broker: ("--kafka-listen", kafka_address(broker)))
        stack.enter_context(cluster)
        loads = [stack.enter_context(contextlib.closing(Load(one, cluster, options))) for one in options.clients]
        for load in loads:
            load.flow(3 * KEYS)
            wait_for("the groups to start", lambda groups=load.groups: all(one.seen for one in groups), 120)
        for partitions in (4, 16):
            grow(cluster, loads, partitions, options)
        with ThreadPoolExecutor(len(loads)) as pool:
            reordered = list(pool.map(Load.finish, loads))
    if options.plain and not all(reordered):
        sys.exit("FAILED: a plain resize kept the order, so this scenario cannot tell the difference")
    if not options.plain and any(reordered):
        sys.exit("FAILED: records were processed out of order")
    say("a plain resize breaks the order" if options.plain else "every key stayed in order, and nothing was lost")


if __name__ == "__main__":
    main()
