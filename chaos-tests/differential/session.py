"""Runs operations on one server, and collects what a client can observe."""
import contextlib

from differential.frames import Connection, Method
from differential.naming import Names
from differential.operation import CHANNELS, Operation, connection_of

# What one operation caused, by stream. Only the order within a stream is defined.
Observation = dict[str, list[Method]]

REPLY = "reply"
CLOSES = ("Channel.Close", "Connection.Close")
UNSOLICITED = ("Basic.Deliver", "Basic.Cancel", "Basic.Return", "Basic.Ack", "Basic.Nack")
PROBE_CHANNEL = 9

# Changes nothing, and is answered after the channel's earlier methods.
BARRIER: Method = {"method": "Queue.Delete", "queue": "~barrier"}


class Session:
    """Two connections with two channels each. What the server closes is opened again."""

    def __init__(self, port: int, prefix: str) -> None:
        self.observation: Observation = {}
        self._port = port
        self._names = Names(prefix)
        self._confirmed: dict[int, int] = {}
        self._connections: dict[int, Connection] = {}
        for index in {connection_of(channel) for channel in CHANNELS}:
            self._connect(index)

    def run(self, operation: Operation) -> None:
        """Starts a new observation, with the reply or the error."""
        self.observation = {}
        index = connection_of(operation.channel)
        channel = 0 if operation.name == "Connection.Close" else operation.channel
        methods = [operation.method] if operation.has_reply else [operation.method, BARRIER]
        reply = self._call(index, channel, *methods)
        self.observation[REPLY] = [reply] if operation.has_reply or reply["method"] in CLOSES else []

    def poll(self, queues: dict[str, int]) -> None:
        """Adds what has arrived since, and the queues' counts. `queues` has a connection index for each."""
        for queue, index in queues.items():
            reply = self._call(index, PROBE_CHANNEL, {"method": "Queue.Declare", "queue": queue, "passive": True})
            fields = ("reply_code",) if reply["method"] in CLOSES else ("message_count", "consumer_count")
            self.observation[f"queue {queue}"] = [{name: reply[name] for name in fields}]
        for index in list(self._connections):
            self._call(index, PROBE_CHANNEL, BARRIER)

    def close(self, queues: dict[str, int]) -> None:
        """Also deletes the queues, which would slow later programs down."""
        with contextlib.suppress(OSError):
            for queue, index in queues.items():
                self._call(index, PROBE_CHANNEL, {"method": "Queue.Delete", "queue": queue})
        for connection in self._connections.values():
            connection.close()

    def _connect(self, index: int) -> None:
        self._connections[index] = Connection(self._port)
        for channel in (*(one for one in CHANNELS if connection_of(one) == index), PROBE_CHANNEL):
            self._open(index, channel)

    def _open(self, index: int, channel: int) -> None:
        self._confirmed[channel] = 0
        self._call(index, channel, {"method": "Channel.Open"})

    def _call(self, index: int, channel: int, *methods: Method) -> Method:
        connection = self._connections[index]
        for method in methods:
            connection.send(channel, self._names.to_server(method))
        while True:
            source, received = connection.receive()
            received = self._names.from_server(received)
            name = received["method"]
            if name in ("Connection.Close", "Connection.CloseOk"):
                if name == "Connection.Close":
                    connection.send(0, {"method": "Connection.CloseOk"})
                connection.close()
                self._connect(index)
                return received
            if name == "Channel.Close":
                connection.send(source, {"method": "Channel.CloseOk"})
            if source != channel or name in UNSOLICITED:
                self._record(source, received)
                continue
            if name in ("Channel.Close", "Channel.CloseOk"):
                self._open(index, channel)
            return received

    def _record(self, channel: int, method: Method) -> None:
        kind = "deliveries" if "consumer_tag" in method else "publishes"
        stream = self.observation.setdefault(f"{kind} on {channel}", [])
        if method["method"] not in ("Basic.Ack", "Basic.Nack"):
            stream.append(method)
            return

        # A server may confirm several publishes at once.
        last = method["delivery_tag"]
        first = self._confirmed[channel] + 1 if method["multiple"] else last
        stream.extend({"method": method["method"], "delivery_tag": tag} for tag in range(first, last + 1))
        self._confirmed[channel] = last
