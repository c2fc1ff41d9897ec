"""Changes of a cluster at the moment a script asks for them, many at a time (chaos-tests/ClusterLog.Changes)."""
import concurrent.futures
import itertools
import json
import pathlib
import subprocess
import threading

PROJECT = "chaos-tests/ClusterLog.Changes"
PROGRAM = pathlib.Path(__file__).resolve().parents[1] / "ClusterLog.Changes/bin/Release/net10.0/ClusterLog.Changes.dll"
PATIENCE = 120


class Refused(Exception):
    """The answer was an error; its code is the first argument."""


class Changes:
    """
    Asks a cluster, each time through brokers in another order, without those in `avoided`: who has just been started knows
    an older truth. Build PROJECT before.
    """

    def __init__(self, cluster, rng):
        self.cluster = cluster
        self.rng = rng
        self.avoided = set()
        self.open = {}
        self.numbers = itertools.count(1)
        self.process = subprocess.Popen(["dotnet", str(PROGRAM)], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.thread = threading.Thread(target=self.read, daemon=True)
        self.thread.start()

    def __enter__(self):
        return self

    def __exit__(self, failed, *_):
        self.process.stdin.close()
        try:
            code = self.process.wait(PATIENCE)
            assert failed or code == 0, f"the program that asks ended with exit code {code}"
        finally:
            self.process.kill()
            self.process.wait()

    def read(self):
        for line in self.process.stdout:
            answer = json.loads(line)
            self.open.pop(answer["id"]).set_result(answer)

    def ask(self, what, topic="", partition=0, brokers=(), value="", via=None, patience=30):
        """Asks for so many seconds, and gives a future of the answer: `error` and `message`, or `result`."""
        first = [broker for broker in self.cluster.processes if broker not in self.avoided] if via is None else [via]
        self.rng.shuffle(first)
        number = next(self.numbers)
        future = self.open[number] = concurrent.futures.Future()
        line = {"id": number, "what": what, "bootstrap": [f"127.0.0.1:{self.cluster.port(broker)}" for broker in first],
                "topic": topic, "partition": partition, "brokers": list(brokers), "value": value,
                "patienceMs": round(patience * 1000)}
        self.process.stdin.write(json.dumps(line) + "\n")
        self.process.stdin.flush()
        return future

    def call(self, what, **about):
        """Asks, waits, and gives the result."""
        answer = self.ask(what, **about).result(PATIENCE)
        if answer["error"]:
            raise Refused(answer["error"], answer["message"])
        return answer["result"]
