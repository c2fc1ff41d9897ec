#!/usr/bin/env python3
"""Drains a deep backlog from one partition, on three brokers with a heap of 512 MiB each.

  mixed        32 random priorities, and a fifth of the records with random delays
  few          3 random priorities
  priorities   32 random priorities
  delays       every record with a random delay
  failover     as mixed, but the leader is killed after a tenth; reads count from then on

Each has new brokers. Bytes read are what all brokers have read from files, whether the page cache had it or not. It
fails above three times the backlog's size, on a wrong count of delayed records, and if a record comes early or never.
"""
import argparse
import pathlib
import subprocess
import sys

import cluster as harness
from cluster import Cluster, parser, say
from process import peak_mib

PROJECT = "benchmarks/ClusterLog.Queues"
PROGRAM = harness.ROOT / PROJECT / "bin/Release/net10.0/ClusterLog.Queues.dll"
HEAP = {"DOTNET_GCHeapHardLimit": hex(512 << 20)}
READ_FACTOR_MAX = 3
PRODUCED_BYTES = "clusterlog_broker_produce_bytes_total"

# The number of priorities, and the percentage of delayed records.
LOADS = {"mixed": (32, 20), "few": (3, 0), "priorities": (32, 0), "delays": (1, 100), "failover": (32, 20)}


def main() -> None:
    reader = parser(__doc__)
    reader.add_argument("--only", nargs="+", choices=LOADS, default=list(LOADS))
    reader.add_argument("--records", type=int, default=10_000_000, help="how many records (10 million)")
    reader.add_argument("--delay", type=int, default=120, help="the longest delay in seconds (120)")
    given = reader.parse_args()
    harness.build(PROJECT)
    failed = []
    for load in given.only:
        say(load)
        with Cluster(environment_of=lambda _: HEAP) as cluster:
            if not measure(cluster, load, given):
                failed.append(load)
    if failed:
        sys.exit(f"FAILED: {', '.join(failed)}")


def measure(cluster: Cluster, load: str, given: argparse.Namespace) -> bool:
    numbers = (given.records, *LOADS[load], given.delay)
    command = ["dotnet", str(PROGRAM), cluster.bootstrap, "deep", *map(str, numbers)]
    stored, read_before = 0.0, 0
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as program:
        assert program.stdin and program.stdout
        for line in program.stdout:
            if not line.startswith("step "):
                say(line.rstrip())
                continue
            _, step, topic = line.split()
            if step == "filled":
                stored = sum(cluster.metric(broker, PRODUCED_BYTES) for broker in cluster.ids())
                read_before = bytes_read(cluster)
            elif load == "failover":
                cluster.kill(cluster.leader_of_most(topic))
                read_before = bytes_read(cluster)
            print(file=program.stdin, flush=True)
    if program.returncode != 0:
        return False
    read = bytes_read(cluster) - read_before
    peak = max(peak_mib(process) for process in cluster.processes.values())
    say(f"read {read / 1e6:,.0f} MB for {stored / 1e6:,.0f} MB: {read / stored:.2f} times; peak memory {peak:.0f} MiB")
    return read <= READ_FACTOR_MAX * stored


def bytes_read(cluster: Cluster) -> int:
    """The first line is rchar, which leaves out what sockets receive."""
    return sum(int(pathlib.Path(f"/proc/{pid}/io").read_text().split()[1]) for pid in cluster.pids())


if __name__ == "__main__":
    main()
