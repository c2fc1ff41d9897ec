#!/usr/bin/env python3
"""The busiest threads' shares of a broker's CPU time, with the defaults for 16 cores.

16 producers send 1 KiB records to 96 partitions, in small and in large batches. A thread with a tenth of the CPU time
would limit a broker to ten cores. Time spent waiting for locks is not measured.
"""
import pathlib

import against
import cluster as harness
from process import peak_mib
from thread_times import thread_ticks

import samples

LOAD = "bench produce --topic threads --partitions 96 --connections 16"
BATCHES = {"small": "--batch-bytes=4KiB", "large": "--batch-bytes=256KiB"}


def main() -> None:
    parser = harness.parser(__doc__, ("seconds", 8))
    parser.add_argument("--server", type=pathlib.Path, default=harness.SERVER, help="another build to measure")
    options = parser.parse_args()
    harness.build()
    with against.Version(3, options.server, harness.CLI, 0, ["DOTNET_PROCESSOR_COUNT=16"]) as cluster:
        broker = cluster.processes[1]
        load = [*LOAD.split(), f"--duration={options.seconds}s"]
        cluster.cli(*load, BATCHES["small"])
        for size, option in BATCHES.items():
            before = thread_ticks(broker.pid)
            rate = cluster.cli(*load, option)["mbPerSecond"]
            used = thread_ticks(broker.pid) - before
            samples.record(size, [100 * max(used.values()) / used.total()])
            shares = ", ".join(f"{name} {ticks / used.total():.0%}" for (name, _), ticks in used.most_common(5))
            harness.say(f"{size} batches: {rate:.0f} MB/s, peak RSS {peak_mib(broker):.0f} MiB; {shares}")


if __name__ == "__main__":
    main()
