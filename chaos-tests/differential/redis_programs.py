"""Random Redis commands. Entry ids are numbered references, because each server assigns its own."""
import dataclasses
import random


@dataclasses.dataclass(frozen=True)
class Entry:
    """The id of a stream's entry with this number, modulo the number of its entries."""

    key: str
    number: int
    prefix: str = ""


Word = str | Entry
Command = list[Word]

TEMPLATES = {
    "XADD key * fields": 16, "XADD key trim * fields": 2, "XADD key NOMKSTREAM * fields": 1, "XTRIM key trim": 1,
    "XLEN key": 2, "XDEL key ids": 2, "XRANGE key start end count?": 4, "XREVRANGE key end start count?": 3,
    "XREAD count? block? STREAMS key after": 3, "XREAD count? STREAMS key other after 0": 1,
    "XGROUP CREATE key group position mkstream?": 4, "XGROUP SETID key group position": 1,
    "XGROUP DESTROY key group": 0.3, "XGROUP CREATECONSUMER key group consumer": 1,
    "XGROUP DELCONSUMER key group consumer": 0.5,
    "XREADGROUP GROUP group consumer count? block? STREAMS key >": 10,
    "XGROUP CREATE key once 0": 1, "XREADGROUP GROUP once consumer count? NOACK STREAMS key >": 2,
    "XREADGROUP GROUP group consumer count? STREAMS key id": 3,
    "XREADGROUP GROUP group consumer count? STREAMS key other > >": 1,
    "XACK key group ids": 4, "XPENDING key group": 3, "XPENDING key group idle? start end number consumer?": 4,
    "XCLAIM key group consumer minimum ids claim?": 4, "XAUTOCLAIM key group consumer minimum start count? justid?": 3,
    "XINFO STREAM key": 2, "XINFO STREAM key FULL count?": 2, "XINFO GROUPS key": 2, "XINFO CONSUMERS key group": 2,
    "EXISTS key other key": 1, "TYPE key": 0.5, "DEL key": 0.1, "EXPIREAT key time condition?": 0.5,
    "EXPIRETIME key": 0.5, "PERSIST key": 0.3, "PING": 0.2, "ECHO consumer": 0.2,
}

CHOICES: dict[str, list[str]] = {
    "group": ["workers", "workers", "workers", "mail:eu/1", "\xff"],
    "consumer": ["ann", "bob", "c:1", ""],
    "fields": ["a 1", "value v", "key k value v", "a 1 a 2", 'q "\\\n\x01', "\xfe \xff", "\xc3\xa9 ", "value 1 key 2"],
    "count": ["COUNT 1", "COUNT 2", "COUNT 5", "COUNT 0"],
    "number": ["1", "3", "100", "0"],
    "block": ["BLOCK 1"], "mkstream": ["MKSTREAM"], "justid": ["JUSTID"],
    "idle": ["IDLE 0", "IDLE 3000000"], "minimum": ["0", "0", "3000000"],
    "claim": ["JUSTID", "FORCE", "IDLE 5000000", "RETRYCOUNT 7", "FORCE JUSTID RETRYCOUNT 2", "TIME 1000"],
    "time": ["4000000000", "4100000000"], "condition": ["NX", "XX", "GT", "LT"],
}

# Replace a word of a valid command. None is an id or a count, which could make it a command that the programs avoid.
GARBAGE = ["nonsense", "-1", "1-x", "(", "COUNT", "STREAMS", "LIMIT", "~"]


def generate(seed: int, length: int) -> list[list[Command]]:
    """Returns pipelines. Keys start with the seed, so programs can share the servers."""
    rng = random.Random(seed)
    keys = [f"s{seed}", f"s{seed}:eu"]
    pipelines: list[list[Command]] = []
    for _ in range(length):
        commands = [command(rng, keys) for _ in range(rng.choice([1, 1, 1, 2, 5]))]
        commands = [one for words in commands for one in (*consumers_of(words, keys), words)]
        if rng.random() < 0.05:
            adds: list[Command] = [["XADD", keys[0], "*", "n", str(number)] for number in range(rng.randrange(3))]
            settle = [command(rng, keys, template) for template in ("XACK key group ids", "XLEN key")]
            commands = [["MULTI"], *adds, *settle, [rng.choice(["EXEC", "EXEC", "DISCARD"])]]
        pipelines.append(commands)
    return pipelines


def consumers_of(words: Command, keys: list[str]) -> list[Command]:
    """Redis 7.0 does not create the consumer of a read that finds nothing. Later versions do, as ClusterLog does."""
    reads = words[:2] == ["XREADGROUP", "GROUP"]
    return [["XGROUP", "CREATECONSUMER", key, *words[2:4]] for key in keys if reads and key in words]


def command(rng: random.Random, keys: list[str], template: str | None = None) -> Command:
    key, other = keys if rng.random() < 0.8 else keys[::-1]
    chosen = template or rng.choices(list(TEMPLATES), list(TEMPLATES.values()))[0]
    words = [word for part in chosen.split() for word in expand(rng, part, key, other)]
    if template is None and words[0] not in ("DEL", "XADD") and len(words) > 2 and rng.random() < 0.08:
        at = rng.randrange(2, len(words))
        if words[at] not in keys and words[at - 1] not in ("STREAMS", *keys[: words[0] == "XREAD"]):
            words[at : at + 1] = rng.choice([[], [rng.choice(GARBAGE)]])
    return words


def expand(rng: random.Random, part: str, key: str, other: str) -> list[Word]:
    if part.endswith("?"):
        return expand(rng, part[:-1], key, other) if rng.random() < 0.5 else []
    if part in CHOICES:
        return list(rng.choice(CHOICES[part]).split(" "))

    def entry(prefix: str = "") -> Entry:
        return Entry(key, -rng.randrange(1, 12), prefix)

    alternatives: dict[str, list[list[Word]]] = {
        "key": [[key]],
        "other": [[other]],
        "id": [["0"], [entry()]],
        "ids": [[entry()], [entry(), entry(), "5-5"], [entry() for _ in range(5)]],
        "after": [["0"], ["$"], [entry()]],
        "position": [["0"], ["$"], [entry()]],
        "start": [["-"], ["0"], [entry()], [entry("(")]],
        "end": [["+"], ["+"], [entry()], [entry("(")]],
        "trim": [["MAXLEN", "8"], ["MAXLEN", "=", "4"], ["MINID", entry()]],
    }
    return rng.choice(alternatives.get(part, [[part]]))
