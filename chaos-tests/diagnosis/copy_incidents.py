"""Incidents of links, backups and tiered storage."""
from contextlib import ExitStack

import cluster as harness
from cluster import Cluster, wait_for
from troubled_cluster import Expected, TroubledCluster, unmount


class Source(Cluster):
    """The cluster that a link copies."""

    @staticmethod
    def port(broker: int) -> int:
        return harness.PORT_BASE + 40


def create_link(cluster: TroubledCluster, stack: ExitStack, name: str) -> Source:
    """The link has the name of its only topic."""
    source = stack.enter_context(Source(size=1))
    source.cli("topic", "create", name, "--partitions", "1")
    cluster.cli("link", "create", name, "--clusterlog", source.bootstrap, "--topic", name)
    stack.callback(cluster.cli, "link", "delete", name, "--yes")
    stack.callback(cluster.cli, "link", "failover", name, "--yes")
    copied = count_copied(cluster)
    produce(source, name)
    wait_for("the first copy", lambda: count_copied(cluster) > copied, 120, 0.5)
    return source


def count_copied(cluster: TroubledCluster) -> float:
    return sum(cluster.metric(broker, "clusterlog_broker_link_copied_records_total") for broker in cluster.ids())


def produce(cluster: Cluster, topic: str) -> None:
    cluster.cli("produce", topic, "--file", __file__)


def schedule_backups(cluster: TroubledCluster, stack: ExitStack, folder: str) -> None:
    cluster.configure(cluster.ids(), {"Backup.Location": cluster.folder / folder, "Backup.Interval": "15s"})
    stack.callback(cluster.configure, cluster.ids(), {})


def unreachable_source(cluster: TroubledCluster, stack: ExitStack) -> Expected:
    source = create_link(cluster, stack, "unreachable")
    source.kill(1)
    return Expected(("link-failing",), "LinkSourceFailing", advice=lambda: source.start(1))


def paused_link(cluster: TroubledCluster, stack: ExitStack) -> Expected:
    source = create_link(cluster, stack, "held")
    cluster.cli("link", "pause", "held")
    produce(source, "held")
    return Expected(("link-paused",), "LinkBehind")


def records_deleted_before_their_copy(cluster: TroubledCluster, stack: ExitStack) -> Expected:
    source = create_link(cluster, stack, "overtaken")
    cluster.cli("link", "pause", "overtaken")
    produce(source, "overtaken")
    source.cli("topic", "trim", "overtaken", "--keep", "1", "--yes")
    cluster.cli("link", "resume", "overtaken")
    return Expected(
        ("link-stopped",), "LinkStopped", lambda: cluster.cli("link", "resume", "overtaken", "--accept-gap"))


def wrong_backup_location(cluster: TroubledCluster, stack: ExitStack) -> Expected:
    (cluster.folder / "mistaken").touch()
    schedule_backups(cluster, stack, "mistaken")
    return Expected(("backup-failed",), "BackupFailing", advice=(cluster.folder / "mistaken").unlink)


def unmounted_backups(cluster: TroubledCluster, stack: ExitStack) -> Expected:
    schedule_backups(cluster, stack, "backups")
    backups = cluster.folder / "backups"
    wait_for("a backup", lambda: backups.exists() and cluster.cli("backup", "list", "--from", str(backups))["backups"],
             120, 2)
    return Expected(("backup-overdue",), "BackupOld", advice=unmount(backups))


def unmounted_tiered_store(cluster: TroubledCluster, stack: ExitStack) -> Expected:
    settings = ("remote.storage=true", "segment.time=1s", "local.retention.time=1s")
    stack.enter_context(cluster.topic("tiered", "--partitions", "1", *(f"--config={one}" for one in settings)))
    mount = unmount(cluster.tiered_store)
    produce(cluster, "tiered")
    return Expected(("object-store-failing",), "ObjectStoreErrors", advice=mount)


ALL = [unreachable_source, paused_link, records_deleted_before_their_copy, wrong_backup_location, unmounted_backups,
       unmounted_tiered_store]
