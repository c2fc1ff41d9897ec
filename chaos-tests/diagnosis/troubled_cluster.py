"""Three brokers whose disks, clocks and settings an incident can change, and the shape of an incident."""
import contextlib
import dataclasses
import datetime
import json
import pathlib
import subprocess
from collections.abc import Callable, Iterator
from typing import Any

import cluster as harness
from cluster import Cluster

# Older than the thresholds of doctor and of the alerts.
BACKLOG_AGE = datetime.timedelta(hours=2)


@dataclasses.dataclass(frozen=True)
class Expected:
    """What an incident must cause. `advice` does by hand what a finding's text asks for beyond its command."""

    findings: tuple[str, ...]
    alert: str
    advice: Callable[[], object] | None = None


class TroubledCluster(Cluster):
    """Each broker has two data directories, the HTTP API and a Kafka listener."""

    def __init__(self) -> None:
        server = pathlib.Path(harness.TOOLS, harness.POWER_LOSS.name) if harness.TOOLS else harness.POWER_LOSS
        super().__init__(server=server, arguments_of=self._arguments, environment_of=self._environment)
        self.settings: dict[int, dict[str, object]] = {broker: {} for broker in self.ids()}
        self.tiered_store = self.folder / "tiered"

    def data(self, broker: int) -> str:
        return f"{self.disk(broker, 1)}/data,{self.disk(broker, 2)}/data"

    def disk(self, broker: int, number: int) -> pathlib.Path:
        return self.folder / f"broker-{broker}-disk-{number}"

    def restart(self, broker: int) -> None:
        self.kill(broker)
        self.start(broker)

    def control(self, broker: int, device: str, text: str) -> None:
        """Changes the "disk" or the "clock" of a running broker."""
        draft = self.folder / "control.draft"
        draft.write_text(text)
        draft.replace(self.folder / f"broker-{broker}.{device}")

    def configure(self, brokers: tuple[int, ...], settings: dict[str, object]) -> None:
        """Restarts the brokers with these further settings, in place of any earlier ones."""
        for broker in brokers:
            self.settings[broker] = settings
            self.restart(broker)
        self.wait_ready(180)

    @contextlib.contextmanager
    def topic(self, name: str, *options: str) -> Iterator[None]:
        self.cli("topic", "create", name, *options)
        yield
        self.cli("topic", "delete", name, "--yes")

    def produce_backlog(self, topic: str) -> None:
        sent_at = datetime.datetime.now(datetime.UTC) - BACKLOG_AGE
        line = json.dumps({"value": "work", "timestamp": sent_at.isoformat(timespec="milliseconds")}) + "\n"
        command = self.command("produce", topic, "--format", "json")
        subprocess.run(command, input=line * 5, text=True, capture_output=True, check=True)

    def findings(self) -> list[Any]:
        """The warnings and critical findings of doctor."""
        report = self.cli("doctor", check=False)
        return [finding for finding in report["findings"] if finding["severity"] != "notice"]

    def _arguments(self, broker: int) -> list[str]:
        settings = {"Web.Mode": "api", "Kafka.Listen": f"127.0.0.1:{self.port(broker) + 3}",
                    "TieredStorage.Location": self.tiered_store, "Links.AllowedSources": "127.0.0.1",
                    **self.settings[broker]}
        return [word for name, value in settings.items() for word in ("--set", f"{name}={value}")]

    def _environment(self, broker: int) -> dict[str, str]:
        return {"POWER_LOSS_CONTROL": f"{self.folder}/broker-{broker}.disk",
                "POWER_LOSS_CLOCK": f"{self.folder}/broker-{broker}.clock"}


def unmount(folder: pathlib.Path) -> Callable[[], None]:
    """Puts a file in a folder's place, which not even root can use. Returns the function that undoes it."""
    aside = folder.rename(folder.with_suffix(".aside"))
    folder.touch()

    def mount() -> None:
        folder.unlink()
        aside.rename(folder)
    return mount
