"""Sends each operation to both servers, and waits until they show the same."""
import collections
import contextlib
import dataclasses
import secrets
import time
from collections.abc import Callable, Iterable

from differential import accepted
from differential.comparison import Difference, differences
from differential.model import Model
from differential.operation import Operation
from differential.session import REPLY, Session

Program = Callable[[Model], Iterable[Operation]]


@dataclasses.dataclass(frozen=True)
class Pace:
    # How long the servers must agree before the next operation, and how long they may disagree.
    agree_seconds: float
    disagree_seconds: float


@dataclasses.dataclass
class Outcome:
    # The operations, each with RabbitMQ's reply code if it failed.
    steps: list[str] = dataclasses.field(default_factory=list)
    accepted: collections.Counter[str] = dataclasses.field(default_factory=collections.Counter)
    difference: Difference | None = None


def run(program: Program, their_port: int, our_port: int, pace: Pace) -> Outcome:
    """Ends at the first difference that is not accepted, or that leaves the servers in different states."""
    prefix = f"p{secrets.token_hex(4)}-"
    model, outcome = Model(), Outcome()
    with contextlib.ExitStack() as stack:
        theirs, ours = Session(their_port, prefix), Session(our_port, prefix)
        for session in (theirs, ours):
            stack.callback(lambda one: one.close(model.queues), session)
        for operation in program(model):
            theirs.run(operation)
            ours.run(operation)
            codes = (f" -> {one['reply_code']}" for one in theirs.observation[REPLY] if "reply_code" in one)
            outcome.steps.append(f"{operation}{''.join(codes)}")
            model.apply_reply(operation, theirs.observation)
            for difference in _converge(operation, model, theirs, ours, pace):
                rule = accepted.rule_for(difference)
                if rule is None:
                    outcome.difference = difference
                    return outcome
                outcome.accepted[rule.name] += 1
                if rule.ends_program:
                    return outcome
            model.apply_effects(theirs.observation)
    return outcome


def _converge(operation: Operation, model: Model, theirs: Session, ours: Session, pace: Pace) -> list[Difference]:
    """Polls until two rounds in a row agree, because each server finishes some work after its reply."""
    deadline = time.monotonic() + pace.disagree_seconds
    agreed_at = None
    while True:
        theirs.poll(model.queues)
        ours.poll(model.queues)
        now = time.monotonic()
        found = differences(operation, model, theirs.observation, ours.observation)
        blocking = [one for one in found if (rule := accepted.rule_for(one)) is None or rule.ends_program]
        if blocking:
            final = [one for one in blocking if one.is_final]
            if final or now > deadline:
                return final or blocking
            agreed_at = None
        elif agreed_at is None:
            agreed_at = now
            time.sleep(pace.agree_seconds)
            continue
        else:
            return found
        time.sleep(0.005)
