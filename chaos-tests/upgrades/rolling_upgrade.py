#!/usr/bin/env python3
"""A rolling upgrade that producers do not notice: brokers of an earlier version are replaced by this one, one at a time.

Usage: chaos-tests/run rolling-upgrade [--from COMMIT] [--only plain|secure] [--rate R] [--partitions P]
  COMMIT is the earlier version; by default, each release in the file `releases` in turn. It is built from this
  repository's history; where a shallow clone lacks it, the exit code is 77 and nothing has been tested.

Under a steady produce and consume load, one broker goes to this version and back, then two do and one of them goes back, then
all stay. Fails when a produce fails; when a record is lost, doubled or out of order; when the cluster's feature level rises
while a broker is of the earlier version, or not after the last one has been upgraded; and when after that the earlier version is
not kept out, with a broker's data and without. Where both versions speak the same levels, there is nothing to rise to.

The earlier version's clients take part. Its CLI stores the data of released_state.py first and checks it afterwards. Its chaos
workloads (producers, consumers, a group, workers, gets) run and are judged on the mixed cluster, and again while the level rises.

From 0.2.0 on, a secure, encrypted cluster is upgraded as well: see secure_upgrade.py, which needs kcat, pika and boto3.
"""
import argparse
import contextlib
import pathlib
import re
import signal
import subprocess
import sys
import tempfile
import time

import cluster as harness
import load
import secure_upgrade
import versions
from cluster import Cluster, say, wait_for
from released_state import ReleasedState

TOPIC = "upgraded"

# What a cluster is at whose brokers know no levels, and from where on brokers can be removed.
FIRST_LEVEL = 1
JOINING = 2

# Leaders are balanced some seconds after the broker is back, which belongs to its restart.
SETTLE_SECONDS = 4


