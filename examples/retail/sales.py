"""Stores every shop's sales exactly once, in SQLite or PostgreSQL. Several hubs can write to the same database."""

import argparse
import importlib
import sys
from pathlib import Path
from typing import Any

import fields
import storage
from sorcha_peer import Message, Peer, PeerError, Reject

from node import connect

SCHEMA = """
CREATE TABLE IF NOT EXISTS retail_sales (
    shop TEXT NOT NULL, receipt TEXT NOT NULL, article TEXT NOT NULL, cents INTEGER NOT NULL,
    PRIMARY KEY (shop, receipt))
"""
INSERT = "INSERT INTO retail_sales VALUES (?, ?, ?, ?) ON CONFLICT (shop, receipt) DO NOTHING"
UNTRANSLATABLE_CHARACTER = "22P05"

Row = tuple[str, str, str, int]


class Sales:
    """The table of sales. Each sale is committed before `store` returns."""

    def __init__(self, database: str, create: bool = False) -> None:
        self.db: Any
        if database.startswith(("postgresql://", "postgres://")):
            self.db = open_postgresql(database, create)
            self.insert = INSERT.replace("?", "%s")
        elif "://" in database:
            raise SystemExit("database (expected: an SQLite file or a postgresql:// URL)")
        else:
            self.db = storage.open_database(Path(database), "retail_sales", SCHEMA if create else "")
            self.db.isolation_level = None
            self.insert = INSERT

    def store(self, message: Message) -> None:
        if message.missing or message.began_earlier:
            print("sales: this hub may lack some sales; compare the table with the tills' receipts", file=sys.stderr)
        shop = message.origin.name
        if message.topic != f"sales.{shop}":
            raise Reject("published in another member's topic")
        sale = fields.payload(message)
        receipt, article = fields.text("receipt", sale.get("receipt")), fields.text("article", sale.get("article"))
        row = (shop, receipt, article, fields.cents("cents", sale.get("cents")))
        try:
            self.db.execute(self.insert, row)
        except Exception as error:
            if getattr(error, "sqlstate", None) == UNTRANSLATABLE_CHARACTER:
                raise Reject("receipt or article: the database's encoding lacks a character; use UTF8") from error
            raise

    def rows(self) -> list[Row]:
        return sorted(self.db.execute("SELECT shop, receipt, article, cents FROM retail_sales"))


def open_postgresql(url: str, create: bool) -> Any:
    try:
        psycopg = importlib.import_module("psycopg")
    except ImportError:
        raise SystemExit("PostgreSQL needs Psycopg 3 (Debian: python3-psycopg)") from None
    try:
        # Without an encoding, a database in SQL_ASCII would return bytes.
        db = psycopg.connect(url, autocommit=True, client_encoding="UTF8")
        # Even IF NOT EXISTS needs the right to create tables.
        if db.execute("SELECT to_regclass('retail_sales')").fetchone()[0] is None:
            if not create:
                raise SystemExit("PostgreSQL has no table retail_sales (expected: a database that init has prepared)")
            db.execute(SCHEMA)
    except psycopg.Error as error:
        raise SystemExit(f"PostgreSQL: {error}") from None
    return db


def end_program(error: Exception, message: Message, attempt: int) -> None:
    """Leaves the sale unacknowledged, so that the next start gets it again, with a new connection to the database."""
    raise SystemExit(f"sales: cannot store the message {message.id[:10]}: {error}")


def consume(sales: Sales, peer: Peer) -> None:
    subscriber = peer.topic("sales.*").subscriber("sales", count_excess_rejections=True)
    subscriber.consume(sales.store, on_late=sales.store, on_error=end_program)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("database", help="an SQLite file or a postgresql:// URL")
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("init", help="create the table")
    storing = commands.add_parser("store", help="keep storing sales, with the token in RETAIL_TOKEN")
    storing.add_argument("folder", type=Path, help="the hub's data folder")
    args = parser.parse_args()

    sales = Sales(args.database, create=args.command == "init")
    if args.command == "store":
        with connect(args.folder) as peer:
            consume(sales, peer)


if __name__ == "__main__":
    try:
        main()
    except PeerError as error:
        raise SystemExit(f"sales: {error}") from None
