#!/usr/bin/env python3
"""Rollouts, external access and autoscaling with the kustomize files and the Helm chart, on a real Kubernetes control plane.

Pods are broker processes in a private network namespace. See docs/operations/deployment.md for the tools and the limits.
"""
import cluster

from deployments import chart, rollouts
from deployments.control_plane import NAMESPACE, ControlPlane
from deployments.kubelet import Kubelet
from deployments.sandbox import Sandbox, isolate


def main():
    parser = cluster.parser(__doc__)
    parser.add_argument("--only", choices=["kustomize", "helm"])
    parser.add_argument("--quick", action="store_true", help="omit the chart's upgrade and full restart")
    parser.add_argument("--released-server", help="the broker program for the released manifests (default: this build's)")
    options = parser.parse_args()
    isolate("etcd", "kube-apiserver", "kube-controller-manager", "kubectl", "helm", "weed")

    inside = {f"{name}-{i}{domain}": f"127.0.1.{i}" for name in ("clusterlog", "log") for i in range(1, 5)
              for domain in ("", f".{name}-brokers", f".{name}-brokers.{NAMESPACE}.svc")}
    inside |= {chart.SERVICE: "127.0.2.1", "seaweedfs.storage": "127.0.0.1", "collector.monitoring": "127.0.0.1"}
    outside = {f"{name}.example.com": f"127.0.3.{i}" for i, name in enumerate(("log-1", "log-2", "log-3", "nodes", "console"), 1)}
    with Sandbox(inside, outside) as sandbox:
        plane = ControlPlane(sandbox)
        kubelet = Kubelet(sandbox, plane, {"clusterlog:latest": options.released_server})
        cluster.say("the control plane is up")
        if options.only != "helm":
            rollouts.check(sandbox, plane, kubelet)
        if options.only != "kustomize":
            chart.check(sandbox, plane, kubelet, options.quick)


if __name__ == "__main__":
    main()
