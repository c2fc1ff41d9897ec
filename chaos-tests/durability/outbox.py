#!/usr/bin/env python3
"""Puts orders through the EF Core outbox and inbox on PostgreSQL while the relay, the handler and a broker are killed.

Each committed order must take effect exactly once, in order per customer, and no rolled-back order may. Half of the
orders use a topic without deduplication. The database is not killed, so it runs with synchronous_commit=off.
Exit code 77 means that PostgreSQL is not installed; POSTGRES_BIN can name its folder of programs.
"""
import contextlib
import subprocess
import sys
import time

import cluster as harness
from cluster import Cluster, say
from outbox_shop import PROJECT, TIMEOUT, Shop
from postgres import Postgres

REFUSE_DELETES = """
    CREATE OR REPLACE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'delete refused'; END $$;
    CREATE TRIGGER refuse BEFORE DELETE ON "ClusterLogOutbox" EXECUTE FUNCTION refuse()"""
VIOLATIONS = {
    "orders without an effect": 'SELECT "Id" FROM orders EXCEPT SELECT "OrderId" FROM effects',
    "effects of rolled-back orders": 'SELECT "OrderId" FROM effects EXCEPT SELECT "Id" FROM orders',
    "orders with several effects": 'SELECT 1 FROM effects GROUP BY "OrderId" HAVING count(*) > 1',
    "effects out of order": """
        SELECT 1 FROM (
            SELECT "OrderId" < lag("OrderId") OVER (PARTITION BY "Customer" ORDER BY effects."Id") AS is_late
            FROM effects JOIN orders ON orders."Id" = "OrderId") AS ordered WHERE is_late""",
}


def kill_relay(shop: Shop, first: int, last: int) -> None:
    shop.write(first, last)
    shop.restart("relay")


def kill_relay_before_its_delete(shop: Shop, first: int, last: int) -> None:
    shop.database.query(REFUSE_DELETES)
    shop.write(first, last)
    shop.wait("a refused delete", lambda: "delete refused" in shop.log("relay"))
    shop.restart("relay")
    shop.database.query('DROP TRIGGER refuse ON "ClusterLogOutbox"')


def kill_handler(shop: Shop, first: int, last: int) -> None:
    shop.write(first, last)
    shop.wait_for_effects(first)
    shop.restart("handle")


def kill_broker(shop: Shop, first: int, last: int) -> None:
    broker, middle = shop.cluster.leader_of_most("orders"), (first + last) // 2
    shop.write(first, middle)
    shop.cluster.kill(broker)
    shop.write(middle + 1, last)
    shop.wait_for_effects(middle)
    shop.cluster.start(broker)
    shop.cluster.wait_ready()


def verify(shop: Shop, orders: int) -> None:
    database = shop.database
    shop.wait("an empty outbox", lambda: database.number('SELECT count(*) FROM "ClusterLogOutbox"') == 0)
    shop.wait_for_effects(orders)
    shop.wait("no lag", lambda: shop.cluster.cli("group", "describe", "billing")["lag"] == 0)
    assert database.number("SELECT count(*) FROM orders") == orders
    found = {name: database.number(f"SELECT count(*) FROM ({sql}) AS found") for name, sql in VIOLATIONS.items()}
    say(", ".join(f"{count} {name}" for name, count in found.items()))
    if any(found.values()):
        sys.exit("FAILED")


def main() -> None:
    orders = harness.arguments(__doc__, ("orders", 100_000)).orders
    server = Postgres("synchronous_commit=off")
    harness.build(PROJECT)
    start = time.monotonic()
    faults = [kill_relay_before_its_delete, kill_handler, kill_broker, kill_relay, kill_handler]
    with server as database, Cluster() as cluster, contextlib.closing(
            Shop(cluster, database, ";No Reset On Close=true;Max Auto Prepare=32")) as shop:
        races = subprocess.run(shop.command("races"), check=False, timeout=TIMEOUT, capture_output=True, text=True)
        if races.returncode:
            sys.exit(f"FAILED: {races.stderr}")
        say("outbox ids follow row locks, and concurrent duplicates run the handler once")
        for mode in ("write", "relay", "handle"):
            shop.restart(mode)
        for step, fault in enumerate(faults):
            fault(shop, orders * step // len(faults) + 1, orders * (step + 1) // len(faults))
            say(f"{fault.__name__.replace('_', ' ')}: {database.number('SELECT count(*) FROM effects'):,} effects")
        verify(shop, orders)
    print(f"ok: {orders:,} orders in {time.monotonic() - start:.0f} s")


if __name__ == "__main__":
    main()
