"""The systems that ClusterLog is compared with: three processes of each on 127.0.0.1, as Debian packages them.

Each is started with its own defaults, but for what makes three of them a cluster, and leaves nothing behind but the packages.
"""
import contextlib
import json
import os
import pathlib
import shutil
import socket
import subprocess
import sys
import tempfile
import urllib.request

from cluster import PORT_BASE, ROOT, Cluster, listens, refuse_used, say, wait_for

LOAD = ROOT / "benchmarks/ClusterLog.Peers/bin/Release/net10.0/ClusterLog.Peers.dll"
PACKAGES = ("nats-server", "redis-server", "rabbitmq-server")
RABBITMQ = pathlib.Path(os.environ.get("RABBITMQ_BIN", "/usr/lib/rabbitmq/bin"))
START_SECONDS = 90
LOAD_SECONDS_MAX = 600

# RabbitMQ may refuse to make a queue anew right after it was deleted.
ATTEMPTS = 3

# Work queues: one for each server to lead.
QUEUES = {"partitions": 3, "record_size": 1024}

# Debian keeps servers where only root looks for programs.
os.environ["PATH"] += ":/usr/sbin"


def install():
    """Installs what is missing, without the services that the packages would start."""
    missing = [package for package in PACKAGES if not shutil.which(package)]
    if not missing:
        return
    if os.geteuid() != 0:
        sys.exit(f"not installed: {', '.join(missing)}; install them, or run this as root")
    with no_services():
        for command in (["update"], ["install", "-y", "--no-install-recommends", *missing]):
            subprocess.run(["apt-get", "-q", *command], check=True, stdout=subprocess.DEVNULL,
                           env={**os.environ, "DEBIAN_FRONTEND": "noninteractive"})


@contextlib.contextmanager
def no_services():
    """While this holds, packages start no service: Debian asks this script whether they may, and 101 says no."""
    policy = pathlib.Path("/usr/sbin/policy-rc.d")
    if policy.exists():
        yield
        return
    policy.write_text("#!/bin/sh\nexit 101\n")
    policy.chmod(0o755)
    try:
        yield
    finally:
        policy.unlink()


def named_options(**options):
    return [f"--{name.replace('_', '-')}={value}" for name, value in options.items()]


def load_command(workload, kind, ports, *arguments, **options):
    return ["dotnet", str(LOAD), workload, kind, ",".join(map(str, ports)), *arguments, *named_options(**options)]


def run_load(*arguments, **options):
    """Runs the load generator once, and returns its figures, if it has any."""
    return json.loads(subprocess.check_output(load_command(*arguments, **options), timeout=LOAD_SECONDS_MAX) or "{}")


