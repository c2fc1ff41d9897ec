#!/usr/bin/env python3
"""ClusterLog beside NATS JetStream, RabbitMQ, Redis and Kafka: the same loads through each system's official client.

One system runs at a time, as three processes on this machine. Each starts once, warms up, and runs its paced rounds
before its full loads. The latency of streams is measured again after CPU steal (host.py), but not with --quick.
As root, it installs missing systems from Debian's packages. Ports are taken from PORT_BASE (19400).

Kafka is measured only with --kafka, on topics named clusterlog-bench-*, which are deleted afterwards. By default Kafka
does not fsync before it acknowledges; ClusterLog does. `clusterlog-kafka` is ClusterLog with the same Kafka client.
Both keep warming up beyond --warm-up while their JIT compilers are busy. The run fails if they still are after ten
minutes or 15 GB of uncompressed writes, or if the disk is nearly full. Their latency with librdkafka includes its
default linger of 5 ms.
"""
import argparse
import functools
import json
import os
import pathlib
import statistics
from collections.abc import Callable
from typing import Any

import bare
import cluster as harness
import host
from bars import draw, figure
from cluster import say
from peers import QUEUES, Nats, Redis, install
from topic_systems import (
    KafkaListener,
    KafkaProtocol,
    Native,
    RabbitMq,
    RunningKafka,
    TopicSystem,
)

import samples

Figures = dict[str, Any]
# The rounds of each kind of system.
Runs = dict[str, list[Figures]]

SYSTEMS = (Native, Nats, RabbitMq, Redis, KafkaListener, RunningKafka)
# These are also loaded through a driver of ours, and the higher throughput counts.
OWN_DRIVERS = ("nats", "rabbitmq-stream")
QUEUE_CONSUMERS = {"clusterlog": {"workers": 64}, "rabbitmq-quorum": {"ack_every": 1, "prefetch": 300}}
TOPIC_LOADS = {
    "produce-12-1024": "produce", "produce-zstd": "produce, zstd", "produce-keyed": "produce, keyed",
    "consume-12-1024": "consume", "consume-zstd": "consume, zstd",
}

# What is measured, by which load, the figure that tells it, its unit, and whether more is better.
ROWS = (
    ("produce 1,024 B, 12 partitions", "produce-12-1024", lambda got: got["mbPerSecond"], "MB/s", True),
    ("produce 1,024 B, 1 partition", "produce-1-1024", lambda got: got["mbPerSecond"], "MB/s", True),
    ("produce 100 B, 12 partitions", "produce-12-100", lambda got: got["recordsPerSecond"] / 1000, "k/s", True),
    ("produce JSON with zstd, 12 partitions", "produce-zstd", lambda got: got["mbPerSecond"], "MB/s", True),
    ("16 producers, random keys, 100 partitions", "produce-keyed", lambda got: got["mbPerSecond"], "MB/s", True),
    ("consume 1,024 B, 12 partitions", "consume-12-1024", lambda got: got["mbPerSecond"], "MB/s", True),
    ("consume JSON with zstd, 12 partitions", "consume-zstd", lambda got: got["mbPerSecond"], "MB/s", True),
    ("acknowledged, 1,000/s, p50", "latency-12-1024", lambda got: got["latencyMs"]["p50"], "ms", False),
    ("acknowledged, 1,000/s, p99", "latency-12-1024", lambda got: got["latencyMs"]["p99"], "ms", False),
    ("consumed, 1,000/s, p50", "latency-12-1024", lambda got: got["endToEndMs"]["p50"], "ms", False),
    ("consumed, 1,000/s, p99", "latency-12-1024", lambda got: got["endToEndMs"]["p99"], "ms", False),
    ("queue: receive and ack in batches", "work-batches", lambda got: got["recordsPerSecond"] / 1000, "k/s", True),
    ("queue: receive and ack one by one", "work-single", lambda got: got["recordsPerSecond"] / 1000, "k/s", True),
    ("queue: delivered, 1,000/s, p50", "work-latency", lambda got: got["endToEndMs"]["p50"], "ms", False),
    ("queue: delivered, 1,000/s, p99", "work-latency", lambda got: got["endToEndMs"]["p99"], "ms", False),
    *((f"broker CPU: {name}", load, lambda got: got.get("brokerCpuPerGb"), "s/GB", False)
      for load, name in TOPIC_LOADS.items()),
)


