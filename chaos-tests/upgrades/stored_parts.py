"""What stored_data.py has a release store, and how the current version must treat it.

Archives are recorded once, so add a part for what a new release stores, and leave the older parts' data as it is.
"""
import contextlib
import json
import os
import subprocess
from collections.abc import Iterator

from cluster import wait_for
from released_state import LATEST, LINES
from stored_broker import StoredBroker

NEW = "written after the upgrade"
EVENTS = [f"event {number:03} ".ljust(100, "x") for number in range(240)]
SPOOLED = [f"spooled {number}" for number in range(50)]
REPLACED = {f"key-{number}": "written after the growth" for number in range(5)}


class Part:
    """The methods run in the order in which they stand here: three with the release, two with the current version."""

    # Topics whose records must stay the same in every field, each with the values that `check` appends.
    topics: tuple[tuple[str, list[str]], ...] = ()

    # Commands whose JSON output must keep every field that the release printed.
    reports: tuple[str, ...] = ()

    # Broker settings that `store` needs.
    settings: tuple[tuple[str, str], ...] = ()

    def __init__(self, broker: StoredBroker) -> None:
        self.broker = broker
        self.run = broker.run

    def store(self) -> None:
        """Runs while the broker writes segments and checkpoints eagerly."""

    def store_in_wal(self) -> None:
        """Runs while the broker puts off writing segments."""

    def store_offline(self) -> None:
        """Runs after the broker has been killed."""

    def check(self) -> None:
        """Uses the stored state, and writes more."""

    def check_again(self) -> None:
        """Runs after a kill and a restart."""


class Basics(Part):
    """The state of released_state.py."""

    topics = (("orders", [NEW]), ("delays", []), ("ids", [NEW]), ("compressed", []))

    def store(self) -> None:
        self.broker.state.store(soon="1s", tomorrow="36500d")
        for pattern in ("*-*-*.log", "*.ckp"):
            wait_for(f"a file {pattern}", lambda name=pattern: self.broker.has_file(f"segments/*/{name}"), 60, 0.2)

    def store_in_wal(self) -> None:
        self.broker.state.advance()
        self.run("produce compressed --compression lz4", LINES)

    def check(self) -> None:
        self.broker.state.check_readers()
        self.broker.state.check_delays()
        self.broker.state.check_table(["key-0"])
        self.run("produce orders", [NEW])
        self.run("produce ids --message-id later", [NEW])
        self.run("produce table --key-separator :", [f"key-new:{NEW}"])

    def check_again(self) -> None:
        assert self.run("consume orders --group readers") == [NEW], "the group's new offsets were lost"
        assert self.run("subscription consume work") == [NEW], "the queue's new acks were lost"
        table = dict(line.split(":") for line in self.run("consume table --key-separator :"))
        assert table == LATEST | {"key-new": NEW}, f"the compacted topic holds {table}"


class DeadLetters(Part):
    """A task whose workers died until it became a dead letter."""

    topics = (("poison.dead", []),)

    def store(self) -> None:
        self.run("topic create jobs --partitions 1")
        self.run("subscription create poison --topic jobs --config failures.max=1 --config lease=1s")
        self.run("produce jobs", ["fatal"])
        wait_for("the dead letter", self.lose_worker, 60, 2)

    def lose_worker(self) -> bool:
        """Kills a worker that holds the task, and tells whether the task is dead. A receive finds expired leases."""
        command = [*self.broker.state.command, "subscription", "consume", "poison", "--follow"]
        with full_pipe() as pipe, contextlib.suppress(subprocess.TimeoutExpired):
            subprocess.run(command, stdout=pipe, timeout=5, check=True)
        return bool(self.broker.report("subscription describe poison")["deadLetters"])

    def check(self) -> None:
        redriven = self.broker.report("dlq redrive poison")["redriven"]
        assert redriven == 1, f"{redriven} dead letters were redriven, expected 1"

    def check_again(self) -> None:
        assert self.run("subscription consume poison --follow --limit 1") == ["fatal"], "another task was redriven"


