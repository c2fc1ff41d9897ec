"""Starts and kills the processes of ClusterLog.OutboxShop, for the outbox's scenario and benchmark."""
import subprocess
import sys
from collections.abc import Callable

from cluster import ROOT, Cluster, wait_for
from postgres import Postgres

PROJECT = "chaos-tests/ClusterLog.OutboxShop"
PROGRAM = ROOT / PROJECT / "bin/Release/net10.0/ClusterLog.OutboxShop.dll"
TIMEOUT = 180


class Shop:
    """The application's processes, by mode."""

    def __init__(self, cluster: Cluster, database: Postgres, options: str = "") -> None:
        self.cluster, self.database, self.options = cluster, database, options
        self.processes: dict[str, subprocess.Popen[str]] = {}
        cluster.cli("topic", "create", "orders", "--partitions", "3")
        cluster.cli("topic", "create", "orders-plain", "--partitions", "3", "--config", "deduplication.window=0")

    def command(self, mode: str) -> list[str]:
        return ["dotnet", str(PROGRAM), mode, self.cluster.bootstrap, self.database.connection_string + self.options]

    def log(self, mode: str) -> str:
        return (self.cluster.folder / f"{mode}.log").read_text(errors="replace")

    def restart(self, mode: str) -> None:
        self.kill(mode)
        with open(self.cluster.folder / f"{mode}.log", "w") as log:
            self.processes[mode] = subprocess.Popen(
                self.command(mode), stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, text=True)

    def kill(self, mode: str) -> None:
        if process := self.processes.pop(mode, None):
            process.kill()
            process.communicate()

    def close(self) -> None:
        for mode in list(self.processes):
            self.kill(mode)

    def write(self, first: int, last: int) -> None:
        writer = self.processes["write"]
        assert writer.stdin and writer.stdout
        print(first, last, file=writer.stdin, flush=True)
        if not writer.stdout.readline():
            sys.exit(f"FAILED: the writer has ended\n{self.log('write')}")

    def wait(self, what: str, condition: Callable[[], bool]) -> None:
        def check() -> bool:
            for mode, process in self.processes.items():
                if process.poll() is not None:
                    sys.exit(f"FAILED: the {mode} process has ended\n{self.log(mode)}")
            return condition()
        wait_for(what, check, TIMEOUT, every=0.25)

    def wait_for_effects(self, count: int) -> None:
        self.wait(f"{count} effects", lambda: self.database.number("SELECT count(*) FROM effects") >= count)
