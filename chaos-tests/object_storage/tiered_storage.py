#!/usr/bin/env python3
"""A topic of ten times its local retention is read back whole through broker kills and outages of the object store.

The store is SeaweedFS, which needs `weed` on PATH, or with --azure, Azurite and a managed identity.
Also checks that a replaced disk gets only the local tail, and that no orphan remains.
"""
import hashlib
import re
import shutil
import signal
import subprocess
import tempfile
import threading

import cluster as harness
from azurite import Azurite
from cluster import Cluster, say, wait_for
from seaweed import Seaweed

TOPIC = "tiered"
LINES_PER_MIB = 1024
PREFIX = "clusterlog_broker_tiered_"


def line(number):
    return b"%014d %s\n" % (number, hashlib.sha256(b"%d" % number).hexdigest()[:63].encode() * 16)


def total(cluster, metric):
    return sum(cluster.metric(broker, PREFIX + metric) for broker in cluster.ids())


def errors(cluster, operation):
    pages = "".join(cluster.http(broker, "/metrics") or "" for broker in cluster.ids())
    return sum(map(float, re.findall(rf'{PREFIX}errors_total{{.*"{operation}".*}} (\S+)', pages)))


def kill_leader(cluster, wipe=False):
    leader = wait_for("a leader", lambda: cluster.leader_of_most(TOPIC), 60)
    cluster.kill(leader)
    if wipe:
        shutil.rmtree(cluster.data(leader))
    cluster.start(leader)
    say(f"killed broker {leader}" + (" and wiped its disk" if wipe else ""))
    return leader


def produce(cluster, numbers, halfway=lambda: None):
    with subprocess.Popen(cluster.command("produce", TOPIC), stdin=subprocess.PIPE, stdout=subprocess.DEVNULL) as producer:
        producer.stdin.writelines(map(line, numbers[:len(numbers) // 2]))
        halfway()
        producer.stdin.writelines(map(line, numbers[len(numbers) // 2:]))
    assert producer.returncode == 0, "a produce failed"


def write(cluster, store, count, local_bytes):
    produce(cluster, range(count // 2), lambda: kill_leader(cluster))
    wait_for("an upload", lambda: total(cluster, "upload_bytes_total"), 120, 0.2)
    store.kill()
    produce(cluster, range(count // 2, count))
    wait_for("the outage showing in the metrics", lambda: errors(cluster, "Upload") and total(cluster, "overdue_bytes"), 120, 0.2)
    say("the store is down, and every produce succeeded")
    store.start()
    wait_for("local logs shrinking", lambda: all(
        0 < cluster.metric(broker, "clusterlog_broker_topic_size_bytes") < 2 * local_bytes for broker in cluster.ids()), 600, 0.2)


def read(cluster, store, count):
    """Starts while the store is frozen, and loses the leader with its disk on the way. Returns that broker."""
    store.process.send_signal(signal.SIGSTOP)
    consumer = subprocess.Popen(cluster.command("consume", TOPIC, "--from", "earliest", "--until", "end"), stdout=subprocess.PIPE)
    watchdog = threading.Timer(900, consumer.kill)
    watchdog.start()
    try:
        wait_for("a read timing out", lambda: errors(cluster, "Read"), 60, 0.2)
        store.process.send_signal(signal.SIGCONT)
        for number in range(count):
            assert consumer.stdout.readline() == line(number), f"line {number} is wrong or missing"
            if number == count // 10:
                wiped = kill_leader(cluster, wipe=True)
            elif number == count // 5:
                store.kill()
                restart = threading.Thread(target=store.start)
                restart.start()
        restart.join()
        assert consumer.stdout.read() == b"" and consumer.wait() == 0, "the consumer did not end cleanly"
    finally:
        watchdog.cancel()
        consumer.kill()
    say(f"all {count:,} lines came back once and in order")
    return wiped


def main():
    parser = harness.parser(__doc__)
    parser.add_argument("--local-mib", type=int, default=100, help="local retention, at least 16 (default 100)")
    parser.add_argument("--azure", action="store_true")
    arguments = parser.parse_args()
    local_mib = arguments.local_mib
    if local_mib < 16:
        parser.error("--local-mib must be at least 16")
    harness.build()
    harness.refuse_used(range(harness.PORT_BASE + 40, harness.PORT_BASE + 48))
    port = harness.PORT_BASE + 40
    with (tempfile.TemporaryDirectory(prefix="clusterlog-store-") as folder,
          Azurite(folder, port, "identity") if arguments.azure else Seaweed(folder, port) as store,
          Cluster(extra=["--tiered-storage", f"{store.location}/data", "--set", "TieredStorage.CollectInterval=1s"],
                  environment_of=lambda _: store.env) as cluster):
        cluster.cli("topic", "create", TOPIC, "--partitions", "1", "--replicas", "3",
                    "--config", "remote.storage=true", "--config", f"local.retention.bytes={local_mib}MiB")
        count = 10 * local_mib * LINES_PER_MIB
        write(cluster, store, count, local_mib << 20)
        wiped = read(cluster, store, count)
        cluster.assert_replicas_equal(TOPIC)
        copied = cluster.metric(wiped, "clusterlog_broker_wal_bytes_total") / (1 << 20)
        assert 0 < copied < 2 * local_mib, f"the new replica copied {copied:.0f} MiB"
        say(f"the new replica copied {copied:.0f} MiB of {10 * local_mib}")
        wait_for("orphans being deleted",
                 lambda: store.segment_bytes("data/") == total(cluster, "size_bytes"), 120, 0.2)
        cluster.cli("topic", "delete", TOPIC, "--yes")
        wait_for("the store being empty",
                 lambda: not store.segment_bytes("data/") and not store.has_unfinished_uploads(), 120, 0.2)
    print("ok")


if __name__ == "__main__":
    main()
