"""The kustomize files: the released ones lose the majority in a rollout, and the current ones do not."""
import json
import shutil

from cluster import ROOT, say, wait_for

from deployments.clients import LINES, Clients
from deployments.control_plane import NAMESPACE, kubectl
from deployments.sandbox import DEPLOY, run

# The last release with the RollingUpdate strategy.
RELEASED = "df2471a1"


def check(sandbox, plane, kubelet):
    run("git", "-C", ROOT, "archive", "--prefix=released/", "-o", sandbox.folder / "released.tar", f"{RELEASED}:deploy/kubernetes")
    run("tar", "-xf", "released.tar", cwd=sandbox.folder)
    shutil.copytree(DEPLOY / "kubernetes", sandbox.folder / "current")
    kubectl("create", "secret", "generic", "clusterlog-join-token", "--from-literal=token=0123456789abcdef")
    client = Clients(sandbox.inside, "clusterlog-2.clusterlog-brokers:9400")

    apply(sandbox, "released/base")
    kubelet.wait_ready("clusterlog", [1, 2, 3])
    client.fill("kept")
    kubelet.down.add("clusterlog-1")
    kubelet.wait_ready("clusterlog", [2, 3])
    kubectl("rollout", "restart", "statefulset/clusterlog")
    assert wait_for("the unsafe deletion", lambda: kubelet.deletions, 30)[0] == ("clusterlog-3", 1), kubelet.deletions
    say("released files: with broker 1 down, `rollout restart` deleted broker 3 and left 1 of 3")

    apply(sandbox, "current/base")
    kubelet.wait_ready("clusterlog", [2, 3])
    say("the current files apply to the released StatefulSet")
    check_blocked(plane, kubelet)
    client.cli("produce", "kept", input=LINES)
    say("with broker 1 down, `rollout restart`, an eviction and deploy/rollout leave the majority, which takes writes")

    kubelet.down.clear()
    run("rollout", NAMESPACE, env={"KEEP": "2"})
    assert kubelet.deletions[1:] == [("clusterlog-3", 2)], kubelet.deletions
    run("rollout", NAMESPACE)
    assert kubelet.deletions[2:] == [("clusterlog-2", 2)], kubelet.deletions
    assert plane.workload("statefulsets/clusterlog")["status"]["updatedReplicas"] == 3
    say("with broker 1 back, the rollout completed one pod at a time")

    stop_all(plane, "clusterlog")
    kubectl("scale", "statefulset/clusterlog", "--replicas=3")
    kubelet.wait_ready("clusterlog", [1, 2, 3])
    assert client.read("kept") == sorted(LINES.split() * 2)
    say("a full restart kept every record")
    remove(sandbox, plane, kubelet)

    run("create-secrets", sandbox.folder / "development", "--kubernetes", NAMESPACE)
    kubectl("create", "secret", "generic", "clusterlog-security", f"--from-file={sandbox.folder}/development/broker")
    apply(sandbox, "current/development-kafka")
    kubelet.wait_ready("clusterlog", [1, 2, 3])
    say("the current files start a secure cluster from empty volumes")
    remove(sandbox, plane, kubelet)


def remove(sandbox, plane, kubelet):
    kubelet.down |= kubelet.ready
    kubelet.wait_ready("clusterlog", [])
    stop_all(plane, "clusterlog")
    kubelet.down.clear()
    kubectl("delete", "-k", sandbox.folder / "overlay")
    for volume in sandbox.folder.glob("data-clusterlog-*"):
        shutil.rmtree(volume)


def check_blocked(plane, kubelet, name="clusterlog"):
    """While broker 1 is down, nothing may delete another pod."""
    kubelet.deletions.clear()
    kubectl("rollout", "restart", f"statefulset/{name}")
    for _ in range(10):
        result = run("rollout", NAMESPACE, name, env={"TIMEOUT": "1"}, check=False)
        if f"not ready: {name}-1" in result.stderr:
            break
    assert result.returncode == 1 and f"not ready: {name}-1" in result.stderr, result
    eviction = json.dumps({"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": f"{name}-3"}})
    result = run("kubectl", "create", "--raw", f"/api/v1/namespaces/{NAMESPACE}/pods/{name}-3/eviction", "-f", "-", input=eviction, check=False)
    assert "disruption budget" in result.stderr, result
    wait_for("the replacement of broker 1", lambda: plane.workload(f"statefulsets/{name}")["status"].get("updatedReplicas"), 60, 0.2)
    assert kubelet.deletions == [(f"{name}-1", 2)], kubelet.deletions


def apply(sandbox, folder):
    """Applies a kustomization, with a shorter minReadySeconds."""
    patch = {"target": {"kind": "StatefulSet"}, "patch": "- {op: replace, path: /spec/minReadySeconds, value: 1}"}
    overlay = sandbox.write("overlay/kustomization.yaml", json.dumps({"resources": [f"../{folder}"], "patches": [patch]}))
    kubectl("apply", "-k", overlay.parent)


def stop_all(plane, name):
    kubectl("scale", f"statefulset/{name}", "--replicas=0")
    wait_for("the end of all brokers", lambda: not plane.call("pods?labelSelector=app.kubernetes.io/name=clusterlog")["items"], 120, 0.2)
