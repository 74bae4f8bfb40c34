"""A till that follows head office's prices and publishes its sales. It can sell while its node is down."""

import argparse
import sqlite3
import sys
import time
import uuid
from pathlib import Path

import fields
import outbox
import storage
from sorcha_peer import Peer, PeerError, Reject, ValueTable

from node import connect

PRICES = "all.prices"
# Head office's node confirms its table once a day, even if no price changes.
MAX_PRICES_AGE_SECONDS = 3 * 86_400
SCHEMA = """
CREATE TABLE IF NOT EXISTS prices (article TEXT PRIMARY KEY, cents INTEGER NOT NULL);
CREATE TABLE IF NOT EXISTS receipts (receipt TEXT PRIMARY KEY, article TEXT NOT NULL, cents INTEGER NOT NULL);
CREATE TABLE IF NOT EXISTS price_state AS SELECT 0 AS complete, 0 AS confirmed_at;
"""


def open_database(file: Path, create: bool = False) -> sqlite3.Connection:
    return storage.open_database(file, "price_state", outbox.SCHEMA + SCHEMA if create else "")


def price_list(db: sqlite3.Connection) -> dict[str, int]:
    return dict(db.execute("SELECT article, cents FROM prices ORDER BY article"))


def is_stale(db: sqlite3.Connection) -> bool:
    """Returns whether the till may lack a price, or has not heard from head office for long."""
    complete, confirmed_at = db.execute("SELECT complete, confirmed_at FROM price_state").fetchone()
    # A time in the future means that a clock is wrong, so the age is unknown.
    return not complete or bool(abs(time.time() - confirmed_at) > MAX_PRICES_AGE_SECONDS)


def store_prices(db: sqlite3.Connection, table: ValueTable) -> None:
    """Copies the table, so that the till can sell while its node is down."""
    rows = []
    for article, price in table.items():
        try:
            rows.append((fields.text("article", article), fields.cents_in_text("price", price)))
        except Reject as reason:
            print(f"till: ignoring the price of {article!r}: {reason}", file=sys.stderr)
    complete = table.complete and len(rows) == len(table)
    with db:
        if complete:  # Only then does a missing key mean that the article is gone.
            db.execute("DELETE FROM prices")
        db.executemany("INSERT OR REPLACE INTO prices VALUES (?, ?)", rows)
        db.execute("UPDATE price_state SET complete = ?, confirmed_at = ?", (complete, table.confirmed_at))


def sell(db: sqlite3.Connection, article: str) -> fields.Json:
    price = db.execute("SELECT cents FROM prices WHERE article = ?", (article,)).fetchone()
    if price is None:
        raise SystemExit(f"till: there is no price for {article}")
    # A counter would start again on a replaced machine, whose sales would then look like duplicates.
    sale = {"receipt": str(uuid.uuid4()), "article": article, "cents": price[0]}
    with db:
        db.execute("INSERT INTO receipts VALUES (:receipt, :article, :cents)", sale)
        outbox.add(db, sale)
    return sale


def follow(db: sqlite3.Connection, peer: Peer) -> None:
    for table in peer.values(PRICES, origin="office").watch():
        store_prices(db, table)


def send(db: sqlite3.Connection, peer: Peer, shop: str) -> None:
    while True:
        outbox.flush(db, peer.topic(f"sales.{shop}"))
        time.sleep(outbox.POLL_SECONDS)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("database", type=Path, help="the till's SQLite file")
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("init", help="create the database")
    commands.add_parser("sell", help="sell one article").add_argument("article")
    following = commands.add_parser("follow", help="keep copying prices, with the token in RETAIL_TOKEN")
    following.add_argument("folder", type=Path, help="the node's data folder")
    sending = commands.add_parser("send", help="keep publishing sales, with the token in RETAIL_TOKEN")
    sending.add_argument("folder", type=Path, help="the node's data folder")
    sending.add_argument("shop", help="the node's member name")
    args = parser.parse_args()

    db = open_database(args.database, create=args.command == "init")
    if args.command == "sell":
        if is_stale(db):
            print("till: the prices may be out of date", file=sys.stderr)
        print("{receipt}  {article}  {cents}".format(**sell(db, args.article)))
    elif args.command == "follow":
        with connect(args.folder) as peer:
            follow(db, peer)
    elif args.command == "send":
        with connect(args.folder) as peer:
            send(db, peer, args.shop)


if __name__ == "__main__":
    try:
        main()
    except PeerError as error:
        raise SystemExit(f"till: {error}") from None
