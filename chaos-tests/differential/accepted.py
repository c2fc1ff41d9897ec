"""The differences that stay. docs/protocols/rabbitmq.md lists them under the same names."""
import dataclasses
import re
from collections.abc import Callable

from differential.comparison import Difference
from differential.delivery_programs import EARLIER
from differential.frames import Method
from differential.session import REPLY

Test = Callable[[Difference], bool]

QUORUM_PRIORITY_NORMAL_MAX = 4

# What RabbitMQ and we complain about first.
MISTAKE_PAIRS = [
    ("inequivalent arg|RESOURCE_LOCKED|no queue|exchange type|reserved prefix|default exchange", "invalid arg"),
    ("exchange type", "inequivalent arg 'type'|reserved prefix|default exchange"),
    ("default exchange", "no exchange|no queue"),
    ("inequivalent arg 'x-", "inequivalent arg 'x-"),
    ("reply consumer", "attempt to reuse consumer tag"),
]


@dataclasses.dataclass(frozen=True)
class Rule:
    name: str
    reason: str
    matches: Test

    # Whether the servers are in different states afterwards, so that the rest cannot be compared.
    ends_program: bool = True


def rule_for(difference: Difference) -> Rule | None:
    return next((rule for rule in RULES if rule.matches(difference)), None)


def _says(method: Method, pattern: str) -> bool:
    return re.search(pattern, method.get("reply_text", "")) is not None


def _they_refuse(pattern: str) -> Test:
    """RabbitMQ's error matches. We accept the method, or close the channel for another mistake in it."""
    return lambda one: (one.stream == REPLY and _says(one.theirs, pattern)
                        and one.ours.get("method") != "Connection.Close")


def _is_quorum(one: Difference) -> bool:
    return one.model.any_queue_has("x-queue-type", "quorum")


def _is_other_message(one: Difference) -> bool:
    """Both servers deliver a message, but not the same one."""
    return "body" in one.theirs and "body" in one.ours and "body" in one.fields


def _headers(method: Method) -> Method:
    return method.get("properties", {}).get("headers", {})


def _has_line_break(one: Difference) -> bool:
    return any("\n" in one.operation.method.get(name, "") for name in ("queue", "exchange", "source", "destination"))


def _is_rewritten_expiration(one: Difference) -> bool:
    values = [method.get("properties", {}).get("expiration") for method in (one.theirs, one.ours)]
    return one.fields == {"expiration"} and all(values) and int(values[0]) == int(values[1])


def _continues_history(one: Difference) -> bool:
    headers = _headers(one.ours)
    queues = [death["queue"] for _, death in headers.get("x-death", ("A", []))[1]]
    return (one.fields <= {"x-death", "x-first-death-queue"}
            and EARLIER in (*queues, headers.get("x-first-death-queue")))


def _is_zero_length_expiry(one: Difference) -> bool:
    reasons = [_headers(method).get(name, ("", ""))[1]
               for name in ("x-first-death-reason", "x-last-death-reason") for method in (one.theirs, one.ours)]
    return (one.model.any_queue_has("x-max-length", 0)
            and one.fields <= {"x-death", "x-first-death-reason", "x-last-death-reason"}
            and ["maxlen", "expired"] in (reasons[:2], reasons[2:]))


def _carries_delivery_count(one: Difference) -> bool:
    return (_is_quorum(one) and one.fields <= {"redelivered", "x-delivery-count"}
            and {"x-death", "x-delivery-count"} <= set(_headers(one.theirs)))


def _counts_former_consumer(one: Difference) -> bool:
    return (_is_quorum(one) and one.fields == {"consumer_count"}
            and one.theirs["consumer_count"] > one.ours["consumer_count"]
            and any(state.has_got_or_cancelled for state in one.model.channels.values()))


def _is_quorum_overshoot(one: Difference) -> bool:
    return (_is_quorum(one) and one.model.any_queue_has("x-overflow", "reject-publish")
            and one.operation.name in ("Basic.Publish", "Tx.Commit")
            and (one.ours.get("method") == "Basic.Nack" or _says(one.ours, "partial tx completion")
                 or one.theirs.get("message_count", 0) > one.ours.get("message_count", 0)))


def _is_quorum_priority(one: Difference) -> bool:
    """One server delivers a message of high priority where the other delivers a normal one."""
    return _is_quorum(one) and _is_other_message(one) and {True, False} == {
        method["properties"].get("priority", 0) > QUORUM_PRIORITY_NORMAL_MAX for method in (one.theirs, one.ours)}


def _is_quorum_requeue_order(one: Difference) -> bool:
    """The order shows in redeliveries, and in which of the requeued messages a length limit drops."""
    return _is_quorum(one) and _is_other_message(one) and all(
        method["redelivered"] or _headers(method).get("x-last-death-reason") == ("S", "maxlen")
        for method in (one.theirs, one.ours))


def _is_exclusive_on_single_active(one: Difference) -> bool:
    declaration = one.model.declarations.get(one.operation.method.get("queue", ""))
    arguments = declaration.method.get("arguments", {}) if declaration else {}
    return (bool(arguments.get("x-single-active-consumer") and one.operation.method.get("exclusive"))
            and _they_refuse("in exclusive use")(one))


def _keeps_acks_of_failed_commit(one: Difference) -> bool:
    """The failure has closed the channel, which ends its transaction mode and requeues its messages."""
    return (one.operation.name == "Tx.Commit" and not one.model.channels[one.operation.channel].mode
            and one.stream != REPLY)