class Peer:
    """Three processes, from `with` to its end. Ports are taken from `first_port` on, `port(server, 0)` for clients."""

    # The names that the load generator has for it, and what an acknowledgement of each stands for.
    kinds = {}
    options = ()
    size = 3

    def __init__(self, first_port=PORT_BASE):
        self.first_port = first_port

    def __enter__(self):
        # Behind those of the three comes that of Erlang's directory of nodes.
        refuse_used([*(self.port(server, use) for server in range(3) for use in range(3)), self.port(3)])
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="peer-"))
        self.processes = []
        try:
            for server in range(self.size):
                folder = self.folder / str(server)
                folder.mkdir()
                with open(self.folder / f"{server}.log", "ab") as log:
                    self.processes.append(subprocess.Popen(
                        self.command(server, folder), stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd=folder,
                        env={**os.environ, **self.environment(server, folder)}))
            wait_for(f"{type(self).__name__} being ready", self.is_ready, START_SECONDS, every=0.2)
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        for process in self.processes:
            process.terminate()
        for process in self.processes:
            process.wait()
        self.clean_up()
        shutil.rmtree(self.folder)

    def port(self, server, use=0):
        return self.first_port + 10 * server + use

    def environment(self, server, folder):
        return {}

    def clean_up(self):
        pass

    def answers(self, use=0):
        """All take connections."""
        return all(listens(self.port(server, use)) for server in range(self.size))

    def ports(self, kind):
        return [self.port(server) for server in range(3)]

    def measure(self, kind, workload, **options):
        """Runs one workload of the load generator, and returns its figures."""
        command = load_command(workload, kind, self.ports(kind), *self.options, **options)
        for _ in range(ATTEMPTS):
            done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
            if done.returncode == 0:
                return json.loads(done.stdout)
            say(f"{' '.join(command[2:])} has failed:\n{done.stdout}{done.stderr}")
        sys.exit(f"FAILED: {workload} of {kind}, {ATTEMPTS} times")

    def warm_up(self, kind, seconds):
        """The same unmeasured loads for every system: a short full one, and then single records while JITs finish."""
        self.measure(kind, "produce", partitions=12, record_size=100, duration=3, warm_up=1)
        self.measure(kind, "latency", partitions=12, rate=1000, duration=seconds, warm_up=1)

    def measure_topics(self, kind, **load):
        """The figures of the keyed and compressed loads by their names; none if the system lacks them."""
        return {}

    def measure_queues(self, kind, **load):
        """The figures of work queues by their names; none where it is not measured as one."""
        return {}


class Nats(Peer):
    kinds = {"nats": "majority, in its page cache"}

    def command(self, server, folder):
        routes = ", ".join(f'"nats-route://127.0.0.1:{self.port(other, 1)}"' for other in range(3))
        config = folder / "nats.conf"
        config.write_text(f"""
            server_name: n{server}
            listen: "127.0.0.1:{self.port(server)}"
            http: "127.0.0.1:{self.port(server, 2)}"
            jetstream {{ store_dir: "{folder}", max_file_store: 64GB }}
            cluster {{ name: compare, listen: "127.0.0.1:{self.port(server, 1)}", routes: [{routes}] }}
            """)
        return ["nats-server", "--config", str(config)]

    def is_ready(self):
        try:
            with urllib.request.urlopen(f"http://127.0.0.1:{self.port(0, 2)}/jsz", timeout=2) as response:
                return self.answers() and json.load(response).get("meta_cluster", {}).get("leader")
        except OSError:
            return False


class Redis(Peer):
    kinds = {"redis": "the master and one replica, synced each second"}
    options = ("--wait-for", "1")
    fsync = "everysec"

    def command(self, server, folder):
        follows = ("--replicaof", "127.0.0.1", str(self.port(0))) if server else ()
        return ["redis-server", "--bind", "127.0.0.1", "--port", str(self.port(server)), "--dir", str(folder), "--save", "",
                "--appendonly", "yes", "--appendfsync", self.fsync, "--repl-diskless-sync-delay", "0",
                "--client-output-buffer-limit", "replica 0 0 0", *follows]

    def is_ready(self):
        if not self.answers():
            return False
        with socket.create_connection(("127.0.0.1", self.port(0))) as connection:
            connection.sendall(b"INFO replication\r\n")
            return connection.recv(65536).count(b"state=online") == self.size - 1


class SyncedRedis(Redis):
    """Each server syncs what it has taken in before it answers anybody."""

    fsync = "always"


