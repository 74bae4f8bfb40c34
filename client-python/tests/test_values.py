"""Reads and writes tables of values at a real node, and watches a scripted one that fails."""

import asyncio
import time
from collections.abc import Callable
from itertools import islice
from pathlib import Path
from typing import Any

import pytest
from support import TIMEOUT, FakeNode, failure_of, in_thread

from sorcha_peer import AsyncPeer, Peer, PeerError


@pytest.fixture
def topic(name: str) -> str:
    return f"values.{name}"


def code_of(call: Callable[[], object]) -> str:
    with pytest.raises(PeerError) as refusal:
        call()
    return refusal.value.code


def test_a_table_has_what_was_replaced_and_updated(peer: Peer, topic: str) -> None:
    values = peer.values(topic)
    start = time.time()
    first = values.replace({"tea": "250", "milk": "120", "logo": b"\xff\x00"})
    assert not values.replace({}, dry_run=True).published
    second = values.update({"tea": b"270", "milk": None, "rum": ""})
    assert (first.added, second.added, second.changed, second.deleted, second.keys) == (3, 1, 1, 1, 3)
    assert not values.update({"tea": "270"}).published

    table = peer.values(topic, origin=peer.request("GET", "/status")["id"]).get()
    assert dict(table) == {"tea": "270", "rum": "", "logo": b"\xff\x00"}
    assert (table.data("tea"), table.version, table.complete) == (b"270", second.version, True)
    assert table.confirmed_at == pytest.approx(start, abs=TIMEOUT)
    assert values.replace(table, version=table.version + 10**9).version > table.version + 10**9


def test_a_lookup_finds_any_key_and_tells_how_good_the_table_is(peer: Peer, topic: str) -> None:
    keys = ["a b+c", "%41", "a&key=b#c;d", "wait=1", "../x", "\u8336\U0001f375"]
    values = peer.values(topic)
    version = values.replace({key: key for key in keys}).version
    assert [values.lookup(key).value for key in keys] == keys
    absent = values.lookup("rum")
    assert (absent.value, absent.complete, absent.version) == (None, True, version)


def test_an_unknown_table_is_an_error_and_an_empty_one_is_not(peer: Peer, topic: str, name: str) -> None:
    values = peer.values(topic)
    assert code_of(values.get) == code_of(lambda: values.lookup("tea")) == "TABLE_UNKNOWN"
    assert code_of(lambda: values.update({"tea": "1"})) == "NOT_OWNER"
    assert code_of(lambda: next(peer.values(name).watch())) == "VALUES_OFF"
    values.replace({})
    assert len(values.get()) == 0


def test_a_watch_waits_for_an_unknown_table_and_stays_usable_after_a_timeout(peer: Peer, topic: str) -> None:
    values = peer.values(topic)
    tables = values.watch(timeout=0.05)

    def next_table() -> object:
        while True:
            try:
                return next(tables)
            except TimeoutError:
                continue

    with pytest.raises(TimeoutError):
        next(tables)
    values.replace({"tea": "250"})
    assert in_thread(next_table).result(TIMEOUT) == {"tea": "250"}
    values.update({"tea": "270"})
    assert in_thread(next_table).result(TIMEOUT) == {"tea": "270"}


def test_asyncio_writes_reads_and_watches(node: Path, topic: str) -> None:
    async def run() -> None:
        async with AsyncPeer(node) as peer:
            values = peer.values(topic)
            await values.replace({"tea": "250"})
            tables = values.watch(timeout=TIMEOUT)
            assert dict(await anext(tables)) == dict(await values.get()) == {"tea": "250"}
            changed, _ = await asyncio.gather(anext(tables), values.update({"tea": "270"}))
            assert changed["tea"] == (await values.lookup("tea")).value == "270"

    asyncio.run(run())


def test_a_watch_continues_from_its_last_table_after_quiet_times_and_failures(fake: FakeNode) -> None:
    table = {"topic": "t", "origin": {"id": "o"}, "version": 1, "confirmedAt": 1500, "values": {}}
    with fake.client(patience=0) as peer:
        watching = in_thread(lambda: list(islice(peer.values("t", origin="office").watch(), 2)))
        for after, status, document in [
            ("none", 200, table | {"etag": "a", "complete": False}),
            ("a", 304, None),
            ("a", 503, {"code": "BUSY"}),
            ("a", 200, {"etag": "from a proxy"}),
            ("a", 404, {"code": "TABLE_UNKNOWN"}),
            ("none", 200, table | {"etag": "b", "complete": True}),
        ]:
            request = fake.next()
            news = "" if after == "none" else "&confirmedAt=1500&changes=true"
            assert request.path == f"/api/v1/values/t?origin=office&after={after}{news}&wait=25"
            if document:
                request.respond(document, status)
            else:
                request.begin(status)
                request.end()
        assert [(each.complete, each.confirmed_at) for each in watching.result(TIMEOUT)] == [(False, 1.5), (True, 1.5)]


def test_a_watch_yields_whole_tables_after_changes_and_confirmations(fake: FakeNode) -> None:
    state = {"topic": "t", "origin": {"id": "o"}, "version": 1, "complete": True, "confirmedAt": 1000}
    responses: list[dict[str, object]] = [
        {"etag": "a", "values": {"milk": "1", "salt": "2", "tea": "3"}},
        {"etag": "b", "base": "other", "deleted": ["tea"], "values": {}},
        {"etag": "b", "base": "a", "deleted": ["salt", "absent"], "values": {"jam": "4", "milk": "5"}},
        {"etag": "b", "base": "b", "deleted": [], "values": {}, "confirmedAt": 2000},
        {"etag": "c", "values": {"rice": "6"}},
    ]
    with fake.client(patience=0) as peer:
        watching = in_thread(lambda: list(islice(peer.values("t").watch(), 4)))
        for members in responses:
            fake.next().respond(state | members, 200)
        changed = [("jam", "4"), ("milk", "5"), ("tea", "3")]
        assert [(list(each.items()), each.confirmed_at) for each in watching.result(TIMEOUT)] == [
            ([("milk", "1"), ("salt", "2"), ("tea", "3")], 1),
            (changed, 1),
            (changed, 2),
            ([("rice", "6")], 1),
        ]


def test_a_watch_ends_at_a_refusal(fake: FakeNode) -> None:
    with fake.client() as peer:
        watching = in_thread(lambda: next(peer.values("t").watch()))
        fake.next().respond({"code": "MISSING_RIGHT"}, 403)
        assert failure_of(watching) == ("MISSING_RIGHT", False)


@pytest.mark.parametrize("values", [{"tea": 270}, {"tea": None}, {1: "270"}, [("tea", "270")]])
def test_values_of_other_types_are_refused_before_any_request(fake: FakeNode, values: Any) -> None:
    with fake.client() as peer, pytest.raises(TypeError, match="expected"):
        peer.values("t").replace(values)


def test_only_the_own_table_of_one_topic_can_be_written(fake: FakeNode) -> None:
    with fake.client() as peer:
        assert code_of(lambda: peer.values("all.*")) == "BAD_TOPIC"
        with pytest.raises(ValueError, match="only its own table"):
            peer.values("t", origin="office").update({"tea": "1"})
