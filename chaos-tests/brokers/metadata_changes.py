"""The changes that metadata_leader.py disturbs: how each begins, and what must be true of it afterwards.

A kind has `begin`, which gives futures of answers, `is_under_way`, and `judge`, which gives an Outcome for each of them.
The metadata's leader may be killed between `begin` and `judge`, and is started again before `judge`.
"""
import collections
import itertools
import re
import shutil
import subprocess
import time

from changes import PATIENCE, Refused
from cluster import wait_for

MOVED = "moved"
MOVED_PARTITIONS = 4
PARTITIONS = 3
REPLICAS = 3
TOPICS_AT_ONCE = 4
JOINER = 5

# How long a broker that was asked may be behind the one that answered.
BEHIND = 10

# The others keep the link to a broker that was removed for five seconds, so that it may hear of it.
FAREWELL = 6

# Seconds that one who asks first waits: some give up, and do not know what has become of it.
PATIENT = 30
HASTY = (0.1, 1.5)
HASTY_SHARE = 0.4

# Several that are asked for in one round come within so many seconds: each is at another stage when the leader dies.
WITHIN = 0.15


class Outcome(collections.namedtuple("Outcome", "what end same wrong")):
    """`end` is `done`, `undone`, or `done, not told`; `same`: asked again, the answer was the same; `wrong` in words."""


def prepare(cluster):
    cluster.cli("topic", "create", MOVED, "--partitions", str(MOVED_PARTITIONS), "--replicas", str(REPLICAS))


def consumed_in_order(cluster, produced):
    """Every record that was acknowledged after a move is there once, in order."""
    good = True
    for partition in range(MOVED_PARTITIONS):
        lines = subprocess.run(cluster.command("consume", MOVED, "--partition", str(partition)), check=True,
                               stdout=subprocess.PIPE, text=True).stdout.splitlines()
        good &= lines == [value for where, value in produced if where == partition]
    print(f"{len(produced)} records in the partitions that moved, each there once and in order: {good}", flush=True)
    return good


class Kind:
    """What all kinds share. `threads` run what has several steps; `produced` gathers (partition, value)."""

    def __init__(self, cluster, changes, rng, threads, produced):
        self.cluster, self.changes, self.rng = cluster, changes, rng
        self.threads, self.produced = threads, produced
        self.numbers = itertools.count(1)

    def prepare(self):
        """What must be so before the change begins."""

    def is_under_way(self):
        """Whether it goes on though all has been answered."""
        return False

    def note(self):
        """What else there is to say of all rounds."""
        return ""

    def placement(self, topic):
        """The brokers of each partition; None where nobody knows the topic."""
        try:
            return self.changes.call("describe", topic=topic)
        except Refused as refused:
            if refused.args[0] == "UnknownTopic":
                return None
            raise

    def is_settled(self):
        return self.changes.call("moves") == 0

    def settle(self, what):
        wait_for(f"the end of {what}", self.is_settled, PATIENCE)

    @staticmethod
    def becomes(condition, seconds=BEHIND):
        """Whether it comes true before long."""
        end = time.monotonic() + seconds
        while not condition():
            if time.monotonic() > end:
                return False
            time.sleep(0.02)
        return True

    def answer(self, what, **about):
        return self.changes.ask(what, **about).result(PATIENCE)

    def soon(self, ask, *about):
        """Asks a moment from now, of which there is a future; some who ask are hasty."""
        return self.threads.submit(self.after, self.rng.uniform(0, WITHIN), ask, *about, self.some_patience())

    @staticmethod
    def after(delay, ask, *about):
        time.sleep(delay)
        return ask(*about).result(PATIENCE)

    def some_patience(self):
        return self.rng.uniform(*HASTY) if self.rng.random() < HASTY_SHARE else PATIENT

    def brokers(self):
        return {broker["id"]: broker for broker in self.changes.call("brokers")}

    def move(self, partition, to, patience=PATIENT):
        return self.changes.ask("move", topic=MOVED, partition=partition, brokers=to, patience=patience)


