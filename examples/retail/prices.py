"""Keeps head office's price list, and publishes it as snapshots and changes."""

import argparse
import sqlite3
import time
from pathlib import Path

import fields
import outbox
import storage
from sorcha_peer import Peer, PeerError, Reject

from node import connect

TOPIC = "all.prices"
SNAPSHOT_SECONDS = 3600  # This must be well within the hubs' retention.
SCHEMA = "CREATE TABLE IF NOT EXISTS prices (article TEXT PRIMARY KEY, cents INTEGER NOT NULL);"


def open_database(file: Path, create: bool = False) -> sqlite3.Connection:
    return storage.open_database(file, "prices", outbox.SCHEMA + SCHEMA if create else "")


def change(db: sqlite3.Connection, article: str, cents: int) -> None:
    row = (fields.text("article", article), fields.cents("cents", cents))
    with db:
        db.execute("INSERT OR REPLACE INTO prices VALUES (?, ?)", row)
        outbox.add(db, {"snapshot": False, "prices": {article: cents}})


def snapshot(db: sqlite3.Connection) -> None:
    with db:
        db.execute("BEGIN IMMEDIATE")  # No change may come between reading the list and queueing it.
        prices = dict(db.execute("SELECT article, cents FROM prices"))
        if not prices:
            raise SystemExit("prices: the database has no prices; set them, or restore it from a backup")
        outbox.add(db, {"snapshot": True, "prices": prices})


def send(db: sqlite3.Connection, peer: Peer) -> None:
    while True:
        snapshot(db)
        next_snapshot = time.monotonic() + SNAPSHOT_SECONDS
        while time.monotonic() < next_snapshot:
            outbox.flush(db, peer.topic(TOPIC))
            time.sleep(outbox.POLL_SECONDS)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("database", type=Path, help="head office's SQLite file")
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("init", help="create the database")
    setting = commands.add_parser("set", help="change one price")
    setting.add_argument("article")
    setting.add_argument("cents", type=int)
    commands.add_parser("snapshot", help="queue the whole list now")
    sending = commands.add_parser("send", help="keep publishing, with the token in RETAIL_TOKEN")
    sending.add_argument("folder", type=Path, help="the node's data folder")
    args = parser.parse_args()

    db = open_database(args.database, create=args.command == "init")
    if args.command == "set":
        change(db, args.article, args.cents)
    elif args.command == "snapshot":
        snapshot(db)
    elif args.command == "send":
        with connect(args.folder) as peer:
            send(db, peer)


if __name__ == "__main__":
    try:
        main()
    except (PeerError, Reject) as error:
        raise SystemExit(f"prices: {error}") from None
