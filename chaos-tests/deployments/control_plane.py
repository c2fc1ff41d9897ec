"""A real etcd, kube-apiserver and kube-controller-manager in the sandbox."""
import json
import os
import secrets
import ssl
import urllib.request

from cluster import wait_for

from deployments.sandbox import run

NAMESPACE = "clusterlog"
SERVER = "https://127.0.0.1:6443"


def kubectl(*arguments, **options):
    return run("kubectl", *arguments, **options).stdout


def apply(api_version, kind, name, spec):
    kubectl("apply", "-f", "-", input=json.dumps({"apiVersion": api_version, "kind": kind, "metadata": {"name": name}, "spec": spec}))


class ControlPlane:
    def __init__(self, sandbox):
        self.sandbox, self.token, pki = sandbox, secrets.token_hex(16), sandbox.folder / "pki"
        sandbox.start("etcd", ["etcd", f"--data-dir={sandbox.folder}/etcd", "--unsafe-no-fsync"])
        run("clusterlog-server", "certs", "--out", pki, "--broker", "api=127.0.0.1,localhost")
        self.ca, self.certificate, self.key = pki / "ca.crt", pki / "api.crt", pki / "api.key"
        self.tls = ssl.create_default_context(cafile=self.ca)
        tokens = sandbox.write("tokens.csv", f"{self.token},admin,admin,system:masters\n")
        sandbox.start("kube-apiserver", [
            "kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1",
            "--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.0.0.0/24", "--authorization-mode=RBAC",
            f"--token-auth-file={tokens}", f"--tls-cert-file={self.certificate}", f"--tls-private-key-file={self.key}",
            f"--service-account-issuer={SERVER}", f"--service-account-key-file={self.certificate}", f"--service-account-signing-key-file={self.key}"])
        os.environ["KUBECONFIG"] = self.kubeconfig("admin", self.token)
        wait_for("the API server's start", lambda: kubectl("get", "--raw", "/readyz", check=False) == "ok", 120, 0.5)
        sandbox.start("kube-controller-manager", [
            "kube-controller-manager", f"--kubeconfig={os.environ['KUBECONFIG']}", "--secure-port=0", "--leader-elect=false",
            "--controllers=statefulset,disruption,serviceaccount,deployment,replicaset,job,horizontalpodautoscaling",
            "--horizontal-pod-autoscaler-sync-period=1s", "--horizontal-pod-autoscaler-downscale-stabilization=1s"])
        kubectl("create", "namespace", NAMESPACE)
        kubectl("label", "namespace", NAMESPACE, "pod-security.kubernetes.io/enforce=restricted")

    def kubeconfig(self, user, token):
        return str(self.sandbox.write(f"{user}.kubeconfig", json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "test",
            "clusters": [{"name": "test", "cluster": {"server": SERVER, "certificate-authority": str(self.ca)}}],
            "users": [{"name": user, "user": {"token": token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": user, "namespace": NAMESPACE}}]})))

    def call(self, path, method="GET", body=None, api="api/v1"):
        """Sends a request for a resource in the namespace. Much cheaper than kubectl."""
        headers = {"Authorization": f"Bearer {self.token}", "Content-Type": "application/merge-patch+json" if method == "PATCH" else "application/json"}
        request = urllib.request.Request(f"{SERVER}/{api}/namespaces/{NAMESPACE}/{path}", body and json.dumps(body).encode(), headers, method=method)
        with urllib.request.urlopen(request, context=self.tls, timeout=60) as response:
            return json.load(response)

    def workload(self, path):
        return self.call(path, api="apis/apps/v1")
