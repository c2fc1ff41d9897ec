#!/usr/bin/env python3
"""For each of many incidents, doctor names the cause, its remedy mends it, and the right alert fires and resolves.

First, a healthy cluster under load must give no finding and no alert. Prometheus has the shipped rules, and a copy
whose waiting times and ranges are seconds. The thresholds are unchanged, so two incidents take minutes.
Needs `prometheus` and `openssl` on the PATH, and confluent-kafka.
"""
import contextlib
import os
import pathlib
import re
import shlex
import subprocess
import time
from collections.abc import Callable
from typing import Any

import broker_incidents
import cluster as harness
import confluent_kafka
import copy_incidents
import delivery_incidents
import prometheus
from applications import Member, Worker, kafka_settings
from cluster import say, wait_for
from troubled_cluster import Expected, TroubledCluster

Incident = Callable[[TroubledCluster, contextlib.ExitStack], Expected]

INCIDENTS: dict[str, Incident] = {
    incident.__name__.replace("_", "-"): incident
    for incident in (*broker_incidents.ALL, *delivery_incidents.ALL, *copy_incidents.ALL)}
TOPIC = "orders"
BUSY_SECONDS = 60

# No incident expects these, and with their shortened times a busy machine can raise them.
LOAD_ALERTS = {"QuickDiskFillsUp", "QuickDiskSlow", "QuickLeadersUnstable", "QuickOverloaded", "QuickProduceSlow"}

# The lag of a link must reach five minutes.
ALERT_SECONDS = 420
FINDING_SECONDS = 180


def main() -> None:
    parser = harness.parser(__doc__)
    parser.add_argument("--only", nargs="+", choices=["healthy", *INCIDENTS], metavar="NAME", help="run only these")
    names = parser.parse_args().only or ["healthy", *INCIDENTS]
    harness.build("chaos-tests/ClusterLog.PowerLoss")
    with TroubledCluster() as cluster, prometheus.running("3s", write_quick_rules(cluster.folder)):
        cluster.cli("topic", "create", TOPIC, "--partitions", "6")
        for name in names:
            if name == "healthy":
                check_healthy(cluster)
            else:
                check_incident(cluster, name)
    print("ok")


def write_quick_rules(folder: pathlib.Path) -> pathlib.Path:
    """The shipped rules, named Quick... in place of ClusterLog.... The range of a day is no waiting time, and stays."""
    rules = (prometheus.MONITORING / "alerts.yaml").read_text().replace("alert: ClusterLog", "alert: Quick")
    rules = re.sub(r"for: \d+[mhd]", "for: 6s", rules)
    rules = re.sub(r"(\[|offset )\d+[mh]\b", r"\g<1>30s", rules)
    path = folder / "quick-alerts.yaml"
    path.write_text(rules)
    return path


def firing() -> set[str]:
    return {alert["labels"]["alertname"] for alert in prometheus.ask("alerts")["alerts"] if alert["state"] == "firing"}


def quick_alerts() -> set[str]:
    return {alert for alert in firing() if alert.startswith("Quick")}


def check_healthy(cluster: TroubledCluster) -> None:
    cluster.cli("subscription", "create", "shipping", "--topic", TOPIC)
    producer = confluent_kafka.Producer(kafka_settings(cluster))
    end = time.monotonic() + BUSY_SECONDS
    with Worker(cluster, "shipping") as worker, Member(cluster, TOPIC) as member:
        while time.monotonic() < end:
            for number in range(200):
                producer.produce(TOPIC, b"order", key=str(number).encode())
                producer.poll(0.01)
            findings = cluster.cli("doctor", check=False)["findings"]
            assert not findings, f"findings on a healthy cluster: {findings}"
    producer.flush(60)
    assert worker.handled and member.handled, "the applications received nothing"

    # Half a minute of writes says nothing about tomorrow's free space.
    alerts = firing() - {"QuickDiskFillsUp"}
    assert not alerts, f"alerts on a healthy cluster: {alerts}"
    say(f"healthy: no finding and no alert, while a group read {member.handled} records and a queue {worker.handled}")
    cluster.cli("subscription", "delete", "shipping", "--yes")
    cluster.cli("group", "delete", TOPIC, "--yes")


def check_incident(cluster: TroubledCluster, name: str) -> None:
    wait_for("the end of earlier alerts", lambda: not quick_alerts() - LOAD_ALERTS, ALERT_SECONDS, 1)
    with contextlib.ExitStack() as stack:
        expected = INCIDENTS[name](cluster, stack)
        alert, codes = f"Quick{expected.alert}", set(expected.findings)
        wait_for(f"{name}: {alert} firing", lambda: alert in firing(), ALERT_SECONDS, 1)
        findings = await_findings(cluster, f"{name}: {codes} being found", lambda found: codes <= found)

        # A disk must be back before its broker restarts, but a command that shows the cause comes before the advice.
        commands = [finding for finding in findings if finding["code"] in codes and finding["command"]]
        for finding in commands:
            if finding["command"].startswith("clusterlog "):
                run_cli(cluster, finding["command"])
        if expected.advice:
            expected.advice()
        for finding in commands:
            if not finding["command"].startswith("clusterlog "):
                run_on_machine(cluster, finding)

        await_findings(cluster, f"{name}: {codes} being mended", lambda found: not codes & found)
        wait_for(f"{name}: {alert} resolving", lambda: alert not in firing(), ALERT_SECONDS, 1)
    await_findings(cluster, f"{name}: the cluster being healthy", lambda found: not found)
    steps = [*sorted({finding["command"] for finding in commands}), *(["the advice"] if expected.advice else [])]
    say(f"{name}: {', '.join(expected.findings)} and ClusterLog{expected.alert}; mended by {' and '.join(steps)}")


def await_findings(cluster: TroubledCluster, what: str, holds: Callable[[set[str]], bool]) -> list[Any]:
    findings: list[Any] = []

    def is_met() -> bool:
        findings[:] = cluster.findings()
        return holds({finding["code"] for finding in findings})
    try:
        wait_for(what, is_met, FINDING_SECONDS, 2)
    except SystemExit:
        say(f"doctor's last findings: {findings}")
        raise
    return findings


def run_cli(cluster: TroubledCluster, command: str) -> None:
    _, *words = shlex.split(command.replace("TOPIC", TOPIC))
    if words[1] in ("trim", "abort"):
        words.insert(2, "--yes")
    done = subprocess.run([*harness.launcher(harness.CLI), *words], capture_output=True, text=True, check=False,
                          env={**os.environ, "CLUSTERLOG_BOOTSTRAP": cluster.bootstrap})

    # A command that only shows the problem may exit with 1.
    allowed = (0, 1) if words[1] in ("status", "describe", "peek") else (0,)
    assert done.returncode in allowed, f"{command}: exit code {done.returncode}: {done.stderr}"


def run_on_machine(cluster: TroubledCluster, finding: Any) -> None:
    """Does to a broker's process what the command does on its machine."""
    brokers = [int(finding["name"])] if finding["subject"] == "broker" else cluster.ids()
    actions: dict[str, Callable[[int], None]] = {
        "systemctl start clusterlog": cluster.start,
        "systemctl restart clusterlog": cluster.restart,
        "timedatectl set-ntp true": lambda broker: cluster.control(broker, "clock", ""),
    }
    for broker in brokers:
        actions[finding["command"]](broker)


if __name__ == "__main__":
    main()