class RabbitMq(Peer):
    kinds = {"rabbitmq-quorum": "majority, synced", "rabbitmq-stream": "majority, in its page cache"}
    programs = RABBITMQ

    def command(self, server, folder):
        nodes = "\n".join(f"cluster_formation.classic_config.nodes.{i + 1} = r{i}@localhost" for i in range(3))
        (folder / "rabbitmq.conf").write_text(f"""
queue_leader_locator = client-local
listeners.tcp.1 = 127.0.0.1:{self.port(server)}
stream.listeners.tcp.1 = 127.0.0.1:{self.port(server, 1)}
stream.advertised_host = 127.0.0.1
cluster_formation.peer_discovery_backend = classic_config
{nodes}
""")
        (folder / "plugins").write_text("[rabbitmq_stream].\n")
        return [str(self.programs / "rabbitmq-server")]

    def environment(self, server, folder):
        return {
            "PATH": f"{self.programs}:{os.environ['PATH']}",
            "HOME": str(self.folder),
            "ERL_EPMD_ADDRESS": "127.0.0.1",
            "ERL_EPMD_PORT": str(self.port(3)),
            "RABBITMQ_NODENAME": f"r{server}@localhost",
            "RABBITMQ_NODE_PORT": str(self.port(server)),
            "RABBITMQ_DIST_PORT": str(self.port(server, 2)),
            "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS": "-kernel inet_dist_use_interface {127,0,0,1}",
            "RABBITMQ_CTL_ERL_ARGS": "-kernel inet_dist_use_interface {127,0,0,1}",
            "RABBITMQ_CONFIG_FILE": str(folder / "rabbitmq.conf"),
            "RABBITMQ_ENABLED_PLUGINS_FILE": str(folder / "plugins"),
            "RABBITMQ_MNESIA_BASE": str(folder),
            "RABBITMQ_LOG_BASE": str(folder),
            "RABBITMQ_PID_FILE": str(folder / "pid"),
        }

    def is_ready(self):
        return self.answers() and self.answers(1) and self.control("await_online_nodes", "3", "--timeout", "5").returncode == 0

    def ports(self, kind):
        return [self.port(server, 1 if kind.startswith("rabbitmq-stream") else 0) for server in range(3)]

    def measure_queues(self, kind, **load):
        """One consumer for each queue, at its leader. What it acknowledges is gone, so the queues are filled each time."""
        if kind != "rabbitmq-quorum":
            return {}
        batches, single = {"ack_every": 1000, "prefetch": 2000}, {"ack_every": 1, "prefetch": 300}
        run = {}
        for name, shape in (("work-batches", batches), ("work-single", single)):
            filled = self.measure(kind, "produce", **QUEUES, duration=load["duration"], warm_up=0)
            run[name] = self.measure(kind, "consume", **QUEUES, **shape, count=filled["records"], warm_up=0)
        return run

    def clean_up(self):
        """Erlang's directory of nodes is a process of its own, which the first node has started."""
        subprocess.run(["epmd", "-kill"], env={**os.environ, **self.environment(0, self.folder)}, stdout=subprocess.DEVNULL)

    def control(self, *arguments):
        return subprocess.run([str(self.programs / "rabbitmqctl"), *arguments],
                              env={**os.environ, **self.environment(0, self.folder / "0")},
                              stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


class ClusterLog(Cluster):
    """The same for our own brokers, by the CLI's load generator."""

    kinds = {"clusterlog": "majority, synced"}
    last_topic = None
    warm_up = Peer.warm_up
    measure_topics = Peer.measure_topics

    def measure(self, kind, workload, partitions, record_size=1024, **options):
        topic = f"{workload if workload == 'latency' else 'produce'}-{partitions}-{record_size}"
        wanted = [f"--{name.replace('_', '-')}={value}{'s' if name in ('duration', 'warm_up') else ''}" for name, value in options.items()]
        if workload in ("consume", "work"):
            return self.cli("bench", workload, "--topic", topic, *wanted)
        # As with the others, a load that writes begins by deleting what the last one has left.
        if self.last_topic:
            self.cli("topic", "delete", self.last_topic, "--yes")
        self.last_topic = topic
        return self.cli("bench", workload, "--topic", topic, "--partitions", str(partitions), "--replicas", "3",
                        "--record-size", str(record_size), *wanted)

    def measure_queues(self, kind, **load):
        self.measure(kind, "produce", **QUEUES, duration=load["duration"])
        return {
            "work-batches": self.measure(kind, "work", **QUEUES, workers=6, batch=1000, **load),
            "work-single": self.measure(kind, "work", **QUEUES, workers=64, **load),
        }
