#!/usr/bin/env python3
"""The Orders sample runs under Aspire, and stopping the app host leaves no process behind.

The dashboard takes three ports from PORT_BASE. CONFIGURATION (Release) names the build.
"""
import contextlib
import json
import os
import pathlib
import signal
import subprocess
import tempfile
import urllib.request
import uuid
from typing import Any

import cluster

APP_HOST = "samples/Orders.AppHost"
CONFIGURATION = os.environ.get("CONFIGURATION", "Release")
DEPARTMENTS = ("payment", "inventory", "mail", "analytics")
ORDERS, PARTITIONS = 1000, 6

# Every descendant inherits it, also the orchestrator, which detaches from its parent.
MARK = ("ASPIRE_SCENARIO", uuid.uuid4().hex)


def main() -> None:
    parser = cluster.parser(__doc__)
    parser.add_argument("--kill", action="store_true", help="end the app host as a debugger does, without Ctrl-C")
    stop = signal.SIGKILL if parser.parse_args().kill else signal.SIGINT
    if "NO_BUILD" not in os.environ:
        subprocess.run(["dotnet", "build", "-c", CONFIGURATION, "-v", "quiet", APP_HOST], cwd=cluster.ROOT, check=True)

    cluster.refuse_used(range(cluster.PORT_BASE, cluster.PORT_BASE + 3))
    with tempfile.NamedTemporaryFile("w+") as log:
        app_host = start(log.fileno())
        try:
            check_orders()
            os.killpg(app_host.pid, stop)
            app_host.wait(30)
            cluster.wait_for("the end of every process", lambda: not processes(), 45, 0.2)
            cluster.say("ok: no process is left")
        except BaseException:
            print(pathlib.Path(log.name).read_text()[-3000:], *processes().values(), sep="\n")
            raise
        finally:
            for pid in processes():
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)


def start(log: int) -> subprocess.Popen[bytes]:
    command = ["dotnet", "run", "--no-build", "-c", CONFIGURATION, "--project", APP_HOST]
    urls = ("ASPNETCORE_URLS", "ASPIRE_DASHBOARD_OTLP_ENDPOINT_URL", "ASPIRE_RESOURCE_SERVICE_ENDPOINT_URL")
    for port, name in enumerate(urls, cluster.PORT_BASE):
        command += ["-e", f"{name}=http://localhost:{port}"]
    environment = os.environ | dict([MARK]) | {"ASPIRE_DASHBOARD_TELEMETRY_OPTOUT": "true"}

    # A shell's background job ignores SIGINT, and its children would inherit that.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    return subprocess.Popen(
        command, cwd=cluster.ROOT, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
        start_new_session=True)


def check_orders() -> None:
    api = f"http://127.0.0.1:{cluster.wait_for('the start of the server', port_base, 90, 0.2) + 2}/api/v1"
    for department in DEPARTMENTS:
        url = f"{api}/groups/orders-{department}"
        cluster.wait_for(f"the last order of {department}", lambda url=url: is_done(url), 90, 0.2)
    cluster.wait_for("the dashboard", lambda: get(f"http://localhost:{cluster.PORT_BASE}/login"), 30, 0.2)
    cluster.say(f"ok: {len(DEPARTMENTS)} groups have committed {ORDERS} orders of the declared topic")


def is_done(url: str) -> bool:
    partitions: list[dict[str, Any]] = json.loads(get(url) or "{}").get("partitions", [])
    return len(partitions) == PARTITIONS and sum(one.get("committedOffset") or 0 for one in partitions) == ORDERS


def get(url: str) -> bytes | None:
    try:
        with urllib.request.urlopen(url, timeout=5) as response:
            return bytes(response.read())
    except OSError:
        return None


def port_base() -> int | None:
    """The ports that the app host chose for the server."""
    commands = (command for command in processes().values() if "--port-base" in command)
    return next((int(command[command.index("--port-base") + 1]) for command in commands), None)


def processes() -> dict[int, list[str]]:
    """The command line of each running process that this script started, directly or not."""
    found = {}
    for folder in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if "=".join(MARK).encode() in (folder / "environ").read_bytes():
                found[int(folder.name)] = (folder / "cmdline").read_text().split("\0")
    return found


if __name__ == "__main__":
    main()
