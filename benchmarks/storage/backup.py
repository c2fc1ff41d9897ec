#!/usr/bin/env python3
"""Peak memory and speed of backup, verify and restore, beside a plain consume and produce of the same data.

Fails if the CLI or a broker exceeds its usual peak by more than 64 MiB. Needs free disk for the data times (brokers + 1).
"""
import contextlib
import os
import subprocess
import sys
import tempfile
import time

import cluster as harness
from cluster import Cluster, say
from process import resident_mib
from seaweed import Seaweed

import samples

EXTRA_MIB_MAX = 64


def measure(cluster, gigabytes, *command):
    """Runs the CLI. Returns its peak resident MiB and the largest broker's."""
    started, brokers = time.monotonic(), 0
    with subprocess.Popen(cluster.command(*command), stdout=subprocess.DEVNULL) as process:
        while not (ended := os.wait4(process.pid, os.WNOHANG))[0]:
            brokers = max(brokers, *map(resident_mib, cluster.processes.values()))
            time.sleep(0.05)
    if ended[1]:
        sys.exit(f"FAILED: clusterlog {' '.join(command)}")
    cli, rate = ended[2].ru_maxrss / 1024, 1000 * gigabytes / (time.monotonic() - started)
    say(f"{gigabytes:g} GB  {' '.join(command[:2]):<15} {rate:5.0f} MB/s  CLI {cli:4.0f} MiB  broker {brokers:4.0f} MiB")
    return cli, brokers


def run(gigabytes, brokers, location):
    """Returns the largest excess over the usual memory, in MiB."""
    count = int(gigabytes * 1e6)
    with Cluster(brokers) as cluster:
        produce = measure(cluster, gigabytes, "bench", "produce", "--topic", "t", "--partitions", "4", "--record-size", "1000", "--count", str(count))
        consume = measure(cluster, gigabytes, "bench", "consume", "--topic", "t", "--count", str(count))
        create = measure(cluster, gigabytes, "backup", "create", "--to", location)
        verify = measure(cluster, gigabytes, "backup", "verify", "--from", location)
    with Cluster(brokers) as cluster:
        restore = measure(cluster, gigabytes, "backup", "restore", "--from", location)
        if sum(one["latestOffset"] for one in cluster.cli("topic", "describe", "t")["partitions"]) != count:
            sys.exit("FAILED: the restored topic has another number of records")
    return max(peak[i] - usual[i] for peak, usual in ((create, consume), (verify, consume), (restore, produce)) for i in (0, 1))


def main():
    parser = harness.parser(__doc__)
    parser.add_argument("gigabytes", nargs="*", type=float, default=[1, 10])
    parser.add_argument("--brokers", type=int, default=1)
    parser.add_argument("--s3", action="store_true", help="back up to SeaweedFS instead of a directory")
    arguments = parser.parse_args()
    harness.build()
    excess = []
    for gigabytes in arguments.gigabytes:
        with tempfile.TemporaryDirectory(prefix="clusterlog-backup-") as folder, contextlib.ExitStack() as stack:
            if arguments.s3:
                os.environ.update(stack.enter_context(Seaweed(folder, harness.PORT_BASE + 90)).env)
            excess.append(run(gigabytes, arguments.brokers, f"s3://{Seaweed.bucket}" if arguments.s3 else folder))
    say(f"at most {max(excess):.0f} MiB above the usual; the limit is {EXTRA_MIB_MAX}")
    samples.record("memory", excess)
    if max(excess) > EXTRA_MIB_MAX:
        samples.missed()


if __name__ == "__main__":
    main()
