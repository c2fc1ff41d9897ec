"""Runs `clusterlog-server dev`: three brokers in one process, with every listener."""
import contextlib
import dataclasses
import pathlib
import shlex
import subprocess
import tempfile
from collections.abc import Iterator

import cluster as harness

KAFKA, AMQP, AWS, SCHEMA_REGISTRY, REDIS, PUBSUB = 3, 4, 5, 6, 7, 8


@dataclasses.dataclass(frozen=True)
class Dev:
    """What the server printed at its start, and the environment that logs the CLI in to a secure one."""

    printed: str
    login: dict[str, str]


@contextlib.contextmanager
def running(*options: str, port_base: int | None = harness.PORT_BASE) -> Iterator[Dev]:
    """Starts a new cluster and kills it at the end. If the block fails, the end of the server's log is printed.

    Without a port base, the server chooses its ports, among them each protocol's usual one.
    """
    if port_base is not None:
        harness.refuse_used([port_base, port_base + KAFKA, port_base + AMQP, port_base + SCHEMA_REGISTRY])
        options = (*options, "--port-base", str(port_base))
    with tempfile.TemporaryDirectory(prefix="clusterlog-") as folder:
        log, data = pathlib.Path(folder, "log"), pathlib.Path(folder, "data")
        command = [*harness.launcher(harness.SERVER), "dev", "--data-dir", str(data), *options]
        with log.open("w") as output:
            server = subprocess.Popen(command, stdout=output, stderr=output)
        try:
            harness.wait_for("the start of dev", lambda: "SQS and SNS" in log.read_text(), 120)
            exports = shlex.split((data / "admin.env").read_text()) if "--secure" in options else []
            yield Dev(log.read_text(), dict(word.split("=", 1) for word in exports if word != "export"))
        except BaseException:
            print(log.read_text()[-1500:])
            raise
        finally:
            server.kill()
            server.wait()
