#!/usr/bin/env python3
"""Twelve Symfony Messenger publishers delay their messages by a second. Every confirmed message must arrive.

The second round kills the leader of the delay queue as the publishers stop, and keeps it down until the queue has
expired. The third kills it while they publish. Needs Debian's php-cli, php-amqp and php-symfony-amqp-messenger.
"""
import pathlib
import subprocess
import sys
import tempfile
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "chaos-tests/harness"))
import cluster as harness

SCRIPT = pathlib.Path(__file__).with_suffix(".php")
PUBLISHERS = 12
RECEIVERS = 3
SECONDS = 10
AMQP_PORT_OFFSET = 4


def start(output, *arguments):
    with output.open("w") as file:
        return subprocess.Popen(["php", SCRIPT, *arguments], stdout=file)


def ids_in(folder, pattern):
    return [line for path in folder.glob(pattern) for line in path.read_text().splitlines()]


def delay_queues(cluster):
    names = [topic["name"] for topic in cluster.cli("topic", "list")["topics"]]
    return [name for name in names if name.startswith("delay_") and "._dlx-" not in name]


def run_round(cluster, folder, ports, name, kill_after):
    senders = [
        start(folder / f"sent-{name}-{index}", "send", ports, f"{name}{index}", str(SECONDS))
        for index in range(PUBLISHERS)
    ]
    began = time.monotonic()
    victim = None
    try:
        if kill_after is not None:
            victim = cluster.leader_of_most(harness.wait_for("a delay queue", lambda: delay_queues(cluster), 30)[0])
            time.sleep(max(0, began + kill_after - time.monotonic()))
            cluster.kill(victim)
        assert [sender.wait(120) for sender in senders] == [0] * PUBLISHERS
    finally:
        for sender in senders:
            sender.kill()

    sent = set(ids_in(folder, f"sent-{name}-*"))
    assert len(sent) > PUBLISHERS, f"only {len(sent)} messages were confirmed"
    harness.wait_for("the delay queue to go", lambda: not delay_queues(cluster), 120, every=1)
    harness.wait_for("all confirmed messages", lambda: sent <= set(ids_in(folder, "received-*")), 180, every=1)
    repeats = sum(one in sent for one in ids_in(folder, "received-*")) - len(sent)
    harness.say(f"ok: {name}: all {len(sent):,} confirmed messages have arrived, {repeats} of them twice")
    if victim is not None:
        cluster.start(victim)
        cluster.wait_ready()


def main():
    harness.build()

    def amqp_port(broker):
        return harness.Cluster.port(broker) + AMQP_PORT_OFFSET

    cluster = harness.Cluster(arguments_of=lambda broker: ("--amqp-listen", f"127.0.0.1:{amqp_port(broker)}"))
    with cluster, tempfile.TemporaryDirectory(prefix="clusterlog-") as name:
        folder = pathlib.Path(name)
        ports = ",".join(str(amqp_port(broker)) for broker in cluster.ids())
        receivers = [start(folder / f"received-{index}", "receive", ports) for index in range(RECEIVERS)]
        try:
            run_round(cluster, folder, ports, "calm", kill_after=None)
            run_round(cluster, folder, ports, "late", kill_after=SECONDS - 0.5)
            run_round(cluster, folder, ports, "early", kill_after=SECONDS / 3)
        finally:
            for receiver in receivers:
                receiver.kill()
                receiver.wait()


if __name__ == "__main__":
    main()
