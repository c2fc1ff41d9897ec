"""One RabbitMQ node and one broker, on loopback."""
import pathlib

import cluster
import peers


class RabbitMq(peers.RabbitMq):
    size = 1

    def __init__(self, programs: pathlib.Path) -> None:
        super().__init__(first_port=cluster.PORT_BASE + 10)
        self.programs = programs

    def command(self, server: int, folder: pathlib.Path) -> list[str]:
        (folder / "rabbitmq.conf").write_text(f"listeners.tcp.1 = 127.0.0.1:{self.port(server)}\n")
        (folder / "plugins").write_text("[rabbitmq_consistent_hash_exchange].\n")
        return [str(self.programs / "rabbitmq-server")]

    def is_ready(self) -> bool:
        return cluster.listens(self.port(0))


class Broker(cluster.Cluster):
    amqp_port = cluster.PORT_BASE + 4

    def __init__(self) -> None:
        super().__init__(size=1, extra=("--amqp-listen", f"127.0.0.1:{self.amqp_port}"))
