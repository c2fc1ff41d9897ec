#!/usr/bin/env python3
"""A producer's longest wait for an acknowledgement when SIGSTOP freezes a leader. One round warms up."""
import signal
from concurrent.futures import ThreadPoolExecutor

import cluster as harness
from spread import spread

import samples

LOAD = "bench produce --topic paced --rate=2000 --duration=4s"


def freeze(cluster: harness.Cluster) -> float:
    harness.wait_for("a healthy cluster", lambda: cluster.cli("cluster", "status", check=False)["isHealthy"], 60, 1)
    leader = cluster.processes[cluster.leader_of_most("paced")]
    before = cluster.records_acknowledged()
    with ThreadPoolExecutor(1) as pool:
        load = pool.submit(cluster.cli, *LOAD.split())
        harness.wait_for("the load starting", lambda: cluster.records_acknowledged() > before + 1000, 30, 0.25)
        leader.send_signal(signal.SIGSTOP)
    leader.send_signal(signal.SIGCONT)
    return float(load.result()["latencyMs"]["max"])


def main() -> None:
    rounds = harness.arguments(__doc__, ("rounds", 5)).rounds
    harness.build()
    with harness.Cluster() as cluster:
        cluster.cli("topic", "create", "paced", "--partitions", "12")
        waits = [freeze(cluster) for _ in range(rounds + 1)][1:]
    samples.record("wait", waits)
    harness.say(f"the longest wait: {spread(waits)} ms")


if __name__ == "__main__":
    main()
