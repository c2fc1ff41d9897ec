#!/usr/bin/env python3
"""Sends 1 KiB records through a spool while the application is killed with SIGKILL, then checks that each is stored once and in order.

All brokers are killed for the third fifth of the kills, and the topic gains partitions before the spool reconnects.
Half of the records have no key. Deduplication by message id is off. With --bench, measures throughput instead.
"""
import os
import random
import subprocess
import threading
import time

import cluster as harness
from cluster import Cluster, say

PROJECT = "chaos-tests/ClusterLog.SpoolWriter"
WRITER = harness.ROOT / PROJECT / "bin/Release/net10.0/ClusterLog.SpoolWriter.dll"
TOPIC = "spooled"
TIMEOUT = 300


def command(cluster, mode, records, callers=500):
    return ["dotnet", str(WRITER), mode, cluster.bootstrap, TOPIC, str(cluster.folder / "spool"), str(records), str(callers)]


def write_and_kill(cluster, limit, acknowledged, target, delay):
    """Kills a writer shortly after it has passed the target. Returns its last acknowledged and pending counts."""
    with subprocess.Popen(command(cluster, "write", limit), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as writer:
        watchdog, killer = threading.Timer(TIMEOUT, writer.kill), threading.Timer(delay, writer.kill)
        watchdog.start()
        try:
            for line in writer.stdout:
                count, pending = map(int, line.split())
                assert count >= acknowledged, f"{acknowledged} records were acknowledged, but the spool has {count}"
                acknowledged = count
                if count >= target and killer.ident is None:
                    killer.start()
        finally:
            watchdog.cancel()
            writer.kill()
    assert writer.returncode == -9 and killer.ident, f"the writer ended with {writer.returncode} at {acknowledged} records"
    return acknowledged, pending


def run_kills(cluster, records, kills):
    seed = int(os.environ.get("SEED", random.randrange(10**6)))
    say(f"SEED={seed}")
    chance, acknowledged, step = random.Random(seed), 0, records // (kills + 1)
    for kill in range(kills):
        if kill == kills * 2 // 5:
            say("kill -9 of all brokers")
            cluster.kill_all()
            outage = time.monotonic()
        limit = step * (kill + 2)
        acknowledged, pending = write_and_kill(cluster, limit, acknowledged, limit - step, chance.uniform(0, 0.05))
        in_doubt = ", a round in doubt" if b"ProducerId" in (cluster.folder / "spool/spool.state").read_bytes() else ""
        say(f"kill {kill + 1} of {kills}: {acknowledged:,} acknowledged, {pending:,} pending{in_doubt}")
        if kill == kills * 3 // 5:
            for broker in cluster.ids():
                cluster.start(broker)
            cluster.wait_ready()
            cluster.cli("topic", "alter", TOPIC, "--partitions", "7", "--force")
            say(f"brokers are back after {time.monotonic() - outage:.0f} s, and the topic has 7 partitions")
    subprocess.run(command(cluster, "write", records), stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, check=True, timeout=TIMEOUT)
    subprocess.run(command(cluster, "verify", records), check=True, timeout=TIMEOUT)
    left = sum(file.stat().st_size for file in (cluster.folder / "spool").rglob("*"))
    assert left < 17 << 20, f"the drained spool still takes {left:,} bytes"


def main():
    parser = harness.parser(__doc__, ("records", 1_000_000), ("kills", 20))
    parser.add_argument("--bench", type=int, nargs="+", metavar="CALLERS", help="one run for each number of concurrent callers")
    arguments = parser.parse_args()
    harness.build(PROJECT)
    with Cluster() as cluster:
        cluster.cli("topic", "create", TOPIC, "--partitions", "4", "--replicas", "3", "--config", "deduplication.window=0")
        for callers in arguments.bench or ():
            subprocess.run(command(cluster, "bench", min(arguments.records, callers * 2000), callers), check=True, timeout=TIMEOUT)
        if not arguments.bench:
            run_kills(cluster, arguments.records, arguments.kills)
    print("ok")


if __name__ == "__main__":
    main()
