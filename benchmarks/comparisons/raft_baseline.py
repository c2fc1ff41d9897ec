#!/usr/bin/env python3
"""DotNext's Raft beside ClusterLog: three processes each, 128 KiB entries, acknowledged once a majority has flushed them.

Usage: benchmarks/run raft-baseline [SECONDS] [--groups N ...] [--configuration Release|Debug]
(default 5 s; 1, 12 and 200 groups)
Prints a Markdown table. CPU, memory and open files are sums over the three processes, taken while idle before the load.
DotNext writes from inside its leaders and takes three ports per group; ClusterLog's load comes from a client over TCP.
"""
import contextlib
import subprocess
import sys
import tempfile
import time

import cluster as harness
from cluster import PORT_BASE, ROOT, Cluster, parser, refuse_used, wait_for
from process import cpu_seconds, open_files, resident_mib

PROJECT = "benchmarks/ClusterLog.DotNextRaft"
WARM_UP_SECONDS = 2
RETRIES = 3


def idle_cost(processes, seconds):
    """Percent of a core, resident MiB and open files, after as long again to settle."""
    time.sleep(seconds)
    before = sum(map(cpu_seconds, processes))
    time.sleep(seconds)
    cpu = (sum(map(cpu_seconds, processes)) - before) / seconds * 100
    return cpu, sum(map(resident_mib, processes)), sum(map(open_files, processes))


def ask(nodes, command):
    """The sum of the nodes' answers."""
    for node in nodes:
        print(command, file=node.stdin, flush=True)
    return sum(int(node.stdout.readline() or sys.exit("FAILED: a DotNext node has exited")) for node in nodes)


def measure_dotnext(program, mode, groups, seconds):
    refuse_used(range(PORT_BASE, PORT_BASE + 3 * groups))
    with tempfile.TemporaryDirectory(prefix="dotnext-") as folder, contextlib.ExitStack() as running:
        nodes = []
        for index in range(3):
            command = ["dotnet", *map(str, (program, index, groups, PORT_BASE, folder, mode))]
            nodes.append(running.enter_context(subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)))
            running.callback(nodes[-1].kill)
        wait_for("every group having a leader", lambda: ask(nodes, "led") == groups, 60, every=0.2)
        idle = idle_cost(nodes, seconds)
        return ask(nodes, f"write {WARM_UP_SECONDS} {seconds}") / seconds / 1e6, *idle


def measure_dotnext_with_retries(*arguments):
    """A node sometimes crashes under concurrent writers."""
    for _ in range(RETRIES):
        try:
            return measure_dotnext(*arguments)
        except SystemExit as failure:
            print(f"{failure}; repeating the run", file=sys.stderr)
    return measure_dotnext(*arguments)


def measure_clusterlog(server, groups, seconds):
    with Cluster(server=server) as cluster:
        cluster.cli("topic", "create", "bench", "--partitions", str(groups), "--replicas", "3")
        idle = idle_cost(cluster.processes.values(), seconds)
        load = cluster.cli("bench", "produce", "--topic", "bench", "--batch-bytes", str(128 << 10),
                           "--warm-up", f"{WARM_UP_SECONDS}s", "--duration", f"{seconds}s")
        return load["bytes"] / load["seconds"] / 1e6, *idle


def print_row(groups, system, figures):
    print(f"| {groups} | {system} | " + " | ".join(f"{figure:,.0f}" for figure in figures) + " |", flush=True)


def main():
    reader = parser(__doc__, ("seconds", 5))
    reader.add_argument("--groups", type=int, nargs="+", default=[1, 12, 200])
    reader.add_argument("--configuration", choices=("Release", "Debug"), default="Release", help="Debug must be built already")
    options = reader.parse_args()
    harness.build(PROJECT)
    output = f"bin/{options.configuration}/net10.0"
    harness.CLI = ROOT / "src/ClusterLog.Cli" / output / harness.CLI.name
    server = ROOT / "src/ClusterLog.Server" / output / harness.SERVER.name
    program = ROOT / PROJECT / output / "ClusterLog.DotNextRaft.dll"
    print("| groups | system | MB/s | idle CPU, % of a core | idle resident MiB | open files |\n|---|---|---|---|---|---|")
    for groups in options.groups:
        print_row(groups, "ClusterLog", measure_clusterlog(server, groups, options.seconds))
        for mode in ("direct", "mapped"):
            print_row(groups, f"DotNext, {mode}", measure_dotnext_with_retries(program, mode, groups, options.seconds))


if __name__ == "__main__":
    main()
