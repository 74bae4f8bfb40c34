"""Tests the cases that the demo does not bring about. Install sorcha-peer, and run `python3 -m unittest` here."""

import json
import sqlite3
import subprocess
import sys
import tempfile
import time
import unittest
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from typing import Any

import prices
import till
from sales import Sales
from sorcha_peer import Gap, Message, Origin, PeerError, Reject

SALE: dict[str, object] = {"receipt": "r1", "article": "tea", "cents": 250}
WEEK_SECONDS = 7 * 86_400


def message(payload: object, **members: Any) -> Message:
    data = json.dumps(payload).encode()
    usual = Message(topic="sales.shop-1", origin=Origin("1", "shop-1"), data=data, key_status="valid")
    return replace(usual, **{"published_at": time.time(), **members})


class FolderTest(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))


class MissingStateTest(FolderTest):
    def test_only_init_creates_a_database(self) -> None:
        for script, *arguments in (
            ("prices.py", "send", "node"),
            ("prices.py", "set", "tea", "1"),
            ("till.py", "send", "node", "shop-1"),
            ("sales.py", "store", "node"),
        ):
            command = [sys.executable, "-B", str(Path(__file__).with_name(script)), "wrong.db", *arguments]
            result = subprocess.run(command, cwd=self.folder, capture_output=True, text=True, timeout=120, check=False)
            self.assertIn("the command init", result.stderr)
            self.assertEqual(list(self.folder.iterdir()), [])

    def test_an_empty_file_is_no_database(self) -> None:
        (self.folder / "office.db").touch()
        with self.assertRaisesRegex(SystemExit, "no such table"):
            prices.open_database(self.folder / "office.db")

    def test_head_office_queues_no_empty_snapshot(self) -> None:
        with closing(prices.open_database(self.folder / "office.db", create=True)) as db:
            with self.assertRaisesRegex(SystemExit, "no prices"):
                prices.snapshot(db)
            self.assertEqual(db.execute("SELECT * FROM outbox").fetchall(), [])


class TillTest(FolderTest):
    def setUp(self) -> None:
        super().setUp()
        self.db = self.enterContext(closing(till.open_database(self.folder / "till.db", create=True)))
        till.apply_prices(self.db, message({"snapshot": True, "prices": {"tea": 250}}, position=5, id="five"))

    def test_only_a_snapshot_ends_staleness_and_it_replaces_the_list(self) -> None:
        till.apply_prices(self.db, message({"snapshot": False, "prices": {"milk": 120}}, gap=Gap(5, 6, "lost")))
        self.assertTrue(till.is_stale(self.db))
        till.apply_prices(self.db, message({"snapshot": True, "prices": {"milk": 130}}))
        self.assertFalse(till.is_stale(self.db))
        self.assertEqual(till.price_list(self.db), {"milk": 130})

    def test_a_snapshot_from_another_week_is_stale(self) -> None:
        for offset in (-WEEK_SECONDS, WEEK_SECONDS):
            snapshot = message({"snapshot": True, "prices": {"tea": 1}}, published_at=time.time() + offset)
            till.apply_prices(self.db, snapshot)
            self.assertTrue(till.is_stale(self.db))

    def test_an_old_snapshot_does_not_restore_old_prices(self) -> None:
        for order in ("late", "reused"):
            till.apply_prices(self.db, message({"snapshot": True, "prices": {"tea": 100}}, order=order))
        self.assertEqual(till.price_list(self.db), {"tea": 250})

    def test_a_malformed_or_empty_update_keeps_the_prices_and_makes_them_stale(self) -> None:
        for listed in ({"tea": "free"}, {}):
            till.apply_prices(self.db, message({"snapshot": True, "prices": listed}))
            self.assertEqual(till.price_list(self.db), {"tea": 250})
            self.assertTrue(till.is_stale(self.db))

    def test_a_backup_has_the_cursor_of_its_own_prices(self) -> None:
        with closing(sqlite3.connect(":memory:")) as backup:
            self.db.backup(backup)
            till.apply_prices(self.db, message({"prices": {"tea": 270}}, position=6, id="six"))
            self.assertEqual(backup.execute("SELECT position, message_id FROM progress").fetchall(), [(5, "five")])

    def test_a_replaced_node_is_read_from_its_start(self) -> None:
        till.recover(self.db, PeerError("CURSOR_AHEAD", 410, "another data folder"))
        self.assertEqual(self.db.execute("SELECT position, message_id FROM progress").fetchall(), [(0, None)])
        self.assertTrue(till.is_stale(self.db))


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

    def test_a_retired_key_needs_an_operators_retry(self) -> None:
        with self.assertRaises(Reject):
            self.sales.store(message(SALE, key_status="retired"))
        self.sales.store(message(SALE, key_status="retired", retry=True))
        self.assertEqual(len(self.sales.rows()), 1)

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
