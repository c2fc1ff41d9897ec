#!/usr/bin/env python3
"""Whether three brokers with 50,000 partitions survive a kill, a restart and a rolling restart within 1 GiB each.

Each sweep writes one record to every partition and checks its offset. The run fails if a record is lost or stored
twice, a topic cannot be created, a step times out, the sweep after the kill takes more than twice as long as the one
before (and over 10 s), or a broker exceeds 1 GiB. At the default size it also fills the brokers to the replica limit.

Usage: benchmarks/run overload [TOPICS] [ROUNDS]
  TOPICS   of 500 partitions with three replicas each (default 100)
  ROUNDS   if given, it measures that many kills and restarts, and leaves out the rolling restart
"""
import pathlib
import signal
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import cluster as harness
from cluster import Cluster, arguments, say, wait_for
from process import peak_mib

import samples

PROJECT = "benchmarks/ClusterLog.Sweep"
PROGRAM = harness.ROOT / PROJECT / "bin/Release/net10.0/ClusterLog.Sweep.dll"
PARTITIONS = 500
REPLICAS_PER_BROKER_MAX = 51_000
MIB_MAX = 1024
STEP_SECONDS = 120


class Run:
    """The steps of one run, which count the sweeps and remember the highest memory use."""

    def __init__(self, cluster: Cluster, topics: int) -> None:
        self.cluster = cluster
        self.topics = topics
        self.partitions = 0
        self.sweeps = 0
        self.peak_mib = 0.0

    def create(self, topic: str, partitions: int) -> None:
        self.cluster.cli("topic", "create", topic, "--partitions", str(partitions), "--replicas", "3")
        self.partitions += partitions

    def sweep(self, when: str) -> float:
        started = time.monotonic()
        command = ["dotnet", str(PROGRAM), self.cluster.bootstrap, str(self.topics), str(PARTITIONS), str(self.sweeps)]
        if subprocess.run(command, timeout=STEP_SECONDS, check=False).returncode != 0:
            sys.exit(f"FAILED: the sweep {when}")
        self.sweeps += 1
        seconds = time.monotonic() - started
        say(f"sweep {when}: {seconds:.1f} s")
        samples.record(when, [seconds])
        return seconds

    def note_memory(self) -> None:
        self.peak_mib = max(self.peak_mib, *(peak_mib(process) for process in self.cluster.processes.values()))

    def stop(self, broker: int, how: signal.Signals) -> None:
        self.note_memory()
        started = time.monotonic()
        self.cluster.kill(broker, how)
        say(f"broker {broker} ended {time.monotonic() - started:.1f} s after {how.name}")

    def start(self, broker: int) -> None:
        started = time.monotonic()
        self.cluster.start(broker)
        wait_for(f"broker {broker} being ready", lambda: self.cluster.http(broker, "/health/ready"), STEP_SECONDS, 0.2)
        say(f"broker {broker} ready after {time.monotonic() - started:.1f} s")

    def wait_until_balanced(self) -> None:
        def is_balanced() -> bool:
            led = [self.cluster.metric(broker, "clusterlog_broker_groups_led") for broker in self.cluster.ids()]
            return bool(min(led) >= 0.99 * (self.partitions // 3))

        started = time.monotonic()
        wait_for("leaders being balanced", is_balanced, STEP_SECONDS, 1)
        say(f"leaders balanced after {time.monotonic() - started:.1f} s")

    def fill_to_the_limit(self) -> None:
        """Leaves room for one more partition, and checks that two are refused."""
        self.create("fill", REPLICAS_PER_BROKER_MAX - self.partitions - 1)
        command = self.cluster.command("topic", "create", "excess", "--partitions", "2", "--replicas", "3")
        result = subprocess.run(command, capture_output=True, text=True, check=False)
        if result.returncode == 0 or "Topics.ReplicasPerBrokerMax" not in result.stderr:
            sys.exit(f"FAILED: a topic beyond the replica limit was not refused: {result.stdout}{result.stderr}")


def survive_kill(run: Run) -> None:
    run.sweep("of new partitions")
    before = run.sweep("before the kill")
    run.stop(2, signal.SIGKILL)
    after = run.sweep("after the kill")
    if after > max(10, 2 * before):
        samples.missed(f"the sweep took {after:.1f} s after the kill, and {before:.1f} s before")
    run.create("probe", 1)
    run.start(2)


def survive_rolling_restart(run: Run) -> None:
    with ThreadPoolExecutor(1) as pool:
        for broker in run.cluster.ids():
            sweep = pool.submit(run.sweep, f"while broker {broker} restarts")
            run.stop(broker, signal.SIGTERM)
            run.start(broker)
            sweep.result()
    run.wait_until_balanced()
    run.sweep("after the rolling restart")


def measure_kills(run: Run, rounds: int) -> None:
    run.sweep("of new partitions")
    for turn in range(rounds):
        broker = turn % 3 + 1
        run.peak_mib = 0
        for process in run.cluster.processes.values():
            pathlib.Path(f"/proc/{process.pid}/clear_refs").write_text("5")  # Resets VmHWM.
        run.sweep("before the kill")
        run.stop(broker, signal.SIGKILL)
        run.sweep("after the kill")
        run.start(broker)
        run.wait_until_balanced()
        run.note_memory()
        say(f"peak memory of a broker: {run.peak_mib:.0f} MiB")
        samples.record("peak", [run.peak_mib])


def main() -> None:
    options = arguments(__doc__, ("topics", 100), ("rounds", 0))
    topics = options.topics
    harness.build(PROJECT)
    with Cluster() as cluster:
        run = Run(cluster, topics)
        started = time.monotonic()
        for topic in range(topics):
            run.create(f"t{topic}", PARTITIONS)
        say(f"{run.partitions} partitions created in {time.monotonic() - started:.1f} s")
        if options.rounds:
            measure_kills(run, options.rounds)
            return
        if 1 < REPLICAS_PER_BROKER_MAX - run.partitions <= 2 * PARTITIONS:
            run.fill_to_the_limit()
        survive_kill(run)
        survive_rolling_restart(run)
        run.note_memory()
        say(f"peak memory of a broker: {run.peak_mib:.0f} MiB")
        if run.peak_mib > MIB_MAX:
            samples.missed(f"a broker used more than {MIB_MAX} MiB")


if __name__ == "__main__":
    main()
