"""Finds the first difference between two observations."""
import dataclasses
import itertools
import re

from differential.frames import Method
from differential.model import Model
from differential.operation import Operation
from differential.session import REPLY, Observation

# Of an error's text, only the code's name and the phrases that frameworks look for are compared.
PARSED_TEXT = re.compile(
    r"^[A-Z_]+|no (?:queue|exchange) '[^']*' in vhost '/'|inequivalent arg '[^']*' for \w+ '[^']*'|arg '[^']*'"
    r"|unknown delivery tag \d+|cannot obtain exclusive access to locked queue|in exclusive use|in use$|not empty$"
    r"|exchange type '[^']*'")


@dataclasses.dataclass(frozen=True)
class Difference:
    """`theirs` or `ours` is empty if that server showed nothing."""

    operation: Operation
    model: Model
    stream: str
    theirs: Method
    ours: Method

    @property
    def is_final(self) -> bool:
        """Whether waiting cannot remove it."""
        return self.stream == REPLY or bool(self.theirs and self.ours and not self.stream.startswith("queue "))

    @property
    def fields(self) -> set[str]:
        """The fields that differ. A property counts as a field, and so does a header."""
        theirs, ours = _flatten(self.theirs), _flatten(self.ours)
        return {name for name in theirs | ours if theirs.get(name) != ours.get(name)}

    def __str__(self) -> str:
        return (f"{self.stream} differs in {', '.join(sorted(self.fields))}\n"
                f"  RabbitMQ:   {self.theirs or 'nothing'}\n  ClusterLog: {self.ours or 'nothing'}")


def differences(operation: Operation, model: Model, theirs: Observation, ours: Observation) -> list[Difference]:
    found = []
    for stream in theirs | ours:
        pairs = itertools.zip_longest(theirs.get(stream, []), ours.get(stream, []), fillvalue=Method())
        found += [Difference(operation, model, stream, *pair) for pair in pairs if pair[0] != pair[1]]
    return [difference for difference in found if difference.fields]


def _flatten(method: Method) -> Method:
    flat = method | method.get("properties", {})
    flat.pop("properties", None)
    if "reply_text" in flat:
        flat["reply_text"] = PARSED_TEXT.findall(flat["reply_text"])
    if flat.get("headers"):
        flat |= flat.pop("headers")
    if "x-death" in flat:
        # The two servers have their own times of death.
        flat["x-death"] = [death | {"time": death["time"][0]} for _, death in flat["x-death"][1]]
    return flat
