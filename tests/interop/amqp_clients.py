#!/usr/bin/env python3
"""Runs pika and a Celery worker against `dev`.

Needs a Python with pika and celery.
Without PORT_BASE, `dev` takes its default ports and the clients name only `localhost`. NO_BUILD=1 skips the Release build.
"""
import contextlib
import os
import pathlib
import subprocess
import sys
import tempfile

import celery
import pika

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "chaos-tests/harness"))
import cluster as harness

PORT = harness.PORT_BASE + 4 if "PORT_BASE" in os.environ else None
URL = f"amqp://localhost:{PORT}" if PORT else "amqp://localhost"
TIMEOUT_SECONDS = 60

app = celery.Celery(broker=URL, backend="rpc://")
PREFETCH: int = app.conf.worker_prefetch_multiplier


@app.task(bind=True, name="add", acks_late=True)
def add(self, a, b):
    if self.request.retries < 2:
        raise self.retry(countdown=0.1)
    return {"sum": a + b, "retries": self.request.retries}


@app.task(name="report")
def report(size):
    return "0123456789" * (size // 10)


@contextlib.contextmanager
def running(ready, *command):
    """Runs a process from when it prints `ready`, and shows its output after a failure."""
    with tempfile.NamedTemporaryFile() as output:
        log = pathlib.Path(output.name)
        process = subprocess.Popen(command, stdout=output, stderr=output, cwd=pathlib.Path(__file__).parent)
        try:
            harness.wait_for(repr(ready), lambda: ready in log.read_text(), TIMEOUT_SECONDS)
            yield
        except BaseException:
            print(log.read_text())
            raise
        finally:
            process.kill()
            process.wait()


def expect(what, found, wanted):
    if found != wanted:
        sys.exit(f"FAILED: {what}: expected {wanted!r}, found {found!r}")
    harness.say(f"ok: {what}")


def check_pika():
    with pika.BlockingConnection(pika.URLParameters(URL)) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        channel.queue_declare("hello")
        channel.exchange_declare("logs", "topic")
        channel.queue_bind("hello", "logs", "*.error")
        headers = {"text": "Grüße", "number": -(2**40), "nested": {"list": [True, None, b"\xff"]}}
        for key in ("disk.info", "disk.error"):
            channel.basic_publish("logs", key, key, pika.BasicProperties(headers=headers))
        method, properties, body = next(channel.consume("hello", inactivity_timeout=TIMEOUT_SECONDS))
        expect("pika consumes through a topic exchange", (method.exchange, properties.headers, body), ("logs", headers, b"disk.error"))
        channel.close()
        expect("closing a channel requeues", connection.channel().basic_get("hello")[0].redelivered, True)


def check_celery():
    options = ["--pool=solo", "-c1", "--loglevel=info", "-n", "w@localhost"]
    with running(" ready.", sys.executable, "-m", "celery", "-A", "amqp_clients", "worker", *options):
        expect("a Celery task retries and returns its result", add.delay(2, 3).get(TIMEOUT_SECONDS), {"sum": 5, "retries": 2})
        large = report.delay(10_000_000).get(TIMEOUT_SECONDS)
        expect("a Celery task returns 10 MB", (len(large), large.count("0123456789")), (10_000_000, 1_000_000))
        # More waiting tasks than the worker's initial prefetch count, which it raises for each of them.
        for _ in range(PREFETCH + 1):
            add.apply_async((0, 0), countdown=10 * TIMEOUT_SECONDS)
        expect("countdown tasks do not block a Celery worker", add.delay(1, 1).get(TIMEOUT_SECONDS)["sum"], 2)
        expect("Celery's remote control answers", app.control.ping(timeout=TIMEOUT_SECONDS, limit=1), [{"w@localhost": {"ok": "pong"}}])


def main():
    harness.build()
    harness.refuse_used([PORT or 5672])
    ports = ["--port-base", str(harness.PORT_BASE)] if PORT else []
    with tempfile.TemporaryDirectory(prefix="clusterlog-") as data, running("AMQP", *harness.launcher(harness.SERVER), "dev", "--data-dir", data, *ports):
        check_pika()
        check_celery()


if __name__ == "__main__":
    main()
