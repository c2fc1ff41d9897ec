"""Broker 3 catches up with six partitions that broker 1 leads, so that all of the backlog crosses one link."""
import contextlib
import math
import signal
import socket
import threading
import time
from collections.abc import Callable, Iterator
from typing import NamedTuple

from cluster import wait_for
from confluent_kafka.admin import AdminClient, NewTopic
from linked_cluster import KAFKA, PEER, RECORD_BYTES, Figures, LinkedCluster, running
from namespaces import address

TOPIC, PARTITIONS = "backlog", 6
LEADER, FOLLOWER = 1, 3
LIVE_SHARE = 0.75

# The backlog is what the link carries in this time. Beside the live load, a quarter of the link is left for it.
BACKLOG_SECONDS, LIVE_BACKLOG_SECONDS = 10, 3
BACKLOG_BYTES_MAX = 500e6
SECONDS_MAX = 60

# Under a live load, a follower is always a little behind.
LEVEL_SECONDS = 1

# More than heartbeats and metadata amount to.
STARTED_BYTES = 256 << 10


class Absence(NamedTuple):
    """Where the replicas are at first, and how the follower misses the writes of a `with` block."""

    brokers: list[int]
    during: Callable[[LinkedCluster], contextlib.AbstractContextManager[None]]


@contextlib.contextmanager
def stopped(cluster: LinkedCluster) -> Iterator[None]:
    def listens() -> bool:
        with socket.socket() as probe:
            return probe.connect_ex((address(FOLLOWER), PEER)) == 0

    cluster.kill(FOLLOWER, signal.SIGTERM)
    yield
    cluster.start(FOLLOWER)
    wait_for("the peer port opening", listens, 60)


@contextlib.contextmanager
def unassigned(cluster: LinkedCluster) -> Iterator[None]:
    yield
    cluster.move(TOPIC, PARTITIONS, [LEADER, FOLLOWER])


RETURN = Absence([LEADER, 2, FOLLOWER], stopped)
NEW_REPLICA = Absence([LEADER, 2], unassigned)


@contextlib.contextmanager
def placed_topic(cluster: LinkedCluster, brokers: list[int]) -> Iterator[None]:
    """Creates the topic through Kafka's API, whose explicit assignment keeps the balancer from moving its leaders."""
    admin = AdminClient({"bootstrap.servers": f"{address(LEADER)}:{KAFKA}", "log_level": 2})
    admin.create_topics([NewTopic(TOPIC, PARTITIONS, replica_assignment=PARTITIONS * [brokers])])[TOPIC].result(60)
    del admin  # It would keep reconnecting to the stopped broker.
    wait_for("the first leaders", lambda: cluster.leaders(TOPIC) == PARTITIONS * [LEADER], 60, every=0.5)
    yield
    cluster.cli("topic", "delete", TOPIC, "--yes")


def alone(absence: Absence, cluster: LinkedCluster) -> Figures:
    with placed_topic(cluster, absence.brokers), Progress(cluster) as progress:
        with absence.during(cluster):
            backlog = fill(cluster, BACKLOG_SECONDS)
            wait_for("the backlog being seen", lambda: progress.total * RECORD_BYTES >= backlog, 60)
            before = cluster.links.bytes_to(FOLLOWER)
        possible = time.monotonic()
        wait_for("catch-up starting", lambda: cluster.links.bytes_to(FOLLOWER) > before + STARTED_BYTES, SECONDS_MAX)
        started, sent_early = time.monotonic(), cluster.links.bytes_to(FOLLOWER) - before
        seconds = progress.seconds_until_level(SECONDS_MAX)
        sent = cluster.links.bytes_to(FOLLOWER) - before
    return {
        "starts after, s": started - possible,
        "relative to plain TCP": backlog * (1 - sent_early / sent) / seconds / 1e6 / cluster.tcp_rate,
        "bytes sent per byte of backlog": sent / backlog}


def beside_load(absence: Absence, cluster: LinkedCluster) -> Figures:
    if not cluster.links.cap:
        return {}  # Such a load would use up the CPU, not the link.

    rate = round(LIVE_SHARE * cluster.tcp_rate * 1e6 / RECORD_BYTES)
    with placed_topic(cluster, absence.brokers), Progress(cluster) as progress, contextlib.ExitStack() as stack:
        with absence.during(cluster):
            backlog = fill(cluster, LIVE_BACKLOG_SECONDS)
            stack.enter_context(cluster.load(TOPIC, f"--rate={rate}"))
            wait_for("the live load", lambda: progress.total * RECORD_BYTES > backlog, 60)
        total, lag, started = progress.total, progress.total - progress.held, time.monotonic()
        best = (lag / rate - LEVEL_SECONDS) * LIVE_SHARE / (1 - LIVE_SHARE)
        seconds = progress.seconds_until_level(max(SECONDS_MAX, 3 * best))
        live_rate = (progress.total - total) * RECORD_BYTES / (time.monotonic() - started) / 1e6

    # Starving the live load would end a catch-up too, so its rate belongs to the result.
    return {
        "ends after, s": seconds,
        "would end at best after, s": best,
        f"the live load, relative to plain TCP ({LIVE_SHARE} offered)": live_rate / cluster.tcp_rate}


def fill(cluster: LinkedCluster, seconds: float) -> int:
    """Writes the backlog, and returns the bytes of its values."""
    count = round(min(BACKLOG_BYTES_MAX, seconds * cluster.tcp_rate * 1e6) / RECORD_BYTES)
    with cluster.links.uncapped():
        cluster.cli("bench", "produce", "--topic", TOPIC, f"--count={count}", "--buffer-bytes=16MiB")
    return count * RECORD_BYTES


class Progress(contextlib.ExitStack):
    """Follows the number of the topic's records in the cluster, `total`, and on the follower, `held`."""

    def __init__(self, cluster: LinkedCluster) -> None:
        super().__init__()
        self.total = self.held = 0
        self.watch = self.enter_context(running(cluster.probe("watch", FOLLOWER)))
        reader = threading.Thread(target=self.read)
        reader.start()
        self.callback(reader.join)
        self.callback(self.watch.kill)

    def read(self) -> None:
        for line in self.watch.stdout or ():
            total, self.held = map(int, line.split())
            self.total = max(self.total, total)  # A broker that does not answer in time is left out of the sum.

    def seconds_until_level(self, seconds_max: float) -> float:
        """The time until the follower has what the cluster had LEVEL_SECONDS before; infinite on a timeout."""
        started = time.monotonic()
        totals = [(started, self.total)]
        while (now := time.monotonic()) < started + seconds_max:
            if self.watch.poll() is not None:
                raise SystemExit(f"FAILED: the watch of the backlog ended with exit code {self.watch.returncode}")
            totals.append((now, self.total))
            if self.held >= next(total for at, total in totals if at >= now - LEVEL_SECONDS):
                return now - started
            time.sleep(0.05)
        return math.inf
