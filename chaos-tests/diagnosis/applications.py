"""A worker and a group member whose behaviour an incident can change while they run."""
import abc
import json
import threading
import urllib.request
from typing import Any, Self

import confluent_kafka
from troubled_cluster import TroubledCluster

POLL_SECONDS = 0.5


def kafka_settings(cluster: TroubledCluster) -> dict[str, Any]:
    return {"bootstrap.servers": f"127.0.0.1:{cluster.port(1) + 3}"}


class Application(threading.Thread, abc.ABC):
    """Runs while it is entered. `handled` counts the records that it has received."""

    def __init__(self) -> None:
        super().__init__(daemon=True)
        self.handled = 0
        self.stopping = threading.Event()

    def __enter__(self) -> Self:
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stopping.set()
        self.join()

    def run(self) -> None:
        while not self.stopping.wait(POLL_SECONDS):
            self.handled += self.poll()

    @abc.abstractmethod
    def poll(self) -> int:
        """Handles the next records, and returns their number."""


class Worker(Application):
    """Works on a queue through the HTTP API. Its `action` is "ack", "fail", "reject", or "hang" to keep the leases."""

    def __init__(self, cluster: TroubledCluster, queue: str, action: str = "ack") -> None:
        super().__init__()
        self.url = f"http://127.0.0.1:{cluster.port(1) + 2}/api/v1/subscriptions/{queue}"
        self.action = action
        self.receipts: list[str] = []

    def repair(self) -> None:
        self.action = "ack"

    def poll(self) -> int:
        if not self.receipts:
            received = self._post("receive", {"limit": 1 if self.action == "hang" else 100, "leaseMs": 600_000})
            self.receipts = [item["receipt"] for item in received["items"]]

        count, action = len(self.receipts), self.action
        if count == 0 or action == "hang":
            return 0

        if action == "ack":
            self._post("ack", {"receipts": self.receipts})
        else:
            self._post("nack", {"receipts": self.receipts, "action": action})
        self.receipts = []
        return count

    def _post(self, verb: str, body: dict[str, Any]) -> Any:
        request = urllib.request.Request(
            f"{self.url}/{verb}", json.dumps(body).encode(), {"Content-Type": "application/json"})
        with urllib.request.urlopen(request, timeout=60) as response:
            return json.loads(response.read() or "{}")


class Member(Application):
    """A Kafka consumer in the group of the same name as its topic."""

    def __init__(self, cluster: TroubledCluster, topic: str, commits: bool = True) -> None:
        super().__init__()
        self.commits = commits
        self.is_behind = False
        settings = {"group.id": topic, "auto.offset.reset": "earliest", "enable.auto.commit": False}
        self.consumer = confluent_kafka.Consumer(kafka_settings(cluster) | settings)
        self.consumer.subscribe([topic])

    def __exit__(self, *_: object) -> None:
        super().__exit__()
        self.consumer.close()

    def repair(self) -> None:
        self.commits = True

    def poll(self) -> int:
        count = sum(not message.error() for message in self.consumer.consume(1000, 0))
        self.is_behind |= count > 0
        if self.is_behind and self.commits:
            self.consumer.commit(asynchronous=False)
            self.is_behind = False
        return count
