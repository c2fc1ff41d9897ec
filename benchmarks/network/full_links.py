"""Four producers that offer more than the links carry, and small writes to another topic beside them."""
import time

from cluster import wait_for
from linked_cluster import RECORD_BYTES, Figures, LinkedCluster
from namespaces import BROKERS

WARM_UP_SECONDS, SECONDS = 4, 10
ACKNOWLEDGED = 'clusterlog_broker_topic_produce_records_total{topic="bulk"}'


def bulk(cluster: LinkedCluster) -> Figures:
    with cluster.topic("bulk", 12), cluster.topic("small", 3):
        # Elections and the balancing after them are not the load's doing.
        wait_for("even leaders", lambda: sorted(cluster.leaders("bulk")) == sorted(4 * BROKERS), 60, every=0.5)
        changes = cluster.total("leader_changes_total")
        with cluster.load("bulk", "--connections=4"):
            wait_for("the first acknowledgement", lambda: acknowledged(cluster), 60, every=0.2)
            time.sleep(WARM_UP_SECONDS)
            before, started = acknowledged(cluster), time.monotonic()
            small = cluster.cli("bench", "produce", "--topic=small", "--record-size=100", "--linger=0", "--rate=20",
                                "--warm-up=1s", f"--duration={SECONDS}s")["latencyMs"]
            rate = (acknowledged(cluster) - before) * RECORD_BYTES / (time.monotonic() - started) / 1e6
            changes = cluster.total("leader_changes_total") - changes

    # Each broker leads a third of the partitions, so each direction of each link carries a third of the records.
    return {
        "MB/s": rate,
        "per link, relative to plain TCP": rate / len(BROKERS) / cluster.tcp_rate,
        **{f"a small write beside it, {name}, ms": small[name] for name in ("p50", "p99", "max")},
        "leader changes": changes}


def acknowledged(cluster: LinkedCluster) -> float:
    lines = [line for broker in BROKERS for line in (cluster.http(broker, "/metrics") or "").splitlines()]
    return sum(float(line.split()[-1]) for line in lines if line.startswith(ACKNOWLEDGED))
