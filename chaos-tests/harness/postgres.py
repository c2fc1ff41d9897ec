"""Runs a PostgreSQL server on loopback, in a temporary directory.

Its programs come from the folder that POSTGRES_BIN names, else from the PATH, else from /usr/lib/postgresql/*/bin.
"""
import os
import pathlib
import pwd
import shutil
import signal
import subprocess
import sys
import tempfile
from typing import Any, Self

from cluster import PORT_BASE, refuse_used, say, wait_for

SKIPPED = 77


def find_programs() -> pathlib.Path:
    """The folder with initdb, postgres and psql. Ends the script as skipped if there is none."""
    if "POSTGRES_BIN" in os.environ:
        return pathlib.Path(os.environ["POSTGRES_BIN"]).resolve()
    if on_path := shutil.which("initdb"):
        return pathlib.Path(on_path).resolve().parent
    if installed := list(pathlib.Path("/usr/lib/postgresql").glob("*/bin/initdb")):
        return max(installed, key=lambda path: float(path.parts[-3])).parent
    say("skipped: PostgreSQL is not installed; POSTGRES_BIN can name its folder of programs")
    sys.exit(SKIPPED)


def server_account() -> dict[str, Any]:
    """The subprocess arguments that run the server as another user if this is root, which PostgreSQL refuses."""
    if os.geteuid() != 0:
        return {}
    nobody = pwd.getpwnam("nobody")
    return {"user": nobody.pw_uid, "group": nobody.pw_gid, "extra_groups": []}


class Postgres:
    """A server with the given settings, such as "synchronous_commit=off"."""

    port = PORT_BASE + 39

    def __init__(self, *settings: str) -> None:
        self.programs = find_programs()
        self.settings = ["listen_addresses=127.0.0.1", "unix_socket_directories=", f"port={self.port}", *settings]

    def __enter__(self) -> Self:
        refuse_used([self.port])
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="postgres-"))
        account = server_account()
        if account:
            os.chown(self.folder, account["user"], account["group"])
        data = ["-D", str(self.folder / "data")]
        subprocess.run(
            [self.programs / "initdb", *data, "-U", "shop", "-A", "trust", "-E", "UTF8", "--no-locale", "--no-sync"],
            check=True, stdout=subprocess.DEVNULL, cwd=self.folder, **account)
        with open(self.folder / "server.log", "wb") as log:
            self.process = subprocess.Popen(
                [self.programs / "postgres", *data, *(f"--{setting}" for setting in self.settings)],
                stderr=log, cwd=self.folder, **account)
        try:
            wait_for("PostgreSQL being ready", lambda: self.run("SELECT 1").returncode == 0, 60, every=0.1)
        except BaseException:
            print((self.folder / "server.log").read_text(errors="replace"))
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self.process.send_signal(signal.SIGQUIT)
        self.process.wait()
        if "KEEP" in os.environ:
            say(f"PostgreSQL's data and log stay in {self.folder}")
        else:
            shutil.rmtree(self.folder)

    @property
    def connection_string(self) -> str:
        return f"Host=127.0.0.1;Port={self.port};Username=shop;Database=postgres;GSS Encryption Mode=Disable"

    def run(self, sql: str) -> subprocess.CompletedProcess[str]:
        address = ["-h", "127.0.0.1", "-p", str(self.port), "-U", "shop", "-d", "postgres"]
        return subprocess.run(
            [self.programs / "psql", "-XAtq", *address, "-c", sql], capture_output=True, text=True, check=False)

    def query(self, sql: str) -> str:
        """The result's text. Ends the script if the statement fails."""
        done = self.run(sql)
        if done.returncode:
            sys.exit(f"FAILED: {sql}\n{done.stderr}")
        return done.stdout.strip()

    def number(self, sql: str) -> int:
        return int(self.query(sql) or 0)
