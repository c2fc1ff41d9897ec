"""The program of a seed."""
from collections.abc import Iterator

from differential import delivery_programs, exchange_programs, queue_programs
from differential.choices import Choices
from differential.model import Model
from differential.operation import CHANNELS, Operation, call

KINDS = [
    queue_programs.queue_lifetimes, exchange_programs.exchanges, delivery_programs.classic, exchange_programs.routing,
    delivery_programs.quorum, queue_programs.queue_arguments, exchange_programs.exchanges, delivery_programs.classic,
    exchange_programs.hashing, delivery_programs.direct_replies,
]


def generate(seed: int, model: Model) -> Iterator[Operation]:
    """Ends by reading what is left in the queues, to compare its order and content too."""
    yield from KINDS[seed % len(KINDS)](Choices(seed), model)
    for channel in CHANNELS:
        yield call(channel, "Channel.Close", reply_code=200, reply_text="", class_id=0, method_id=0)
    for queue, count in model.counts.items():
        for _ in range(count):
            yield call(1, "Basic.Get", queue=queue, no_ack=True)
