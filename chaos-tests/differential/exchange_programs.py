"""Programs that change exchanges and bindings, and publish through them."""
from collections.abc import Iterator
from typing import Any

from differential.choices import HOUR_MS, Choices
from differential.content import Field, Table
from differential.model import Model
from differential.operation import CHANNELS, Operation, call

TYPES = ["direct", "fanout", "topic", "headers"]
EXCHANGES = ["~e0", "~e1", "~e2 ü/:*"]
ODD_EXCHANGES = ["", "amq.~e", "~missing"] * 4 + ["~e0\n"]
BUILT_IN = ["amq.direct", "amq.fanout", "amq.topic", "amq.headers", "amq.match"]
QUEUES = ["~q0", "~q1", "~q2"]
KEYS = ["a", "b", "a.b", "a.b.c", "", "a..c", ".", "*", "~q0", "~q1"]
PATTERNS = [*KEYS, "#", "#", "a.*", "a.#", "*.b.#", "#.c", "#.#", "*.*", "a.#.c", "a*"]
ARGUMENTS: dict[str, list[Any]] = {"alternate-exchange": [*EXCHANGES, "~missing", "", 5], "x-unknown": [1, "a"]}
MATCHES: dict[str, list[Any]] = {
    "x-match": ["all", "any", "all-with-x", "any-with-x"] * 4 + ["some", 1],
    "k": [1, "1", True, None, b"1"], "m": ["a", "b", ["a"]], "x-k": ["a"],
}
HEADERS: dict[str, list[Field]] = {
    "k": [("I", 1), ("l", 1), ("b", 1), ("d", 1.0), ("S", "1"), ("x", "1"), ("t", True), ("V", None)],
    "m": [("S", "a"), ("S", "b"), ("A", [("S", "a")])], "x-k": [("S", "a"), ("S", "b")],
}


def exchanges(choose: Choices, _model: Model) -> Iterator[Operation]:
    """Good and bad declarations and bindings, with few messages."""
    declared: list[Operation] = []
    bound: list[Operation] = []

    def name() -> str:
        return choose.mostly(EXCHANGES, ODD_EXCHANGES)

    def declare() -> Operation:
        kind = choose.mostly(TYPES, ["unknown", "x-unknown", ""], 0.06)
        declared.append(call(choose.channel(), "Exchange.Declare", exchange=choose.mostly([name()], BUILT_IN),
                             type=kind, arguments=choose.some(ARGUMENTS, 0.15),
                             **choose.flags(passive=0.1, durable=0.7, auto_delete=0.3, internal=0.15, nowait=0.1)))
        return declared[-1]

    def bind() -> Operation:
        bound.append(_bind(choose, name(), choose.mostly(QUEUES, ["", "~missing"]), name()))
        return bound[-1]

    yield from _declare_queues()
    yield from (declare() for _ in range(3))
    yield bind()
    for _ in range(35):
        yield choose.one_of(
            (4, declare),
            (2, lambda: choose.choice(declared + bound)),
            (5, bind),
            (3, lambda: _unbind(choose.choice(bound))),
            (2, lambda: call(choose.channel(), "Exchange.Delete", exchange=choose.mostly([name()], BUILT_IN),
                             **choose.flags(if_unused=0.5, nowait=0.1))),
            (0.5, lambda: call(choose.channel(), "Queue.Delete", queue=choose.choice(QUEUES))),
            (4, lambda: _publish(choose, name())))


def routing(choose: Choices, _model: Model) -> Iterator[Operation]:
    """Many messages through a valid topology, which may have cycles and alternate exchanges."""
    yield from _declare_queues()
    yield from (call(channel, "Confirm.Select") for channel in CHANNELS[1:])
    for exchange in EXCHANGES:
        yield call(1, "Exchange.Declare", exchange=exchange, type=choose.choice([*TYPES, "topic", "headers"]),
                   arguments=choose.some({"alternate-exchange": [*EXCHANGES, "~missing", ""]}, 0.3))
    bound = [_bind(choose, choose.choice(EXCHANGES), choose.choice(QUEUES), choose.choice(EXCHANGES)) for _ in range(9)]
    yield from bound
    for _ in range(25):
        yield choose.one_of(
            (10, lambda: _publish(choose, choose.mostly(EXCHANGES, [""], 0.15))),
            (1, lambda: _unbind(choose.choice(bound))))


def hashing(choose: Choices, _model: Model) -> Iterator[Operation]:
    """Each server has its own hash function, so a consistent-hash exchange gets only one queue."""
    arguments: dict[str, list[Any]] = {"hash-header": ["k"], "hash-property": ["message_id", "timestamp", "type"]}
    yield from _declare_queues()
    for _ in range(15):
        yield choose.one_of(
            (2, lambda: call(1, "Exchange.Declare", exchange="~e0", type="x-consistent-hash",
                             arguments=choose.some(arguments, 0.25))),
            (3, lambda: call(1, "Queue.Bind", queue="~q0", exchange="~e0",
                             routing_key=choose.mostly(["1", "20"], ["0", "-1", "a", "", "1.5"], 0.4))),
            (3, lambda: _publish(choose, "~e0")))


def _declare_queues() -> Iterator[Operation]:
    return (call(1, "Queue.Declare", queue=queue, durable=True) for queue in QUEUES)


def _bind(choose: Choices, source: str, queue: str, exchange: str) -> Operation:
    fields = {"routing_key": choose.choice(PATTERNS), "arguments": choose.some(MATCHES, 0.35)}
    if choose.chance(0.25):
        return call(choose.channel(), "Exchange.Bind", source=source, destination=exchange, **fields)
    return call(choose.channel(), "Queue.Bind", exchange=source, queue=queue, **fields)


def _unbind(bind: Operation) -> Operation:
    """Reverses the arguments, whose order must not matter."""
    arguments = dict(reversed(bind.method["arguments"].items()))
    name = bind.name.replace("Bind", "Unbind")
    return Operation(bind.channel, bind.method | {"method": name, "arguments": arguments})


def _publish(choose: Choices, exchange: str) -> Operation:
    headers: Table = choose.some(HEADERS, 0.5)
    for name in ("CC", "BCC"):
        if choose.chance(0.15):
            headers[name] = ("A", [("S", key) for key in choose.sample(KEYS, choose.randrange(3))])
    properties = choose.properties(headers) | choose.some({"expiration": [f"+{HOUR_MS}", f"0{HOUR_MS}"]}, 0.02)
    return call(choose.channel(), "Basic.Publish", exchange=exchange, routing_key=choose.choice(KEYS),
                body=f"m{choose.randrange(1000)}", properties=properties,
                **choose.flags(mandatory=0.6, immediate=0.01))
