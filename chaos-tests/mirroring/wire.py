"""TCP relays on loopback that stand for the network between two sites, and can be cut."""
import contextlib
import socket
import threading
import time


class Wire:
    """Forwards each listening port to its target port, while `connected` and that port's route are set."""

    def __init__(self, targets: dict[int, int]) -> None:
        self.listeners = {socket.create_server(("127.0.0.1", port)): target for port, target in targets.items()}
        self.connected = threading.Event()
        self.connected.set()
        self.sockets: set[socket.socket] = set()
        self.routes = {target: threading.Event() for target in targets.values()}
        for listener, target in self.listeners.items():
            self.routes[target].set()
            threading.Thread(target=self.accept, args=(listener, target), daemon=True).start()

    def cut(self, seconds: float, resets: bool) -> None:
        """Forwards nothing for a time. Afterwards the connections either continue or are closed."""
        self.connected.clear()
        time.sleep(seconds)
        if resets:
            self.close(*self.sockets.copy())
        self.connected.set()

    def accept(self, listener: socket.socket, target: int) -> None:
        while True:
            near = listener.accept()[0]
            try:
                far = socket.create_connection(("127.0.0.1", target))
            except OSError:
                near.close()
                continue
            for source, sink in ((near, far), (far, near)):
                self.sockets.add(source)
                source.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                threading.Thread(target=self.forward, args=(source, sink, target), daemon=True).start()

    def forward(self, source: socket.socket, sink: socket.socket, target: int) -> None:
        with contextlib.suppress(OSError):
            while data := source.recv(1 << 16):
                self.routes[target].wait()
                self.connected.wait()
                sink.sendall(data)
        self.close(source, sink)
        source.close()

    def close(self, *sockets: socket.socket) -> None:
        for one in sockets:
            self.sockets.discard(one)
            with contextlib.suppress(OSError):
                one.shutdown(socket.SHUT_RDWR)
