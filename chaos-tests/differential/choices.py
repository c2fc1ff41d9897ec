"""Random values for programs."""
import random
from collections.abc import Callable
from typing import Any, TypeVar

from differential.content import Field, Properties, Table
from differential.operation import CHANNELS

T = TypeVar("T")

HOUR_MS = 3_600_000
FIELDS: list[Field] = [
    ("t", True), ("b", -5), ("B", 200), ("s", -300), ("u", 60_000), ("I", -70_000), ("i", 4_000_000_000),
    ("l", -2**62), ("f", 0.15625), ("d", 1e-300), ("D", (2, 314)), ("T", 1_700_000_000), ("V", None), ("S", ""),
    ("S", "größe"), ("S", "\udcff\0"), ("x", "\udc80\1"), ("A", []), ("A", [("I", 1), ("S", "two"), ("V", None)]),
    ("F", {}), ("F", {"z": ("s", 1), "a": ("A", [("F", {"deep": ("t", False)})])}),
]
HEADER_NAMES = ["h", "größe", "x-custom", "amqp.type", "", "traceparent"]
PROPERTY_VALUES: dict[str, list[Any]] = {
    "content_type": ["application/json", ""], "content_encoding": ["gzip"], "delivery_mode": [1, 2, 2, 0],
    "priority": [0, 1, 2, 3, 4, 4, 255], "correlation_id": ["c", "ü" * 127], "reply_to": ["replies", ""],
    "expiration": [str(HOUR_MS)], "message_id": ["same", ""], "timestamp": [0, 1_700_000_000, 2**40],
    "type": ["order.created"], "user_id": ["guest"], "app_id": ["shop"], "cluster_id": ["old"],
}
BAD_PROPERTIES: list[Properties] = [
    {"expiration": "soon"}, {"expiration": "-1"}, {"expiration": ""}, {"expiration": "1.5"}, {"expiration": "9" * 15},
    {"user_id": "other"}, {"user_id": ""}, {"reply_to": "amq.rabbitmq.reply-to"},
    {"headers": {"CC": ("S", "a")}}, {"headers": {"BCC": ("I", 1)}}, {"headers": {"CC": ("A", [("I", 1)])}},
    {"headers": {"CC": ("V", None)}},
]


class Choices(random.Random):
    def chance(self, probability: float) -> bool:
        return self.random() < probability

    def channel(self) -> int:
        return self.choice(CHANNELS)

    def mostly(self, usual: list[T], rare: list[T], probability: float = 0.1) -> T:
        return self.choice(rare if self.chance(probability) else usual)

    def one_of(self, *options: tuple[float, Callable[[], T]]) -> T:
        """Calls one of the functions, by their weights."""
        return self.choices([option[1] for option in options], [option[0] for option in options])[0]()

    def some(self, values: dict[str, list[T]], probability: float) -> dict[str, T]:
        """Gives each name one of its values, or leaves it out."""
        return {name: self.choice(options) for name, options in values.items() if self.chance(probability)}

    def flags(self, **probabilities: float) -> dict[str, bool]:
        return {name: self.chance(probability) for name, probability in probabilities.items()}

    def properties(self, headers: Table) -> Properties:
        if self.chance(0.04):
            return self.choice(BAD_PROPERTIES)
        properties = self.some(PROPERTY_VALUES, 0.25)
        headers = headers | self.some(dict.fromkeys(HEADER_NAMES, FIELDS), 0.15)
        return properties | ({"headers": headers} if headers or self.chance(0.1) else {})
