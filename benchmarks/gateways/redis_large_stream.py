#!/usr/bin/env python3
"""Peak memory of three brokers while one Redis stream is filled, and read with XRANGE, XREVRANGE and a group.

The brokers have default settings, and each keeps a replica, so the disk needs three times the stream's size.
StackExchange.Redis adds random values through broker 1, and reads each way through another broker, 1,000 entries at a
time. Exit code 1 means that an entry was missing, or that a broker's peak resident memory exceeded 256 MiB.
"""
import json
import subprocess
import sys

import cluster as harness
from peers import load_command
from process import peak_mib, resident_mib
from redis_xadd import listen, redis_port

import samples

PEAK_MIB_MAX = 256
STEPS = {"xadd": 1, "xrange": 2, "xrevrange": 3, "xreadgroup": 1}


def main() -> int:
    options = harness.arguments(__doc__, ("gigabytes", 10.0), ("value_bytes", 1000))
    harness.build("benchmarks/ClusterLog.Peers")
    load = {"count": int(options.gigabytes * 1e9 / options.value_bytes), "record_size": options.value_bytes}
    with harness.Cluster(arguments_of=listen) as cluster:
        brokers = list(cluster.processes.values())
        harness.say(f"idle: {', '.join(f'{resident_mib(one):.0f}' for one in brokers)} MiB")
        for step, broker in STEPS.items():
            result = json.loads(subprocess.check_output(load_command(step, "redis", [redis_port(broker)], **load)))
            samples.record(step, [result["mbPerSecond"]])
            harness.say(f"{step}: {result['recordsPerSecond']:,.0f} entries/s, {result['mbPerSecond']:.0f} MB/s; "
                        f"peak RSS so far {', '.join(f'{peak_mib(one):.0f}' for one in brokers)} MiB")
        samples.record("peak", [max(map(peak_mib, brokers))])
        if max(map(peak_mib, brokers)) > PEAK_MIB_MAX:
            samples.missed()
        return 0


if __name__ == "__main__":
    sys.exit(main())