def main() -> None:
    options = read_arguments()
    harness.build("benchmarks/ClusterLog.Peers")
    systems = choose_systems(options)
    if systems.keys() & {Nats, RabbitMq, Redis}:
        install()
    durability = {kind: text for system in systems for kind, text in system.kinds.items()}
    runs: Runs = {kind: [] for kind in durability}
    commits = []
    attempts = 1 if options.quick else host.ATTEMPTS_MAX
    for system, start in systems.items():
        commits.append(host.attempts(bare.latency_with_consumer, attempts)[0].result)
        with start() as peer:
            # Paced loads come first: after a full load, the disk is busy with writes and deletions for a while.
            for kind in system.kinds:
                say(f"{kind}: paced loads")
                runs[kind] = measure_paced(peer, kind, options, attempts)
            for kind in system.kinds:
                say(f"{kind}: full loads")
                measure_full(peer, kind, options, runs[kind])
    results = summaries(runs)
    for row in results:
        for kind, values in row["values"].items():
            samples.record(f"{kind}: {row['name']}", values)
    print(table(results, durability, options.rounds))
    print("\nThe system calls of a synced commit alone (bare.py), 1,000/s:")
    for what in commits[0]:
        p50, p99 = (figure(statistics.median(commit[what][name] for commit in commits)) for name in ("p50", "p99"))
        print(f"- {what}: p50 {p50} ms, p99 {p99} ms")
    if options.svg:
        options.svg.write_text(draw(results, durability))
    if options.json:
        report = {"cores": os.cpu_count(), "results": results, "bare": commits, "runs": runs}
        options.json.write_text(json.dumps(report, indent=2) + "\n")


def read_arguments() -> argparse.Namespace:
    reader = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    reader.add_argument("--quick", action="store_true", help="one round")
    reader.add_argument("--rounds", type=int)
    reader.add_argument("--only", nargs="+", choices=[kind for system in SYSTEMS for kind in system.kinds])
    reader.add_argument("--svg", type=pathlib.Path)
    reader.add_argument("--json", type=pathlib.Path)
    reader.add_argument("--seconds", type=int, default=3,
                        help="of each load (default: 3). Long ones measure the disk once its cache is full")
    reader.add_argument("--warm-up", type=int, default=20, metavar="SECONDS", help="of each system (default: 20)")
    reader.add_argument("--load-warm-up", type=int, default=4, metavar="SECONDS", help="of each load (default: 4)")
    reader.add_argument("--kafka", metavar="HOST:PORT", help="a running plaintext Kafka with three or more brokers")
    reader.add_argument("--kafka-pids", type=int, nargs="+", default=[], metavar="PID",
                        help="its processes on this machine, to report their CPU time")
    reader.add_argument("--kafka-client", choices=("librdkafka", "java"), default="librdkafka",
                        help="java needs a JDK, and Kafka's jars in KAFKA_CLASSPATH")
    options = reader.parse_args()
    options.rounds = options.rounds or (1 if options.quick else 5)
    if min(options.rounds, options.seconds, options.warm_up, options.load_warm_up) < 1:
        reader.error("--rounds, --seconds and the warm-ups must be at least 1")
    if not options.kafka and (options.kafka_pids or "kafka" in (options.only or ())):
        reader.error("name Kafka's address with --kafka")
    if options.kafka_client == "java" and "KAFKA_CLASSPATH" not in os.environ:
        reader.error("set KAFKA_CLASSPATH to Kafka's jars")
    for pid in options.kafka_pids:
        if not pathlib.Path(f"/proc/{pid}").exists():
            reader.error(f"no process has the id {pid}")
    return options


def choose_systems(options: argparse.Namespace) -> dict[Any, Callable[[], Any]]:
    """The systems to measure, each with the function that starts it. Its ClusterLog counterpart always runs too."""
    kinds = set(options.only or [kind for system in SYSTEMS for kind in system.kinds if kind != "kafka"])
    kinds |= {"kafka"} if options.kafka else set()
    kinds |= {counterpart(kind) for kind in kinds}
    arguments = {KafkaListener: [options.kafka_client],
                 RunningKafka: [options.kafka_client, options.kafka, options.kafka_pids]}
    return {system: functools.partial(system, *arguments.get(system, ()))
            for system in SYSTEMS if kinds & system.kinds.keys()}


def counterpart(kind: str) -> str:
    """Kafka is compared with ClusterLog under the same client, and the others with the native client."""
    return "clusterlog-kafka" if kind in ("kafka", "clusterlog-kafka") else "clusterlog"


