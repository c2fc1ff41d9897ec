#!/usr/bin/env python3
"""Runs applications of EasyNetQ, MassTransit, Rebus and Wolverine against `dev`, all with default settings.

NO_BUILD=1 skips the Release builds.
"""
import pathlib
import subprocess
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "chaos-tests/harness"))
import cluster as harness

PROJECT = "tests/interop/ClusterLog.Frameworks"
PROGRAM = harness.ROOT / PROJECT / "bin/Release/net10.0/ClusterLog.Frameworks.dll"
PORT = harness.PORT_BASE + 4


def main() -> int:
    harness.build(PROJECT)
    harness.refuse_used([PORT])
    with tempfile.TemporaryDirectory(prefix="clusterlog-") as folder:
        log = pathlib.Path(folder, "log")
        dev = ["dev", "--data-dir", f"{folder}/data", "--port-base", str(harness.PORT_BASE)]
        with log.open("w") as output:
            server = subprocess.Popen([*harness.launcher(harness.SERVER), *dev], stdout=output, stderr=output)
        try:
            harness.wait_for("the start of dev", lambda: "AMQP" in log.read_text(), 120)
            code = subprocess.run([*harness.launcher(PROGRAM), f"amqp://127.0.0.1:{PORT}"], check=False).returncode
            if code:
                print(log.read_text()[-1500:])
            return code
        finally:
            server.kill()
            server.wait()


if __name__ == "__main__":
    sys.exit(main())
