"""Incidents of queues, groups and transactions."""
from contextlib import ExitStack

import confluent_kafka
from applications import Member, Worker, kafka_settings
from cluster import wait_for
from troubled_cluster import Expected, TroubledCluster


def create_queue(cluster: TroubledCluster, stack: ExitStack, name: str, *settings: str) -> None:
    cluster.cli("queue", "create", name, *(f"--config={setting}" for setting in settings))
    stack.callback(cluster.cli, "queue", "delete", name, "--yes")
    cluster.produce_backlog(name)


def create_group(cluster: TroubledCluster, stack: ExitStack, name: str) -> None:
    stack.enter_context(cluster.topic(name, "--partitions", "1"))
    cluster.cli("group", "reset", name, "--topic", name, "--to", "earliest", "--create")
    cluster.produce_backlog(name)


def reject_all(cluster: TroubledCluster, queue: str) -> None:
    with Worker(cluster, queue, "reject") as worker:
        wait_for("the rejections", lambda: worker.handled >= 5, 120, 0.2)


def paused_queue(cluster: TroubledCluster, stack: ExitStack) -> Expected:
    create_queue(cluster, stack, "paused")
    cluster.cli("queue", "pause", "paused")
    stack.enter_context(Worker(cluster, "paused"))
    return Expected(("queue-paused",), "QueueBehind")


def queue_without_workers(cluster: TroubledCluster, stack: ExitStack) -> Expected:
    create_queue(cluster, stack, "forgotten")
    return Expected(("queue-unconsumed",), "QueueBacklog", lambda: stack.enter_context(Worker(cluster, "forgotten")))


def failing_worker(cluster: TroubledCluster, stack: ExitStack) -> Expected:
    create_queue(cluster, stack, "failing", "backoff.max=2s")
    worker = stack.enter_context(Worker(cluster, "failing", "fail"))
    return Expected(("queue-failing",), "QueueBehind", advice=worker.repair)


def hanging_worker(cluster: TroubledCluster, stack: ExitStack) -> Expected:
    create_queue(cluster, stack, "hanging")
    worker = stack.enter_context(Worker(cluster, "hanging", "hang"))
    return Expected(("queue-stalled",), "QueueBehind", advice=worker.repair)


def dead_letters(cluster: TroubledCluster, stack: ExitStack) -> Expected:
    create_queue(cluster, stack, "rejected", "failures.max=3")
    reject_all(cluster, "rejected")
    stack.enter_context(Worker(cluster, "rejected"))
    return Expected(("dead-letters",), "DeadLetters")


def exhausted_retries(cluster: TroubledCluster, stack: ExitStack) -> Expected:
    create_queue(cluster, stack, "exhausted", "failures.max=2", "backoff=0")
    with Worker(cluster, "exhausted", "fail") as worker:
        wait_for("two failures of each record", lambda: worker.handled >= 10, 120, 0.2)
    stack.enter_context(Worker(cluster, "exhausted"))
    return Expected(("dead-letters",), "DeadLetters")


def leases_from_a_wrong_time(cluster: TroubledCluster, stack: ExitStack) -> Expected:
    create_queue(cluster, stack, "postponed")
    set_clocks(cluster, "30")
    with Worker(cluster, "postponed", "hang") as worker:
        wait_for("a lease", lambda: worker.receipts, 120, 0.2)
    set_clocks(cluster, "")
    stack.enter_context(Worker(cluster, "postponed"))
    return Expected(("queue-postponed",), "QueueBehind")


def set_clocks(cluster: TroubledCluster, days: str) -> None:
    """Restarts all brokers with their clocks shifted by that many days."""
    cluster.kill_all()
    for broker in cluster.ids():
        cluster.control(broker, "clock", days)
    cluster.configure(cluster.ids(), {})


def paused_queue_in_a_virtual_host(cluster: TroubledCluster, stack: ExitStack) -> Expected:
    name = "it's late (vhost shop)"
    create_queue(cluster, stack, name)
    subscriptions = cluster.cli("subscription", "list")["subscriptions"]
    [stored] = [subscription["name"] for subscription in subscriptions if subscription["name"].startswith("shop.")]
    cluster.cli("queue", "pause", name)
    stack.enter_context(Worker(cluster, stored))
    return Expected(("queue-paused",), "QueueBehind")


def deleted_dead_letter_topic(cluster: TroubledCluster, stack: ExitStack) -> Expected:
    create_queue(cluster, stack, "blocked", "failures.max=3")
    cluster.cli("topic", "delete", "blocked.dead", "--yes")
    reject_all(cluster, "blocked")
    return Expected(("dead-letters-blocked",), "QueueBehind", lambda: cluster.cli("topic", "create", "blocked.dead"))


def paused_group(cluster: TroubledCluster, stack: ExitStack) -> Expected:
    create_group(cluster, stack, "resting")
    cluster.cli("group", "pause", "resting")
    stack.enter_context(Member(cluster, "resting"))
    return Expected(("group-paused",), "GroupBehind")


def group_without_members(cluster: TroubledCluster, stack: ExitStack) -> Expected:
    create_group(cluster, stack, "deserted")
    return Expected(("group-unconsumed",), "GroupBehind", lambda: stack.enter_context(Member(cluster, "deserted")))


def member_that_never_commits(cluster: TroubledCluster, stack: ExitStack) -> Expected:
    create_group(cluster, stack, "careless")
    member = stack.enter_context(Member(cluster, "careless", commits=False))
    return Expected(("group-behind",), "GroupBehind", advice=member.repair)


def abandoned_transaction(cluster: TroubledCluster, stack: ExitStack) -> Expected:
    stack.enter_context(cluster.topic("ledger", "--partitions", "1"))
    producer = confluent_kafka.Producer(
        {**kafka_settings(cluster), "transactional.id": "abandoned", "transaction.timeout.ms": 900_000})
    producer.init_transactions(60)
    producer.begin_transaction()
    producer.produce("ledger", b"debit")
    producer.flush(60)
    return Expected(("transaction-open",), "TransactionOpen")


ALL = [paused_queue, paused_queue_in_a_virtual_host, queue_without_workers, failing_worker, hanging_worker,
       dead_letters, exhausted_retries, deleted_dead_letter_topic, paused_group, group_without_members,
       member_that_never_commits, abandoned_transaction, leases_from_a_wrong_time]
