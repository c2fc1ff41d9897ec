#!/usr/bin/env python3
"""Redis 7.0 and ClusterLog answer the same random stream commands alike.

Each seed is one program of pipelines, in RESP2 or RESP3. Replies are compared with their types, after ids are replaced
by the numbers of their entries. Needs redis-server. Exit code 1 means a difference, and 77 that Redis 7.0 is missing.
"""
import contextlib
import re
import shutil
import socket
import subprocess
import sys
import tempfile
from typing import Any

import cluster
import dev_server

from differential.redis_programs import Command, Entry, generate

SKIPPED = 77
PIPELINES = 150
ID = re.compile(r"\d{13}-\d+")

# docs/protocols/redis.md lists these differences.
UNCOMPARED = {
    "radix-tree-keys", "radix-tree-nodes", "idle", "seen-time", "entries-read", "lag", "last-delivered-id",
}

Reply = tuple[str, Any]


class Client:
    """A connection that remembers the ids that its server has assigned."""

    def __init__(self, address: str | tuple[str, int], protocol: int) -> None:
        self.socket = socket.socket(socket.AF_UNIX if isinstance(address, str) else socket.AF_INET)
        self.socket.settimeout(60)
        self.socket.connect(address)
        self.input = self.socket.makefile("rb")
        self.ids: dict[str, list[str]] = {}
        self.numbers: dict[tuple[str, str], int] = {}
        self.run([["HELLO", str(protocol)]])

    def close(self) -> None:
        self.input.close()
        self.socket.close()

    def run(self, commands: list[Command]) -> list[Reply]:
        """Sends a pipeline, and returns its replies in comparable form."""
        sent = [[self.resolve(word) for word in command] for command in commands]
        self.socket.sendall("".join(
            f"*{len(words)}\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in words) for words in sent
        ).encode("latin-1"))
        replies = [self.read() for _ in sent]
        if sent[-1] == ["EXEC"]:
            sent, replies = sent[1:-1], replies[-1][1]
        comparable = []
        for words, reply in zip(sent, replies, strict=True):
            self.remember(words, reply)
            comparable.append(self.normalize(words, reply, next((word for word in words if word in self.ids), "")))
        return comparable

    def resolve(self, word: str | Entry) -> str:
        if isinstance(word, str):
            return word
        ids = self.ids.get(word.key) or ["5-5"]
        return word.prefix + ids[word.number % len(ids)]

    def read(self) -> Reply:
        line = self.input.readline().decode("latin-1")
        kind, rest = line[0], line[1:-2]
        if kind == "$" and rest != "-1":
            return kind, self.input.read(int(rest) + 2)[:-2].decode("latin-1")
        if kind in "*%" and rest != "-1":
            return kind, [self.read() for _ in range(int(rest) * (2 if kind == "%" else 1))]
        return (kind + rest, None) if kind in "$*_" else (kind, rest)

    def remember(self, words: list[str], reply: Reply) -> None:
        if words[0] == "XADD" and reply[0] == "$":
            self.ids.setdefault(words[1], []).append(reply[1])
            self.numbers[words[1], reply[1]] = len(self.numbers)
        elif words[0] == "DEL":
            self.ids[words[1]] = []

    def normalize(self, words: list[str], reply: Reply, key: str) -> Reply:
        kind, value = reply
        if isinstance(value, list):
            items = []
            for previous, item in zip([("", ""), *value], value, strict=False):
                name = previous[1] if isinstance(previous[1], str) else ""
                key = name if name in self.ids else key
                items.append(("?", None) if name in UNCOMPARED else self.normalize(words, item, key))
            if words[0] == "XPENDING" and [item[0] for item in items] == ["#", "$", ":", ":"]:
                items[2] = ("idle for long", int(items[2][1] or 0) >= 3_000_000)
            return kind, items
        if kind == "$" and ID.fullmatch(value):
            return "#", self.numbers.get((key, value), value)
        if kind == ":" and int(value) > 10**12 and words[0] == "XINFO":
            return "time", None
        # Names that are not UTF-8 are quoted in another form, and some explanations are shorter.
        return (kind, re.split("'|: ", value)[0]) if kind == "-" else reply


def explain(expected: Reply, found: Reply) -> str:
    """Shows the first element that differs."""
    if isinstance(expected[1], list) and isinstance(found[1], list) and len(expected[1]) == len(found[1]):
        for index, (theirs, ours) in enumerate(zip(expected[1], found[1], strict=True)):
            if theirs != ours:
                return f"[{index}] {explain(theirs, ours)}"
    return f"Redis: {expected}\n  ClusterLog: {found}"


def compare(theirs: str | tuple[str, int], ours: tuple[str, int], seed: int) -> bool:
    protocol = 2 + seed % 2
    with contextlib.closing(Client(theirs, protocol)) as redis, contextlib.closing(Client(ours, protocol)) as broker:
        for step, commands in enumerate(generate(seed, PIPELINES)):
            for expected, found in zip(redis.run(commands), broker.run(commands), strict=True):
                if expected != found:
                    print(f"FAILED: seed {seed}, step {step}: {commands}\n  {explain(expected, found)}")
                    return False
    return True


def main() -> int:
    parser = cluster.parser(__doc__)
    parser.add_argument("--first", type=int, default=1, help="the first seed (default: %(default)s)")
    parser.add_argument("--programs", type=int, default=10, help="the number of seeds (default: %(default)s)")
    options = parser.parse_args()
    server = shutil.which("redis-server")
    if server is None or " v=7.0." not in subprocess.check_output([server, "--version"], text=True):
        print("skipped: this test needs redis-server 7.0")
        return SKIPPED

    cluster.build()
    with tempfile.TemporaryDirectory() as folder:
        path = f"{folder}/socket"
        command = [server, "--port", "0", "--unixsocket", path, "--save", "", "--dir", folder]
        with subprocess.Popen(command, stdout=subprocess.DEVNULL) as redis, contextlib.ExitStack() as stack:
            stack.callback(redis.kill)
            stack.enter_context(dev_server.running())
            ours = ("127.0.0.1", cluster.PORT_BASE + dev_server.REDIS)
            passed = [compare(path, ours, seed) for seed in range(options.first, options.first + options.programs)]
    print(f"{sum(passed)} of {len(passed)} programs had the same replies")
    return 0 if all(passed) else 1


if __name__ == "__main__":
    sys.exit(main())