@contextlib.contextmanager
def full_pipe() -> Iterator[int]:
    """A file descriptor on which a write blocks. The CLI acknowledges a task only after it has printed it."""
    reader, writer = os.pipe()
    os.set_blocking(writer, False)
    with contextlib.suppress(BlockingIOError):
        while True:
            os.write(writer, bytes(4096))
    os.set_blocking(writer, True)
    try:
        yield writer
    finally:
        os.close(reader)
        os.close(writer)


class Accounts(Part):
    reports = ("user list", "role list", "acl list", "quota list")

    def store(self) -> None:
        self.run(f"user create app --new-password-file {self.broker.password}")
        self.run("role grant auditors app")
        self.run("quota set app --requests 100000")

    def store_in_wal(self) -> None:
        self.run("acl add Role:auditors --operation all --topic app.*")

    def check(self) -> None:
        allowed = self.broker.attempt("topic create app.new", user="app")
        assert allowed.returncode == 0, f"the user lost its password, role or ACL: {allowed.stderr}"
        assert "AccessDenied" in self.broker.attempt("topic create other", user="app").stderr, "ACLs are not enforced"


def kcat(broker: StoredBroker, topic: str, *arguments: str) -> list[str]:
    login = {"security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "SCRAM-SHA-256", "sasl.username": "admin",
             "sasl.password": broker.password.read_text()}
    return ["kcat", "-b", f"127.0.0.1:{broker.port(1) + 3}", "-t", topic, *arguments,
            *(part for name, value in login.items() for part in ("-X", f"{name}={value}"))]


class Transactions(Part):
    """A committed and an aborted transaction, and one that is open when the broker is killed."""

    topics = (("ledger", [NEW]),)

    def store(self) -> None:
        self.run("topic create ledger --partitions 1")
        self.abandon("aborted")
        self.run("transaction abort aborted --yes")
        subprocess.run(self.producer("committed"), input=b"committed\n" * 20, check=True, timeout=60)

    def store_in_wal(self) -> None:
        self.abandon("open")
        assert self.run("consume ledger") == ["committed"] * 20, "the release shows other records than the committed"

    def producer(self, name: str) -> list[str]:
        return kcat(self.broker, "ledger", "-P", "-X", f"transactional.id={name}",
                    "-X", "transaction.timeout.ms=600000")

    def abandon(self, name: str) -> None:
        reader = kcat(self.broker, "ledger", "-C", "-e", "-q", "-X", "isolation.level=read_uncommitted")
        with subprocess.Popen(self.producer(name), stdin=subprocess.PIPE, bufsize=0) as producer:
            try:
                # kcat reads its input in blocks, so a single line would wait in its buffer.
                assert producer.stdin
                producer.stdin.write(f"{name:<100}\n".encode() * 50)
                wait_for(f"the records of transaction {name}",
                         lambda: name in subprocess.check_output(reader, text=True, timeout=60), 60, 0.2)
            finally:
                producer.kill()

    def check(self) -> None:
        # This fails if the transaction has timed out first. If it stayed open, the new record would be hidden.
        self.broker.attempt("transaction abort open --yes")
        self.run("produce ledger", [NEW])


class Tiered(Part):
    """A topic whose oldest records only the object store has."""

    topics = (("events", [NEW]),)

    def store(self) -> None:
        others = set(self.broker.data(1).glob("segments/*"))
        self.run("topic create events --partitions 1 --config remote.storage=true"
                 " --config local.retention.bytes=4KiB --config segment.bytes=4KiB")
        for first in range(0, len(EVENTS), 60):
            self.run("produce events", EVENTS[first:first + 60])

        def is_evicted() -> bool:
            segments = [path for path in self.broker.data(1).glob("segments/*/*.log") if path.parent not in others]
            return bool(segments) and all(int(path.name[:20]) > 1 for path in segments)
        wait_for("the eviction of the oldest records", is_evicted, 120, 0.5)

    def check(self) -> None:
        self.run("produce events", [NEW])


class Backup(Part):
    """An encrypted backup of the whole cluster."""

    def location(self) -> str:
        return f"{self.broker.kept / 'backup'} --key-file {self.broker.key}"

    def store(self) -> None:
        self.run(f"backup create --to {self.location()}")

    def check(self) -> None:
        self.run(f"backup restore --from {self.location()} --topic events --as restored")

    def check_again(self) -> None:
        assert self.run("consume restored") == EVENTS, "the backup was not restored whole"


