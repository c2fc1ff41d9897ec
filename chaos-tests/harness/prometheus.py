"""A Prometheus server on loopback that scrapes three brokers. Needs `prometheus` on the PATH."""
import contextlib
import json
import pathlib
import subprocess
import tempfile
import urllib.parse
import urllib.request
from collections.abc import Iterator
from typing import Any

import cluster as harness

MONITORING = harness.ROOT / "deploy/monitoring"
PORT = harness.PORT_BASE + 60
BROKERS = 3


@contextlib.contextmanager
def running(interval: str, *more_rules: pathlib.Path) -> Iterator[None]:
    """Runs Prometheus with the shipped rules, until the block ends."""
    harness.refuse_used([PORT])
    targets = [f"127.0.0.1:{harness.PORT_BASE + 10 * broker + 2}" for broker in range(BROKERS)]
    with tempfile.TemporaryDirectory(prefix="clusterlog-prometheus-") as folder:
        config = pathlib.Path(folder, "prometheus.yaml")
        config.write_text(json.dumps({
            "global": {"scrape_interval": interval, "evaluation_interval": interval},
            "rule_files": [str(path) for path in (MONITORING / "alerts.yaml", *more_rules)],
            "scrape_configs": [{"job_name": "clusterlog", "static_configs": [{"targets": targets}]}],
        }))
        server = subprocess.Popen([
            "prometheus", f"--config.file={config}", f"--storage.tsdb.path={folder}/data", "--log.level=warn",
            f"--web.listen-address=127.0.0.1:{PORT}"])
        try:
            harness.wait_for("the start of Prometheus", lambda: harness.listens(PORT), 120, 0.2)
            yield
        finally:
            server.kill()
            server.wait()


def query(expression: str) -> list[Any]:
    return ask("query?" + urllib.parse.urlencode({"query": expression}))["result"]


def ask(path: str) -> Any:
    with urllib.request.urlopen(f"http://127.0.0.1:{PORT}/api/v1/{path}", timeout=60) as response:
        return json.load(response)["data"]
