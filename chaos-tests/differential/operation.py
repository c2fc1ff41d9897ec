"""One step of a program."""
import dataclasses
from typing import Any

from differential.frames import Method

# Channels 1 and 2 belong to the first connection, and 3 and 4 to the second.
CHANNELS = (1, 2, 3, 4)
WITHOUT_REPLY = ("Basic.Publish", "Basic.Ack", "Basic.Nack", "Basic.Reject", "Basic.RecoverAsync")


def connection_of(channel: int) -> int:
    return (channel - 1) // 2


@dataclasses.dataclass(frozen=True)
class Operation:
    """In names, `~` stands for a prefix that is unique to one run of the program."""

    channel: int
    method: Method

    @property
    def name(self) -> str:
        return self.method["method"]

    @property
    def has_reply(self) -> bool:
        return self.name not in WITHOUT_REPLY and not self.method.get("nowait")

    def __str__(self) -> str:
        shown = (f"{name}={value!r}" for name, value in self.method.items()
                 if name != "method" and value is not False and value != {})
        return f"{self.channel}: {self.name}({', '.join(shown)})"


def call(channel: int, name: str, /, **fields: Any) -> Operation:
    return Operation(channel, {"method": name, **fields})
