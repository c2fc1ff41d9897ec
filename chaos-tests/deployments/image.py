#!/usr/bin/env python3
"""Three containers of the image form a cluster, pass its health check, stop on its signal and keep their data.

Usage: chaos-tests/run image BUILD

BUILD is a folder from deploy/publish, which stands in for the Dockerfile's build stage. The base image is made of this
machine's C and TLS libraries, so nothing is pulled. Needs root and buildah, and runs in private namespaces.
"""
import contextlib
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile
from typing import Any

import cluster

from deployments.sandbox import DEPLOY, run

BROKERS = (1, 2, 3)
USER = 1654


def host_of(broker: int) -> str:
    return f"10.94.0.{broker}"


class Image:
    """The Dockerfile's runtime stage, in a store of its own."""

    def __init__(self, folder: pathlib.Path, build: pathlib.Path) -> None:
        self.folder = folder
        self.buildah = ["buildah", "--storage-driver=vfs", f"--root={folder}/store", f"--runroot={folder}/run"]
        self.create_base(build)
        stage = folder / "build"
        shutil.copytree(build, stage / "image/opt/clusterlog")
        (stage / "data/clusterlog").mkdir(parents=True)

        # Only Docker's format has health checks.
        self.call("build", "--format=docker", "--isolation=chroot", "--pull-never", f"--build-context=build={stage}",
                  "--build-arg=RUNTIME_IMAGE=localhost/base", f"--file={DEPLOY}/docker/Dockerfile", "--tag=clusterlog",
                  str(stage))
        self.config: dict[str, Any] = json.loads(self.call("inspect", "--type=image", "clusterlog"))["Docker"]["config"]

    def call(self, *arguments: str) -> str:
        return str(run(*self.buildah, *arguments).stdout).strip()

    def create_base(self, build: pathlib.Path) -> None:
        """Like the real base image, it has no shell, no ICU and no .NET."""
        base = self.call("from", "scratch")
        root = pathlib.Path(self.call("mount", base))
        programs = (build / "clusterlog", build / "clusterlog-server", build / "libcoreclr.so", shutil.which("openssl"))
        for library in set(re.findall(r"(/\S+) \(0x", run("ldd", *programs).stdout)):
            target = root / library.lstrip("/")
            target.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(library, target)
        (root / "tmp").mkdir()
        (root / "tmp").chmod(0o1777)
        self.call("commit", "--format=docker", base, "base")


class Container:
    """A new container of the image, in its broker's network namespace and with that broker's volume."""

    def __init__(self, image: Image, broker: int) -> None:
        self.image = image
        self.log = image.folder / f"broker-{broker}.log"
        limits = ("--ulimit=nofile=4096:4096", "--ulimit=nproc=4096:4096")
        name = image.call("from", "--pull-never", *limits, "localhost/clusterlog")
        [mount] = image.config["Volumes"]
        volume = image.folder / f"volume-{broker}"
        if not volume.exists():
            # As in Docker, a new volume is a copy of the image's directory, with its owner.
            run("cp", "--archive", image.call("mount", name) + mount, volume)

        founders = ",".join(f"{founder}={host_of(founder)}:9401" for founder in BROKERS)
        settings = {"BrokerId": broker, "Cluster": founders, "ClientAdvertised": f"{host_of(broker)}:9400"}
        self.prefix = [
            "nsenter", f"--net=/run/netns/{broker}", *image.buildah, "run", "--isolation=chroot", "--cap-drop=all",
            f"--volume={volume}:{mount}",
            *(f"--env=CLUSTERLOG__{key}={value}" for key, value in settings.items()), name, "--"]
        assert not self.is_healthy(), "the health check passes without a broker"
        with self.log.open("ab") as log:
            self.process = subprocess.Popen([*self.prefix, *image.config["Entrypoint"], *image.config["Cmd"]],
                                            stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def has_started(self) -> bool:
        assert self.process.poll() is None, "the container has exited"
        return self.is_healthy()

    def is_healthy(self) -> bool:
        kind, *command = self.image.config["Healthcheck"]["Test"]
        assert kind == "CMD", kind
        return not run(*self.prefix, *command, check=False).returncode

    def cli(self, *arguments: str, text: str = "") -> str:
        return str(run(*self.prefix, "clusterlog", *arguments, input=text).stdout)

    def find_server(self) -> int:
        """The id of the last process in buildah's chain."""
        pid = self.process.pid
        while children := run("pgrep", "--parent", str(pid), check=False).stdout.split():
            pid = int(children[0])
        return pid

    def stop(self) -> None:
        server = self.find_server()
        assert f"Uid:\t{USER}\t" in pathlib.Path(f"/proc/{server}/status").read_text(), "it runs as another user"
        os.kill(server, signal.Signals[self.image.config["StopSignal"]])
        assert self.process.wait(45) == 0, "the stop signal did not end the broker cleanly"

    def kill(self) -> None:
        if self.process.poll() is None:
            os.kill(self.find_server(), signal.SIGKILL)
        if self.process.wait() != 0:
            print(self.log.read_text(errors="replace")[-2000:])


def create_network() -> None:
    run("mount", "-t", "tmpfs", "tmpfs", "/run")
    run("ip", "link", "add", "hub", "up", "type", "bridge")
    for broker in BROKERS:
        run("ip", "netns", "add", str(broker))
        run("ip", "link", "add", f"port{broker}", "up", "master", "hub", "type", "veth", "peer", "name", "eth0",
            "netns", f"/run/netns/{broker}")
        run("ip", "-netns", str(broker), "-batch", "-",
            input=f"link set lo up\naddress add {host_of(broker)}/24 dev eth0\nlink set eth0 up\n")


def start_all(image: Image, stack: contextlib.ExitStack) -> list[Container]:
    containers = []
    for broker in BROKERS:
        containers.append(Container(image, broker))
        stack.callback(containers[-1].kill)
    for container in containers:
        cluster.wait_for("a passing health check", container.has_started, 120, 0.5)
    return containers


def main() -> None:
    build = pathlib.Path(cluster.arguments(__doc__, ("build", "out/clusterlog")).build).resolve()
    if os.geteuid() != 0 or not shutil.which("buildah"):
        cluster.say("SKIPPED: it needs root and buildah")
        sys.exit(77)
    if "IN_SANDBOX" not in os.environ:
        os.execvpe("unshare", ["unshare", "-nm", sys.executable, *sys.argv], os.environ | {"IN_SANDBOX": "1"})

    signal.signal(signal.SIGTERM, signal.default_int_handler)
    create_network()
    lines = "".join(f"line {number}\n" for number in range(1000))
    with tempfile.TemporaryDirectory(prefix="clusterlog-image-") as folder, contextlib.ExitStack() as stack:
        image = Image(pathlib.Path(folder), build)
        first = start_all(image, stack)
        first[0].cli("topic", "create", "kept", "--partitions=1", "--replicas=3")
        first[1].cli("produce", "kept", text=lines)
        for container in first:
            container.stop()

        second = start_all(image, stack)
        assert second[2].cli("consume", "kept", "--from=earliest", "--until=end") == lines
        for container in second:
            container.stop()
    cluster.say("new containers on the same volumes have every record")


if __name__ == "__main__":
    main()
