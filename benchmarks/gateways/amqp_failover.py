"""How long a dead broker's AMQP clients keep what they hold. The broker is the controller and the queue's leader."""
import contextlib
import signal
import time
from collections.abc import Callable
from functools import partial
from typing import Any

import cluster as harness
import pika

SECONDS_MAX = 10
SHORT_PAUSE_SECONDS = 3.5
MESSAGES = [b"a", b"b", b"c"]


def connect(cluster: Any, broker: int) -> Any:
    return pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", cluster.port(broker) + 4)).channel()


def declare_queue_at(cluster: Any, broker: int) -> str:
    """Declares queues until that broker leads one."""
    channel = connect(cluster, broker)
    for number in range(30):
        channel.queue_declare(f"work{number}", durable=True)
        if cluster.leader_of_most(f"work{number}") == broker:
            return f"work{number}"
    raise SystemExit(f"FAILED: broker {broker} leads no queue")


def hold(cluster: Any, broker: int, queue: str) -> Any:
    """Takes an exclusive queue, an exclusive consumer and the messages."""
    channel = connect(cluster, broker)
    channel.confirm_delivery()
    channel.queue_declare("mine", exclusive=True)
    for body in MESSAGES:
        channel.basic_publish("", queue, body)
    deliveries = channel.consume(queue, exclusive=True)
    for _ in MESSAGES:
        next(deliveries)
    return channel


def succeeds(cluster: Any, broker: int, action: Callable[[Any], object]) -> bool:
    channel = connect(cluster, broker)
    with channel.connection:
        try:
            return bool(action(channel))
        except pika.exceptions.ChannelClosedByBroker:
            return False


def is_redelivered(channel: Any, queue: str) -> bool:
    first = channel.basic_get(queue, auto_ack=True)
    if first[0] is None:
        return False
    messages = [first, *(channel.basic_get(queue, auto_ack=True) for _ in MESSAGES[1:])]
    if [body for method, _, body in messages if method and method.redelivered] != MESSAGES:
        raise SystemExit(f"FAILED: expected {MESSAGES} with the redelivered flag, got {messages}")
    return True


def is_closed(channel: Any) -> bool:
    with contextlib.suppress(pika.exceptions.AMQPConnectionError):
        channel.connection.process_data_events(0.1)
    return bool(channel.connection.is_closed)


def measure(cluster: Any, fault: str) -> bool:
    """Whether everything is free in time. A short pause must free nothing."""
    victim = next(one["id"] for one in cluster.cli("broker", "list")["brokers"] if one["isController"])
    other = next(broker for broker in cluster.ids() if broker != victim)
    queue = declare_queue_at(cluster, victim)
    holder = hold(cluster, victim, queue)
    checks: dict[str, Callable[[Any], object]] = {
        "unacknowledged messages": lambda channel: is_redelivered(channel, queue),
        "exclusive queue": lambda channel: channel.queue_declare("mine", exclusive=True),
        "exclusive consumer": lambda channel: channel.basic_consume(queue, print, exclusive=True),
    }
    process = cluster.processes[victim]
    process.send_signal(signal.SIGKILL if fault == "kill" else signal.SIGSTOP)
    started = time.monotonic()
    if fault == "short pause":
        time.sleep(SHORT_PAUSE_SECONDS)
        process.send_signal(signal.SIGCONT)
        time.sleep(SECONDS_MAX)
        freed = [name for name, check in checks.items() if succeeds(cluster, other, check)]
        harness.say(f"{fault}: freed {freed or 'nothing'}")
        return not freed and not is_closed(holder)
    for name, check in checks.items():
        harness.wait_for(f"the release of the {name}", partial(succeeds, cluster, other, check), 60, every=0.1)
        harness.say(f"{fault}: {name} free after {time.monotonic() - started:.1f} s")
    seconds = time.monotonic() - started
    process.send_signal(signal.SIGCONT)
    harness.wait_for("the close of the holder's connection", lambda: is_closed(holder), 30)
    return seconds <= SECONDS_MAX


def run(start_cluster: Callable[[], Any]) -> bool:
    met = []
    for fault in ("kill", "freeze", "short pause"):
        with start_cluster() as cluster:
            met.append(measure(cluster, fault))
    return all(met)