def measure_paced(peer: Any, kind: str, options: argparse.Namespace, attempts: int) -> list[Figures]:
    """Warms the system up, and returns the rounds of its latency loads."""
    if isinstance(peer, KafkaProtocol):
        with peer.latency(1000, options.seconds, options.warm_up) as run_round:
            return latency_rounds(run_round, options.rounds, attempts)
    paced = functools.partial(peer.measure, kind, "latency", rate=1000, duration=options.seconds,
                              warm_up=options.load_warm_up)
    peer.warm_up(kind, options.warm_up)
    rounds = latency_rounds(lambda: paced(partitions=12, record_size=1024), options.rounds, attempts)
    if kind in QUEUE_CONSUMERS:
        paced(**QUEUES, **QUEUE_CONSUMERS[kind], duration=options.warm_up)
        for run in rounds:
            run["work-latency"] = paced(**QUEUES, **QUEUE_CONSUMERS[kind])
    return rounds


def latency_rounds(run_round: Callable[[], Figures], count: int, attempts: int) -> list[Figures]:
    rounds = []
    for _ in range(count):
        tried = host.attempts(run_round, attempts)
        rounds.append({"latency-12-1024": tried[0].result, "latency-attempts": [one._asdict() for one in tried]})
    return rounds


def measure_full(peer: Any, kind: str, options: argparse.Namespace, rounds: list[Figures]) -> None:
    """Adds the loads at full speed to each round."""
    if not isinstance(peer, KafkaProtocol):
        for run in rounds:
            run.update(measure_round(peer, kind, {"duration": options.seconds, "warm_up": options.load_warm_up}))
    if isinstance(peer, TopicSystem):
        peer.measure_shapes(rounds, options.seconds, options.warm_up)


def measure_round(peer: Any, kind: str, load: dict[str, int]) -> Figures:
    """The loads that start a new client each time; what is consumed is what was produced just before."""
    official = measure_throughput(peer, kind, load)
    own = measure_throughput(peer, f"{kind}-driver", load) if kind in OWN_DRIVERS else {}
    run = {name: max(result, own.get(name, result), key=lambda got: got["mbPerSecond"])
           for name, result in official.items()}
    run |= {"official-client": official, "own-driver": own}
    return run | peer.measure_queues(kind, **load) | peer.measure_topics(kind, **load)


def measure_throughput(peer: Any, kind: str, load: dict[str, int]) -> Figures:
    run = {f"produce-{count}-{size}": peer.measure(kind, "produce", partitions=count, record_size=size, **load)
           for count, size in ((12, 100), (1, 1024), (12, 1024))}
    # What a queue has delivered is gone, and cannot be read once more.
    again = 0 if kind == "rabbitmq-quorum" else load["warm_up"]
    run["consume-12-1024"] = peer.measure(
        kind, "consume", partitions=12, record_size=1024, count=run["produce-12-1024"]["records"], warm_up=again)
    return run


def summaries(runs: Runs) -> list[Figures]:
    """The rows that at least one system has."""
    return [row for row in (summary(runs, *row) for row in ROWS) if row["medians"]]


def summary(runs: Runs, name: str, load: str, read: Callable[[Any], Any], unit: str, more: bool) -> Figures:
    """One row over all rounds, of the systems that have its figure."""
    values = {kind: [read(run[load]) for run in rounds] for kind, rounds in runs.items()
              if load in rounds[0] and read(rounds[0][load]) is not None}
    return summarize(name, unit, more, values)


def summarize(name: str, unit: str, more: bool, values: dict[str, list[float]]) -> Figures:
    return {"name": name, "unit": unit, "more": more, "values": values,
            "medians": {kind: statistics.median(found) for kind, found in values.items()},
            "spread": {kind: (min(found), max(found)) for kind, found in values.items()}}


def table(results: list[Figures], durability: dict[str, str], rounds: int) -> str:
    """Markdown: each system's median and spread, and in brackets how many times as good ClusterLog is."""
    title = f"Medians of {rounds} rounds, and below them the lowest and the highest" if rounds > 1 else "One round"
    legend = "in brackets how many times as good ClusterLog is. A dash: not measured."
    lines = [f"{title}, {os.cpu_count()} cores; {legend}", "",
             "| | " + " | ".join(durability) + " |", "|---" * (len(durability) + 1) + "|",
             "| acknowledged once it is with | " + " | ".join(durability.values()) + " |"]
    for row in results:
        cells = [cell(row, kind) for kind in durability]
        lines.append(f"| {row['name']}, {row['unit']} | " + " | ".join(cells) + " |")
    return "\n".join(lines)


def cell(row: Figures, kind: str) -> str:
    if kind not in row["medians"]:
        return "–"
    ours = counterpart(kind)
    value, (low, high) = row["medians"][kind], row["spread"][kind]
    ratio = row["medians"][ours] / value if row["more"] else value / row["medians"][ours]
    times = "" if kind == ours else f" ({ratio:.1f})" if ratio >= 1 else f" ({ratio:.2f})"
    return figure(value) + times + (f"<br>{figure(low)} to {figure(high)}" if high > low else "")


if __name__ == "__main__":
    main()
