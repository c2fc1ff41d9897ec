"""Three brokers, each in its own network namespace."""
import contextlib
import json
import subprocess
import urllib.error
import urllib.request
from collections.abc import Iterator
from typing import Any

import cluster as harness
from namespaces import BROKERS, Links, address, namespace
from queues import PROGRAM

CLIENT, PEER, HTTP, KAFKA, AMQP = 9400, 9401, 9402, 9092, 5672
RECORD_BYTES = 1024
OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))  # No proxy reaches these addresses.

Figures = dict[str, float]


class LinkedCluster(harness.Cluster):
    """Every connection between its brokers crosses `links`, on which one TCP connection carries `tcp_rate` MB/s."""

    def __init__(self, links: Links, server: str, cli: str, settings: list[str]) -> None:
        super().__init__(len(BROKERS), [f"--set={setting}" for setting in settings], server)
        self.links = links
        self.tcp_rate = links.plain_tcp()
        self.program = cli
        self.members = ",".join(f"{broker}={address(broker)}:{PEER}" for broker in BROKERS)

    def wait_ready(self, seconds: int = 180) -> None:
        try:
            super().wait_ready(seconds)
        except BaseException:
            self.kill_all()  # A `with` whose entry fails does not exit.
            raise

    @property
    def bootstrap(self) -> str:
        return ",".join(f"{address(broker)}:{CLIENT}" for broker in BROKERS)

    def start(self, broker: int) -> None:
        ports = {"client": CLIENT, "peer": PEER, "http": HTTP, "kafka": KAFKA, "amqp": AMQP}
        listeners = [f"--{name}-listen={address(broker)}:{port}" for name, port in ports.items()]
        with open(self.folder / f"broker-{broker}.log", "ab") as log:
            self.processes[broker] = subprocess.Popen(
                ["nsenter", f"--net={namespace(broker)}", *harness.launcher(self.server), "run",
                 f"--broker-id={broker}", f"--data-dir={self.data(broker)}", f"--cluster={self.members}",
                 "--web=api", *listeners, *self.extra],
                stdout=log, stderr=log)

    def http(self, broker: int, path: str) -> str | None:
        try:
            return request(broker, "GET", path)
        except OSError:
            return None

    def total(self, metric: str) -> float:
        return float(sum(self.metric(broker, f"clusterlog_broker_{metric}") for broker in BROKERS))

    def command(self, *arguments: str) -> list[str]:
        return [*harness.launcher(self.program), *arguments, "--bootstrap", self.bootstrap]

    def probe(self, name: str, number: int) -> list[str]:
        """The command of one of the measurements in NetworkProbes.cs."""
        return ["dotnet", str(PROGRAM), self.bootstrap, name, str(number)]

    @contextlib.contextmanager
    def topic(self, name: str, partitions: int) -> Iterator[None]:
        request(1, "POST", "/api/v1/topics", {"name": name, "partitions": partitions, "replicas": len(BROKERS)})
        yield
        self.cli("topic", "delete", name, "--yes")

    def leaders(self, topic: str) -> list[int]:
        groups = self.cli("cluster", "status", "--all", check=False)["groups"]
        return [group["leader"] for group in groups if group["topic"] == topic]

    @staticmethod
    def move(topic: str, partitions: int, brokers: list[int]) -> None:
        for partition in range(partitions):
            request(1, "PUT", f"/api/v1/topics/{topic}/partitions/{partition}/move", {"brokers": brokers})

    @contextlib.contextmanager
    def load(self, topic: str, *options: str) -> Iterator[None]:
        """Produces during the block. The producer is killed, because a narrow link takes long to drain its buffers."""
        command = self.command("bench", "produce", "--topic", topic, "--duration=1h", *options)
        warnings = self.folder / f"{topic}.log"
        with open(warnings, "w") as log, running(command, stderr=log) as producer:
            yield
            if producer.poll() is not None:
                raise SystemExit(f"FAILED: the producer of {topic} has ended: {warnings.read_text()[-1000:]}")


def request(broker: int, method: str, path: str, body: Any = None) -> str:
    data = None if body is None else json.dumps(body).encode()
    call = urllib.request.Request(
        f"http://{address(broker)}:{HTTP}{path}", data, {"Content-Type": "application/json"}, method=method)
    try:
        with OPENER.open(call, timeout=30) as response:
            return str(response.read().decode())
    except urllib.error.HTTPError as error:
        raise OSError(f"{method} {path}: {error.read().decode()}") from None


@contextlib.contextmanager
def running(command: list[str], **options: Any) -> Iterator[subprocess.Popen[str]]:
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True, **options) as process:
        try:
            yield process
        finally:
            process.kill()
