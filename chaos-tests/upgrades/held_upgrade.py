#!/usr/bin/env python3
"""Upgrades all brokers with a hold, rolls them all back, upgrades them again and finalizes.

Usage: chaos-tests/run held-upgrade

It starts from the newest release. The first hold is the setting, and the second is the command. Native, Kafka and AMQP
producers write throughout, and everything that was acknowledged must be there at the end. Needs kcat and pika.
"""
import itertools
import pathlib
import subprocess
import tempfile
import threading
from collections.abc import Callable

import cluster as harness
import load
import pika
import pika.exceptions
import versions
from cluster import say, wait_for
from rolling_upgrade import MixedCluster

KAFKA, AMQP = 3, 4


class Writer:
    """Sends numbered messages through one broker after another, and notes those that were acknowledged."""

    def __init__(self, send: Callable[[int, list[str]], bool]) -> None:
        self.acknowledged: list[str] = []
        self.stopping = threading.Event()
        self.thread = threading.Thread(target=self.run, args=(send,), daemon=True)
        self.thread.start()

    def run(self, send: Callable[[int, list[str]], bool]) -> None:
        for turn in itertools.count():
            values = [f"{turn}-{number}" for number in range(20)]
            if send(turn % 3 + 1, values):
                self.acknowledged.extend(values)
            if self.stopping.wait(0.1):
                return

    def await_progress(self) -> None:
        before = len(self.acknowledged)
        wait_for("an acknowledged write", lambda: len(self.acknowledged) > before, 60)

    def check(self, name: str, read: Callable[[], set[str]]) -> None:
        self.stopping.set()
        self.thread.join()
        lost = set(self.acknowledged) - read()
        assert not lost, f"{name} lost {sorted(lost)}"
        say(f"{name}: {len(self.acknowledged)} acknowledged, none lost")


def address(broker: int, offset: int) -> str:
    return f"127.0.0.1:{MixedCluster.port(broker) + offset}"


def send_kafka(broker: int, values: list[str]) -> bool:
    command = ["kcat", "-b", address(broker, KAFKA), "-P", "-t", "kafka", "-X", "message.timeout.ms=20000"]
    return subprocess.run(command, input="\n".join(values), text=True, capture_output=True, check=False).returncode == 0


def read_kafka() -> set[str]:
    command = ["kcat", "-b", address(1, KAFKA), "-C", "-t", "kafka", "-e", "-q"]
    return set(subprocess.check_output(command, text=True, timeout=120).split())


def connect(broker: int) -> pika.BlockingConnection:
    return pika.BlockingConnection(pika.URLParameters(f"amqp://{address(broker, AMQP)}"))


def send_amqp(broker: int, values: list[str]) -> bool:
    try:
        with connect(broker) as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            channel.queue_declare("amqp", durable=True)
            channel.queue_bind("amqp", "amq.fanout")
            for value in values:
                channel.basic_publish("amq.fanout", "", value.encode(), mandatory=True)
    except pika.exceptions.AMQPError:
        return False
    return True


def read_amqp() -> set[str]:
    with connect(1) as connection:
        channel = connection.channel()
        count = channel.queue_declare("amqp", passive=True).method.message_count
        deliveries = channel.consume("amqp", auto_ack=True, inactivity_timeout=60)
        return {body.decode() for _, _, body in itertools.islice(deliveries, count)}


def expect(cluster: MixedCluster, state: str, level: int) -> None:
    status = cluster.cli("cluster", "upgrade", "status")
    assert (status["state"], status["featureLevel"]) == (state, level), status
    wait_for("the metric of the hold",
             lambda: cluster.metric(1, "clusterlog_broker_upgrade_held") == int(state == "held"), 60)
    say(f"the upgrade is {state} at feature level {level}")


def upgrade(cluster: MixedCluster, earlier: pathlib.Path, native: load.Load, writers: list[Writer]) -> None:
    def restart(brokers: list[int], server: pathlib.Path, what: str) -> None:
        for broker in brokers:
            cluster.become(broker, server, native, what)
            for writer in writers:
                writer.await_progress()

    level = cluster.level(1)
    cluster.extra = ["--set", "Upgrade.Hold=true"]
    restart([1, 2, 3], cluster.current, "upgraded with the setting")
    expect(cluster, "held", level)
    cluster.cli("topic", "create", "while-held")

    cluster.extra = []
    restart([1, 2, 3], earlier, "rolled back")
    cluster.cli("topic", "delete", "while-held", "--yes")
    expect(cluster, "current", level)

    cluster.cli("cluster", "upgrade", "hold")
    restart([1], cluster.current, "upgraded")
    early = subprocess.run(cluster.command("cluster", "upgrade", "finalize"), capture_output=True, check=False)
    assert early.returncode != 0, early
    assert b"broker 2 still runs" in early.stderr, early
    restart([2, 3], cluster.current, "upgraded")
    expect(cluster, "held", level)

    final = cluster.cli("cluster", "upgrade", "finalize")["featureLevel"]
    assert final > level, final
    restart([1], cluster.current, "restarted at the new level")
    expect(cluster, "current", final)


def main() -> None:
    harness.arguments(__doc__)
    harness.build(load.PROJECT)
    with tempfile.TemporaryDirectory(prefix="clusterlog-earlier-") as folder:
        earlier = versions.build(versions.releases()[-1], pathlib.Path(folder) / "source").server
        cluster = MixedCluster(earlier, harness.SERVER)
        cluster.arguments_of = lambda broker: (
            "--set", f"Kafka.Listen={address(broker, KAFKA)}", "--set", f"Amqp.Listen={address(broker, AMQP)}")
        with cluster:
            for topic in ("native", "kafka"):
                cluster.cli("topic", "create", topic, "--partitions", "6", "--replicas", "3")
            kafka, amqp = Writer(send_kafka), Writer(send_amqp)
            amqp.await_progress()
            with load.Load(cluster.bootstrap, "native", 300) as native:
                upgrade(cluster, earlier, native, [kafka, amqp])
                say(f"native: {native.finish()['acknowledged']} acknowledged, none lost, doubled or out of order")
            kafka.check("Kafka", read_kafka)
            amqp.check("AMQP", read_amqp)
            cluster.assert_replicas_equal("native")
    print("ok")


if __name__ == "__main__":
    main()
