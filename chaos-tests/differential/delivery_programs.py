"""Programs that publish, consume and settle messages.

Channel 1 alone consumes the first queue, and channel 3 the second. Otherwise timing would decide which consumer gets a
message, and which message gets a delivery tag.
"""
from collections.abc import Iterator
from typing import Any

from differential.choices import HOUR_MS, Choices
from differential.content import Field
from differential.model import Model
from differential.operation import Operation, call
from differential.queue_programs import channel_method

CONSUMED = {1: "~q0", 3: "~q1"}
QUEUES = [*CONSUMED.values()]
DEAD = [f"{queue}.dead" for queue in QUEUES]

# Its messages expire at once. Nobody consumes it.
EXPIRING = "~expiring"
EXPIRED = "~expired"

# Headers of a message that an application has received and publishes again.
EARLIER = ("S", "earlier")
REPUBLISHED: dict[str, list[Field]] = {
    "x-delivery-count": [("l", 7)],
    "x-first-death-queue": [EARLIER],
    "x-death": [("A", [("F", {"queue": EARLIER, "reason": ("S", "rejected"), "count": ("l", 2),
                              "exchange": ("S", ""), "routing-keys": ("A", [EARLIER]), "time": ("T", 1)})])],
}


def classic(choose: Choices, model: Model) -> Iterator[Operation]:
    return _deliveries(choose, model, {}, {"x-max-priority": [1, 3, 5]})


def quorum(choose: Choices, model: Model) -> Iterator[Operation]:
    return _deliveries(choose, model, {"x-queue-type": "quorum"}, {"x-delivery-limit": [0, 1, 2]})


def direct_replies(choose: Choices, _model: Model) -> Iterator[Operation]:
    """Channel 1 sends requests, and channel 3 answers at the first reply address that it has seen."""
    pseudo_queue, address = "amq.rabbitmq.reply-to", "amq.rabbitmq.reply-to.0"
    consume = call(1, "Basic.Consume", queue=pseudo_queue, consumer_tag="c", no_ack=True)
    request = call(1, "Basic.Publish", routing_key=QUEUES[0], body="request", properties={"reply_to": pseudo_queue})
    yield from (call(3, "Queue.Declare", queue=QUEUES[0]), call(3, "Confirm.Select"), consume, request)
    yield call(3, "Basic.Get", queue=QUEUES[0], no_ack=True)
    for _ in range(12):
        yield choose.one_of(
            (5, lambda: call(3, "Basic.Publish", routing_key=address, body=f"m{choose.randrange(1000)}",
                             properties=choose.properties({}), mandatory=choose.chance(0.5))),
            (2, lambda: call(3, "Queue.Declare", queue=choose.mostly([address], [pseudo_queue]), passive=True)),
            (2, lambda: request),
            (1, lambda: call(1, "Basic.Cancel", consumer_tag="c")),
            (1, lambda: Operation(1, consume.method | {"consumer_tag": "d", "no_ack": choose.chance(0.7)})))


def _deliveries(choose: Choices, model: Model, fixed: dict[str, Any], own: dict[str, list[Any]]) -> Iterator[Operation]:
    yield from _set_up(choose, fixed, own)
    yield from _set_up_expiry(model)
    for step in range(50):
        # A waiting consumer would race with the later messages of a commit.
        if model.uncommitted and any(state.consumers for state in model.channels.values()):
            yield _end_transaction(choose, model.uncommitted[0])
        yield _step(choose, model, f"m{step}")


def _step(choose: Choices, model: Model, body: str) -> Operation:
    channel = choose.mostly([*CONSUMED], [2, 4], 0.2)
    state = model.channels[channel]
    may_consume = channel in CONSUMED and not state.consumers and not model.uncommitted
    return choose.one_of(
        (8, lambda: _publish(choose, channel, body)),
        (3, lambda: call(channel, "Basic.Get", queue=choose.mostly(QUEUES, DEAD), no_ack=choose.chance(0.2))),
        (2 * may_consume, lambda: call(channel, "Basic.Consume", queue=CONSUMED[channel], consumer_tag="c",
                                       no_ack=choose.chance(0.15))),
        (1 * bool(state.consumers), lambda: call(channel, "Basic.Cancel", consumer_tag="c")),
        (1.5, lambda: call(channel, "Basic.Qos", prefetch_count=choose.randrange(4), global_qos=choose.chance(0.1))),
        (10 if state.unacked else 0.2, lambda: _settle(choose, channel, state.unacked)),
        (1.5 * (not state.mode), lambda: call(channel, choose.mostly(["Confirm.Select"], ["Tx.Select"], 0.25))),
        (6 * state.has_uncommitted, lambda: _end_transaction(choose, channel)),
        (0.4, lambda: call(channel, "Queue.Purge", queue=choose.choice(QUEUES))),
        (0.2, lambda: call(channel, "Queue.Delete", queue=choose.choice(QUEUES),
                           **choose.flags(if_empty=0.5, if_unused=0.5))),
        (1.5, lambda: channel_method(choose)))


