"""The Helm chart, installed with deploy/helm/example-values.yaml as the release "log"."""
from cluster import say, wait_for
from seaweed import Seaweed

from deployments import autoscaling, rollouts
from deployments.clients import LINES, Clients
from deployments.control_plane import NAMESPACE, kubectl
from deployments.kubelet import port_of
from deployments.sandbox import DEPLOY, run

SERVICE = f"log.{NAMESPACE}.svc"


def check(sandbox, plane, kubelet, is_quick):
    secrets = sandbox.folder / "secrets/broker"
    run("create-secrets", secrets.parent, "--kubernetes", f"{NAMESPACE}/log", "*.example.com")
    kubectl("create", "secret", "generic", "log-security", f"--from-file={secrets}")
    kubectl("create", "secret", "generic", "s3-credentials", "--from-literal=AWS_ACCESS_KEY_ID=test", "--from-literal=AWS_SECRET_ACCESS_KEY=test")
    store = sandbox.enter_context(Seaweed(sandbox.folder / "s3", 8333))
    helm()
    autoscaling.serve_metrics(plane, kubelet)
    kubelet.wait_ready("log", [1, 2, 3])
    route(sandbox, plane)
    say("the chart installs, and its brokers form a secure cluster")

    inside = Clients(sandbox.inside, f"{SERVICE}:9400", secrets, f"{SERVICE}:9092")
    inside.check(*([f"log-{i}.log-brokers.{NAMESPACE}.svc:{port}" for i in (1, 2, 3)] for port in (9400, 9403)))
    outside = Clients([], "log-1.example.com:9400", secrets, "log-1.example.com:9092")
    outside.check(*([f"log-{i}.example.com:{port}" for i in (1, 2, 3)] for port in (9400, 9092)))
    assert 'type="password"' in inside.get(f"https://{SERVICE}:9402/")
    assert 'type="password"' in outside.get("https://console.example.com/")
    say("native clients, Kafka clients and the console work from inside and outside")
    assert "orders" in inside.cli("subscription", "describe", "billing")
    say("the chart's Job has applied its definition")
    check_object_storage(plane, inside, store)
    autoscaling.check(plane, inside)

    kubelet.down.add("log-1")
    kubelet.wait_ready("log", [2, 3])
    rollouts.check_blocked(plane, kubelet, "log")
    say("with broker 1 down, the chart's other pods stay")
    if not is_quick:
        kubelet.down.clear()
        kubelet.wait_ready("log", [1, 2, 3])
        check_upgrade(sandbox, plane, kubelet, secrets)


def check_object_storage(plane, client, store):
    client.cli("topic", "create", "tiered", "--config", "remote.storage=true", "--config", "local.retention.time=1s")
    client.cli("produce", "tiered", input=LINES)
    wait_for("an upload to S3", lambda: b"<Key>tiered/" in store.request("?list-type=2").read(), 90, 0.3)
    egress = {port["port"] for rule in plane.call("networkpolicies/log", api="apis/networking.k8s.io/v1")["spec"]["egress"] for port in rule.get("ports", [])}
    assert egress == {53, 4317, 8333}, egress
    say("brokers upload to S3, and the network policy lists its port and the collector's")


def check_upgrade(sandbox, plane, kubelet, secrets):
    assert "founders cannot be changed" in helm("founders=1", check=False).stderr
    kubectl("create", "secret", "generic", "issued", f"--from-file=ca.crt={secrets}/ca.crt,tls.crt={secrets}/broker.crt,tls.key={secrets}/broker.key")
    kubelet.deletions.clear()
    helm("replicas=4", "external.type=NodePort", "external.host=nodes.example.com", "security.tlsSecret=issued")
    assert kubelet.deletions == [("log-3", 3), ("log-2", 3), ("log-1", 3)], kubelet.deletions
    route(sandbox, plane)
    outside = Clients([], "nodes.example.com:30401", secrets, "nodes.example.com:30701")
    outside.check(*([f"nodes.example.com:{base + i}" for i in (1, 2, 3, 4)] for base in (30400, 30700)))
    say("`helm upgrade` added a broker, and its Job moved the others to node ports and another TLS Secret, one at a time")
    rollouts.stop_all(plane, "log")
    kubectl("scale", "statefulset/log", "--replicas=4")
    kubelet.wait_ready("log", [1, 2, 3, 4])
    assert outside.read("mail") == LINES.split()
    say("a full restart kept every record")


def helm(*values, **options):
    # The Prometheus operator's resource types are not installed.
    values = ("monitoring.serviceMonitor=false", "rollout.minReadySeconds=1", *values)
    return run("helm", "upgrade", "--install", "log", DEPLOY / "helm/clusterlog", "-f", DEPLOY / "helm/example-values.yaml", "--set", ",".join(values), **options)


def route(sandbox, plane):
    """Forwards the ports of the chart's Services to the first pod that each selects, and the Ingress to its Service."""
    for service in plane.call("services?labelSelector=app.kubernetes.io/instance=log,!app.kubernetes.io/component")["items"]:
        spec = service["spec"]
        pod = plane.call("pods?labelSelector=" + ",".join(map("=".join, spec["selector"].items())))["items"][0]
        for port in spec["ports"]:
            host, number = {
                "ClusterIP": (SERVICE, port["port"]),
                "LoadBalancer": (service["metadata"]["annotations"].get("external-dns.alpha.kubernetes.io/hostname"), port["port"]),
                "NodePort": ("nodes.example.com", port.get("nodePort"))}[spec["type"]]
            sandbox.forward((sandbox.hosts[host], number), (sandbox.hosts[pod["metadata"]["name"]], port_of(pod["spec"]["containers"][0], port["targetPort"])))
    sandbox.forward((sandbox.hosts["console.example.com"], 443), (sandbox.hosts[SERVICE], 9402))