def _keeps_global_prefetch(one: Difference) -> bool:
    """With our limit still in place, some deliveries are missing."""
    sent = one.operation.method
    return (one.operation.name == "Basic.Qos" and not sent.get("global_qos") and one.stream != REPLY
            and one.model.channels[one.operation.channel].had_global_prefetch)


def _is_other_head(one: Difference) -> bool:
    arguments = (declaration.method.get("arguments", {}) for declaration in one.model.declarations.values())
    return _is_other_message(one) and any(
        {"x-max-priority", "x-max-length"} <= set(given) and given.get("x-overflow", "drop-head") == "drop-head"
        for given in arguments)


RULES = [
    Rule("Line breaks in names", "RabbitMQ removes them in some methods only. Existing queues keep their names.",
         _has_line_break),
    Rule("Spelling of expiration", "RabbitMQ rewrites '+5' and '05' as '5'. We deliver what was published.",
         _is_rewritten_expiration, ends_program=False),
    Rule("CC of dead letters", "We remove it with the routing key that it extends, as RabbitMQ's manual says.",
         lambda one: one.fields == {"CC"} and "x-death" in _headers(one.ours) and "CC" not in _headers(one.ours),
         ends_program=False),
    Rule("Queues of length 0", "A message waits 100 ms for a consumer, so it dies as expired, not maxlen.",
         _is_zero_length_expiry),
    Rule("Republished dead letters", "RabbitMQ 4 starts x-death anew. We continue it, as RabbitMQ 3 and releases do.",
         _continues_history, ends_program=False),
    Rule("Dead letters of quorum queues", "RabbitMQ counts a rejection in the next queue too. Ours start at 0.",
         _carries_delivery_count),
    Rule("Limits of a queue type", "All our queues have all features, and releases accepted these combinations.",
         _they_refuse(r"of queue type rabbit_|invalid property '|not supported by \S*quorum\S* queues"
                      r"|does not support global qos|server-named queue for type")),
    Rule("Redeclared defaults", "Releases accepted a redeclaration that adds or omits these, which changes nothing.",
         _they_refuse(r"inequivalent arg 'x-(queue-type|queue-mode)'"
                      r"|inequivalent arg 'x-single-active-consumer'(?=.* none).*'false'"
                      r"|inequivalent arg 'x-overflow'(?=.* none).*'drop-head'"
                      r"|inequivalent arg 'x-max-priority'(?=.* none).*'0'"
                      r"|inequivalent arg 'x-delivery-limit'(?=.* none).*'-1'"
                      r"|inequivalent arg 'x-dead-letter-strategy'(?=.* none).*'at-least-once'"
                      r"|inequivalent arg 'x-queue-leader-locator'(?=.* none).*'balanced'"
                      r"|inequivalent arg 'x-message-ttl'(?=.*'0').*'100'")),
    Rule("Redeclared arguments of another type", "They take effect on all our queues, so a change cannot be ignored.",
         lambda one: "reply_code" not in one.theirs and _says(
             one.ours, "inequivalent arg 'x-(delivery-limit|quorum-initial-group-size|max-priority)'")),
    Rule("Redeclared server-named queues", "Releases accepted the generated name, and the empty name with passive.",
         lambda one: one.operation.name == "Queue.Declare"
         and _they_refuse(r"queue name 'amq\.gen-\d+' contains reserved prefix|no queue '' ")(one)),
    Rule("Unbinding what cannot be bound", "Releases accepted it without a queue name, and with the default exchange.",
         lambda one: one.ours.get("method") in ("Queue.UnbindOk", "Exchange.UnbindOk")
         and _says(one.theirs, "no previously declared queue|default exchange")),
    Rule("Exclusive single active consumer", "Releases accepted it, and it keeps other consumers out as it should.",
         _is_exclusive_on_single_active),
    Rule("Failed commits", "RabbitMQ applies the acks although a publish was refused. We requeue, and lose nothing.",
         _keeps_acks_of_failed_commit),
    Rule("Global prefetch", "In RabbitMQ a later basic.qos without global removes it. Releases keep both limits.",
         _keeps_global_prefetch),
    Rule("Two mistakes at once", "Both servers refuse the method, and each names one of the mistakes.",
         lambda one: any(_says(one.theirs, theirs) and _says(one.ours, ours) for theirs, ours in MISTAKE_PAIRS)),
    Rule("Replies to a requester that is gone", "With mandatory, RabbitMQ drops them silently. We return them.",
         lambda one: one.ours.get("method") == "Basic.Return" and "c" not in one.model.channels[1].consumers
         and one.ours["routing_key"].startswith("amq.rabbitmq.reply-to.")),
    Rule("Consumer count of quorum queues", "RabbitMQ also counts callers of basic.get, and cancelled consumers.",
         _counts_former_consumer, ends_program=False),
    Rule("Length limit of quorum queues", "RabbitMQ lets reject-publish exceed the limit. We apply it as for classic.",
         _is_quorum_overshoot),
    Rule("Priorities in quorum queues", "Both deliver two high messages for each normal one, but not in step.",
         _is_quorum_priority),
    Rule("Requeueing in quorum queues", "We keep the order of publishing, as classic queues do.",
         _is_quorum_requeue_order),
    Rule("Full priority queues", "RabbitMQ drops the most urgent message. We drop the oldest, as releases did.",
         _is_other_head),
]
