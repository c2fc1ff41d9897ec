"""The chart's autoscaler under the real HPA controller. A mock replaces Prometheus and its adapter; the worker pods do not run."""
import http.server
import json
import re
import ssl
import threading
import urllib.parse
import urllib.request

from cluster import say, wait_for

from deployments.control_plane import apply
from deployments.sandbox import DEPLOY

GROUP = "external.metrics.k8s.io"
RULE = (DEPLOY / "monitoring/prometheus-adapter.yaml").read_text()
METRIC = re.search(r"as: (\w+)", RULE)[1]
SUMMANDS = re.findall(r"(\w+)\{<<", RULE)


def check(plane, client):
    labels = {"app": "mailer"}
    apply("apps/v1", "Deployment", "mailer", {
        "selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": {
            "securityContext": {"runAsNonRoot": True, "seccompProfile": {"type": "RuntimeDefault"}},
            "containers": [{"name": "worker", "image": "mailer", "securityContext": {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}}}]}}})
    client.fill("mail")
    client.cli("subscription", "create", "emails", "--topic", "mail")
    wait_for("scaling to 5 workers", lambda: plane.workload("deployments/mailer")["status"].get("replicas") == 5, 90, 0.2)
    client.cli("subscription", "consume", "emails", "--max", "500")
    wait_for("scaling to 1 worker", lambda: plane.workload("deployments/mailer")["status"]["replicas"] == 1, 90, 0.2)
    say("the autoscaler went from 1 worker to 5 for 500 records, and back to 1 when they were done")


def serve_metrics(plane, kubelet):
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 6444), Adapter)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(plane.certificate, plane.key)
    server.socket, server.kubelet = tls.wrap_socket(server.socket, server_side=True), kubelet
    threading.Thread(target=server.serve_forever, daemon=True).start()
    apply("v1", "Service", "adapter", {"type": "ExternalName", "externalName": "localhost"})
    apply("apiregistration.k8s.io/v1", "APIService", f"v1beta1.{GROUP}", {
        "group": GROUP, "version": "v1beta1", "groupPriorityMinimum": 100, "versionPriority": 100, "insecureSkipTLSVerify": True,
        "service": {"namespace": "clusterlog", "name": "adapter", "port": 6444}})


class Adapter(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        url = urllib.parse.urlsplit(self.path)
        if url.path == f"/apis/{GROUP}/v1beta1":
            resource = {"name": METRIC, "namespaced": True, "kind": "ExternalMetricValueList", "verbs": ["get"]}
            self.reply({"apiVersion": "v1", "kind": "APIResourceList", "groupVersion": f"{GROUP}/v1beta1", "resources": [resource]})
        elif url.path.endswith(f"/{METRIC}"):
            selector = dict(pair.split("=") for pair in urllib.parse.parse_qs(url.query)["labelSelector"][0].split(","))
            try:
                items = [{"metricName": METRIC, "value": value} for value in self.scrape(**selector)]
            except OSError:
                items = []
            self.reply({"apiVersion": f"{GROUP}/v1beta1", "kind": "ExternalMetricValueList", "items": items})
        else:
            self.send_error(404)

    def scrape(self, service, subscription):
        kubelet = self.server.kubelet
        for pod in list(kubelet.ready):
            with urllib.request.urlopen(f"https://{kubelet.sandbox.hosts[f'{pod}.{service}']}:9402/metrics", context=kubelet.tls, timeout=20) as page:
                yield from re.findall(rf'(?:{"|".join(SUMMANDS)})\{{.*subscription="{subscription}".*\}} (\d+)', page.read().decode())

    def reply(self, body):
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def log_message(self, *_):
        pass
