"""Publishes and consumes messages with deadlines. A scripted node stands in for wrong clocks."""

import asyncio
import json
import time
from datetime import UTC, datetime, timedelta
from itertools import islice
from pathlib import Path
from typing import Any

import pytest
from support import TIMEOUT, FakeNode, in_thread, wait_until
from test_consuming import consume_until, publish, state, write_message

from sorcha_peer import AsyncPeer, FailurePolicy, Message, Peer, Shared, Wait

PAST = 1_700_000_000
FUTURE = 4_000_000_000


def advance_clock_past(monkeypatch: pytest.MonkeyPatch, deadline: float) -> None:
    """Changes this process's clock only, so the node does not flag the message."""
    monkeypatch.setattr(time, "time", lambda: deadline + 1)


def rejections(peer: Peer, name: str) -> list[str]:
    return [each["reason"] for each in peer.request("GET", f"/subscribers/{name}/rejections")["rejections"]]


def test_every_way_of_publishing_carries_the_deadline(peer: Peer, name: str) -> None:
    topic = peer.topic(name)
    topic.send("a", expires=FUTURE + 0.25, headers={"h": "v"})
    topic.send("b")
    topic.publish("c", expires=datetime.fromtimestamp(PAST, UTC))
    topic.publish(bytes(600 << 10), expires=FUTURE, wait=Wait(2, seconds=0))
    messages = list(islice(topic.messages(0, accept=["expired"], timeout=TIMEOUT), 4))
    expected = [(FUTURE + 0.25, False), (None, False), (PAST, True), (FUTURE, False)]
    assert [(each.expires_at, each.expired) for each in messages] == expected
    assert messages[0].headers == {"h": "v"}


@pytest.mark.parametrize(
    ("expires", "kind", "text"),
    [
        (600, ValueError, "looks like a duration"),
        (datetime.fromtimestamp(600, UTC), ValueError, "looks like a duration"),
        (0, ValueError, "looks like a duration"),
        (FUTURE * 1000, ValueError, "not milliseconds"),
        (float("nan"), ValueError, "not a time"),
        (datetime.fromisoformat("2030-01-01"), ValueError, "no time zone"),
        (timedelta(minutes=10), TypeError, "a point in time"),
        (True, TypeError, "a point in time"),
    ],
)
def test_a_deadline_that_is_no_point_in_time_is_refused(
    fake: FakeNode, expires: Any, kind: type[Exception], text: str
) -> None:
    with fake.client() as peer, pytest.raises(kind, match=text):
        peer.topic("t").send("1", expires=expires)


@pytest.mark.parametrize("shared", [None, Shared()])
def test_an_expired_message_is_only_counted_without_its_handler(peer: Peer, name: str, shared: Shared | None) -> None:
    peer.topic(name).publish("old", expires=PAST)
    peer.topic(name).publish("new", expires=FUTURE)
    assert consume_until(peer.topic(name).subscriber(name, after=0, shared=shared), "new") == ["new"]
    wait_until(lambda: state(peer, name)["expired"] == 1)
    assert rejections(peer, name) == []


def test_a_message_that_expires_in_the_client_is_only_counted(
    peer: Peer, name: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    peer.topic(name).publish("waiting", expires=FUTURE)
    peer.topic(name).publish("last")
    advance_clock_past(monkeypatch, FUTURE)
    assert consume_until(peer.topic(name).subscriber(name), "last") == ["last"]
    assert (state(peer, name)["expired"], rejections(peer, name)) == (1, [])


def test_an_iterator_passes_over_what_expires_at_the_node_or_in_its_queue(
    peer: Peer, name: str, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    for text, expires in [("old", PAST), ("first", FUTURE), ("waiting", FUTURE), ("last", None)]:
        peer.topic(name).publish(text, expires=expires)
    messages = peer.topic(name).messages(0, timeout=TIMEOUT)
    assert next(messages).text == "first"
    advance_clock_past(monkeypatch, FUTURE)
    assert next(messages).text == "last"
    wait_until(lambda: caplog.text.count("as expired") == 2)


def test_a_with_block_withholds_nothing_from_the_handlers_that_follow(peer: Peer, name: str) -> None:
    peer.topic(name).publish("old", expires=PAST)
    publish(peer, name, "last")
    expired: list[Message] = []
    with peer.topic(name).subscriber(name) as subscriber:
        assert state(peer, name)["behind"] == 2
        assert consume_until(subscriber, "last", on_expired=expired.append) == ["last"]
    assert [each.text for each in expired] == ["old"]


def test_a_message_that_expires_behind_a_slow_handler_goes_to_on_expired(
    peer: Peer, name: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    topic = peer.topic(name, linger=60)
    for text, expires in [("slow", None), ("waiting", FUTURE), ("last", None)]:
        topic.send(text, expires=expires)
    topic.flush()
    expired: list[Message] = []
    subscriber = topic.subscriber(name, after=0)
    texts = consume_until(
        subscriber, "last", lambda _: advance_clock_past(monkeypatch, FUTURE), on_expired=expired.append
    )
    assert texts == ["slow", "last"]
    assert [(each.text, each.expired) for each in expired] == [("waiting", True)]
    assert rejections(peer, name) == []


def test_asyncio_checks_before_a_retry_and_retries_a_failing_on_expired(
    node: Path, name: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    calls: list[str] = []

    async def run() -> None:
        async with AsyncPeer(node) as client:
            await client.topic(name).publish("close", expires=FUTURE)
            subscriber = client.topic(name).subscriber(name, after=0)

            async def handle(message: Message) -> None:
                calls.append("handler")
                advance_clock_past(monkeypatch, FUTURE)
                raise OSError("the valve is stuck")

            async def on_expired(message: Message) -> None:
                calls.append("expired")
                if len(calls) == 2:
                    raise OSError("the log is full")
                subscriber.stop()

            consuming = subscriber.consume(handle, on_expired=on_expired, on_failure=FailurePolicy(first_delay=0.001))
            await asyncio.wait_for(consuming, TIMEOUT)

    asyncio.run(run())
    assert calls == ["handler", "expired", "expired"]


@pytest.mark.parametrize("members", [{}, {"order": "late"}, {"retry": True}])
def test_the_nodes_flag_outranks_the_own_clock_and_the_message_is_reported_as_expired(
    fake: FakeNode, members: dict[str, object]
) -> None:
    handled: list[Message] = []
    with fake.client(patience=0) as peer:
        subscriber = peer.topic("t").subscriber("s")
        consuming = in_thread(lambda: subscriber.consume(handled.append, on_late=handled.append))
        stream = fake.next()
        stream.begin()
        write_message(stream, 1, expiresAt=FUTURE * 1000, expired=True, **members)
        rejection = fake.next()
        assert rejection.path == "/api/v1/subscribers/s/rejections?expired=true"
        assert json.loads(rejection.body) == {"position": 1, "reason": "expired"}
        subscriber.stop()
        consuming.result(TIMEOUT)
    assert handled == []