class Spool(Part):
    """Records that the release's CLI spooled while the broker was down."""

    def store(self) -> None:
        self.run("topic create spooled --partitions 1")

    def store_offline(self) -> None:
        self.run(f"produce spooled --spool {self.broker.kept / 'spool'} --delivery-timeout 1s", SPOOLED)

    def check(self) -> None:
        self.run(f"produce spooled --spool {self.broker.kept / 'spool'}", [NEW])

    def check_again(self) -> None:
        assert self.run("consume spooled") == [*SPOOLED, NEW], "the spool was not forwarded whole"


class KafkaBatches(Part):
    """Batches as a Kafka client sent them, with keys and headers."""

    topics = (("kafka", [NEW]),)

    def store(self) -> None:
        self.run("topic create kafka --partitions 1")
        for codec in ("none", "gzip", "snappy", "zstd"):
            self.produce(codec)

    def store_in_wal(self) -> None:
        self.produce("lz4")

    def produce(self, codec: str) -> None:
        subprocess.run(kcat(self.broker, "kafka", "-P", "-K", ":", "-z", codec, "-H", f"codec={codec}"),
                       input="\n".join(LINES[:20]), text=True, check=True, timeout=60)

    def check(self) -> None:
        self.run("produce kafka", [NEW])


class Schemas(Part):
    """Two versions of an Avro schema, and a record of each."""

    def store(self) -> None:
        self.run("topic create people --partitions 1")
        self.add_version({"name": "Ada"})

    def store_in_wal(self) -> None:
        self.add_version({"name": "Grace", "city": "Arlington"})

    def add_version(self, record: dict[str, str]) -> None:
        fields = [{"name": name, "type": "string", "default": ""} for name in record]
        schema = json.dumps({"type": "record", "name": "Person", "fields": fields})
        self.run("schema register people-value - --format avro", [schema])
        self.run("produce people --encode", [json.dumps(record)])

    def check(self) -> None:
        self.run("produce people --encode", [json.dumps({"name": NEW})])

    def check_again(self) -> None:
        people = [json.loads(line) for line in self.run("consume people --decode")]
        expected = [{"name": "Ada"}, {"name": "Grace", "city": "Arlington"}, {"name": NEW, "city": ""}]
        assert people == expected, f"the records decode as {people}"


class Definitions(Part):
    """The release's export of the whole set-up, with gateway queues and routes, must match the upgraded cluster."""

    ROUTES = """
queues: [{name: paid, protocol: amqp}, {name: mail, protocol: sqs}]
exchanges: [{name: shop, type: topic}]
bindings: [{exchange: shop, queue: paid, routingKey: order.*.paid}]
snsTopics: [news]
snsSubscriptions: [{topic: news, queue: mail}]
"""

    def store(self) -> None:
        self.run("apply --file -", [self.ROUTES])

    def store_in_wal(self) -> None:
        (self.broker.kept / "cluster.yaml").write_text("\n".join(self.run("export")))

    def check_again(self) -> None:
        done = self.broker.attempt(f"apply --check --file {self.broker.kept / 'cluster.yaml'}")
        assert done.returncode == 0, f"the cluster differs from the definition file:\n{done.stdout}{done.stderr}"


class Link(Part):
    """A link with a mirror topic. It is paused, so that no later run contacts the address of its source."""

    topics = (("mirrored", [NEW]),)
    settings = (("Links.AllowedSources", "127.0.0.1"),)

    def store(self) -> None:
        with StoredBroker(self.broker.server, self.broker.program, port_offset=10) as source:
            source.restart({})
            source.wait_for_level()
            source.run("topic create mirrored --partitions 1")
            source.run("produce mirrored", LINES[:20])
            self.run(f"link create old-site --clusterlog {source.bootstrap} --topic mirrored --no-acls --no-schemas")
            wait_for("the copy", lambda: self.broker.attempt("consume mirrored").stdout.splitlines() == LINES[:20], 60)
            self.run("link pause old-site")

    def check(self) -> None:
        assert self.broker.report("link describe old-site")["isPaused"], "the link is no longer paused"
        self.run("link failover old-site --yes")
        self.run("produce mirrored", [NEW])


