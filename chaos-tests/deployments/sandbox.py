"""A private network with only loopback, in which processes stand in for containers."""
import contextlib
import os
import pathlib
import re
import shlex
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import threading

import cluster

DEPLOY = cluster.ROOT / "deploy"
IMAGE_ENV = dict(re.findall(r"^ +(CLUSTERLOG__\w+)=(\S+)", (DEPLOY / "docker/Dockerfile").read_text(), re.MULTILINE))


def run(*command, check=True, env=None, **options):
    """Runs a command with additional variables, and returns its result."""
    result = subprocess.run(command, capture_output=True, text=True, timeout=400, check=False, env=os.environ | (env or {}), **options)
    assert not check or result.returncode == 0, f"{command}:\n{result.stdout[-2000:]}{result.stderr}"
    return result


def isolate(*tools):
    """Builds the programs, and restarts this script in its own network and mount namespaces."""
    if "IN_SANDBOX" not in os.environ:
        if missing := [tool for tool in ("unshare", "ip", "kcat", "curl", *tools) if not shutil.which(tool)]:
            sys.exit(f"not on the PATH: {', '.join(missing)}; see docs/operations/deployment.md")
        cluster.build()
        names = "PATH|PYTHONPATH|TMPDIR|KEEP|CLUSTERLOG_TOOLS|DOTNET_.*"
        kept = {name: value for name, value in os.environ.items() if re.fullmatch(names, name)}
        os.execvpe("unshare", ["unshare", "-rnm", sys.executable, *sys.argv], kept | {"IN_SANDBOX": "1", "DOTNET_EnableDiagnostics": "0"})
    run("ip", "link", "set", "lo", "up")
    signal.signal(signal.SIGTERM, signal.default_int_handler)


class Sandbox(contextlib.ExitStack):
    """`inside` and `outside` map host names to addresses. A process resolves only the names of its side."""

    def __init__(self, inside, outside):
        super().__init__()
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="clusterlog-"))
        self.is_kept = os.environ.pop("KEEP", None)
        self.push(self._clean_up)
        self.hosts, self.routes = inside | outside, {}
        for side, hosts in ("inside", inside), ("outside", outside):
            self.write(side, "".join(f"{address} {name}\n" for name, address in ({"localhost": "127.0.0.1"} | hosts).items()))
        run("mount", "--bind", self.folder / "outside", "/etc/hosts")
        run("mount", "--bind", self.write("resolv.conf", "nameserver 127.0.0.1\n"), "/etc/resolv.conf")
        # A command prefix.
        self.inside = ["unshare", "-m", "sh", "-c", 'mount --bind "$0" /etc/hosts && exec "$@"', self.folder / "inside"]
        for name, program in ("clusterlog", cluster.CLI), ("clusterlog-server", cluster.SERVER):
            self.write(f"bin/{name}", f'#!/bin/sh\nexec {shlex.join(cluster.launcher(program))} "$@"\n').chmod(0o755)
        os.environ.update(PATH=f"{self.folder}/bin:{DEPLOY}:{os.environ['PATH']}", HOME=str(self.folder), AWS_EC2_METADATA_DISABLED="true")

    def write(self, name, text):
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def start(self, name, command, env=None):
        with open(self.folder / f"{name}.log", "ab") as log:
            process = subprocess.Popen(command, env=os.environ | (env or {}), stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.callback(process.wait)
        self.callback(process.kill)
        return process

    def start_container(self, name, command, env, mounts):
        """Binds the container's own loopback address instead of 0.0.0.0, and uses the volumes' directories instead of their mount points."""
        def localize(text):
            mount = next((path for path in mounts if text.startswith(path)), None)
            address = self.hosts.get(name, "127.0.0.1")
            return f"{mounts[mount]}{text.removeprefix(mount)}" if mount else text.replace("0.0.0.0", address)

        # The programs themselves may lie under a mount point, such as /tmp.
        programs = (str(cluster.SERVER), str(cluster.CLI))
        command = [str(part) if str(part) in programs else localize(str(part)) for part in command]
        return self.start(name, [*self.inside, *command], {key: localize(value) for key, value in (IMAGE_ENV | env).items()})

    def forward(self, source, target):
        """Stands in for a Service or a published port."""
        if source not in self.routes:
            threading.Thread(target=self._accept, args=(socket.create_server(source), source), daemon=True).start()
        self.routes[source] = target

    def _accept(self, listener, source):
        while True:
            client, _ = listener.accept()
            try:
                server = socket.create_connection(self.routes[source])
            except OSError:
                client.close()
                continue
            for ends in (client, server), (server, client):
                threading.Thread(target=_copy, args=ends, daemon=True).start()

    def _clean_up(self, failed, *_):
        for log in sorted(self.folder.glob("*.log")) if failed else []:
            print(f"== {log.name}\n{log.read_text(errors='replace')[-500:]}", flush=True)
        if failed or self.is_kept:
            cluster.say(f"data and logs stay in {self.folder}")
        else:
            shutil.rmtree(self.folder)


def _copy(source, target):
    with contextlib.suppress(OSError):
        while data := source.recv(65536):
            target.sendall(data)
    with contextlib.suppress(OSError):
        target.shutdown(socket.SHUT_RDWR)
