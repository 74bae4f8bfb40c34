"""Publishes through a real node."""

import asyncio
import subprocess
import sys
from collections.abc import Callable
from concurrent.futures import Future
from itertools import islice, takewhile
from pathlib import Path

import pytest
from support import TIMEOUT, failure_of

from sorcha_peer import AsyncPeer, Peer, PeerError, Receipt, Wait

HOUR = 3600


def stored(peer: Peer, topic: str) -> list[str]:
    """Reads up to a final message, because the node indexes a message only after it has responded."""
    peer.topic(topic).publish("end")
    texts = (message.text for message in peer.topic(topic).messages(0))
    return list(takewhile(lambda text: text != "end", texts))


@pytest.mark.parametrize("size", [0, 100, 600_000])
def test_a_message_arrives_with_its_bytes_headers_and_key(peer: Peer, name: str, size: int) -> None:
    payload = (b"\n\r\0\xff" * size)[:size]
    receipt = peer.topic(name).publish(payload, headers={"source": "caf\xe9 %20+"}, key="sale-1")
    message = next(peer.topic(name).messages(0))
    assert (message.data, message.headers, message.key) == (payload, {"source": "caf\xe9 %20+"}, "sale-1")
    assert (message.envelope, message.epoch, message.number) == (receipt.envelope, receipt.epoch, 1)


def test_sent_messages_keep_their_order_and_share_envelopes(peer: Peer, name: str) -> None:
    topic = peer.topic(name)
    futures = [topic.send(str(number)) for number in range(3000)]
    topic.flush()
    assert [future.result(0).number for future in futures] == list(range(1, 3001))
    assert len({future.result().envelope for future in futures}) < 1500
    assert [message.text for message in islice(topic.messages(0), 3000)] == [str(number) for number in range(3000)]


def test_a_key_publishes_once(peer: Peer, name: str) -> None:
    assert [peer.topic(name).publish("a", key="k").already for _ in range(2)] == [False, True]
    assert stored(peer, name) == ["a"]


def test_a_wait_reports_that_a_lone_node_has_too_few_copies(peer: Peer, name: str) -> None:
    receipt = peer.topic(name).publish("a", wait=Wait(2, seconds=1))
    assert (receipt.reached, len(receipt.nodes)) == (False, 1)


@pytest.mark.parametrize(
    ("payload", "key", "code"),
    [("other", "used", "KEY_REUSED"), ("x" * (3 << 20), None, "TOO_LARGE")],
    ids=["key", "size"],
)
def test_messages_behind_a_refused_one_are_not_sent(
    node: Path, peer: Peer, name: str, payload: str, key: str | None, code: str
) -> None:
    topic = peer.topic(name, linger=HOUR)
    topic.publish("first", key="used")

    async def send() -> list[Receipt | BaseException]:
        async with AsyncPeer(node) as client:
            # Nothing is sent before this coroutine waits.
            ours, other = client.topic(name), client.topic(f"{name}.other")
            futures = [await ours.send("before"), await ours.send(payload, key=key), await ours.send("behind")]
            return list(await asyncio.gather(*futures, await other.send("other"), return_exceptions=True))

    outcomes = [(each.code, each.not_sent) if isinstance(each, PeerError) else "ok" for each in asyncio.run(send())]
    assert outcomes == ["ok", (code, False), (code, True), "ok"]
    assert stored(peer, name) == ["first", "before"]


def test_flush_raises_a_failure_that_came_before_it_once(peer: Peer, name: str) -> None:
    topic = peer.topic(name)
    topic.publish("a", key="k")
    assert failure_of(topic.send("b", key="k")) == ("KEY_REUSED", False)
    with pytest.raises(PeerError, match="KEY_REUSED"):
        peer.flush()
    peer.flush()


def test_a_callback_can_wait_for_its_batch_publish_and_flush(peer: Peer, name: str) -> None:
    topic = peer.topic(name, linger=HOUR)
    first, second = topic.send("1"), topic.send("2")
    outcome: Future[tuple[int, int]] = Future()

    def callback(_: Future[Receipt]) -> None:
        topic.flush()
        outcome.set_result((second.result().number, topic.publish("3").number))

    first.add_done_callback(callback)
    topic.flush()
    assert outcome.result(TIMEOUT) == (2, 3)


def test_closing_sends_lingering_messages_and_runs_their_callbacks(node: Path, peer: Peer, name: str) -> None:
    numbers: list[int] = []
    with Peer(node) as client:
        topic = client.topic(name, linger=HOUR)
        for text in "abc":
            topic.send(text).add_done_callback(lambda future: numbers.append(future.result().number))
    assert numbers == [1, 2, 3]
    with pytest.raises(PeerError, match="CLOSED"):
        topic.publish("d")
    assert stored(peer, name) == ["a", "b", "c"]


def test_lingering_ends_by_itself(peer: Peer, name: str) -> None:
    assert peer.topic(name, linger=0.05).send("a").result(TIMEOUT).number == 1


def test_a_cancelled_message_is_left_out(peer: Peer, name: str) -> None:
    topic = peer.topic(name, linger=HOUR)
    futures = [topic.send(text) for text in "abc"]
    futures[1].cancel()
    topic.flush()
    assert [futures[0].result(0).number, futures[2].result(0).number] == [1, 2]
    assert stored(peer, name) == ["a", "c"]


def test_a_program_that_ends_without_closing_is_silent(node: Path, name: str) -> None:
    program = f"from sorcha_peer import Peer; next(Peer({str(node)!r}).topic({name!r}).messages(0))"
    with Peer(node) as client:
        client.topic(name).publish("a")
    result = subprocess.run([sys.executable, "-c", program], capture_output=True, timeout=TIMEOUT, check=True)
    assert result.stderr == b""


def test_invalid_arguments_are_refused_at_once(peer: Peer, name: str) -> None:
    topic = peer.topic(name)
    calls: list[tuple[str, Callable[[], object]]] = [
        ("BAD_TOPIC", lambda: peer.topic("a b")),
        ("BAD_TOPIC", lambda: peer.topic("a.*").send("a")),
        ("BAD_PARAMETER", lambda: topic.send("a", key="a key")),
        ("BAD_PARAMETER", lambda: topic.send("a", headers={"Source": "a"})),
        ("BAD_PARAMETER", lambda: topic.send("a", headers={"source": "a\n"})),
        ("BAD_SUBSCRIBER", lambda: topic.subscriber("..")),
        ("BAD_HASH", lambda: peer.find("stream")),
    ]
    for code, call in calls:
        with pytest.raises(PeerError, match=code):
            call()
    with pytest.raises(ValueError, match="origins"):
        peer.topic(name, origins=[])
    assert stored(peer, name) == []
