"""What the diaries of a group's members (chaos-tests/ClusterLog.GroupMember) say about the promises that the group makes."""
import bisect
import collections
import itertools
import typing

GAP_MAX_MS = 100
# A second counts as one without a rebalance if there was none so long before and after it either.
QUIET_SECONDS = 0.5
# How long after the loss of a broker its partitions may wait for their next leader, or for their clients to find it.
OUTAGE_SECONDS = 12
# A member that lives on for so long after a pause must have joined again.
RETURN_SECONDS = 10


class Line(typing.NamedTuple):
    at: float
    what: str
    partition: int
    epoch: int
    offset: int
    why: str
    member: str


class Grant:
    """A partition while one member has it: known by its epoch."""

    def __init__(self):
        self.members, self.records, self.lines, self.committed = set(), [], {}, 0

    def add(self, line):
        self.members.add(line.member)
        if line.what == "record":
            self.records.append(line)
        else:
            self.lines[line.what] = line
        if line.what in ("assigned", "committed", "revoked"):
            self.committed = max(self.committed, line.offset)

    def is_held(self, member, at):
        """Whether the member had it then, and was not letting go of it."""
        return member in self.members and self.lines["assigned"].at < at and all(
            self.lines[end].at > at for end in ("revoked", "lost") if end in self.lines)


def read(file):
    """The lines of a diary; the last may have been cut off by kill -9."""
    for text in file.read_text().splitlines(keepends=True):
        if text.endswith("\n"):
            at, what, partition, epoch, offset, why = text.split(" ", 5)
            yield Line(int(at) / 1e6, what, int(partition), int(epoch), int(offset), why.strip(), file.name)


def judge(folder, acknowledged, shares, pauses, outages):
    """Prints a table of what was promised and what was found. True if all was kept.

    `acknowledged` are the records produced, `shares` the partitions of each member at the end, `pauses` who stood still from when
    to when, and `outages` when brokers were killed.
    """
    lines = sorted(line for file in folder.iterdir() if file.name != "witness" for line in read(file))
    grants = collections.defaultdict(Grant)
    for line in lines:
        if line.epoch:
            grants[line.partition, line.epoch].add(line)
    rows = [
        *judge_records(grants, acknowledged),
        *judge_zombies(grants, lines, pauses),
        ("partitions of a member at the end, the most of any", max(shares), min(shares) + 1),
        *judge_gaps(grants, lines, read(folder / "witness"), pauses, outages),
    ]
    width = max(len(what) for what, *_ in rows)
    print(f"{'':{width}} {'found':>20} {'at most':>9}")
    for what, found, most in rows:
        shown = found if isinstance(found, str) else f"{found:,}"
        limit = "" if most is None else f"{most:,}"
        print(f"{what:{width}} {shown:>20} {limit:>9}{'  BROKEN' if is_broken(found, most) else ''}")
    return not any(is_broken(found, most) for _, found, most in rows)


def is_broken(found, most):
    return most is not None and found > most


def judge_records(grants, acknowledged):
    """Each record is processed; again only where a member was killed, or lost a partition, before it had committed."""
    epochs = collections.defaultdict(set)
    for (partition, epoch), grant in grants.items():
        for record in grant.records:
            epochs[partition, record.offset].add(epoch)
    again, uncommitted, beyond = 0, 0, 0
    for (partition, epoch), grant in grants.items():
        repeated = sum(max(epochs[partition, record.offset]) > epoch for record in grant.records)
        left = 0 if "revoked" in grant.lines else sum(record.offset >= grant.committed for record in grant.records)
        again, uncommitted, beyond = again + repeated, uncommitted + left, beyond + max(0, repeated - left)
    yield "records produced", acknowledged, None
    yield "  never processed", acknowledged - len(epochs), 0
    yield "  processed again, of those not committed at a crash or pause", again, uncommitted
    yield "  processed again though committed, or let go of in order", beyond, 0
    yield "  processed twice under one grant", sum(
        len(grant.records) - len({record.offset for record in grant.records}) for grant in grants.values()), 0
    yield "grants of a partition to a member", len(grants), None
    yield "  that two members had", sum(len(grant.members) > 1 for grant in grants.values()), 0


