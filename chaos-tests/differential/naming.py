"""Translates between a program's names and those on one server."""
import re
from collections.abc import Callable
from typing import Any

GENERATED = re.compile(r"(amq\.gen-|amq\.ctag-|amq\.rabbitmq\.reply-to\.)[\w+/=.-]+")


class Names:
    """Replaces `~` with the run's prefix, and numbers the names that the server generates: `amq.gen-0`."""

    def __init__(self, prefix: str) -> None:
        self._prefix = prefix
        self._aliases: dict[str, str] = {}

    def to_server(self, value: Any) -> Any:
        generated = {alias: name for name, alias in self._aliases.items()}
        return _map_strings(value, lambda text: generated.get(text, text).replace("~", self._prefix))

    def from_server(self, value: Any) -> Any:
        return _map_strings(value, lambda text: GENERATED.sub(self._alias, text).replace(self._prefix, "~"))

    def _alias(self, match: re.Match[str]) -> str:
        return self._aliases.setdefault(match[0], f"{match[1]}{len(self._aliases)}")


def _map_strings(value: Any, change: Callable[[str], str]) -> Any:
    if isinstance(value, str):
        return change(value)
    if isinstance(value, dict):
        return {key: _map_strings(item, change) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return type(value)(_map_strings(item, change) for item in value)
    return value
