"""Data that the released CLI stores on released brokers, and must find intact after the upgrade."""
import json
import subprocess

from cluster import say, wait_for

LINES = [f"key-{number % 10}:value {number:03} {'compressible ' * 10}" for number in range(100)]
CODECS = ("gzip", "brotli", "snappy", "lz4", "zstd")


class ReleasedState:
    """A half-read group, a half-worked queue, delayed tasks, message ids, and compacted and compressed topics."""

    def __init__(self, cli, bootstrap):
        self.command = ["dotnet", str(cli), "--bootstrap", bootstrap]
        self.read = []
        self.worked = []

    def run(self, arguments, lines=()):
        done = subprocess.run([*self.command, *arguments.split()], input="".join(f"{line}\n" for line in lines),
                              capture_output=True, text=True, timeout=120, check=False)
        assert done.returncode == 0, f"clusterlog {arguments}: exit code {done.returncode}\n{done.stderr}"
        return done.stdout.splitlines()

    def store(self):
        self.run("topic create orders --partitions 3")
        self.run("produce orders --key-separator :", LINES)
        self.run("subscription create work --topic orders")
        self.advance()

        self.run("topic create delays --partitions 1")
        self.run("subscription create reminders --topic delays")
        self.run("produce delays --deliver-after 24h", ["tomorrow"])
        self.run("produce delays --deliver-after 30s", ["soon"])

        self.run("topic create ids --partitions 3 --config deduplication.window=1h")
        self.run("produce ids --message-id import", LINES)

        self.run("topic create table --partitions 3 --config cleanup=compact")
        self.run("produce table --key-separator : --compression gzip", LINES)
        self.check_table()

        self.run("topic create compressed --partitions 1")
        for codec in CODECS:
            self.run(f"produce compressed --compression {codec}", LINES)

    def advance(self):
        """Moves the group and the queue on by 30 records each."""
        read = self.run("consume orders --group readers --key-separator : --max 30")
        worked = self.run("subscription consume work --key-separator : --limit 30")
        assert len(read) == len(worked) == 30, f"the group got {len(read)} records and the queue {len(worked)}, expected 30"
        self.read += read
        self.worked += worked

    def check(self):
        self.read += self.run("consume orders --group readers --key-separator :")
        assert sorted(self.read) == sorted(LINES), "the group did not resume at its committed offsets"
        self.worked += self.run(f"subscription consume work --key-separator : --follow --limit {len(LINES) - len(self.worked)}")
        self.worked += self.run("subscription consume work --key-separator :")
        assert sorted(self.worked) == sorted(LINES), "the queue lost or repeated tasks"

        due = wait_for("delivery of the delayed task", lambda: self.run("subscription consume reminders"), 60)
        assert due == ["soon"], f"delivered {due}, expected only the task that is due"
        delayed = self.run("subscription peek reminders --state delayed --output json")
        waiting = [json.loads(line)["value"] for line in delayed]
        assert waiting == ["tomorrow"], f"{waiting} is waiting, expected the task that is not due"

        self.run("produce ids --message-id import", [*LINES, "new"])
        assert sorted(self.run("consume ids")) == sorted([*LINES, "new"]), "message ids were forgotten"

        self.check_table()
        assert self.run("consume compressed") == LINES * len(CODECS), "compressed records changed"
        say("the group, queue, delays, message ids, and compacted and compressed topics are intact")

    def check_table(self):
        for key, value in dict(line.split(":") for line in LINES).items():
            assert self.run(f"get table {key}") == [value], f"{key} does not have its latest value"