class Creation(Kind):
    """Several topics at once, so that a kill finds them at several stages. They are deleted when they have been judged."""

    name = "topic creation"

    def begin(self):
        number = next(self.numbers)
        self.topics = [f"topic-{number}-{i}" for i in range(TOPICS_AT_ONCE)]
        return [self.soon(self.create, topic) for topic in self.topics]

    def create(self, topic, patience=PATIENT):
        return self.changes.ask("create", topic=topic, partition=PARTITIONS, brokers=range(REPLICAS), patience=patience)

    def judge(self, answers):
        outcomes = list(self.threads.map(self.judge_one, self.topics, answers))
        for deleted in [self.changes.ask("delete", topic=topic) for topic in self.topics]:
            deleted.result(PATIENCE)
        return outcomes

    def judge_one(self, topic, first):
        before = self.placement(topic) if first["error"] else self.known(topic)
        again = self.create(topic).result(PATIENCE)
        after = self.known(topic)
        once_more = self.create(topic).result(PATIENCE)
        whole = len(after) == PARTITIONS and all(len(set(brokers)) == REPLICAS for brokers in after)
        same = (once_more["error"] == "TopicAlreadyExists"
                and again["error"] in ("TopicAlreadyExists", None if first["error"] and before is None else "TopicAlreadyExists")
                and before in (None, after) and (first["error"] or first["result"] == after))
        end = "done" if not first["error"] else "undone" if before is None else "done, not told"
        wrong = "" if whole and same else f"first {first}, then {before}; again {again}, {once_more}, then {after}"
        return Outcome(topic, end, bool(same), wrong)

    def known(self, topic):
        return wait_for(f"topic {topic} being known everywhere", lambda: self.placement(topic), BEHIND)


class Move(Kind):
    """Every partition of a topic at once, each to other brokers; a record follows each."""

    name = "partition move"

    def prepare(self):
        self.before = self.placement(MOVED)
        self.to = [self.others(brokers) for brokers in self.before]

    def begin(self):
        return [self.soon(self.move, partition, to) for partition, to in enumerate(self.to)]

    def others(self, brokers):
        while True:
            to = self.rng.sample(self.cluster.ids(), REPLICAS)
            if set(to) != set(brokers):
                return to

    def is_under_way(self):
        return not self.is_settled()

    def judge(self, answers):
        self.settle("the moves")
        self.becomes(lambda: self.has_moved([part for part, first in enumerate(answers) if not first["error"]]))
        now = self.placement(MOVED)
        again = [change.result(PATIENCE) for change in [self.move(part, to) for part, to in enumerate(self.to)]]
        self.settle("the moves that were asked for again")
        self.becomes(lambda: self.has_moved(range(MOVED_PARTITIONS)))
        end = self.placement(MOVED)
        once_more = [change.result(PATIENCE) for change in [self.move(part, to) for part, to in enumerate(self.to)]]
        still = self.is_settled()
        value = str(next(self.numbers))
        records = [self.changes.ask("produce", topic=MOVED, partition=part, value=value) for part in range(MOVED_PARTITIONS)]
        outcomes = []
        for part, first in enumerate(answers):
            record = records[part].result(PATIENCE)
            self.produced.extend([(part, value)] if not record["error"] else [])
            whole = now[part] == self.to[part] or first["error"] and now[part] == self.before[part]
            same = end[part] == self.to[part] and not again[part]["error"] and not once_more[part]["error"] and still
            how = "done" if not first["error"] else "done, not told" if now[part] == self.to[part] else "undone"
            wrong = "" if whole and same and not record["error"] else (
                f"from {self.before[part]} to {self.to[part]}: first {first}, then {now[part]}; again {again[part]}, then"
                f" {end[part]}; again {once_more[part]}, settled {still}; a record: {record}")
            outcomes.append(Outcome(f"{MOVED}-{part}", how, bool(same), wrong))
        return outcomes

    def has_moved(self, parts):
        now = self.placement(MOVED)
        return all(now[part] == self.to[part] for part in parts)


class Joiner(Kind):
    """What the kinds with a broker that comes and goes share: the broker, too, where their rounds take turns."""

    log_from = 0

    def has_joined(self, times):
        """What the broker's log says that it was told, if it has been told that often since it was new."""
        joined = r"joined cluster \w+ \(metadata replica incarnation \d+\)"
        told = re.findall(joined, self.cluster.log(JOINER)[self.log_from:])
        return told if len(told) >= times else None

    def start(self):
        """The process, up to the moment in which it is about to ask."""
        log = self.cluster.folder / f"broker-{JOINER}.log"
        Joiner.log_from = log.stat().st_size if log.exists() else 0
        self.cluster.join(JOINER)
        wait_for("the joining broker having a data directory", (self.cluster.data(JOINER) / "IDENTITY").exists, PATIENCE)

    def joined(self):
        """Waits until the broker serves; an answer as from a question."""
        end = time.monotonic() + PATIENCE
        while time.monotonic() < end:
            if self.cluster.processes[JOINER].poll() is not None:
                return {"error": "Ended", "message": f"exit code {self.cluster.processes[JOINER].returncode}"}
            if (self.cluster.data(JOINER) / "JOINED").exists() and self.cluster.http(JOINER, "/health/ready"):
                return {"error": None}
            time.sleep(0.005)
        return {"error": "Late", "message": self.cluster.log(JOINER)[-2000:]}

    def leave(self, patience=PATIENT):
        """Drains the broker, waits until it is empty, and removes it; the last answer."""
        answer = self.answer("drain", brokers=[JOINER], patience=patience)
        while answer["error"] in (None, "BrokerNotEmpty"):
            if not self.holds():
                answer = self.answer("remove", brokers=[JOINER], patience=patience)
                if not answer["error"]:
                    break
            time.sleep(0.02)
        return answer

    def holds(self):
        known = self.brokers().get(JOINER)
        return known is not None and (known["replicas"] > 0 or not self.is_settled())

    def is_there(self):
        return JOINER in self.cluster.processes

    def end(self):
        """Ends what is left of the broker that was removed, and of its data."""
        self.cluster.kill(JOINER)
        self.cluster.brokers.remove(JOINER)
        self.changes.avoided.discard(JOINER)
        shutil.rmtree(self.cluster.data(JOINER))


