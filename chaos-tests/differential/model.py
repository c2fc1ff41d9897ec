"""What a program has done so far, according to RabbitMQ's replies. Generators use it to choose likely operations."""
import dataclasses

from differential.frames import Method
from differential.operation import CHANNELS, Operation, connection_of
from differential.session import REPLY, Observation


@dataclasses.dataclass
class ChannelState:
    unacked: list[int] = dataclasses.field(default_factory=list)

    # By consumer tag: whether it consumes without acks.
    consumers: dict[str, bool] = dataclasses.field(default_factory=dict)
    mode: str = ""
    has_uncommitted: bool = False
    had_global_prefetch: bool = False
    has_got_or_cancelled: bool = False


class Model:
    def __init__(self) -> None:
        self.channels = {channel: ChannelState() for channel in CHANNELS}

        # By queue name: the operation that created it, and its ready messages.
        self.declarations: dict[str, Operation] = {}
        self.counts: dict[str, int] = {}

    @property
    def queues(self) -> dict[str, int]:
        """Each queue with a connection that may use it."""
        return {name: connection_of(operation.channel) for name, operation in self.declarations.items()}

    @property
    def uncommitted(self) -> list[int]:
        """The channels whose transaction is not empty."""
        return [channel for channel, state in self.channels.items() if state.has_uncommitted]

    def any_queue_has(self, argument: str, *values: object) -> bool:
        return any(one.method.get("arguments", {}).get(argument) in values for one in self.declarations.values())

    def apply_reply(self, operation: Operation, observation: Observation) -> None:
        reply: Method = next(iter(observation[REPLY]), {"method": ""})
        state, sent = self.channels[operation.channel], operation.method
        if state.mode == "Tx.Select" and not operation.has_reply:
            state.has_uncommitted = True
        if reply["method"].startswith("Connection.Close"):
            siblings = (one for one in CHANNELS if connection_of(one) == connection_of(operation.channel))
            self.channels.update({one: ChannelState() for one in siblings})
        elif reply["method"].startswith("Channel.Close"):
            self.channels[operation.channel] = ChannelState()
        elif operation.name == "Queue.Declare" and not sent.get("passive"):
            self.declarations.setdefault((sent | reply)["queue"], operation)
        elif operation.name == "Basic.Consume":
            state.consumers[(sent | reply)["consumer_tag"]] = sent.get("no_ack", False)
        elif operation.name == "Basic.Cancel":
            state.consumers.pop(sent["consumer_tag"], None)
            state.has_got_or_cancelled = True
        elif reply["method"] == "Basic.GetOk" and not sent["no_ack"]:
            state.unacked.append(reply["delivery_tag"])
            state.has_got_or_cancelled = True
        elif operation.name in ("Basic.Ack", "Basic.Nack", "Basic.Reject"):
            last = sent["delivery_tag"]
            state.unacked = [tag for tag in state.unacked if (tag > last > 0 if sent.get("multiple") else tag != last)]
        elif operation.name.startswith("Basic.Recover"):
            state.unacked = []
        elif operation.name == "Basic.Qos" and sent.get("global_qos"):
            state.had_global_prefetch = True
        elif operation.name in ("Tx.Select", "Confirm.Select"):
            state.mode = operation.name
        elif operation.name in ("Tx.Commit", "Tx.Rollback"):
            state.has_uncommitted = False

    def apply_effects(self, observation: Observation) -> None:
        for channel, state in self.channels.items():
            for method in observation.get(f"deliveries on {channel}", []):
                if method["method"] == "Basic.Cancel":
                    state.consumers.pop(method["consumer_tag"], None)
                elif state.consumers.get(method["consumer_tag"]) is False:
                    state.unacked.append(method["delivery_tag"])
        self.counts = {name: observation[f"queue {name}"][0].get("message_count", -1) for name in self.declarations}
        self.declarations = {name: one for name, one in self.declarations.items() if self.counts[name] >= 0}
