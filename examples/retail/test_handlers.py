"""Tests the cases that the demo does not bring about. Install sorcha-peer, and run `python3 -m unittest` here."""

import json
import subprocess
import sys
import tempfile
import time
import unittest
from collections.abc import Mapping
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from typing import Any

import till
from sales import Sales
from sorcha_peer import Message, Origin, Reject, ValueTable

SALE: dict[str, object] = {"receipt": "r1", "article": "tea", "cents": 250}
WEEK_SECONDS = 7 * 86_400


def message(payload: object, **members: Any) -> Message:
    data = json.dumps(payload).encode()
    usual = Message(topic="sales.shop-1", origin=Origin("1", "shop-1"), data=data, key_status="valid")
    return replace(usual, **members)


class FolderTest(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))


class MissingStateTest(FolderTest):
    def test_only_init_creates_a_database(self) -> None:
        for script, *arguments in (
            ("till.py", "follow", "node"),
            ("till.py", "sell", "tea"),
            ("till.py", "send", "node", "shop-1"),
            ("sales.py", "store", "node"),
        ):
            command = [sys.executable, "-B", str(Path(__file__).with_name(script)), "wrong.db", *arguments]
            result = subprocess.run(command, cwd=self.folder, capture_output=True, text=True, timeout=120, check=False)
            self.assertIn("the command init", result.stderr)
            self.assertEqual(list(self.folder.iterdir()), [])

    def test_an_empty_file_is_no_database(self) -> None:
        (self.folder / "till.db").touch()
        with self.assertRaisesRegex(SystemExit, "no such table"):
            till.open_database(self.folder / "till.db")


class TillTest(FolderTest):
    def setUp(self) -> None:
        super().setUp()
        self.db = self.enterContext(closing(till.open_database(self.folder / "till.db", create=True)))
        self.assertTrue(till.is_stale(self.db))
        self.store({"tea": "250"})

    def store(self, prices: Mapping[str, str | bytes], complete: bool = True, age: float = 0) -> None:
        origin, confirmed_at = Origin("1", "office"), time.time() - age
        table = ValueTable(
            prices, topic=till.PRICES, origin=origin, version=1, complete=complete, confirmed_at=confirmed_at
        )
        till.store_prices(self.db, table)

    def test_only_a_complete_table_removes_articles_and_ends_staleness(self) -> None:
        self.store({"milk": "120"}, complete=False)
        self.assertEqual((till.price_list(self.db), till.is_stale(self.db)), ({"milk": 120, "tea": 250}, True))
        self.store({"milk": "130"})
        self.assertEqual((till.price_list(self.db), till.is_stale(self.db)), ({"milk": 130}, False))

    def test_a_table_from_another_week_is_stale(self) -> None:
        for age in (-WEEK_SECONDS, WEEK_SECONDS):
            self.store({"tea": "1"}, age=age)
            self.assertTrue(till.is_stale(self.db))

    def test_a_malformed_price_keeps_the_earlier_one_and_makes_the_list_stale(self) -> None:
        malformed: list[str | bytes] = ["free", "2.50", "-1", "", "9" * 5000, str(2**31), b"\xff"]
        for price in malformed:
            self.store({"tea": price, "milk": "120"})
            self.assertEqual((till.price_list(self.db), till.is_stale(self.db)), ({"milk": 120, "tea": 250}, True))


class SalesTest(FolderTest):
    def setUp(self) -> None:
        super().setUp()
        self.sales = Sales(str(self.folder / "sales.db"), create=True)
        self.addCleanup(self.sales.db.close)

    def test_both_databases_sync_the_removal_of_their_journal(self) -> None:
        shop = self.enterContext(closing(till.open_database(self.folder / "till.db", create=True)))
        extra = 3
        for db in (shop, self.sales.db):
            self.assertEqual(db.execute("PRAGMA synchronous").fetchone(), (extra,))

    def test_a_receipt_is_stored_once_for_each_shop(self) -> None:
        for each in (message(SALE), message(SALE), message(SALE, topic="sales.shop-2", origin=Origin("2", "shop-2"))):
            self.sales.store(each)
        self.assertEqual(self.sales.rows(), [("shop-1", "r1", "tea", 250), ("shop-2", "r1", "tea", 250)])

    def test_unusual_spaces_and_joiners_are_text(self) -> None:
        articles = ["1\u00a0kg", "\u7dd1\u3000\u8336", "\u0646\u0627\u0646\u200c\u0647\u0627"]
        for number, article in enumerate(articles):
            self.sales.store(message(SALE | {"receipt": str(number), "article": article}))
        self.assertEqual([row[2] for row in self.sales.rows()], articles)

    def test_forged_and_malformed_sales_are_rejected_with_their_field(self) -> None:
        for reason, each in (
            ("another member", message(SALE, origin=Origin("2", "depot"))),
            ("^payload", message(SALE, data=b"[" * 100_000)),
            ("^payload", message(SALE, data=b"\xff")),
            ("^payload", message([SALE])),
            ("^cents", message(SALE | {"cents": 2**31})),
            ("^article", message(SALE | {"article": "a\0b"})),
            ("^article", message(SALE | {"article": "a\u202eb"})),
            ("^receipt", message(SALE | {"receipt": "\ud800"})),
        ):
            with self.assertRaisesRegex(Reject, reason):
                self.sales.store(each)
        self.assertEqual(self.sales.rows(), [])
