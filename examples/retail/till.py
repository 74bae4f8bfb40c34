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
from prices import SNAPSHOT_SECONDS, TOPIC
from sorcha_peer import Message, Peer, PeerError, Reject

from node import connect

MAX_SNAPSHOT_AGE_SECONDS = 3 * SNAPSHOT_SECONDS
# The cursor is stored with the prices, so that a restored database reads again what it has lost.
SCHEMA = """
CREATE TABLE IF NOT EXISTS prices (article TEXT PRIMARY KEY, cents INTEGER NOT NULL);
CREATE TABLE IF NOT EXISTS receipts (receipt TEXT PRIMARY KEY, article TEXT NOT NULL, cents INTEGER NOT NULL);
CREATE TABLE IF NOT EXISTS progress AS SELECT 0 AS position, NULL AS message_id, NULL AS snapshot_at;
"""


def open_database(file: Path, create: bool = False) -> sqlite3.Connection:
    return storage.open_database(file, "progress", outbox.SCHEMA + SCHEMA if create else "")


def price_list(db: sqlite3.Connection) -> dict[str, int]:
    return dict(db.execute("SELECT article, cents FROM prices ORDER BY article"))


def is_stale(db: sqlite3.Connection) -> bool:
    """Returns whether the till has no recent snapshot, or may have missed a change since the last one."""
    (snapshot_at,) = db.execute("SELECT snapshot_at FROM progress").fetchone()
    # A snapshot from the future means that a clock is wrong, so its age is unknown.
    return snapshot_at is None or bool(abs(time.time() - snapshot_at) > MAX_SNAPSHOT_AGE_SECONDS)


def mark_stale(db: sqlite3.Connection) -> None:
    """Belongs in the caller's database transaction."""
    db.execute("UPDATE progress SET snapshot_at = NULL")


def apply_prices(db: sqlite3.Connection, message: Message) -> None:
    with db:
        db.execute("UPDATE progress SET position = ?, message_id = ?", (message.position, message.id))
        if message.gap or message.missing or message.began_earlier:
            mark_stale(db)
        if message.order != "next":
            return  # Newer prices may have been applied.
        try:
            is_snapshot, rows = read_update(message)
        except Reject as reason:
            print(f"till: ignoring the message {message.id[:10]}: {reason}", file=sys.stderr)
            mark_stale(db)
            return
        if is_snapshot:
            db.execute("DELETE FROM prices")
            db.execute("UPDATE progress SET snapshot_at = ?", (message.published_at,))
        db.executemany("INSERT OR REPLACE INTO prices VALUES (?, ?)", rows)


def read_update(message: Message) -> tuple[bool, list[tuple[str, int]]]:
    update = fields.payload(message)
    prices = fields.mapping("prices", update.get("prices"))
    if not prices:
        raise Reject("prices: expected at least one article")
    rows = [(fields.text("article", name), fields.cents(f"price of {name}", cents)) for name, cents in prices.items()]
    return update.get("snapshot") is True, rows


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
    def on_gap(_: object) -> None:
        with db:
            mark_stale(db)

    prices = peer.topic(TOPIC, origins=["office"], valid_keys_only=True)
    while True:
        position, message_id = db.execute("SELECT position, message_id FROM progress").fetchone()
        try:
            for message in prices.messages(position, after_id=message_id, on_gap=on_gap):
                apply_prices(db, message)
        except PeerError as error:
            recover(db, error)
            print(f"till: retrying after {error}", file=sys.stderr)
            time.sleep(1)


def recover(db: sqlite3.Connection, error: PeerError) -> None:
    if error.code in ("CURSOR_TOO_OLD", "CURSOR_AHEAD"):
        # The node has pruned unread messages, or was restored or replaced.
        with db:
            mark_stale(db)
            db.execute("UPDATE progress SET position = ?, message_id = NULL", (error.gap.through if error.gap else 0,))
    elif error.code != "BAD_PARAMETER":  # A new node refuses the origin's name until it has the member list.
        raise error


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
    following = commands.add_parser("follow", help="keep applying prices, with the token in RETAIL_TOKEN")
    following.add_argument("folder", type=Path, help="the node's data folder")
    sending = commands.add_parser("send", help="keep publishing sales, with the token in RETAIL_TOKEN")
    sending.add_argument("folder", type=Path, help="the node's data folder")
    sending.add_argument("shop", help="the node's member name")
    args = parser.parse_args()

    db = open_database(args.database, create=args.command == "init")
    if args.command == "sell":
        if is_stale(db):
            print("till: the prices may be out of date until the next snapshot", file=sys.stderr)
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