def judge_zombies(grants, lines, pauses):
    """A member that stood still for longer than its session is told so, commits nothing, begins nothing, and joins again."""
    ends = {line.member: line.at for line in lines}

    # A member that is killed as soon as it goes on may have had no time to hear of anything.
    pauses = [(member, since, until) for member, since, until in pauses if ends[member] > until + 1]
    held = [(grant, until) for member, since, until in pauses for grant in grants.values() if grant.is_held(member, since)]
    lost = [grant for grant, _ in held if "lost" in grant.lines]
    told = len(lost) + sum("revoked" in grant.lines for grant, _ in held)
    joins = collections.defaultdict(list)
    for line in lines:
        if line.what == "assigned":
            joins[line.member].append(line.at)
    yield "pauses of members for longer than their session", len(pauses), None
    yield "  partitions that they had", len(held), None
    yield "  of which they were not told that they are lost, or go", len(held) - told, 0
    yield "  of which a commit was not refused", sum("refused" not in grant.lines for grant in lost), 0
    yield "  records of them after the pause: what was under way", sum(
        record.at > until for grant, until in held for record in grant.records), len(held)
    yield "  after which a member did not come back", sum(
        ends[member] > until + RETURN_SECONDS and joins[member][-1] < until for member, _, until in pauses), 0


def judge_gaps(grants, lines, witness, pauses, outages):
    """The longest gap between records in each second of each partition that stays with its member, with a rebalance and without.

    What also held up the witness, which reads without the group, or was time in which the member's process was not run, has other
    causes: it is taken off before the two are compared.
    """
    changes = sorted(line.at for line in lines if line.what in ("assigned", "revoked", "lost"))
    seen, delays = collections.defaultdict(list), collections.defaultdict(list)
    for line in witness:
        seen[line.partition].append(line.at)
    for line in lines:
        if line.what == "delayed":
            delays[line.member].append((line.at, line.offset / 1e6))
    gaps = {True: [], False: []}
    for (partition, _), grant in grants.items():
        times = [record.at for record in grant.records]
        for at in seconds(times, [(since, until) for member, since, until in pauses if member in grant.members], outages):
            with_rebalance = is_any(changes, at, at + 1)
            if with_rebalance or not is_any(changes, at - QUIET_SECONDS, at + 1 + QUIET_SECONDS):
                gap, begin, end = longest(times, at, at + 1)
                held_up = time_within(delays[next(iter(grant.members))], begin, end)
                gaps[with_rebalance].append((gap, max(0, gap - max(held_up, longest(seen[partition], begin, end)[0]))))
    yield "rebalances", sum(later - earlier > QUIET_SECONDS for earlier, later in zip([0, *changes], changes)), None
    for with_rebalance, name in ((True, "with"), (False, "without")):
        yield f"seconds of partitions that stayed, {name} a rebalance", len(gaps[with_rebalance]), None
        yield "  longest gap between records, ms: median, p99, max", spread(gap for gap, _ in gaps[with_rebalance]), None
        yield "  the same without what has other causes", spread(rest for _, rest in gaps[with_rebalance]), None
    most, usual = (sorted(rest for _, rest in gaps[kind]) or [0] for kind in (True, False))
    if usual[-1] * 1000 <= GAP_MAX_MS:
        yield "longest gap by a rebalance, ms", round(1000 * most[-1]), GAP_MAX_MS
    else:
        yield "p99 of gaps by a rebalance, ms; busy machine: twice the other", round(1000 * at_share(most, 0.99)), max(
            GAP_MAX_MS, round(2000 * at_share(usual, 0.99)))


def seconds(times, pauses, outages):
    """Seconds in which a grant's records came, but for those around pauses and losses of brokers."""
    at = times[0] if times else 0
    while times and at + 2 < times[-1]:
        at += 1
        is_paused = any(since < at + 2 and until > at - 1 for since, until in pauses)
        if not is_paused and not is_any(outages, at - OUTAGE_SECONDS, at + 1):
            yield at


def is_any(times, begin, end):
    return bisect.bisect_left(times, begin) < bisect.bisect_right(times, end)


def longest(times, begin, end):
    """The longest time between two records that touches the span, and when it began and ended."""
    first, last = bisect.bisect_left(times, begin), bisect.bisect_right(times, end)
    part = times[max(0, first - 1):last + 1]
    return max(((later - earlier, earlier, later) for earlier, later in zip(part, part[1:])), default=(0, begin, end))


def time_within(delays, begin, end):
    """The sum of those that touch the span; each is known by its end and its length."""
    later = itertools.islice(delays, bisect.bisect(delays, (begin,)), None)
    return sum(length for _, length in itertools.takewhile(lambda delay: delay[0] - delay[1] < end, later))


def spread(found):
    found = sorted(found)
    return ", ".join(f"{1000 * at_share(found, share):.0f}" for share in (0.5, 0.99, 1)) if found else "none"


def at_share(found, share):
    return found[int(share * (len(found) - 1))]
