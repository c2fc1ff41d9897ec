"""Stands in for the scheduler and kubelet: runs pods as processes, with their variables, volumes and readiness probes."""
import base64
import re
import ssl
import threading
import time
import urllib.error
import urllib.request

import cluster


class Kubelet:
    """`servers` maps an image to another broker program than this build's."""

    def __init__(self, sandbox, plane, servers):
        self.sandbox, self.plane, self.servers = sandbox, plane, servers
        self.processes, self.terminating = {}, set()
        # Pod names: those that are killed and kept down, and those whose probe passes.
        self.down, self.ready = set(), set()
        # By pod uid: since when its probe has failed without interruption.
        self.failing_since = {}
        # For each deleted broker pod: its name, and how many others were ready.
        self.deletions = []
        # Like the kubelet's, these probes do not verify certificates.
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        self.tls.check_hostname, self.tls.verify_mode = False, ssl.CERT_NONE
        self.stopping = threading.Event()
        thread = threading.Thread(target=self._run)
        thread.start()
        sandbox.callback(thread.join)
        sandbox.callback(self.stopping.set)

    def wait_ready(self, name, ids):
        expected = {f"{name}-{broker}" for broker in ids}
        cluster.wait_for(f"readiness of exactly {sorted(expected)}", lambda: self.ready == expected
                         and self.plane.workload(f"statefulsets/{name}")["status"]["availableReplicas"] == len(ids), 120, 0.2)

    def _run(self):
        while not self.stopping.wait(0.3):
            for pod in self.plane.call("pods")["items"]:
                try:
                    self._sync(pod, pod["metadata"]["name"], pod["metadata"]["uid"])
                except urllib.error.HTTPError as error:
                    if error.code not in (404, 409):
                        raise

    def _sync(self, pod, name, uid):
        process, container = self.processes.get(uid), pod["spec"]["containers"][0]
        if "deletionTimestamp" in pod["metadata"]:
            self._terminate(name, uid, process, container)
        elif "nodeName" not in pod["spec"]:
            self.plane.call(f"pods/{name}/binding", "POST", {"metadata": {"name": name}, "target": {"name": "node"}})
        elif container["name"] in ("rollout", "apply"):
            self.processes[uid] = process or self._start_job(pod, container)
            self._report(pod, {None: "Running", 0: "Succeeded"}.get(self.processes[uid].poll(), "Failed"), False)
        elif container["name"] == "broker":
            if name not in self.down:
                self.processes[uid] = process or self._start_container(pod, container)
            elif process:
                self.processes.pop(uid).kill()
            self._update_readiness(name, uid, container)
            self._report(pod, "Running", name in self.ready)

    def _update_readiness(self, name, uid, container):
        """A running container stays ready until its failureThreshold is reached, so an election does not make it unready."""
        if uid not in self.processes or self.processes[uid].poll() is not None:
            self.ready.discard(name)
        elif self._probe(name, container):
            self.failing_since.pop(uid, None)
            self.ready.add(name)
        else:
            probe, now = container["readinessProbe"], time.monotonic()
            if now - self.failing_since.setdefault(uid, now) >= (probe["failureThreshold"] - 1) * probe["periodSeconds"]:
                self.ready.discard(name)

    def _terminate(self, name, uid, process, container):
        if uid not in self.terminating and container["name"] == "broker":
            self.terminating.add(uid)
            self.ready.discard(name)
            self.deletions.append((name, len(self.ready)))
            if process:
                process.terminate()
        if not process or process.poll() is not None:
            self.plane.call(f"pods/{name}", "DELETE", {"gracePeriodSeconds": 0, "preconditions": {"uid": uid}})

    def _report(self, pod, phase, is_ready):
        was = next((one["status"] for one in pod["status"].get("conditions", []) if one["type"] == "Ready"), None)
        if (pod["status"]["phase"], was) != (phase, str(is_ready)):
            condition = {"type": "Ready", "status": str(is_ready), "lastTransitionTime": time.strftime("%FT%TZ", time.gmtime())}
            self.plane.call(f"pods/{pod['metadata']['name']}/status", "PATCH", {"status": {"phase": phase, "conditions": [condition]}})

    def _probe(self, name, container):
        probe = container["readinessProbe"]["httpGet"]
        url = f"{probe['scheme']}://{self.sandbox.hosts[name]}:{port_of(container, probe['port'])}{probe['path']}"
        try:
            with urllib.request.urlopen(url, context=self.tls, timeout=20):
                return True
        except OSError:
            return False

    def _start_job(self, pod, container):
        if container["name"] == "apply":
            return self._start_container(pod, container)
        account = pod["spec"]["serviceAccountName"]
        token = self.plane.call(f"serviceaccounts/{account}/token", "POST", {"spec": {}})["status"]["token"]
        return self.sandbox.start(account, [expand(part, {}) for part in container["command"]], {"KUBECONFIG": self.plane.kubeconfig(account, token)})

    def _start_container(self, pod, container):
        env = {}
        for source in container.get("envFrom", []):
            env |= self._secret(source["secretRef"]["name"]) if "secretRef" in source else self.plane.call(f"configmaps/{source['configMapRef']['name']}")["data"]
        for variable in container["env"]:
            env[variable["name"]] = expand(variable["value"], env) if "value" in variable else self._resolve(pod["metadata"], variable["valueFrom"])
        volumes = {volume["name"]: self._prepare(pod["metadata"]["uid"], volume) for volume in pod["spec"]["volumes"]}
        mounts = {mount["mountPath"]: volumes[mount["name"]] for mount in container["volumeMounts"]}
        if container["name"] == "apply":
            command = [*cluster.launcher(cluster.CLI), *container["command"][1:], *container.get("args", [])]
        else:
            command = [*cluster.launcher(self.servers.get(container["image"]) or cluster.SERVER), "run"]
        return self.sandbox.start_container(pod["metadata"]["name"], command, env, mounts)

    def _resolve(self, metadata, source):
        if reference := source.get("secretKeyRef"):
            return self._secret(reference["name"])[reference["key"]]
        field = source["fieldRef"]["fieldPath"].removeprefix("metadata.")
        return metadata.get(field) or metadata["labels"].get(field.split("'")[1], "")

    def _prepare(self, uid, volume):
        folder = volume.get("persistentVolumeClaim", {}).get("claimName") or f"{uid}/{volume['name']}"
        if secret := volume.get("secret"):
            data = self._secret(secret["secretName"])
            for item in secret.get("items") or [{"key": key, "path": key} for key in data]:
                self.sandbox.write(f"{folder}/{item['path']}", data[item["key"]]).chmod(secret["defaultMode"])
        if config := volume.get("configMap"):
            for key, text in self.plane.call(f"configmaps/{config['name']}")["data"].items():
                self.sandbox.write(f"{folder}/{key}", text)
        return self.sandbox.folder / folder

    def _secret(self, name):
        return {key: base64.b64decode(value).decode() for key, value in self.plane.call(f"secrets/{name}")["data"].items()}


def expand(text, env):
    """Kubernetes' expansion of $(NAME) and $$."""
    return re.sub(r"\$\$|\$\((\w+)\)", lambda match: env.get(match[1], match[0]) if match[1] else "$", text)


def port_of(container, name_or_number):
    return next(port["containerPort"] for port in container["ports"] if name_or_number in (port["name"], port["containerPort"]))