def _set_up(choose: Choices, fixed: dict[str, Any], own: dict[str, list[Any]]) -> Iterator[Operation]:
    """Each queue's dead letters have a target of their own, because the order of two sources is not defined."""
    yield call(1, "Exchange.Declare", exchange="~all", type="fanout")
    for queue, dead in zip(QUEUES, DEAD):
        arguments = fixed | choose.some(own | {"x-message-ttl": [HOUR_MS], "x-single-active-consumer": [True]}, 0.3)
        if choose.chance(0.3):
            arguments |= {"x-max-length": choose.mostly([1, 2, 3], [0])}
            arguments |= choose.some({"x-overflow": ["drop-head", "reject-publish", "reject-publish-dlx"]}, 0.6)
        if queue == QUEUES[0] and choose.chance(0.25):
            # A retry loop.
            arguments |= {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": EXPIRING}
        elif choose.chance(0.6):
            yield from _declare_dead_letter_target(dead)
            arguments |= {"x-dead-letter-exchange": dead} | choose.some({"x-dead-letter-routing-key": ["dead"]}, 0.4)
        yield call(1, "Queue.Declare", queue=queue, durable=True, arguments=arguments)
        yield call(1, "Queue.Bind", queue=queue, exchange="~all", routing_key="")


def _set_up_expiry(model: Model) -> Iterator[Operation]:
    """Expired messages go on to the first queue, unless it may refuse them: we would retry them on a timer."""
    arguments = {"x-message-ttl": 0, "x-dead-letter-exchange": EXPIRED}
    yield call(1, "Queue.Declare", queue=EXPIRING, durable=True, arguments=arguments)
    yield from _declare_dead_letter_target(EXPIRED)
    if not model.any_queue_has("x-overflow", "reject-publish", "reject-publish-dlx"):
        yield call(1, "Queue.Bind", queue=QUEUES[0], exchange=EXPIRED, routing_key="")


def _declare_dead_letter_target(name: str) -> Iterator[Operation]:
    """An exchange with a queue, whose count tells when a dead letter has arrived."""
    yield call(1, "Queue.Declare", queue=name, durable=True)
    yield call(1, "Exchange.Declare", exchange=name, type="fanout")
    yield call(1, "Queue.Bind", queue=name, exchange=name, routing_key="")


def _end_transaction(choose: Choices, channel: int) -> Operation:
    return call(channel, choose.mostly(["Tx.Commit"], ["Tx.Rollback"], 0.3))


def _publish(choose: Choices, channel: int, body: str) -> Operation:
    exchange, key = choose.mostly([("", queue) for queue in QUEUES], [("~all", "key"), ("", "~missing")], 0.2)
    if choose.chance(0.03):
        exchange, key = "", EXPIRING
    headers = choose.some({name: [("A", [("S", "other")])] for name in ("CC", "BCC")}, 0.05)
    headers |= choose.some(REPUBLISHED, 0.02)
    return call(channel, "Basic.Publish", exchange=exchange, routing_key=key, mandatory=choose.chance(0.3),
                body=choose.mostly([body], [""], 0.03), properties=choose.properties(headers))


def _settle(choose: Choices, channel: int, unacked: list[int]) -> Operation:
    tag = choose.mostly(unacked or [1], [0, 1, 1000])
    return choose.choice([
        call(channel, "Basic.Ack", delivery_tag=tag, multiple=choose.chance(0.3)),
        call(channel, "Basic.Nack", delivery_tag=tag, **choose.flags(multiple=0.3, requeue=0.6)),
        call(channel, "Basic.Reject", delivery_tag=tag, requeue=choose.chance(0.5)),
    ])
