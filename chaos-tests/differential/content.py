"""Encodes and decodes message properties. Unlike in pika, a header keeps its field type: `("I", 5)`."""
import io
import struct
from typing import Any

Field = tuple[str, Any]
Table = dict[str, Field]
Properties = dict[str, Any]

NUMBERS = {"t": "?", "b": "b", "B": "B", "s": "h", "u": "H", "I": "i", "i": "I", "l": "q", "f": "f", "d": "d", "T": "Q"}
SHORT_STRING = "short string"

# In the order of their flags, with their field types.
PROPERTIES = {
    "content_type": SHORT_STRING, "content_encoding": SHORT_STRING, "headers": "F", "delivery_mode": "B",
    "priority": "B", "correlation_id": SHORT_STRING, "reply_to": SHORT_STRING, "expiration": SHORT_STRING,
    "message_id": SHORT_STRING, "timestamp": "T", "type": SHORT_STRING, "user_id": SHORT_STRING,
    "app_id": SHORT_STRING, "cluster_id": SHORT_STRING,
}
BASIC_CLASS = 60


def encode_header(properties: Properties, body_size: int) -> bytes:
    """The payload of a content header frame."""
    flags = sum(0x8000 >> index for index, name in enumerate(PROPERTIES) if name in properties)
    values = (_encode(kind, properties[name]) for name, kind in PROPERTIES.items() if name in properties)
    return struct.pack(">HHQH", BASIC_CLASS, 0, body_size, flags) + b"".join(values)


def decode_header(payload: bytes) -> tuple[Properties, int]:
    """The properties and the body size."""
    source = io.BytesIO(payload)
    _, _, body_size, flags = _unpack("HHQH", source)
    present = (item for index, item in enumerate(PROPERTIES.items()) if flags & 0x8000 >> index)
    return {name: _decode(kind, source) for name, kind in present}, body_size


def _encode(kind: str, value: Any) -> bytes:
    if kind in NUMBERS:
        return struct.pack(">" + NUMBERS[kind], value)
    if kind == SHORT_STRING:
        return bytes([len(value.encode())]) + value.encode()
    if kind == "D":
        return struct.pack(">BI", *value)
    if kind == "V":
        return b""
    if kind == "F":
        data = b"".join(_encode(SHORT_STRING, name) + _encode_field(field) for name, field in value.items())
    elif kind == "A":
        data = b"".join(map(_encode_field, value))
    else:
        data = value.encode(errors="surrogateescape")
    return struct.pack(">I", len(data)) + data


def _encode_field(field: Field) -> bytes:
    return field[0].encode() + _encode(*field)


def _decode(kind: str, source: io.BytesIO) -> Any:
    if kind in NUMBERS:
        return _unpack(NUMBERS[kind], source)[0]
    if kind == SHORT_STRING:
        return source.read(source.read(1)[0]).decode()
    if kind == "D":
        return _unpack("BI", source)
    if kind == "V":
        return None
    size = _unpack("I", source)[0]
    if kind not in "FA":
        return source.read(size).decode(errors="surrogateescape")
    end = source.tell() + size
    items: list[Any] = []
    while source.tell() < end:
        items.append((_decode(SHORT_STRING, source), _decode_field(source)) if kind == "F" else _decode_field(source))
    return dict(items) if kind == "F" else items


def _decode_field(source: io.BytesIO) -> Field:
    kind = source.read(1).decode()
    return kind, _decode(kind, source)


def _unpack(layout: str, source: io.BytesIO) -> tuple[Any, ...]:
    return struct.unpack(">" + layout, source.read(struct.calcsize(">" + layout)))
