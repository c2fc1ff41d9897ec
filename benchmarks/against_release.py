#!/usr/bin/env python3
"""Produce and consume throughput of this version against the last release: two clusters, each with its own CLI, measured in turns.

Usage: against_release.py [ROUNDS] [--release SERVER_DLL CLI_DLL]     (default 6 rounds; the release is built from the history)
Prints the medians, and the median of each round's ratio. The first round warms up and is not counted.
"""
import pathlib
import statistics
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "chaos-tests"))
import cluster as harness
import versions

LOADS = {
    "produce, 1 KiB": "produce --topic stream --record-size=1024 --batch-bytes=128KiB --warm-up=1s --duration=3s",
    "produce, 100 B": "produce --topic stream --record-size=100 --warm-up=1s --duration=3s",
    "consume, 1 KiB": "consume --topic kept --warm-up=2s",
}


class Version(harness.Cluster):
    """Three brokers and the CLI of one version."""

    def __init__(self, server, cli, port_offset):
        self.program, self.port_offset = cli, port_offset
        super().__init__(server=server)

    def port(self, broker):
        return super().port(broker) + self.port_offset

    def command(self, *arguments):
        return ["dotnet", str(self.program), *arguments, "--bootstrap", self.bootstrap]


def compare(released, current, rounds):
    for version in (released, current):
        version.cli("topic", "create", "stream", "--partitions", "12", "--config", "retention.bytes=32MiB")
        version.cli("topic", "create", "kept", "--partitions", "12")
        version.cli("bench", "produce", "--topic", "kept", "--record-size=1024", "--count=1000000")
    for name, load in LOADS.items():
        rates = {released: [], current: []}
        for turn in range(rounds + 1):
            for version in (released, current) if turn % 2 else (current, released):
                rates[version].append(version.cli("bench", *load.split())["mbPerSecond"])
        before, now = rates[released][1:], rates[current][1:]
        ratios = [new / old for old, new in zip(before, now, strict=True)]
        harness.say(f"{name}: released {statistics.median(before):.0f} MB/s, current {statistics.median(now):.0f} MB/s,"
                    f" ratio {statistics.median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f})")


def main():
    parser = harness.parser(__doc__, ("rounds", 6))
    parser.add_argument("--release", nargs=2)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="clusterlog-release-") as folder:
        server, cli, *_ = options.release or versions.build(versions.previous(), pathlib.Path(folder) / "source")
        harness.build()
        with Version(server, cli, 100) as released, Version(harness.SERVER, harness.CLI, 0) as current:
            compare(released, current, options.rounds)


if __name__ == "__main__":
    main()
