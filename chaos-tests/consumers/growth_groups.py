"""The consumer groups that read growing topics, and the records that each must get."""
import subprocess
import threading
import time
from dataclasses import dataclass

KEYS = 1000

Partition = tuple[str, int]


@dataclass(frozen=True)
class Kind:
    commits: str
    start: str
    is_late: bool = False
    is_slow: bool = False
    protocol: str = "classic"

    @property
    def name(self) -> str:
        parts = [self.commits, self.start, "late" if self.is_late else "", "" if self.protocol == "classic" else "848"]
        return "-".join(filter(None, parts))


BASIC = [Kind("auto", "earliest", is_slow=True), Kind("auto", "earliest", is_slow=True, protocol="consumer")]
ALL = [
    *BASIC,
    Kind("manual", "earliest", is_slow=True),
    Kind("never", "earliest", is_slow=True),
    Kind("auto", "latest"),
    Kind("manual", "latest", is_slow=True),
    Kind("never", "latest"),
    Kind("seek", "latest"),
    Kind("auto", "earliest", is_late=True),
    Kind("never", "earliest", is_late=True),
    Kind("manual", "latest", is_late=True),
    Kind("seek", "latest", is_late=True),
]


def serial_of(value: str) -> int:
    """A value is the record's number among all that were sent, a colon and padding."""
    return int(value.partition(":")[0])


class Group:
    """Follows what the only member of a group prints. It may repeat records."""

    def __init__(self, kind: Kind, process: subprocess.Popen[str], partitions: int, rate: int, is_exact: bool) -> None:
        self.kind = kind
        self.process = process
        self.first_count = partitions
        self.pause = 1 / (0.6 * rate) if kind.is_slow else 0
        self.assigned: set[Partition] = set()
        self.offsets: dict[Partition, set[int]] = {}
        self.reordered = 0
        self.jumps = 0

        # A Kafka consumer without commits starts at the end again in every rebalance, whatever its cause.
        self.forgets = not is_exact and kind.commits == "never" and kind.start == "latest"
        threading.Thread(target=self.read, daemon=True).start()

    def read(self) -> None:
        assert self.process.stdout
        newest: dict[int, int] = {}
        positions: dict[Partition, int] = {}
        for line in self.process.stdout:
            what, topic, number, *record = line.split()
            partition = (topic, int(number))
            if what == "assigned":
                self.assigned.add(partition)
                positions.pop(partition, None)
                continue

            offset, serial = int(record[0]), serial_of(record[1])
            self.jumps += offset > positions.get(partition, offset)
            positions[partition] = offset + 1
            seen = self.offsets.setdefault(partition, set())
            if offset not in seen:
                self.reordered += serial < newest.get(serial % KEYS, 0)
                newest[serial % KEYS] = max(serial, newest.get(serial % KEYS, 0))
                seen.add(offset)
                if self.pause:
                    time.sleep(self.pause)

    def missing(self, stored: dict[Partition, list[int]], tail: int) -> dict[Partition, list[int]]:
        """The offsets that it must still get. Records from the serial `tail` on were sent after its last assignment."""
        found = {}
        for partition, serials in stored.items():
            seen = self.offsets.get(partition, set()).copy()
            absent = [offset for offset in range(self.start_of(partition, serials, tail, seen), len(serials))
                      if offset not in seen]
            if absent:
                found[partition] = absent
        return found

    def start_of(self, partition: Partition, serials: list[int], tail: int, seen: set[int]) -> int:
        if self.kind.start == "earliest" or self.kind.commits == "seek":
            return 0

        # Without a start of its own, it must at least reach the end. `jumps` counts gaps within an assignment.
        last = len(serials) - 1 if serials[-1] >= tail else len(serials)
        if self.forgets:
            return last

        is_added = partition[1] >= self.first_count
        return 0 if is_added else min(seen, default=last)

    @property
    def count(self) -> int:
        return sum(map(len, list(self.offsets.values())))
