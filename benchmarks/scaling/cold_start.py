#!/usr/bin/env python3
"""The first five seconds of a new cluster against a warm one, and the time of a CLI call against the last release.

The two of each pair take turns. CLUSTERLOG_TOOLS selects an installed build, such as the output of deploy/publish.
"""
import subprocess
import time

import cluster as harness
from against import Version, add_baseline_options, baseline
from spread import compared, spread

import samples

LOAD = "bench produce --topic stream --partitions 12 --config retention.time=1s --duration=5s"
CALLS = 15


def produce(cluster, *options):
    return cluster.cli(*LOAD.split(), *options)["mbPerSecond"]


def call_ms(cli, cluster):
    started = time.monotonic()
    subprocess.run([*harness.launcher(cli), "topic", "list", "--bootstrap", cluster.bootstrap], stdout=subprocess.DEVNULL, check=True)
    return 1000 * (time.monotonic() - started)


def main():
    parser = harness.parser(__doc__, ("rounds", 5))
    add_baseline_options(parser)
    parser.add_argument("--no-baseline", action="store_true", help="measure only this build")
    options = parser.parse_args()
    harness.build()
    with harness.Cluster() as running:
        produce(running, "--warm-up=30s")
        cold, warm = [], []
        for _ in range(options.rounds):
            with Version(3, harness.SERVER, harness.CLI, 100) as new:
                cold.append(produce(new))
            warm.append(produce(running, "--warm-up=2s"))
        harness.say(f"first 5 s against warm, MB/s: {compared(cold, warm)}; target at least 0.85")
        samples.record("ratio", [first / later for first, later in zip(cold, warm, strict=True)])
        if options.no_baseline:
            times = [call_ms(harness.CLI, running) for _ in range(CALLS)]
            samples.record("call", times)
            harness.say(f"`topic list`, ms: {spread(times)}")
            return
        with baseline(options) as (_, released):
            calls = [(call_ms(harness.CLI, running), call_ms(released, running)) for _ in range(CALLS)]
        harness.say(f"`topic list` against the baseline, ms: {compared(*zip(*calls, strict=True))}; target at most 0.5")


if __name__ == "__main__":
    main()
