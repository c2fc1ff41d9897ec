"""Runs `clusterlog-server dev`: three brokers in one process, with every listener."""
import contextlib
import pathlib
import subprocess
import tempfile
from collections.abc import Iterator

import cluster as harness

KAFKA, AMQP = 3, 4


@contextlib.contextmanager
def running(port_base: int = harness.PORT_BASE) -> Iterator[None]:
    """Starts a new cluster and kills it at the end. If the block fails, the end of the server's log is printed."""
    harness.refuse_used([port_base, port_base + KAFKA, port_base + AMQP])
    with tempfile.TemporaryDirectory(prefix="clusterlog-") as folder:
        log = pathlib.Path(folder, "log")
        command = [*harness.launcher(harness.SERVER), "dev", "--data-dir", f"{folder}/data"]
        with log.open("w") as output:
            server = subprocess.Popen([*command, "--port-base", str(port_base)], stdout=output, stderr=output)
        try:
            harness.wait_for("the start of dev", lambda: "SQS and SNS" in log.read_text(), 120)
            yield
        except BaseException:
            print(log.read_text()[-1500:])
            raise
        finally:
            server.kill()
            server.wait()
