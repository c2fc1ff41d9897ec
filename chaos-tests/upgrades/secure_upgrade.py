"""The upgrade of a secure, encrypted cluster that uses what release 0.2.0 added. rolling_upgrade.py runs it."""
import signal
import subprocess
from collections.abc import Callable

import cluster as harness
import versions
from cluster import say, wait_for
from secure_cluster import SecureCluster, settings

EVENTS = [f"{number:06}".ljust(1000, "x") for number in range(4000)]
SPOOLED = [f"spooled {number}" for number in range(200)]


class UpgradedCluster(SecureCluster):
    """Has TLS, logins, ACLs, encryption at rest, every listener, and a directory as its object store."""

    def __init__(self, release: versions.Release) -> None:
        super().__init__(0, tls=True, encrypted=True, server=release.server)
        self.program = release.cli
        self.extra += ["--tiered-storage", str(self.folder / "store"), *settings({"Groups.Coordinators": 3})]
        self.arguments_of = lambda broker: settings({
            f"{name}.Listen": f"127.0.0.1:{self.port(broker) + offset}"
            for name, offset in (("Kafka", 3), ("Amqp", 4), ("Aws", 5))})

    def command(self, *arguments: str) -> list[str]:
        login = [] if "--user" in arguments else self.login("app")
        return [*harness.launcher(self.program), *arguments, *login, "--bootstrap", self.bootstrap]

    def attempt(
            self, arguments: str, lines: list[str] | None = None, user: str = "app",
    ) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            self.command(*arguments.split(), *self.login(user)), input="".join(f"{line}\n" for line in lines or []),
            capture_output=True, text=True, timeout=120, check=False)

    def run(self, arguments: str, lines: list[str] | None = None, user: str = "app") -> list[str]:
        done = self.attempt(arguments, lines, user)
        assert done.returncode == 0, f"clusterlog {arguments}: exit code {done.returncode}\n{done.stderr}"
        return done.stdout.splitlines()


def applies_to(commit: str) -> bool:
    """Whether the commit has the features of 0.2.0."""
    return versions.git("merge-base", "--is-ancestor", versions.releases()[1], commit, check=False).returncode == 0


def run(release: versions.Release) -> None:
    # Imported late, so that an upgrade from 0.1.0 needs none of these clients.
    from released_protocols import Gateways, RetryLoops, Transactions

    with UpgradedCluster(release) as cluster, Transactions(cluster) as transactions:
        say("a secure cluster of the release")
        gateways = Gateways(cluster)
        loops = RetryLoops(cluster)
        accounts = store_accounts(cluster)
        store_tiered(cluster)
        transactions.store()
        gateways.store()
        loops.store()
        backups = f"{cluster.folder}/backups --key-file {cluster.folder}/master.key"
        cluster.run(f"backup create --to {backups}", user="admin")
        fill_spool(cluster)

        upgrade(cluster, loops.check)
        assert list_accounts(cluster) == accounts, "users, roles, ACLs or quotas changed"
        assert "AccessDenied" in cluster.attempt("topic create not-mine").stderr, "ACLs are not enforced"
        assert cluster.run("consume app.events") == EVENTS, "tiered records changed"
        transactions.check()
        gateways.check()
        loops.check(1)

        cluster.program = harness.CLI
        cluster.run(f"produce app.spooled --spool {cluster.folder}/spool")
        assert cluster.run("consume app.spooled") == SPOOLED, "the release's spool was not forwarded whole"
        check_backups(cluster, backups)
        say("accounts, tiered records, transactions, gateway definitions, the spool and the backup are intact")


def store_accounts(cluster: UpgradedCluster) -> list[list[str]]:
    for command in ("role grant auditors app", "quota set app --requests 100000",
                    "acl add Role:auditors --operation describe --group *",
                    "acl add app --producer --topic app.ledger --transactional-id app.*"):
        cluster.run(command, user="admin")
    return list_accounts(cluster)


def list_accounts(cluster: UpgradedCluster) -> list[list[str]]:
    return [cluster.run(f"{kind} list", user="admin") for kind in ("user", "role", "acl", "quota", "access-key")]


def store_tiered(cluster: UpgradedCluster) -> None:
    cluster.run("topic create app.events --partitions 1 --config remote.storage=true"
                " --config local.retention.bytes=1MiB --config segment.bytes=1MiB")
    for first in range(0, len(EVENTS), 1000):
        cluster.run("produce app.events", EVENTS[first:first + 1000])

    def is_evicted() -> bool:
        sizes = [cluster.metric(broker, "clusterlog_broker_topic_size_bytes") for broker in cluster.ids()]
        return all(0 < size < 3 << 20 for size in sizes)
    wait_for("the eviction of the oldest records from all disks", is_evicted, 120, 0.5)


def fill_spool(cluster: UpgradedCluster) -> None:
    """The release's CLI spools records while the cluster is down."""
    cluster.run("topic create app.spooled --partitions 1")
    for broker in cluster.ids():
        cluster.kill(broker)
    cluster.run(f"produce app.spooled --spool {cluster.folder}/spool --delivery-timeout 1s", SPOOLED)
    for broker in cluster.ids():
        cluster.start(broker)
    cluster.wait_ready()


def upgrade(cluster: UpgradedCluster, check_mixed: Callable[[int], None]) -> None:
    """Pauses before the last broker, and runs the check through each broker of the mixed cluster."""
    cluster.server = harness.SERVER
    brokers = list(cluster.ids())
    for broker in brokers:
        if broker == brokers[-1]:
            for gateway in brokers:
                check_mixed(gateway)
            say("AMQP dead letters flow in the mixed cluster")
        cluster.kill(broker, signal.SIGTERM)
        cluster.start(broker)
        cluster.wait_ready()

    def has_risen() -> bool:
        listed = cluster.admin("broker", "list")
        return all(broker["highestFeatureLevel"] == listed["featureLevel"] for broker in listed["brokers"])
    wait_for("the rise of the feature level", has_risen, 60, 0.5)


def check_backups(cluster: UpgradedCluster, backups: str) -> None:
    """The release's backup restores, and so does a new one that builds on it."""
    cluster.run(f"backup restore --from {backups} --topic app.events --as app.old", user="admin")
    assert cluster.run("consume app.old") == EVENTS, "the release's backup was not restored whole"
    cluster.run("produce app.events", ["after the upgrade"])
    cluster.run(f"backup create --to {backups}", user="admin")
    cluster.run(f"backup restore --from {backups} --topic app.events --as app.new", user="admin")
    assert cluster.run("consume app.new") == [*EVENTS, "after the upgrade"], "the next backup was not restored whole"
