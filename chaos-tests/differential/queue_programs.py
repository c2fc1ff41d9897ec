"""Programs that declare, consume and delete queues, with good and bad input. They publish nothing."""
from collections.abc import Iterator
from typing import Any

from differential.choices import HOUR_MS, Choices
from differential.model import Model
from differential.operation import Operation, call

QUEUES = ["~q0", "~q1", "~q2 ü/:*"]
ODD_QUEUES = ["", "", "amq.~q", "amq.gen-0", "~missing", "~" + "n" * 240] * 3 + ["~q0\n"]
ARGUMENTS: dict[str, list[Any]] = {
    "x-queue-type": ["classic", "quorum"], "x-message-ttl": [0, 100, HOUR_MS], "x-expires": [HOUR_MS, 2 * HOUR_MS],
    "x-max-length": [0, 1, 5], "x-max-length-bytes": [0, 1000], "x-max-priority": [0, 5, 255],
    "x-overflow": ["drop-head", "reject-publish", "reject-publish-dlx"], "x-dead-letter-exchange": ["", "~dlx"],
    "x-dead-letter-routing-key": ["dead"], "x-single-active-consumer": [True, False], "x-delivery-limit": [-1, 0, 5000],
    "x-queue-mode": ["default", "lazy"], "x-queue-version": [2], "x-queue-leader-locator": ["client-local", "balanced"],
    "x-dead-letter-strategy": ["at-most-once", "at-least-once"], "x-quorum-initial-group-size": [1, 3],
    "x-consumer-timeout": [HOUR_MS], "x-unknown": [1, "a"], "custom": [{"a": [1]}],
}
BAD_VALUES = [-2, "text", "5", True, 2**40, None, [1]]
CONSUMER_ARGUMENTS: dict[str, list[Any]] = {
    "x-priority": [0, 5, -1, "high"], "x-cancel-on-ha-failover": [True], "x-unknown": [1],
}


def queue_arguments(choose: Choices, model: Model) -> Iterator[Operation]:
    for _ in range(20):
        yield choose.one_of(
            (4, lambda: _declare(choose, _arguments(choose))),
            (4 * bool(model.declarations), lambda: _redeclare(choose, model, ARGUMENTS)),
            (2, lambda: call(choose.channel(), "Basic.Consume", queue=choose.choice(QUEUES), consumer_tag="",
                             arguments=choose.some(CONSUMER_ARGUMENTS, 0.3))),
            (1, lambda: call(choose.channel(), "Queue.Declare", queue=choose.choice(QUEUES), passive=True,
                             arguments=_arguments(choose))),
            (2, lambda: call(choose.channel(), "Queue.Delete", queue=choose.choice(QUEUES))))


def queue_lifetimes(choose: Choices, model: Model) -> Iterator[Operation]:
    """Exclusive and auto-delete queues and their consumers, across both connections."""
    def name() -> str:
        return choose.mostly([*model.declarations] or QUEUES, QUEUES + ODD_QUEUES, 0.2)

    def cancel() -> Operation:
        channel = choose.channel()
        return call(channel, "Basic.Cancel", consumer_tag=choose.choice([*model.channels[channel].consumers, "c0"]))

    for _ in range(40):
        yield choose.one_of(
            (5, lambda: _declare(choose, choose.some({"x-single-active-consumer": [True]}, 0.05))),
            (2 * bool(model.declarations), lambda: _redeclare(choose, model, {"x-unknown": [1]})),
            (2, lambda: call(choose.channel(), "Queue.Declare", queue=name(), passive=True,
                             **choose.flags(durable=0.5, exclusive=0.2))),
            (2, lambda: call(choose.channel(), "Queue.Delete", queue=name(),
                             **choose.flags(if_unused=0.3, if_empty=0.1, nowait=0.1))),
            (1, lambda: call(choose.channel(), "Queue.Purge", queue=name(), nowait=choose.chance(0.1))),
            (1, lambda: call(choose.channel(), "Basic.Get", queue=name(), no_ack=False)),
            (1, lambda: call(choose.channel(), choose.choice(["Queue.Bind", "Queue.Unbind"]), queue=name(),
                             exchange="amq.direct", routing_key=choose.choice(["", "~key"]))),
            (4, lambda: call(choose.channel(), "Basic.Consume", queue=name(),
                             consumer_tag=choose.choice(["", "c0", "c1", "c2"]),
                             **choose.flags(exclusive=0.25, no_ack=0.3, no_local=0.1))),
            (2, cancel),
            (2, lambda: channel_method(choose)))


def channel_method(choose: Choices) -> Operation:
    """A method that needs no queue or exchange."""
    channel = choose.channel()
    close = {"reply_code": 200, "reply_text": "", "class_id": 0, "method_id": 0}
    return choose.one_of(
        (4, lambda: call(channel, "Channel.Close", **close)),
        (2, lambda: call(channel, "Connection.Close", **close)),
        (3, lambda: call(channel, choose.choice(["Tx.Select", "Tx.Commit", "Tx.Rollback"]))),
        (1, lambda: call(channel, "Confirm.Select", nowait=choose.chance(0.3))),
        (1, lambda: call(channel, "Channel.Flow", active=choose.chance(0.7))),
        (0.3, lambda: call(channel, "Channel.Open")),
        (0.3, lambda: call(channel, "Access.Request")),
        (0.5, lambda: call(channel, "Basic.Qos", prefetch_size=1000)),
        (2, lambda: call(channel, "Basic.Recover", requeue=choose.chance(0.8))))


def _arguments(choose: Choices) -> dict[str, Any]:
    bad = {choose.choice([*ARGUMENTS]): choose.choice(BAD_VALUES)} if choose.chance(0.15) else {}
    return choose.some(ARGUMENTS, 0.06) | bad | ({"x-queue-type": "quorum"} if choose.chance(0.2) else {})


def _declare(choose: Choices, arguments: dict[str, Any]) -> Operation:
    flags = choose.flags(durable=0.6, exclusive=0.3, auto_delete=0.3)
    if arguments.get("x-queue-type") == "quorum":
        flags = choose.flags(durable=0.95, exclusive=0.05, auto_delete=0.05)
    queue = choose.mostly(QUEUES, ODD_QUEUES, 0.2)
    return call(choose.channel(), "Queue.Declare", queue=queue, arguments=arguments, **flags)


def _redeclare(choose: Choices, model: Model, values: dict[str, list[Any]]) -> Operation:
    """Repeats a declaration, with at most one change."""
    queue, declaration = choose.choice([*model.declarations.items()])
    method = declaration.method | {"queue": queue, "nowait": choose.chance(0.1)}
    arguments = method["arguments"]
    flag = choose.choice(["durable", "exclusive", "auto_delete"])
    name = choose.choice([*values])
    change = choose.choice([
        {}, {flag: not method[flag]}, {"arguments": arguments | {name: choose.choice(values[name])}},
        {"arguments": dict([*arguments.items()][1:])},
    ])
    return Operation(choose.mostly([declaration.channel], [choose.channel()], 0.3), method | change)
