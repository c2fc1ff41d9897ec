#!/usr/bin/env python3
"""Backs up three brokers under load, destroys them, restores into another size and compares everything.

The load has a consumer group, queues, dead letters, transactions, tiered storage, compaction and cleanup=acked.
A broker is killed during the last backup.
After the restore the same applications finish the work: no order may be skipped, and no transaction may take effect twice.
With --s3, the backup goes to SeaweedFS, and with --azure to Azurite, with an account key.
The clusters and the backup are then encrypted.
"""
import concurrent.futures
import contextlib
import datetime
import json
import os
import pathlib
import secrets
import shutil
import signal
import subprocess
import sys
import tempfile
import time

import cluster as harness
from azurite import Azurite
from cluster import Cluster, say, wait_for
from seaweed import Seaweed

WORKER = harness.ROOT / "chaos-tests/ClusterLog.TaskWorker/bin/Release/net10.0/ClusterLog.TaskWorker.dll"
TOPICS = {"orders": ["remote.storage=true", "local.retention.time=1s"], "debits": ["retention.time=7d"], "credits": [], "mails": [],
          "jobs": ["cleanup=acked"], "latest": ["cleanup=compact"]}
KEPT = ("orders", "debits", "credits", "mails", "mailing.dead")
COMPACT_OFTEN = ("--set", "Compaction.Interval=1s", "--set", "Compaction.SegmentAgeMax=1s")


def require(holds, what):
    if not holds:
        sys.exit(f"FAILED: {what}")
    say(f"ok: {what}")


def each(function, items):
    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        return dict(zip(items, pool.map(function, items), strict=True))


@contextlib.contextmanager
def pipeline(cluster, rate):
    with subprocess.Popen(["dotnet", WORKER, "pipeline", cluster.bootstrap, str(rate)]) as process:
        try:
            yield process
            require(process.poll() is None, "the applications ran without an error")
        finally:
            process.kill()


def set_up(cluster):
    each(lambda topic: cluster.cli("topic", "create", topic, "--partitions", "3", *(f"--config={one}" for one in TOPICS[topic])), TOPICS)
    each(lambda line: cluster.cli(*line.split()), (
        "subscription create paying --topic jobs", "subscription create mailing --topic orders --config failures.max=1",
        "user create ann --no-password --role ops", "acl add ann --producer --topic orders", "quota set ann --requests 1000"))


def settings(cluster):
    topics = each(lambda topic: cluster.cli("topic", "describe", topic), TOPICS)
    return ({name: (topic["partitionCount"], topic["config"]) for name, topic in topics.items()},
            [(one["name"], one["topic"], one["config"]) for one in cluster.cli("subscription", "list")["subscriptions"]],
            each(lambda kind: cluster.cli(kind, "list"), ("user", "acl", "quota")))


def read(cluster, *topics):
    """Each topic's records as JSON lines, with partition, offset, timestamp, key, value and headers."""
    return each(lambda topic: subprocess.check_output(cluster.command("consume", topic, "-o", "json"), text=True).splitlines(), topics)


def values(lines):
    return sorted(json.loads(line)["value"] for line in lines)


def latest(lines):
    return {record["key"]: record["value"] for record in map(json.loads, lines)}


def back_up(arguments, extra, store, location):
    """Returns the settings, and the records from before and after the last backup."""
    with Cluster(3, (*extra, "--tiered-storage", str(store))) as cluster:
        set_up(cluster)
        configured = settings(cluster)
        with pipeline(cluster, arguments.rate) as load:
            subprocess.check_output(cluster.command("consume", "credits", "--from", "earliest", "--follow", "--max", "1"), timeout=120)
            wait_for("a tiered segment", lambda: any(store.glob("**/*.seg")), 120, every=0.5)
            end = time.monotonic() + arguments.seconds
            while time.monotonic() < end:
                say(cluster.cli("backup", "create", "--to", *location))
            load.send_signal(signal.SIGSTOP)  # Leaves the CPU to the readers.
            before = read(cluster, *KEPT)
            load.send_signal(signal.SIGCONT)
            with concurrent.futures.ThreadPoolExecutor() as pool:
                last = pool.submit(cluster.cli, "backup", "create", "--to", *location)
                time.sleep(0.3 + secrets.randbelow(700) / 1000)
                cluster.kill(3)
            require(0 < last.result()["newBytes"] < last.result()["sizeBytes"], f"the last backup is incremental: {last.result()}")
        return configured, before, read(cluster, *KEPT)


