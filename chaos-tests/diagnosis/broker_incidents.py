"""Incidents of brokers, disks, networks, clocks and certificates."""
import signal
from contextlib import ExitStack

from certificates import write_self_signed
from cluster import wait_for
from troubled_cluster import Expected, TroubledCluster, unmount


def crashed_broker(cluster: TroubledCluster, _: ExitStack) -> Expected:
    cluster.kill(3)
    return Expected(("broker-down",), "BrokerDown")


def controller_left_stopped(cluster: TroubledCluster, _: ExitStack) -> Expected:
    cluster.kill(cluster.cli("cluster", "status")["controllerId"], signal.SIGTERM)
    return Expected(("broker-down",), "PeerDisconnected")


def frozen_broker(cluster: TroubledCluster, _: ExitStack) -> Expected:
    cluster.processes[2].send_signal(signal.SIGSTOP)
    return Expected(("broker-down", "partitions-under-replicated"), "UnderReplicated")


def crashed_majority(cluster: TroubledCluster, _: ExitStack) -> Expected:
    cluster.kill(2)
    cluster.kill(3)
    return Expected(("broker-down", "no-controller"), "NoLeader")


def frozen_majority(cluster: TroubledCluster, _: ExitStack) -> Expected:
    for broker in (2, 3):
        cluster.processes[broker].send_signal(signal.SIGSTOP)
    return Expected(("broker-down", "no-controller"), "PeerDisconnected")


def total_outage(cluster: TroubledCluster, _: ExitStack) -> Expected:
    cluster.kill_all()
    return Expected(("cluster-unreachable",), "Down")


def only_replica_down(cluster: TroubledCluster, stack: ExitStack) -> Expected:
    stack.enter_context(cluster.topic("single", "--partitions", "6", "--replicas", "1"))
    cluster.kill(3)
    return Expected(("broker-down", "partitions-leaderless"), "PartitionsOffline")


def full_disk(cluster: TroubledCluster, _: ExitStack) -> Expected:
    cluster.control(2, "disk", "full")
    return Expected(("disk-full",), "DiskFull", advice=lambda: cluster.control(2, "disk", ""))


def passing_io_error(cluster: TroubledCluster, stack: ExitStack) -> Expected:
    stack.enter_context(cluster.topic("written", "--partitions", "6"))
    cluster.control(3, "disk", "failing")
    cluster.cli("produce", "written", "--file", __file__)
    wait_for("the broker ending", lambda: cluster.processes[3].poll() is not None, 120, 0.2)
    cluster.control(3, "disk", "")
    return Expected(("broker-down",), "BrokerDown")


def unmounted_disk(cluster: TroubledCluster, _: ExitStack) -> Expected:
    cluster.kill(3)
    mount = unmount(cluster.disk(3, 2))
    cluster.start(3)
    return Expected(("directory-failed",), "DirectoryFailed", advice=mount)


def only_replica_on_unmounted_disk(cluster: TroubledCluster, stack: ExitStack) -> Expected:
    stack.enter_context(cluster.topic("single", "--partitions", "12", "--replicas", "1"))
    mount = unmounted_disk(cluster, stack).advice
    return Expected(("partition-lost",), "PartitionLost", advice=mount)


def wrong_clock(cluster: TroubledCluster, _: ExitStack) -> Expected:
    cluster.control(2, "clock", "30")
    return Expected(("clock-wrong",), "ClockSkew")


def clocks_behind_and_ahead(cluster: TroubledCluster, _: ExitStack) -> Expected:
    cluster.control(2, "clock", "-30")
    cluster.control(3, "clock", "30")
    return Expected(("clock-wrong",), "ClockSkew")


def wrong_advertised_address(cluster: TroubledCluster, _: ExitStack) -> Expected:
    unused_port = cluster.port(3) + 9
    cluster.settings[3] = {"ClientAdvertised": f"127.0.0.1:{unused_port}"}
    cluster.restart(3)
    return Expected(("path-broken",), "PathBroken", advice=lambda: cluster.configure((3,), {}))


def stuck_move(cluster: TroubledCluster, stack: ExitStack) -> Expected:
    stack.enter_context(cluster.topic("moved", "--partitions", "1", "--replicas", "1"))
    target = cluster.leader_of_most("moved") % 3 + 1
    cluster.kill(target)
    stack.callback(cluster.start, target)
    cluster.cli("partition", "move", "moved", "0", "--to", str(target))
    return Expected(("move-stuck",), "MovesStuck")


def move_to_a_full_disk(cluster: TroubledCluster, stack: ExitStack) -> Expected:
    stack.enter_context(cluster.topic("bulky", "--partitions", "1", "--replicas", "1"))
    cluster.cli("produce", "bulky", "--file", __file__)
    target = cluster.leader_of_most("bulky") % 3 + 1
    cluster.kill(target)
    cluster.cli("partition", "move", "bulky", "0", "--to", str(target))
    cluster.control(target, "disk", "full")
    stack.callback(cluster.control, target, "disk", "")
    cluster.start(target)
    return Expected(("move-stuck",), "MovesStuck")


def expiring_certificate(cluster: TroubledCluster, stack: ExitStack) -> Expected:
    certificate = cluster.folder / "broker.pem"
    write_self_signed(certificate, days=3)
    cluster.configure((3,), {"Tls.HttpMode": "optional", "Tls.CertificateFile": certificate})
    stack.callback(cluster.configure, (3,), {})
    return Expected(("certificate-expiring",), "CertificateExpiring", lambda: write_self_signed(certificate, days=90))


def corrupt_certificate(cluster: TroubledCluster, stack: ExitStack) -> Expected:
    renew = expiring_certificate(cluster, stack).advice
    (cluster.folder / "broker.pem").write_text("no certificate")
    return Expected(("certificate-reload-failed",), "CertificateReloadFailed", advice=renew)


ALL = [crashed_broker, controller_left_stopped, frozen_broker, crashed_majority, frozen_majority, total_outage,
       only_replica_down, full_disk, passing_io_error, unmounted_disk, only_replica_on_unmounted_disk, wrong_clock,
       clocks_behind_and_ahead, wrong_advertised_address, stuck_move, move_to_a_full_disk, expiring_certificate,
       corrupt_certificate]
