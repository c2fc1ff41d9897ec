"""Native, Kafka and HTTP clients on one side of the sandbox."""
import json
import uuid

from deployments.sandbox import run

LINES = "".join(f"{number:04}\n" for number in range(500))


class Clients:
    """`side` is a command prefix. `secrets` holds ca.crt and admin.password, if the cluster is secure."""

    def __init__(self, side, bootstrap, secrets=None, kafka=None):
        self.side, self.bootstrap, self.secrets, self.kafka = side, bootstrap, secrets, kafka
        self.password = secrets and (secrets / "admin.password").read_text().strip()

    def cli(self, *arguments, **options):
        login = ["--tls-ca", self.secrets / "ca.crt", "--user", "admin", "--password-file", self.secrets / "admin.password"] if self.secrets else []
        return run(*self.side, "clusterlog", *arguments, "--bootstrap", self.bootstrap, *login, **options).stdout

    def kcat(self, *arguments, **options):
        login = ["security.protocol=SASL_SSL", f"ssl.ca.location={self.secrets}/ca.crt", "ssl.endpoint.identification.algorithm=https",
                 "sasl.mechanism=SCRAM-SHA-256", "sasl.username=admin", f"sasl.password={self.password}"]
        return run(*self.side, "timeout", "60", "kcat", "-b", self.kafka, *(f"-X{one}" for one in login), *arguments, **options).stdout

    def get(self, url):
        return run(*self.side, "curl", "-fsSL", "-H", "Accept: text/html", "--cacert", self.secrets / "ca.crt", url).stdout

    def fill(self, topic):
        self.cli("topic", "create", topic, "--partitions", "3")
        self.cli("produce", topic, input=LINES)

    def read(self, topic, *options):
        return sorted(self.cli("consume", topic, "--from", "earliest", "--until", "end", *options).split())

    def check(self, native, kafka):
        """Checks the advertised addresses, and that both protocols write and read in a consumer group."""
        topic = uuid.uuid4().hex
        self.fill(topic)
        listed = self.cli("broker", "list", "--output", "json")
        assert all(f'"{address}"' in listed for address in native), listed
        listed = json.loads(self.kcat("-L", "-J"))["brokers"]
        assert sorted(broker["name"] for broker in listed) == kafka, listed
        self.kcat("-P", "-t", topic, input=LINES)
        expected = sorted(LINES.split() * 2)
        assert self.read(topic, "--group", topic) == expected
        assert sorted(self.kcat("-G", f"kafka-{topic}", "-Xauto.offset.reset=earliest", "-c", str(len(expected)), topic).split()) == expected