class Growth(Part):
    """Topics that have grown, while a group and an ordered queue still have work in the first partition."""

    topics = (("grown", []), ("grown-late", []))

    def store(self) -> None:
        self.run("topic create grown --partitions 1")
        self.run("subscription create in-order --topic grown --config order=key")
        self.run("produce grown --key-separator :", LINES[:50])
        self.run("consume grown --group followers --max 10")
        self.run("topic create grown-table --partitions 1 --config cleanup=compact")
        self.run("produce grown-table --key-separator :", LINES)
        for topic in ("grown", "grown-table"):
            self.run(f"topic grow {topic} --partitions 4")
        self.run("produce grown --key-separator :", LINES[50:])
        self.run("produce grown-table --key-separator :", [f"{key}:{value}" for key, value in REPLACED.items()])

    def store_in_wal(self) -> None:
        self.run("topic create grown-late --partitions 1")
        self.run("produce grown-late --key-separator :", LINES[:50])
        self.run("subscription create late-in-order --topic grown-late --config order=key")
        self.run("topic grow grown-late --partitions 2")
        self.run("produce grown-late --key-separator :", LINES[50:])

    def check(self) -> None:
        for queue in ("in-order", "late-in-order"):
            partitions = self.broker.report(f"subscription describe {queue}")["partitions"]
            waits = [partition.get("wait") for partition in partitions[1:]]
            assert waits and all(waits), f"the new partitions of {queue} do not wait for their parent: {partitions}"
            worked = self.run(f"subscription consume {queue} --key-separator : --follow --limit {len(LINES)}")
            assert by_key(worked) == by_key(LINES), f"{queue} lost, repeated or reordered the tasks of a key"

        read = self.run(f"consume grown --group followers --key-separator : --follow --max {len(LINES) - 10}")
        assert by_key(read) == by_key(LINES[10:]), "the group lost, repeated or reordered the records of a key"

        # Nothing tells whether the owner asked for that growth, so compaction must stay within each partition.
        settings = self.broker.report("topic describe grown-table")["config"]
        assert "compaction.scope" not in settings, f"the upgrade has chosen a compaction scope: {settings}"
        self.run("topic alter grown-table --config compaction.scope=topic")

    def check_again(self) -> None:
        for key, value in (LATEST | REPLACED).items():
            assert self.run(f"get grown-table {key}") == [value], f"{key} does not have its latest value"


def by_key(lines: list[str]) -> list[str]:
    """Groups the lines by key, and keeps the order of each key's lines."""
    return sorted(lines, key=lambda line: line.partition(":")[0])


class Demotions(Part):
    """A topic that stays demoted, and one whose demotion is only in the WAL and is undone after the upgrade."""

    topics = (("demoted", []), ("returned", [NEW]))

    def store(self) -> None:
        for topic in ("demoted", "returned"):
            self.run(f"topic create {topic} --partitions 1")
            self.run(f"produce {topic}", LINES[:20])
        self.run("topic demote demoted --reason moved-west")

    def store_in_wal(self) -> None:
        self.run("topic demote returned --reason moved-north")

    def check(self) -> None:
        self.assert_refuses_trims("returned", "moved-north")
        self.run("topic demote returned --undo")
        self.run("produce returned", [NEW])

    def check_again(self) -> None:
        self.assert_refuses_trims("demoted", "moved-west")

    def assert_refuses_trims(self, topic: str, reason: str) -> None:
        refusal = self.broker.attempt(f"topic purge {topic} --yes").stderr
        assert reason in refusal, f"{topic} has lost its demotion or the reason: {refusal}"


# What each release added. The first parts are stored in plaintext, and all others after encryption is turned on.
PLAIN: tuple[type[Part], ...] = (Basics, DeadLetters)
ADDED: dict[str, tuple[type[Part], ...]] = {
    "0.2.0": (Accounts, Transactions, Tiered, Spool, Backup),
    "0.3.0": (KafkaBatches, Schemas, Link, Definitions),
    "0.4.0": (Growth, Demotions),
}
