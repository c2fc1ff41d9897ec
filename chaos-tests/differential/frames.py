"""An AMQP connection at the level of methods. It uses pika's codecs but none of its checks, so bad input gets sent."""
import functools
import socket
import struct
from typing import Any

from pika import frame, spec

from differential import content

# A method's fields, with its name under "method", and "properties" and "body" if it has content.
Method = dict[str, Any]

TIMEOUT_SECONDS = 60
CAPABILITIES = {"consumer_cancel_notify": True, "basic.nack": True, "publisher_confirms": True}


class Connection:
    def __init__(self, port: int) -> None:
        self._socket = socket.create_connection(("127.0.0.1", port), TIMEOUT_SECONDS)
        self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._input = self._socket.makefile("rb")
        self._socket.sendall(frame.ProtocolHeader().marshal())
        self.server_properties: dict[str, Any] = self.receive()[1]["server_properties"]
        self.send(0, {"method": "Connection.StartOk", "client_properties": {"capabilities": CAPABILITIES},
                      "response": "\0guest\0guest"})
        self.send(0, self.receive()[1] | {"method": "Connection.TuneOk", "heartbeat": 0})
        self.send(0, {"method": "Connection.Open"})
        self.receive()

    def send(self, channel: int, method: Method) -> None:
        fields = {name: value for name, value in method.items() if name not in ("method", "properties", "body")}
        method_class = functools.reduce(getattr, method["method"].split("."), spec)
        data = frame.Method(channel, method_class(**fields)).marshal()
        if "body" in method:
            body = method["body"].encode()
            header = content.encode_header(method["properties"], len(body))
            data += struct.pack(">BHI", spec.FRAME_HEADER, channel, len(header)) + header + bytes([spec.FRAME_END])
            data += frame.Body(channel, body).marshal() if body else b""
        self._socket.sendall(data)

    def receive(self) -> tuple[int, Method]:
        """The next method and its channel."""
        channel, payload = self._read_frame()
        decoded = spec.methods[int.from_bytes(payload[:4], "big")]()
        decoded.decode(payload, 4)
        method = {"method": decoded.NAME, **vars(decoded)}
        if spec.has_content(decoded.INDEX):
            method["properties"], size = content.decode_header(self._read_frame()[1])
            body = b""
            while len(body) < size:
                body += self._read_frame()[1]
            method["body"] = body.decode()
        return channel, method

    def close(self) -> None:
        self._input.close()
        self._socket.close()

    def _read_frame(self) -> tuple[int, bytes]:
        while True:
            header = self._input.read(spec.FRAME_HEADER_SIZE)
            if len(header) < spec.FRAME_HEADER_SIZE:
                raise ConnectionError("the server closed the socket without connection.close")
            kind, channel, size = struct.unpack(">BHI", header)
            payload = self._input.read(size + 1)[:-1]
            if kind != spec.FRAME_HEARTBEAT:
                return channel, payload
