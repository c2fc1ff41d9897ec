"""Data that the released CLI stores on released brokers, and must find intact after the upgrade."""
import json
import pathlib
import subprocess
from collections.abc import Iterable

from cluster import launcher, say, wait_for

# The archives in recorded/ hold these records too, so a change needs new recordings.
LINES = [f"key-{number % 10}:value {number:03} {'compressible ' * 10}" for number in range(100)]
LATEST = dict(line.split(":") for line in LINES)
CODECS = ("gzip", "brotli", "snappy", "lz4", "zstd")


class ReleasedState:
    """A half-read group, a half-worked queue, delayed tasks, message ids, and compacted and compressed topics."""

    def __init__(self, cli: pathlib.Path, bootstrap: str) -> None:
        self.command = [*launcher(cli), "--bootstrap", bootstrap]
        self.read: list[str] = []
        self.worked: list[str] = []

    def run(self, arguments: str, lines: Iterable[str] = ()) -> list[str]:
        done = subprocess.run([*self.command, *arguments.split()], input="".join(f"{line}\n" for line in lines),
                              capture_output=True, text=True, timeout=120, check=False)
        assert done.returncode == 0, f"clusterlog {arguments}: exit code {done.returncode}\n{done.stderr}"
        return done.stdout.splitlines()

    def store(self, soon: str = "30s", tomorrow: str = "24h") -> None:
        """`soon` and `tomorrow` are the delays of the task that the check waits for, and of the one that stays."""
        self.run("topic create orders --partitions 3")
        self.run("produce orders --key-separator :", LINES)
        self.run("subscription create work --topic orders")
        self.advance()

        self.run("topic create delays --partitions 1")
        self.run("subscription create reminders --topic delays")
        self.run(f"produce delays --deliver-after {tomorrow}", ["tomorrow"])
        self.run(f"produce delays --deliver-after {soon}", ["soon"])

        self.run("topic create ids --partitions 3 --config deduplication.window=1h")
        self.run("produce ids --message-id import", LINES)

        self.run("topic create table --partitions 3 --config cleanup=compact")
        self.run("produce table --key-separator : --compression gzip", LINES)
        self.check_table()

        self.run("topic create compressed --partitions 1")
        for codec in CODECS:
            self.run(f"produce compressed --compression {codec}", LINES)

    def advance(self) -> None:
        """Moves the group and the queue on by 30 records each."""
        read = self.run("consume orders --group readers --key-separator : --max 30")
        worked = self.run("subscription consume work --key-separator : --limit 30")
        assert len(read) == len(worked) == 30, f"the group got {len(read)} records and the queue {len(worked)}, expected 30"
        self.read += read
        self.worked += worked

    def check(self) -> None:
        self.check_readers()
        self.check_delays()
        self.check_ids()
        self.check_table()
        assert self.run("consume compressed") == LINES * len(CODECS), "compressed records changed"
        say("the group, queue, delays, message ids, and compacted and compressed topics are intact")

    def check_readers(self) -> None:
        self.read += self.run("consume orders --group readers --key-separator :")
        assert sorted(self.read) == sorted(LINES), "the group did not resume at its committed offsets"
        self.worked += self.run(f"subscription consume work --key-separator : --follow --limit {len(LINES) - len(self.worked)}")
        self.worked += self.run("subscription consume work --key-separator :")
        assert sorted(self.worked) == sorted(LINES), "the queue lost or repeated tasks"

    def check_delays(self) -> None:
        due = wait_for("delivery of the delayed task", lambda: self.run("subscription consume reminders"), 60)
        assert due == ["soon"], f"delivered {due}, expected only the task that is due"
        delayed = self.run("subscription peek reminders --state delayed --output json")
        waiting = [json.loads(line)["value"] for line in delayed]
        assert waiting == ["tomorrow"], f"{waiting} is waiting, expected the task that is not due"

    def check_ids(self) -> None:
        self.run("produce ids --message-id import", [*LINES, "new"])
        assert sorted(self.run("consume ids")) == sorted([*LINES, "new"]), "message ids were forgotten"

    def check_table(self, keys: Iterable[str] = LATEST) -> None:
        for key in keys:
            assert self.run(f"get table {key}") == [LATEST[key]], f"{key} does not have its latest value"
