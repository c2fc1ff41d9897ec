#!/usr/bin/env python3
"""Throughput, CPU, allocations and memory of the working tree against a baseline, in turns.

Usage: benchmarks/run against [ROUNDS] [--commit COMMIT | --binaries SERVER CLI] [--brokers N] [--batch SIZE] [--env NAME=VALUE ...]
The default baseline is the last release. --env applies to the working tree's brokers only.
Prints medians, and the median of each round's ratio. The first round warms up and is not counted.
"""
import contextlib
import pathlib
import statistics
import tempfile

import cluster as harness
import versions
from process import cpu_seconds, resident_mib

LOADS = {
    "produce, 1 KiB": "produce --topic stream --record-size=1024 --warm-up=1s --duration=3s",
    "produce, 1 partition": "produce --topic one --record-size=1024 --warm-up=1s --duration=3s",
    "produce, 100 B": "produce --topic stream --record-size=100 --warm-up=1s --duration=3s",
    "consume, 1 KiB": "consume --topic kept --warm-up=2s",
}


class Version(harness.Cluster):
    """The brokers and the CLI of one version."""

    def __init__(self, size, server, cli, port_offset, environment=()):
        self.program, self.port_offset = cli, port_offset
        super().__init__(size, server=server, environment_of=lambda _: dict(pair.split("=", 1) for pair in environment))

    def port(self, broker):
        return super().port(broker) + self.port_offset

    def command(self, *arguments):
        return [*harness.launcher(self.program), *arguments, "--bootstrap", self.bootstrap]

    def counters(self, api):
        lines = [line for broker in self.ids() for line in self.http(broker, "/metrics").splitlines()]
        metrics = {"batches": f"clusterlog_broker_{api}_batches", "allocated B": "dotnet_gc_heap_total_allocated",
                   "collections": "dotnet_gc_collections", "GC pause s": "dotnet_gc_pause_time"}
        found = {name: sum(float(line.split()[-1]) for line in lines if line.startswith(metric)) for name, metric in metrics.items()}
        return found | {"CPU s": sum(map(cpu_seconds, self.processes.values()))}

    def measure(self, load, batch):
        api, options = ("produce", ["--batch-bytes", batch]) if load.startswith("produce") else ("fetch", [])
        before, result = self.counters(api), self.cli("bench", *load.split(), *options)
        used = {name: value - before[name] for name, value in self.counters(api).items()}
        batches = used.pop("batches")
        return {"MB/s": result["mbPerSecond"], **{f"{name} per batch": value / batches for name, value in used.items()},
                "largest RSS, MiB": max(map(resident_mib, self.processes.values()))}


def compare(released, current, rounds, batch):
    for version in (released, current):
        version.cli("topic", "create", "stream", "--partitions", "12", "--config", "retention.time=1s")
        version.cli("topic", "create", "one", "--partitions", "1", "--config", "retention.time=1s")
        version.cli("topic", "create", "kept", "--partitions", "12")
        version.cli("bench", "produce", "--topic", "kept", "--record-size=1024", "--count=1000000")
        version.cli("bench", "produce", "--topic", "stream", "--duration=15s")
    for name, load in LOADS.items():
        rates = {released: [], current: []}
        for turn in range(rounds + 1):
            for version in (released, current) if turn % 2 else (current, released):
                rates[version].append(version.measure(load, batch))
        for figure in rates[current][0]:
            before, now = ([turn[figure] for turn in rates[version][1:]] for version in (released, current))
            ratios = [new / old for old, new in zip(before, now, strict=True) if old] or [float("nan")]
            harness.say(f"{name}, {figure}: baseline {statistics.median(before):.4g}, current {statistics.median(now):.4g},"
                        f" ratio {statistics.median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f})")


def add_baseline_options(parser):
    parser.add_argument("--binaries", nargs=2, metavar=("SERVER", "CLI"))
    parser.add_argument("--commit")


@contextlib.contextmanager
def baseline(options, default=None):
    """Gives the server and the CLI to compare with: those of the options, the default commit or the last release."""
    commit = options.commit or default or versions.previous()
    with tempfile.TemporaryDirectory(prefix="clusterlog-release-") as folder:
        yield (options.binaries or versions.build(commit, pathlib.Path(folder) / "source"))[:2]


def main():
    parser = harness.parser(__doc__, ("rounds", 6))
    add_baseline_options(parser)
    parser.add_argument("--brokers", type=int, default=3)
    parser.add_argument("--batch", default="256KiB")
    parser.add_argument("--env", nargs="+", default=[])
    options = parser.parse_args()
    with baseline(options) as (server, cli):
        harness.build()
        with (Version(options.brokers, server, cli, 100) as released,
              Version(options.brokers, harness.SERVER, harness.CLI, 0, options.env) as current):
            compare(released, current, options.rounds, options.batch)


if __name__ == "__main__":
    main()
