"""The single broker of stored_data.py, and the folder that becomes its archive."""
import json
import pathlib
import signal
import subprocess
from collections.abc import Iterable
from typing import Any, Self

import cluster as harness
from cluster import wait_for
from released_state import ReleasedState
from secure_cluster import settings

# The smallest WAL files, and the longest time for which a broker keeps an unused group.
COMMON = {"Storage.WalFileBytes": "16388KiB", "Storage.WalSpareFilesMax": 0, "Groups.Coordinators": 2,
          "Groups.OffsetsRetention": "87600h", "Shards": 2}

# A data directory opens only with the founders that it began with. A lone broker never connects to this address.
FOUNDERS = "1=127.0.0.1:19401"


class StoredBroker(harness.Cluster):
    """`kept` holds everything that the archive has: the data directory, the object store, the backup and so on."""

    def __init__(self, server: pathlib.Path, cli: pathlib.Path, port_offset: int = 0) -> None:
        self.port_offset, self.program = port_offset, cli
        super().__init__(size=1, server=server)
        self.members = FOUNDERS
        self.kept = self.folder / "kept"
        self.kept.mkdir()
        self.key = self.kept / "test-only.key"
        self.password = self.kept / "test-only.password"
        self.state = ReleasedState(cli, self.bootstrap)

    def __enter__(self) -> Self:
        """Starts nothing, since the settings depend on what is put into `kept`."""
        harness.refuse_used(range(self.port(1), self.port(1) + 4))
        return self

    def port(self, broker: int) -> int:  # type: ignore[override]
        return super().port(broker) + self.port_offset

    def data(self, broker: int) -> pathlib.Path:
        return self.kept / "data"

    def restart(self, values: dict[str, Any], sign: signal.Signals = signal.SIGTERM) -> None:
        """Starts the broker with these settings. If there is a key, it also has encryption, logins and tiering."""
        self.kill(1, sign)
        self.extra = settings(COMMON | values)
        if self.key.exists():
            self.extra += settings({
                "Encryption.KeyFile": self.key, "TieredStorage.Location": self.kept / "store",
                "Authentication.Mode": "required", "Authentication.AdminPasswordFile": self.password,
                "Authorization.Mode": "enforce"})
            self.state.command = self.command(*self.login("admin"))
        self.start(1)
        wait_for("the broker being ready", self.is_ready, 60, 0.1)

    def is_ready(self) -> bool:
        assert self.processes[1].poll() is None, f"the broker has ended:\n{self.log(1)}"
        return bool(self.http(1, "/health/ready"))

    def wait_for_level(self) -> int:
        """Waits until the feature level is the highest that the broker speaks, and returns it."""
        def risen() -> int:
            listed = self.report("broker list")
            level = int(listed["featureLevel"])
            return level if level == listed["brokers"][0]["highestFeatureLevel"] else 0
        return int(wait_for("the rise of the feature level", risen, 60, 0.5))

    def login(self, user: str) -> list[str]:
        return ["--user", user, "--password-file", str(self.password)]

    def command(self, *arguments: str) -> list[str]:
        return [*harness.launcher(self.program), "--bootstrap", self.bootstrap, *arguments]

    def attempt(self, arguments: str, user: str = "admin") -> subprocess.CompletedProcess[str]:
        return subprocess.run(self.command(*self.login(user), *arguments.split()),
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120, check=False)

    def run(self, arguments: str, lines: Iterable[str] = ()) -> list[str]:
        return self.state.run(arguments, lines)

    def report(self, arguments: str) -> Any:
        return json.loads("\n".join(self.run(f"{arguments} --output json")))

    def records(self, topic: str) -> dict[str, Any]:
        """Every record with all its fields, by PARTITION@OFFSET."""
        records = [json.loads(line) for line in self.run(f"consume {topic} --output json")]
        placed = {f"{record['partition']}@{record['offset']}": record for record in records}
        assert len(placed) == len(records), f"{topic} repeats an offset"
        return placed

    def has_file(self, pattern: str) -> bool:
        return any(self.data(1).glob(pattern))
