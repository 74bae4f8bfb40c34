"""Transactions share requests and keep their order, but each has an outcome of its own."""

import asyncio
import hashlib
from collections.abc import Callable
from concurrent.futures import Future
from io import BytesIO
from itertools import islice
from pathlib import Path

import pytest
from programs import Programs
from support import TIMEOUT, TOKEN, Exchange, FakeNode, failure_of, in_thread, wait_until

from sorcha_peer import AsyncPeer, Delivery, Peer, PeerError, TransactionReceipt, Wait

RECEIPT = {"hash": "h", "sequence": 1, "already": False}
COPIED = RECEIPT | {"reached": True, "nodes": ["a", "b"]}
FULL = {"code": "QUEUE_FULL", "status": 429}


def payloads(request: Exchange) -> list[bytes]:
    assert request.path.startswith("/api/v1/transactions/batch")
    body = BytesIO(request.body)
    return [body.read(int.from_bytes(length)) for length in iter(lambda: body.read(4), b"")]


def report_stored(request: Exchange) -> None:
    request.send_response(200)
    request.send_header("Sorcha-Stored", "all")
    request.end_headers()


def wait_until_queued(peer: Peer) -> None:
    peer.topic("other").flush()


def send_together(fake: FakeNode, peer: Peer, *texts: str) -> list[Future[TransactionReceipt]]:
    """Lets the transactions gather behind another one."""
    peer.send("ahead")
    ahead = fake.next()
    futures = [peer.send(text) for text in texts]
    wait_until_queued(peer)
    ahead.respond([RECEIPT])
    return futures


@pytest.mark.parametrize("wait", [None, Wait(2)])
def test_concurrent_calls_share_a_request(fake: FakeNode, wait: Wait | None) -> None:
    async def submit() -> list[TransactionReceipt]:
        async with AsyncPeer(api=fake.url, token=TOKEN) as peer:
            return await asyncio.gather(*(peer.submit(text, wait=wait) for text in "abc"))

    receipts = in_thread(lambda: asyncio.run(submit()))
    request = fake.next()
    assert payloads(request) == [b"a", b"b", b"c"] and ("copies=2" in request.path) == bool(wait)
    request.respond([RECEIPT | {"sequence": number} for number in range(3)])
    assert [each.sequence for each in receipts.result(TIMEOUT)] == [0, 1, 2]


@pytest.mark.parametrize("wait", [None, Wait(2, seconds=0)])
def test_the_node_stores_all_sizes_in_order_and_refuses_each_alone(peer: Peer, name: str, wait: Wait | None) -> None:
    limit = (1 << 20) - 4
    good = [f"{name} {place}".encode().ljust(size) for place, size in enumerate([50, limit + 1, 50, limit, 50])]
    first = peer.send(good[0], wait=wait)
    bad = [peer.send(b"", wait=wait), peer.send(bytes((2 << 20) + 1), wait=wait)]
    receipts = [each.result(TIMEOUT) for each in [first, *[peer.send(data, wait=wait) for data in good[1:]]]]

    assert [failure_of(each) for each in bad] == [("EMPTY", False), ("TOO_LARGE", False)]
    assert [each.hash for each in receipts] == [hashlib.sha256(data).hexdigest() for data in good]
    assert {(each.already, each.reached) for each in receipts} == {(False, False if wait else None)}
    assert [each.data for each in islice(peer.transactions(receipts[0].sequence, timeout=TIMEOUT), 4)] == good[1:]


def test_silence_and_temporary_refusals_are_retried_before_later_transactions(fake: FakeNode) -> None:
    with fake.client() as peer:
        futures = send_together(fake, peer, "a", "invalid", "b", "withdrawn", "c")
        lost = fake.next()
        futures.append(peer.send("later"))
        futures.pop(3).cancel()
        lost.end()
        repeated = fake.next()
        assert payloads(repeated) == [b"a", b"invalid", b"b", b"c"]
        repeated.respond([RECEIPT, {"code": "INVALID", "status": 422}, FULL, FULL])
        assert failure_of(futures.pop(1)) == ("INVALID", False)
        for expected in ([b"b", b"c"], [b"later"]):
            request = fake.next()
            assert payloads(request) == expected
            request.respond([RECEIPT] * len(expected))
        assert all(each.result(TIMEOUT) for each in futures)


