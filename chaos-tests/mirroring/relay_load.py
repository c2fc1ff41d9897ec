"""Runs the application of relays.py against a site, as one process for each protocol."""
import contextlib
import subprocess
import sys
from typing import Self

import cluster as harness
import relays
from sites import AMQP, AWS, KAFKA, Site

PROJECT = "chaos-tests/ClusterLog.TaskWorker"
WORKER = harness.ROOT / PROJECT / "bin/Release/net10.0/ClusterLog.TaskWorker.dll"
PROTOCOLS = {"kafka": KAFKA, "amqp": AMQP, "sqs": AWS, "native": 0}
TOPICS = [f"{protocol}-{side}" for protocol in PROTOCOLS for side in ("in", "out")]
PATIENCE_SECONDS = 180


def declare(site: Site) -> None:
    for protocol, connect in relays.CLIENTS.items():
        with contextlib.closing(connect(site.addresses(PROTOCOLS[protocol]))) as client:
            client.declare(f"{protocol}-in")
            client.declare(f"{protocol}-out")
    site.cli("queue", "create", "native-in", "--partitions", "3", "--config", "lease=10s")
    site.cli("topic", "create", "native-out", "--partitions", "3")

    # A subscription without workers keeps a queue's finished inputs for the checks.
    for protocol in ("amqp", "sqs", "native"):
        site.cli("subscription", "create", f"{protocol}-audit", "--topic", f"{protocol}-in")


class Load:
    """The processes run inside a `with` block, and their events can still be read afterwards."""

    def __init__(self, site: Site, name: str) -> None:
        self.site = site
        self.name = name
        self.files = {protocol: site.folder / f"{name}-{protocol}.events" for protocol in PROTOCOLS}
        self.processes: dict[str, subprocess.Popen[bytes]] = {}

    def __enter__(self) -> Self:
        for protocol, path in self.files.items():
            program = [sys.executable, relays.__file__, protocol]
            if protocol == "native":
                program = ["dotnet", str(WORKER), "relay"]
            command = [*program, self.site.addresses(PROTOCOLS[protocol]), self.name]
            with open(path, "ab") as events, open(path.with_suffix(".log"), "ab") as log:
                self.processes[protocol] = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=events, stderr=log)
        return self

    def __exit__(self, *_: object) -> None:
        for process in self.processes.values():
            process.kill()
            process.communicate()

    def values(self, protocol: str, event: str) -> set[str]:
        whole_lines = self.files[protocol].read_text().split("\n")[:-1]
        return {value for kind, value in map(str.split, whole_lines) if kind == event}

    def advance(self, count: int, events: tuple[str, ...] = ("sent", "done")) -> None:
        """Waits until every protocol has so many more of these events."""
        before = {(protocol, event): len(self.values(protocol, event)) for protocol in PROTOCOLS for event in events}
        for (protocol, event), start in before.items():
            self.wait_for_total(protocol, event, start + count)

    def wait_for_total(self, protocol: str, event: str, total: int) -> None:
        def is_reached() -> bool:
            if self.processes[protocol].poll() is not None:
                raise AssertionError(f"the {protocol} application has exited")
            return len(self.values(protocol, event)) >= total

        harness.wait_for(f"{total} {protocol} inputs of '{self.name}' being {event}", is_reached, PATIENCE_SECONDS, 0.2)