class MixedCluster(Cluster):
    """Brokers of two versions: `servers` has the program of each, `level_before` the feature level that all begin with."""

    def __init__(self, earlier, current):
        super().__init__()
        self.current = current
        self.servers = {broker: earlier for broker in self.ids()}
        self.level_before = FIRST_LEVEL

    def start(self, broker):
        self.server = self.servers[broker]
        super().start(broker)

    def stop(self, broker):
        process = self.processes.pop(broker)
        process.send_signal(signal.SIGTERM)
        try:
            code = process.wait(60)
        except subprocess.TimeoutExpired:
            self.processes[broker] = process
            raise
        assert code == 0, f"broker {broker} ended with exit code {code}"

    def become(self, broker, server, running, what):
        """Restarts a broker gracefully as another version."""
        running.gaps_since_last_mark(f"before broker {broker} is {what}")
        self.stop(broker)
        self.servers[broker] = server
        self.start(broker)
        wait_for(f"broker {broker} being ready", lambda: self.http(broker, "/health/ready"), 60)
        time.sleep(SETTLE_SECONDS)
        gaps = running.gaps_since_last_mark(f"broker {broker} is {what}")
        say(f"broker {broker} is {what}; longest gap of each partition, ms: {sorted(round(gap) for gap in gaps)}")

    def level(self, broker):
        """The cluster's feature level as a broker knows it; also where it is of a version that knows none."""
        scrape = wait_for(f"a scrape of broker {broker}", lambda: self.http(broker, "/metrics"), 60)
        found = re.search(r"^clusterlog_broker_feature_level\S* (\d+)", scrape, re.MULTILINE)
        return int(found[1]) if found else FIRST_LEVEL

    def assert_level_stays(self):
        """With brokers of both versions there; and what needs a higher level is refused, and says because of whom."""
        levels = [self.level(broker) for broker in self.ids()]
        assert set(levels) == {self.level_before}, f"brokers know the cluster at feature levels {levels}"
        upgraded = next(broker for broker in self.ids() if self.servers[broker] == self.current)
        earlier = [broker for broker in self.ids() if self.servers[broker] != self.current]
        if self.level_before >= JOINING:
            say(f"brokers {earlier} are of the earlier version; the feature level is {self.level_before}")
            return
        done = subprocess.run(
            [*harness.launcher(harness.CLI), "broker", "remove", "3", "--yes", "--bootstrap", f"127.0.0.1:{self.port(upgraded)}"],
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        expected = [f"feature level is {self.level_before}", *(f"broker {broker} runs version" for broker in earlier)]
        assert done.returncode == 1 and all(words in done.stdout for words in expected), f"{done.returncode}: {done.stdout}"
        say(f"brokers {earlier} are of the earlier version; the feature level is {self.level_before}: {done.stdout.strip()}")


@contextlib.contextmanager
def released_clients(cluster, release, name, seconds):
    """Starts the release's workloads before the block, and requires a clean verdict from them after it."""
    def subscriptions():
        return len(cluster.cli("subscription", "list")["subscriptions"])

    before = subscriptions()
    with subprocess.Popen(
            ["dotnet", str(release.chaos), "load", "--bootstrap", cluster.bootstrap, "--seconds", str(seconds), "--rate", "200",
             "--partitions", "3", "--report", str(cluster.folder / name)],
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
        try:
            wait_for("the start of the released clients", lambda: subscriptions() > before, 60)
            yield
            verdict = process.communicate(timeout=seconds + 360)[0]
        finally:
            process.kill()
    assert process.returncode == 0, f"released clients, {name} cluster:\n{verdict}"
    say(f"released clients, {name} cluster: every check held")


def mix(cluster, earlier, running):
    """Upgrades two of the three brokers, with a rollback of each."""
    current = cluster.current
    cluster.become(1, current, running, "upgraded")
    cluster.assert_level_stays()
    cluster.cli("topic", "create", "in-between", "--partitions", "6", "--replicas", "3")
    cluster.become(1, earlier, running, "as it was again")
    cluster.become(1, current, running, "upgraded again")
    cluster.become(2, current, running, "upgraded")
    cluster.assert_level_stays()
    cluster.become(2, earlier, running, "as it was again")
    cluster.assert_level_stays()
    cluster.cli("topic", "delete", "in-between", "--yes")
    cluster.become(2, current, running, "upgraded again")


def upgrade_last(cluster, running):
    """Returns the new feature level, or None where there is none to rise to."""
    cluster.become(3, cluster.current, running, "upgraded")
    highest = {broker["highestFeatureLevel"] for broker in cluster.cli("broker", "list")["brokers"]}
    assert len(highest) == 1, f"brokers of one version speak levels up to {highest}"
    level = highest.pop()
    if level == cluster.level_before:
        say(f"both versions speak feature level {level}, at which the cluster is")
        return None
    wait_for(f"the feature level rising to {level} on all brokers",
             lambda: all(cluster.level(broker) == level for broker in cluster.ids()), 30)
    say(f"the feature level is {cluster.cli('broker', 'list')['featureLevel']}")
    return level


def end_of(cluster, broker):
    """Waits until a broker that cannot start has ended; what it has said since."""
    said = len(cluster.log(broker))
    cluster.start(broker)
    process = cluster.processes.pop(broker)
    try:
        code = process.wait(60)
    except subprocess.TimeoutExpired:
        cluster.processes[broker] = process
        raise
    assert code != 0, f"broker {broker} ended with exit code 0"
    return cluster.log(broker)[said:]


def refuse(cluster, earlier, broker, level):
    """The earlier version can be in the cluster no more, neither with the broker's data nor without."""
    cluster.stop(broker)
    cluster.servers[broker] = earlier
    words = end_of(cluster, broker)
    reason = next((line for line in words.splitlines() if f"in version {level}" in line or f"feature level {level}" in line), None)
    assert reason, f"broker {broker} did not say why it does not start: {words}"
    say(f"the earlier version does not start on the data of broker {broker}: {reason.strip()}")
    data, aside = cluster.data(broker), cluster.folder / "aside"
    data.rename(aside)
    cluster.start(broker)
    wait_for("the earlier version being kept out of the cluster",
             lambda: f" this broker: broker {broker} supports feature level" in cluster.log(broker), 60)
    cluster.kill(broker)
    refusal = next(line for line in cluster.log(broker).splitlines() if " this broker: broker" in line)
    say(f"nor is it let in without data: {refusal.strip()}")
    for path in sorted(data.rglob("*"), reverse=True):
        path.unlink() if path.is_file() else path.rmdir()
    data.rmdir()
    aside.rename(data)
    cluster.servers[broker] = cluster.current
    cluster.start(broker)
    wait_for(f"broker {broker} being ready", lambda: cluster.http(broker, "/health/ready"), 60)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--from", dest="commit", default=None)
    parser.add_argument("--only", choices=("plain", "secure"), help="upgrade only this kind of cluster")
    parser.add_argument("--rate", type=int, default=600)
    parser.add_argument("--partitions", type=int, default=12)
    arguments = parser.parse_args()
    harness.build(load.PROJECT)
    for commit in [arguments.commit] if arguments.commit else versions.releases():
        with tempfile.TemporaryDirectory(prefix="clusterlog-earlier-") as folder:
            release = versions.build(commit, pathlib.Path(folder) / "source")
            if arguments.only != "secure":
                run(commit, release, arguments)
            if arguments.only != "plain" and secure_upgrade.applies_to(commit):
                secure_upgrade.run(release)
    print("ok")


def run(commit, release, arguments):
    earlier = release.server
    with MixedCluster(earlier, harness.SERVER) as cluster:
        say(f"three brokers of {commit[:12]}")
        cluster.cli("topic", "create", TOPIC, "--partitions", str(arguments.partitions), "--replicas", "3")
        running = load.Load(cluster.bootstrap, TOPIC, arguments.rate)
        state = ReleasedState(release.cli, cluster.bootstrap)
        state.store()
        cluster.level_before = cluster.level(1)
        with released_clients(cluster, release, "mixed", 50):
            mix(cluster, earlier, running)
            state.advance()
        with released_clients(cluster, release, "upgraded", 30):
            level = upgrade_last(cluster, running)
        if level:
            refuse(cluster, earlier, 1, level)
        state.check()
        end = running.finish()
        cluster.assert_replicas_equal(TOPIC)
        say(f"{end['acknowledged']} records acknowledged, {end['failed']} failed, {end['retries']} retries; none lost, doubled or"
            " out of order")


if __name__ == "__main__":
    sys.exit(main())