def test_the_patience_ends_for_all_that_have_waited_as_long(fake: FakeNode) -> None:
    with fake.client(patience=0) as peer:
        futures = send_together(fake, peer, "a" * (400 << 10), "b" * (400 << 10))
        refused = fake.next()
        later = peer.send("later")
        wait_until_queued(peer)
        refused.respond([FULL])
        assert [failure_of(each) for each in futures] == [("QUEUE_FULL", False), ("QUEUE_FULL", True)]
        fake.next().respond([RECEIPT])
        assert later.result(TIMEOUT)


def test_a_batch_that_is_too_large_for_a_proxy_is_divided(fake: FakeNode) -> None:
    with fake.client() as peer:
        large, small = send_together(fake, peer, "large", "s")
        fake.next().respond("too large", 413)
        fake.next().respond("too large", 413)
        last = fake.next()
        assert payloads(last) == [b"s"]
        last.respond([RECEIPT])
        assert failure_of(large) == ("HTTP_413", False) and small.result(TIMEOUT)


def test_waits_for_copies_hold_up_no_later_transaction(fake: FakeNode) -> None:
    with fake.client() as peer:
        futures, waiting = [], []
        for number in range(16):
            futures.append(peer.send(str(number), wait=Wait(2)))
            waiting.append(fake.next())
            report_stored(waiting[-1])
        beyond = peer.send("beyond the limit", wait=Wait(2))
        stored = fake.next()
        assert stored.path == "/api/v1/transactions/batch"
        stored.respond([RECEIPT])
        plain = peer.send("plain")
        fake.next().respond([RECEIPT])
        assert plain.result(TIMEOUT) and not beyond.done()

        waiting[3].write_line([COPIED])
        waiting[3].end()
        asked = fake.next()
        assert asked.body == stored.body and "copies=2" in asked.path
        asked.respond([COPIED | {"already": True}])
        assert (
            beyond.result(TIMEOUT) == futures[3].result(TIMEOUT) == TransactionReceipt("h", 1, False, True, ("a", "b"))
        )


def test_send_blocks_when_memory_is_full_and_closing_names_the_loss(
    tmp_path: Path, caplog: pytest.LogCaptureFixture
) -> None:
    peer = Peer(tmp_path)
    futures: list[Future[TransactionReceipt]] = []
    sender = in_thread(lambda: futures.extend(peer.send(bytes(1 << 20)) for _ in range(100)))
    wait_until(lambda: len(futures) >= 63)
    with pytest.raises(PeerError, match="CLOSED"):
        peer.close(0)
    assert failure_of(sender) == failure_of(futures[0]) == ("CLOSED", False)
    assert len(futures) == 63 and "transactions may be unpublished" in caplog.text


@pytest.mark.parametrize("ending", ["pass", "os.kill(os.getpid(), signal.SIGTERM); threading.Event().wait()"])
def test_the_end_of_a_program_sends_its_transactions(programs: Programs, peer: Peer, name: str, ending: str) -> None:
    programs.write(f"peer = Peer(NODE)\nfor number in range(2000): peer.send(TOPIC + str(number))\n{ending}")
    with programs.start("program.py") as process:
        assert process.communicate(timeout=TIMEOUT) == ("", "")
    assert peer.submit(f"{name}1999").already


@pytest.mark.parametrize("is_blocking", [True, False])
def test_a_failure_in_a_run_of_transactions_repeats_only_that_one(
    node: Path, peer: Peer, name: str, is_blocking: bool
) -> None:
    sent = [f"{name} {number}".encode() for number in range(2500)]
    futures = [peer.send(data) for data in sent]
    peer.flush()
    start = futures[0].result(0).sequence - 1
    seen: list[bytes | None] = []

    def handle(delivery: Delivery, stop: Callable[[], None]) -> None:
        seen.append(delivery.data)
        if len(seen) == 1500:
            raise ValueError("once")
        if delivery.data == sent[-1]:
            stop()

    async def consume() -> None:
        async with AsyncPeer(node) as client:
            subscriber = client.subscriber(name, after=start)
            await subscriber.consume(lambda delivery: handle(delivery, subscriber.stop))

    if is_blocking:
        blocking = peer.subscriber(name, after=start)
        blocking.consume(lambda delivery: handle(delivery, blocking.stop))
    else:
        asyncio.run(consume())
    assert seen == sent[:1500] + sent[1499:]


@pytest.mark.parametrize(("window", "expected"), [(None, "autoWindow=true"), (256, "window=256")])
def test_a_subscriber_asks_for_a_growing_window_by_default(fake: FakeNode, window: int | None, expected: str) -> None:
    with fake.client() as peer:
        in_thread(peer.subscriber("s", window=window).__enter__)
        in_thread(peer.topic("t").subscriber("s", window=window).__enter__)
        assert expected in fake.next().path and expected in fake.next().path