class Add(Joiner):
    """A new broker joins. It leaves undisturbed before it comes again, unless its removal does."""

    name = "broker add"

    def prepare(self):
        if self.is_there():
            left = self.leave()
            if left["error"]:
                raise RuntimeError(f"broker {JOINER} did not leave: {left}")
            self.end()

    def begin(self):
        self.changes.avoided.add(JOINER)
        self.start()
        return [self.threads.submit(self.joined)]

    def judge(self, answers):
        told = self.has_joined(1) or [None]
        listed = sorted(self.brokers())
        # Asked again, with the same data directory: it is the one that it was.
        self.cluster.kill(JOINER)
        self.cluster.start(JOINER)
        again = self.joined()
        wait_for("the broker being told again that it has joined", lambda: self.has_joined(len(told) + 1), BEHIND)
        told = self.has_joined(1)
        same = not again["error"] and len(set(told)) == 1
        members = sorted(self.cluster.ids())
        wrong = "" if same and not answers[0]["error"] and listed == members and sorted(self.brokers()) == members else (
            f"first {answers[0]}, listed {listed}; again {again}, told {told}, listed {sorted(self.brokers())}")
        return [Outcome(f"broker {JOINER}", "undone" if answers[0]["error"] else "done", same, wrong)]


class Remove(Joiner):
    """A broker that holds replicas is drained and removed. It joins undisturbed before, unless it is there."""

    name = "broker removal"
    ended = 0

    def prepare(self):
        if not self.is_there():
            self.start()
            joined = self.joined()
            if joined["error"]:
                raise RuntimeError(f"broker {JOINER} did not join: {joined}")
        placement = self.placement(MOVED)
        for part, brokers in enumerate(placement[:2]):
            self.move(part, [*brokers[:-1], JOINER]).result(PATIENCE)
        self.settle("the moves to the broker that is to be removed")
        self.changes.avoided.add(JOINER)

    def begin(self):
        return [self.threads.submit(self.leave, self.some_patience())]

    def judge(self, answers):
        first = answers[0]
        is_gone = not first["error"] and self.becomes(lambda: JOINER not in self.brokers())
        known = None if is_gone else self.brokers().get(JOINER)
        again = self.leave() if known else self.answer("remove", brokers=[JOINER])
        once_more = self.answer("remove", brokers=[JOINER])
        wait_for("the broker being listed nowhere", lambda: JOINER not in self.brokers(), BEHIND)
        self.settle("the moves away from the broker that was removed")
        gone = not any(JOINER in brokers for brokers in self.placement(MOVED))
        same = not again["error"] and not once_more["error"] and gone
        ended = self.notices()
        wrong = "" if same and ended and (first["error"] or not known) else (
            f"first {first}, then {known}; again {again}, {once_more}, replicas gone {gone}; the broker's end: {ended}")
        self.end()
        end = "done" if not first["error"] else "undone" if known else "done, not told"
        return [Outcome(f"broker {JOINER}", end, same, wrong)]

    def notices(self):
        """A broker that was removed ends by itself, where it was there to hear of it; else nobody knows it, and it is not ready."""
        process = self.cluster.processes[JOINER]
        wait_for("the removed broker noticing", lambda: process.poll() is not None
                 or not self.cluster.http(JOINER, "/health/ready"), PATIENCE)
        has_ended = self.becomes(lambda: process.poll() is not None, FAREWELL)
        self.ended += has_ended
        return process.poll() == 1 if has_ended else not self.cluster.http(JOINER, "/health/ready")

    def note(self):
        return f"; {self.ended} of the brokers that were removed ended by themselves, the others were not ready any more"


KINDS = {"creation": Creation, "move": Move, "add": Add, "remove": Remove}
JOINING = ("add", "remove")