def is_drained(cluster):
    return cluster.cli("group", "describe", "billing")["lag"] == 0 and all(
        part["lowWatermark"] == part["highWatermark"] for one in cluster.cli("subscription", "list")["subscriptions"] for part in one["partitions"])


def split_letters(lines: list[str], destroyed_at: datetime.datetime) -> tuple[list[str], list[str]]:
    """Separates restored dead letters from those that the new cluster stored, because they were unconfirmed."""
    def is_restored(line: str) -> bool:
        return datetime.datetime.fromisoformat(json.loads(line)["timestamp"]) < destroyed_at
    return [line for line in lines if is_restored(line)], [line for line in lines if not is_restored(line)]


def compare(cluster, configured, before, after, destroyed_at):
    require(settings(cluster) == configured, "topics, subscriptions, users, ACLs and quotas are equal")
    restored = read(cluster, *KEPT, "latest")
    restored["mailing.dead"], resent = split_letters(restored["mailing.dead"], destroyed_at)
    require(all(order.endswith("00") for order in values(resent)), f"{len(resent)} dead letters were resent")
    for topic in KEPT:
        lost, foreign = set(before[topic]) - set(restored[topic]), set(restored[topic]) - set(after[topic])
        require(not lost and not foreign,
                f"{topic}: {len(restored[topic])} records; lost {sorted(lost)[:3]}, foreign {sorted(foreign)[:3]}")
    offsets = {one["partition"]: one["committedOffset"] or 0 for one in cluster.cli("group", "describe", "billing")["partitions"]}
    billed = sorted(one["value"] for one in map(json.loads, restored["orders"]) if one["offset"] < offsets.get(one["partition"], 0))
    require(billed == values(restored["debits"]), "the group's offsets match its transactions' records")
    require(latest(restored["latest"]) == latest(restored["debits"]), "the compacted topic has each key's latest value")
    with pipeline(cluster, 0):
        wait_for("the remaining work", lambda: is_drained(cluster), 300, every=0.5)
    done = {topic: values(lines) for topic, lines in read(cluster, *KEPT).items()}
    require(done["orders"] == done["debits"] == done["credits"], "each order has exactly one debit and one credit")
    require(set(done["orders"]) <= {*done["mails"], *done["mailing.dead"]}, "each order is mailed or dead-lettered")


def main():
    parser = harness.parser(__doc__)
    parser.add_argument("--seconds", type=float, default=30, help="how long to take backups")
    parser.add_argument("--rate", type=int, default=500, help="orders per second")
    parser.add_argument("--brokers", type=int, default=5, help="size of the new cluster")
    parser.add_argument("--s3", action="store_true")
    parser.add_argument("--azure", action="store_true")
    arguments = parser.parse_args()
    is_remote = arguments.s3 or arguments.azure
    harness.build("chaos-tests/ClusterLog.TaskWorker")
    with contextlib.ExitStack() as stack:
        folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="clusterlog-backup-")))
        extra, location = COMPACT_OFTEN, [str(folder / "backups")]
        if is_remote:
            place = (folder / "store", harness.PORT_BASE + 90)
            store = stack.enter_context(Azurite(*place, "key") if arguments.azure else Seaweed(*place))
            os.environ.update(store.env)
            (key := folder / "key").write_text(secrets.token_hex(32))
            extra = (*extra, "--set", f"Encryption.KeyFile={key}")
            location = [f"{store.location}/prod", "--key-file", str(key)]
        expected = back_up(arguments, extra, folder / "old", location)
        destroyed_at = datetime.datetime.now(datetime.UTC)
        tiered = len(list(folder.glob("old/**/*.seg")))
        require(tiered > 0, f"the cluster is destroyed, with {tiered} tiered segments")
        shutil.rmtree(folder / "old", ignore_errors=True)
        with Cluster(arguments.brokers, (*extra, "--tiered-storage", str(folder / "new"))) as cluster:
            say(cluster.cli("backup", "prune", "--keep", "1", "--from", *location))
            say(cluster.cli("backup", "restore", "--from", *location))
            compare(cluster, *expected, destroyed_at)
            require(any(folder.glob("new/**/*.seg")), "the restored history is in the new object store")
            if is_remote:
                plain = subprocess.run(cluster.command("backup", "create", "--to", location[0]), capture_output=True, text=True, check=False)
                require(plain.returncode == 1 and "--key-file" in plain.stderr, "an unencrypted backup of encrypted data is refused")
    say("PASSED")


if __name__ == "__main__":
    main()
