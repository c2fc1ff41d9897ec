#!/usr/bin/env python3
"""Queue and AMQP throughput of the working tree against a baseline, in turns.

The default baseline is the last release. Each version's own CLI runs the native workers, and one AMQP client serves
both. Prints medians, and the median of each round's ratio. The first round warms up and is not counted.
"""
import json
import pathlib
import statistics
import subprocess
from collections.abc import Callable

import against
import amqp_gateway
import cluster as harness
import peers

WORKERS = {"work in batches": "--workers 6 --batch 1000", "work with handlers": "--workers 64"}
Rates = dict[str, float]


class Version(against.Version):
    """One version's brokers, with the AMQP gateway on."""

    def __init__(self, server: pathlib.Path, cli: pathlib.Path, port_offset: int) -> None:
        super().__init__(3, server, cli, port_offset)
        self.arguments_of = lambda broker: ("--amqp-listen", f"127.0.0.1:{self.port(broker) + 4}")

    def run_amqp(self, workload: str, **options: int) -> Rates:
        ports = [self.port(broker) + 4 for broker in self.ids()]
        command = peers.load_command(workload, amqp_gateway.KIND, ports, **peers.QUEUES, **options, warm_up=0)
        return json.loads(subprocess.check_output(command))


def native(version: Version) -> Rates:
    timed = ("bench", "work", "--topic", "work", "--warm-up", "2s", "--duration", "3s")
    return {name: version.cli(*timed, *shape.split())["recordsPerSecond"] for name, shape in WORKERS.items()}


def amqp(version: Version) -> Rates:
    rates = {}
    for name, shape in amqp_gateway.CONSUMERS.items():
        filled = version.run_amqp("produce", duration=3)
        rates["AMQP confirmed publish"] = filled["recordsPerSecond"]
        rates[f"AMQP {name}"] = version.run_amqp("consume", **shape, count=int(filled["records"]))["recordsPerSecond"]
    return rates


def compare(load: Callable[[Version], Rates], released: Version, current: Version, rounds: int) -> None:
    turns: dict[Version, list[Rates]] = {released: [], current: []}
    for turn in range(rounds + 1):
        for version in (released, current) if turn % 2 else (current, released):
            turns[version].append(load(version))
    for name in turns[current][0]:
        before, now = ([turn[name] for turn in turns[version][1:]] for version in (released, current))
        ratios = [new / old for old, new in zip(before, now, strict=True)]
        harness.say(f"{name}: baseline {statistics.median(before):,.0f}/s, current {statistics.median(now):,.0f}/s,"
                    f" ratio {statistics.median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f})")


def main() -> None:
    loads = {"native": native, "amqp": amqp}
    parser = harness.parser(__doc__, ("rounds", 6))
    against.add_baseline_options(parser)
    parser.add_argument("--only", nargs="+", choices=loads, default=list(loads))
    options = parser.parse_args()
    with against.baseline(options) as (server, cli):
        harness.build("benchmarks/ClusterLog.Peers")
        with Version(server, cli, 100) as released, Version(harness.SERVER, harness.CLI, 0) as current:
            for version in (released, current):
                version.cli("bench", "produce", "--topic", "work", "--partitions", "3", "--count", "600000")
            for name in options.only:
                compare(loads[name], released, current, options.rounds)


if __name__ == "__main__":
    main()
