#!/usr/bin/env python3
"""Brokers with the Compose files' settings serve clients on the host and in the Compose network.

docker-compose resolves the files, and the services run as processes in a private network namespace.
"""
import json

import cluster

from deployments.clients import Clients
from deployments.sandbox import DEPLOY, Sandbox, isolate, run


def main():
    cluster.arguments(__doc__)
    isolate("docker-compose")
    config = run("docker-compose", "-f", "compose.yaml", "-f", "compose.kafka.yaml", "config", "--format", "json", cwd=DEPLOY / "docker")
    services = json.loads(config.stdout)["services"]
    built = sorted(service["image"] for service in services.values() if "build" in service)
    assert built == sorted({service["image"] for service in services.values()}), f"each image must be built once: {built}"

    brokers = services["setup"]["command"]
    with Sandbox({name: f"127.0.1.{i}" for i, name in enumerate(brokers, 1)}, {}) as sandbox:
        secrets, data = sandbox.folder / "secrets/client", sandbox.folder / "data"
        secrets.mkdir(parents=True)
        data.mkdir()
        run(DEPLOY / "docker/setup", secrets.parent, data, *brokers)
        for name in brokers:
            command = [part.replace("/secrets", str(secrets.parent)) for part in services[name]["command"]]
            sandbox.start_container(name, ["clusterlog-server", *command], services[name]["environment"], {"/var/lib/clusterlog": data / name})
            for port in services[name]["ports"]:
                assert port["host_ip"] == "127.0.0.1", port
                sandbox.forward((port["host_ip"], int(port["published"])), (sandbox.hosts[name], port["target"]))

        probes = [f"https://localhost:94{i}2/health/ready" for i in range(3)]
        cluster.wait_for("readiness", lambda: not run("curl", "-f", "--fail-early", "--cacert", secrets / "ca.crt", *probes, check=False).returncode, 120, 0.5)
        host = Clients([], "127.0.0.1:9400", secrets, "localhost:9092")
        host.check([f"127.0.0.1:94{i}0" for i in range(3)], [f"localhost:94{i}3" for i in range(3)])
        assert 'type="password"' in host.get("https://localhost:9402/")
        Clients(sandbox.inside, "broker-1:9400", secrets, "broker-1:9403").check(*([f"{name}:{port}" for name in brokers] for port in (9400, 9403)))
        cluster.say("native and Kafka clients work on the host and in the network")


if __name__ == "__main__":
    main()
