#!/usr/bin/env python3
"""What thousands of partitions cost three broker processes: creation, memory, open files, idle processor time, a start after
kill -9 and the time until leaders are level again, and how much later an acknowledgement comes when a paced load is spread
over many of them instead of one.

Usage: benchmarks/run many-partitions [PARTITIONS [SPREAD [ROUNDS]]]
  PARTITIONS   of three replicas each (default 5000)
  SPREAD       partitions that the load is spread over (default 1000)
  ROUNDS       of load on one partition and on many; medians are of these; 0: no load (default 3)
"""
import statistics
import sys
import time

import cluster as harness
from cluster import Cluster, arguments, say, wait_for
from process import cpu_seconds, open_files, resident_mib

TOPIC_PARTITIONS = 1000
RATE = 1000
SECONDS = 15
RECORD_BYTES = 1024
IDLE_SECONDS = 25


def show(cluster, when):
    memory = [f"{resident_mib(process):.0f}" for process in cluster.processes.values()]
    files = [str(open_files(process)) for process in cluster.processes.values()]
    print(f"{when}: MiB per broker {', '.join(memory)}; open files {', '.join(files)}", flush=True)


def create(cluster, partitions, spread):
    """Topics of at most 1,000 partitions, one of them of just as many as the load is spread over, and one of one."""
    cluster.cli("topic", "create", "single", "--partitions", "1", "--replicas", "3")
    cluster.cli("topic", "create", "spread", "--partitions", str(spread), "--replicas", "3")
    left = partitions - spread - 1
    for number in range((left + TOPIC_PARTITIONS - 1) // TOPIC_PARTITIONS):
        count = min(TOPIC_PARTITIONS, left - number * TOPIC_PARTITIONS)
        cluster.cli("topic", "create", f"idle-{number}", "--partitions", str(count), "--replicas", "3")


def groups_led(cluster):
    """Groups that each broker leads, the metadata among them."""
    return [cluster.metric(broker, "clusterlog_broker_groups_led") for broker in cluster.ids()]


def led_by_each(cluster):
    """Partitions that each broker leads."""
    return [broker["leaders"] for broker in cluster.cli("broker", "list")["brokers"]]


def wait_for_leaders(cluster, partitions):
    wait_for("every partition having a leader", lambda: sum(groups_led(cluster)) >= partitions, 300, every=0.2)


def wait_until_level(cluster, partitions):
    """Until brokers lead equally many partitions, within one. The command is asked only when it may be so."""
    def is_level():
        led = groups_led(cluster)
        if max(led) - min(led) > 2:
            return False
        led = led_by_each(cluster)
        return sum(led) == partitions and max(led) - min(led) <= 1
    wait_for("leaders being level", is_level, 300, every=0.2)


def paced(cluster, topic):
    return cluster.cli("bench", "produce", "--topic", topic, "--record-size", str(RECORD_BYTES),
                       "--rate", str(RATE), "--count", str(RATE * SECONDS), "--linger", "0")


def measure_creation(cluster, partitions, spread):
    started = time.monotonic()
    create(cluster, partitions, spread)
    created = time.monotonic() - started
    wait_for_leaders(cluster, partitions)
    led = time.monotonic() - started
    wait_until_level(cluster, partitions)
    print(f"{partitions} partitions created in {created:.1f} s, all led after {led:.1f} s, leaders level after"
          f" {time.monotonic() - started:.1f} s", flush=True)


def measure_idleness(cluster, partitions):
    time.sleep(10)
    show(cluster, f"{partitions} partitions, idle")
    before = [cpu_seconds(process) for process in cluster.processes.values()]
    time.sleep(IDLE_SECONDS)
    used = [cpu_seconds(process) - then for process, then in zip(cluster.processes.values(), before)]
    shares = ", ".join(f"{seconds / IDLE_SECONDS * 100:.1f} %" for seconds in used)
    print(f"idle for {IDLE_SECONDS} s: CPU per broker {shares} of a core", flush=True)


def measure_load(cluster, spread, rounds):
    results = {"single": [], "spread": []}
    for _ in range(rounds):
        for topic, found in results.items():
            result = paced(cluster, topic)
            found.append(result)
            say(f"{topic}: {result['latencyMs']}")
    medians = {}
    for topic, found in results.items():
        p50, p99 = (statistics.median(result["latencyMs"][name] for result in found) for name in ("p50", "p99"))
        medians[topic] = p99
        print(f"{topic}: {RATE}/s of {RECORD_BYTES} B: p50 {p50:.2f} ms, p99 {p99:.2f} ms", flush=True)
    print(f"p99 over {spread} partitions is {medians['spread'] / medians['single']:.2f} times that of one", flush=True)
    show(cluster, "after the load")


def measure_restart(cluster, partitions):
    cluster.kill(2)
    wait_for_leaders(cluster, partitions)
    started = time.monotonic()
    cluster.start(2)
    cluster.wait_ready(300)
    ready = time.monotonic() - started
    wait_until_level(cluster, partitions)
    print(f"kill -9 of a broker: ready again {ready:.1f} s after its start, leaders level (within one of each other) after"
          f" {time.monotonic() - started:.1f} s: {led_by_each(cluster)}", flush=True)
    show(cluster, "after the restart")


def main():
    given = arguments(__doc__, ("partitions", 5000), ("spread", 1000), ("rounds", 3))
    harness.build()
    with Cluster() as cluster:
        show(cluster, "empty")
        measure_creation(cluster, given.partitions, given.spread)
        measure_idleness(cluster, given.partitions)
        if given.rounds:
            measure_load(cluster, given.spread, given.rounds)
        measure_restart(cluster, given.partitions)


if __name__ == "__main__":
    sys.exit(main())
