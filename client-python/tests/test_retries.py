"""Publishes through a scripted node, which loses responses and holds requests."""

import asyncio
from concurrent.futures import Future
from pathlib import Path

import pytest
from support import TIMEOUT, TOKEN, FakeNode, failure_of, in_thread, wait_until

from sorcha_peer import AsyncPeer, Peer, PeerError, Receipt, Wait


def test_a_lost_response_is_retried_with_the_same_keys_before_later_messages(fake: FakeNode) -> None:
    with fake.client() as peer:
        first = peer.topic("t").send("1")
        lost = fake.next()
        second = peer.topic("t").send("2")
        lost.end()
        repeated = fake.next()
        assert repeated.body == lost.body
        repeated.accept()
        later = fake.next()
        assert later.payloads() == [b"2"]
        later.accept()
        assert first.result(TIMEOUT) and second.result(TIMEOUT)


def test_a_refusal_within_a_bulk_response_is_not_retried_before_its_time(fake: FakeNode) -> None:
    with fake.client(patience=30) as peer:
        sent = peer.topic("t").send("1")
        fake.next().respond({"topics": [{"problem": {"code": "DISK_LOW", "status": 503}, "retryAfterSeconds": 45}]})
        error = sent.exception(TIMEOUT)
        assert isinstance(error, PeerError) and (error.code, error.retry_after) == ("DISK_LOW", 45)


def test_the_next_batch_leaves_while_the_first_waits_for_copies(fake: FakeNode) -> None:
    with fake.client() as peer:
        first = peer.topic("t").send("1", wait=Wait.custody())
        waiting = fake.next()
        waiting.begin()
        waiting.write_line(waiting.receipts())
        second = peer.topic("t").send("2", wait=Wait.custody())
        later = fake.next()
        later.begin()
        later.write_line(later.receipts())
        later.write_line(later.receipts(reached=True))
        later.end()
        waiting.end()

        repeated = fake.next()
        assert repeated.body == waiting.body and not first.done() and not second.done()
        repeated.begin()
        repeated.write_line(repeated.receipts(already=True))
        repeated.write_line(repeated.receipts(already=True, reached=True))
        repeated.end()
        assert (first.result(TIMEOUT).already, first.result().reached) == (False, True)
        assert second.result(TIMEOUT).reached


@pytest.mark.parametrize(
    ("wait", "query"), [(Wait.custody(5), "wait=custody&seconds=5"), (Wait(3), "wait=strict&copies=3&seconds=20")]
)
def test_a_number_of_copies_is_strict_and_custody_names_none(fake: FakeNode, wait: Wait, query: str) -> None:
    with fake.client() as peer:
        peer.topic("t").send("1", wait=wait)
        assert fake.next().path == f"/api/v1/messages?{query}"


def test_a_message_with_an_unknown_outcome_is_never_called_not_sent(fake: FakeNode) -> None:
    with fake.client(patience=0) as peer:
        topic = peer.topic("t", linger=3600)
        futures = [topic.send("1", key="1"), peer.topic("t").send("2", key="2")]
        lost = fake.next()
        futures.append(topic.send("3"))
        peer.topic("other", linger=3600).flush()  # Returns after the client has queued the third message.
        lost.end()
        assert [failure_of(each)[1] for each in futures] == [False, False, True]


def test_a_request_that_is_too_large_for_a_proxy_is_divided(fake: FakeNode) -> None:
    with fake.client() as peer:
        futures = [peer.topic("t", linger=3600).send("1"), peer.topic("t").send("2")]
        fake.next().respond("too large", 413)
        for payload in (b"1", b"2"):
            part = fake.next()
            assert part.payloads() == [payload]
            part.accept()
        assert all(each.result(TIMEOUT) for each in futures)


def test_send_blocks_when_memory_is_full_but_not_in_another_topic(tmp_path: Path) -> None:
    peer = Peer(tmp_path)
    futures: list[Future[Receipt]] = []
    sender = in_thread(lambda: futures.extend(peer.topic("readings").send(bytes(1 << 20)) for _ in range(100)))
    wait_until(lambda: len(futures) >= 63)
    alarm = in_thread(lambda: peer.topic("alarms").send("fire")).result(TIMEOUT)
    assert len(futures) == 63
    with pytest.raises(PeerError, match="CLOSED"):
        peer.close(0)
    assert failure_of(sender) == failure_of(alarm) == failure_of(futures[0]) == ("CLOSED", False)


def test_send_waits_for_room_with_asyncio_too(fake: FakeNode) -> None:
    async def send() -> None:
        peer = AsyncPeer(api=fake.url, token=TOKEN)
        topic = peer.topic("t")
        for _ in range(63):
            await topic.send(bytes(1 << 20))
        blocked = asyncio.create_task(topic.send(bytes(1 << 20)))
        first = await asyncio.to_thread(fake.next)
        assert not blocked.done()
        first.respond({"envelope": "e", "epoch": "1", "firstNumber": 1})
        await asyncio.wait_for(blocked, TIMEOUT)
        with pytest.raises(PeerError, match="CLOSED"):
            await peer.close(0)

    asyncio.run(send())
