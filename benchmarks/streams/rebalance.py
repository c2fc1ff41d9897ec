#!/usr/bin/env python3
"""How long a consumer group of many members takes until all partitions are shared again when one more joins, and when it leaves, and
how many partitions move for that: those that the one gets, or had, and no others.

Usage: benchmarks/run rebalance [MEMBERS [PARTITIONS [ROUNDS]]]     (default 50, 1000 and 5)
"""
import subprocess
import sys

import cluster as harness
from cluster import Cluster, arguments

PROJECT = "benchmarks/ClusterLog.Rebalance"
PROGRAM = harness.ROOT / PROJECT / "bin/Release/net10.0/ClusterLog.Rebalance.dll"


def main():
    given = arguments(__doc__, ("members", 50), ("partitions", 1000), ("rounds", 5))
    harness.build(PROJECT)
    with Cluster() as cluster:
        cluster.cli("topic", "create", "shared", "--partitions", str(given.partitions), "--replicas", "3")
        return subprocess.run(
            ["dotnet", str(PROGRAM), cluster.bootstrap, "shared", str(given.members), str(given.rounds)]).returncode


if __name__ == "__main__":
    sys.exit(main())
