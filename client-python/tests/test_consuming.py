"""Consumes from a real node, and from a scripted one."""

import asyncio
import json
import threading
from collections.abc import Callable
from functools import partial
from itertools import islice
from pathlib import Path
from typing import Any

import pytest
from support import TIMEOUT, Exchange, FakeNode, failure_of, in_thread, wait_until

from sorcha_peer import AsyncPeer, Delivery, FailurePolicy, Message, Peer, PeerError, Reject, Shared, Subscriber


def publish(peer: Peer, topic: str, *texts: str) -> None:
    """Returns when readers can see the messages. The node indexes them only after it has responded."""
    futures = [peer.topic(topic).send(text) for text in texts]
    peer.flush()
    last = futures[-1].result(0).number
    assert any(message.number == last for message in peer.topic(topic).messages(0))


def state(peer: Peer, name: str) -> dict[str, Any]:
    return next((each for each in peer.request("GET", "/subscribers")["subscribers"] if each["name"] == name), {})


def consume_until(
    subscriber: Subscriber[Message], last: str, check: Callable[[Message], object] = id, **options: Any
) -> list[str]:
    texts: list[str] = []

    def handle(message: Message) -> None:
        check(message)
        texts.append(message.text)
        if message.text == last:
            subscriber.stop()

    in_thread(lambda: subscriber.consume(handle, **options)).result(TIMEOUT)
    return texts


def test_a_subscriber_continues_after_its_last_handled_message(peer: Peer, name: str) -> None:
    texts = [str(number) for number in range(1000)]
    publish(peer, name, *texts)
    assert consume_until(peer.topic(name).subscriber(name, after=0), "599") == texts[:600]
    assert consume_until(peer.topic(name).subscriber(name, after=0), "999") == texts[600:]
    assert state(peer, name)["behind"] == 0


def test_a_with_block_creates_the_name_and_the_handler_runs_on_the_callers_thread(peer: Peer, name: str) -> None:
    publish(peer, name, "before")
    seen: list[tuple[str, threading.Thread]] = []
    with peer.topic(name).subscriber(name, after="newest") as subscriber:
        publish(peer, name, "after")

        def handle(message: Message) -> None:
            seen.append((message.text, threading.current_thread()))
            subscriber.stop()

        subscriber.consume(handle)
    assert seen == [("after", threading.current_thread())]


def test_an_interrupt_saves_the_earlier_acknowledgements_only(peer: Peer, name: str) -> None:
    def interrupt(message: Message) -> None:
        if message.text == "b":
            raise KeyboardInterrupt

    publish(peer, name, "a", "b")
    with pytest.raises(KeyboardInterrupt):
        peer.topic(name).subscriber(name, after=0).consume(interrupt)
    assert consume_until(peer.topic(name).subscriber(name), "b") == ["b"]


def test_a_failing_message_is_retried_and_then_rejected(peer: Peer, name: str) -> None:
    attempts: list[int] = []
    publish(peer, name, "1", "not JSON", "2")
    texts = consume_until(
        peer.topic(name).subscriber(name, after=0),
        "2",
        Message.json,
        on_error=lambda error, message, attempt: attempts.append(attempt),
        on_failure=FailurePolicy(reject_after=3, first_delay=0.001),
    )
    assert (texts, attempts, state(peer, name)["rejected"]) == (["1", "2"], [1, 2, 3], 1)


def test_the_limit_for_consecutive_rejections_holds_a_message_until_an_operator_skips_it(peer: Peer, name: str) -> None:
    def skip(error: Exception, message: Message, attempt: int) -> None:
        if attempt == 3:
            assert state(peer, name)["rejected"] == 1
            wait_until(lambda: state(peer, name)["behind"] == 2)
            peer.request("POST", f"/subscribers/{name}/skip", {"sequence": message.position})
            skipped.append(message.text)

    skipped: list[str] = []
    publish(peer, name, "x", "y", "1")
    policy = FailurePolicy(reject_after=1, max_consecutive_rejections=1, first_delay=0.001)
    subscriber = peer.topic(name).subscriber(name, after=0)
    assert consume_until(subscriber, "1", Message.json, on_error=skip, on_failure=policy) == ["1"]
    assert skipped == ["y"]


def test_a_retried_rejection_is_acknowledged_by_itself(peer: Peer, name: str) -> None:
    def reject(message: Message) -> None:
        if message.text == "a" and not message.retry:
            raise Reject("\U0001f600" * 300)

    publish(peer, name, "a", "b")
    assert consume_until(peer.topic(name).subscriber(name, after=0), "b", reject) == ["b"]
    peer.request("POST", f"/subscribers/{name}/rejections/retry", {"all": True})
    subscriber = peer.topic(name).subscriber(name)
    consuming = in_thread(lambda: consume_until(subscriber, "d", reject))
    wait_until(lambda: state(peer, name)["rejected"] == 0)
    publish(peer, name, "d")
    assert consuming.result(TIMEOUT) == ["a", "d"]


def test_an_error_listener_can_end_the_consumer_even_with_a_temporary_error(peer: Peer, name: str) -> None:
    def fail(*_: object) -> None:
        raise PeerError("BUSY", 503, "of another node")

    publish(peer, name, "a")
    with pytest.raises(PeerError, match="another node"):
        consume_until(peer.topic(name).subscriber(name, after=0), "a", fail, on_error=fail)
    assert state(peer, name)["behind"] == 1


def test_a_rewind_repeats_the_messages(peer: Peer, name: str) -> None:
    seen: list[str] = []
    publish(peer, name, "a", "b")
    subscriber = peer.topic(name).subscriber(name, after=0)
    consuming = in_thread(lambda: subscriber.consume(lambda message: seen.append(message.text)))
    wait_until(lambda: state(peer, name).get("behind") == 0)
    peer.request("POST", f"/subscribers/{name}/move", {"to": "oldest"})
    wait_until(lambda: seen == ["a", "b", "a", "b"])
    subscriber.stop()
    consuming.result(TIMEOUT)
    assert state(peer, name)["behind"] == 0


def test_a_second_reader_ends_the_first_and_closing_the_client_ends_the_second(
    node: Path, peer: Peer, name: str
) -> None:
    with Peer(node) as other:
        displaced = in_thread(lambda: peer.topic(name).subscriber(name).consume(print))
        wait_until(lambda: state(peer, name).get("streaming"))
        second = in_thread(lambda: other.topic(name).subscriber(name).consume(print))
        assert failure_of(displaced)[0] == "SUBSCRIBER_TAKEN"
    assert second.result(TIMEOUT) is None


def test_shared_workers_handle_each_message_despite_a_failure(peer: Peer, name: str) -> None:
    seen: list[int] = []

    def handle(message: Message) -> None:
        if message.text == "7" and message.deliveries == 1:
            raise OSError("try again")
        seen.append(int(message.text))

    publish(peer, name, *map(str, range(100)))
    workers = [peer.topic(name).subscriber(name, after=0, shared=Shared(prefetch=4, ack_seconds=600)) for _ in range(2)]
    running = [in_thread(partial(worker.consume, handle)) for worker in workers]
    wait_until(lambda: state(peer, name).get("behind") == 0)
    for worker, future in zip(workers, running):
        worker.stop()
        future.result(TIMEOUT)
    assert sorted(seen) == list(range(100))


def test_an_origin_filter_and_changed_topics_apply(peer: Peer, name: str) -> None:
    publish(peer, name, "a")
    own = next(peer.topic(name).messages(0)).origin.id
    with peer.topic(name, origins=["0" * 64]).subscriber(name, after=0):
        assert state(peer, name)["behind"] == 0
    subscriber = peer.topic(name, origins=[own]).subscriber(name)
    subscriber.change_topics()
    publish(peer, name, "b")
    assert consume_until(subscriber, "b")[-1] == "b"


def test_a_cursor_of_another_message_is_refused(peer: Peer, name: str) -> None:
    publish(peer, name, "a", "b")
    first, second = islice(peer.topic(name).messages(0), 2)
    assert next(peer.topic(name).messages(first.position, after_id=first.id)) == second
    with pytest.raises(PeerError, match="CURSOR_AHEAD"):
        next(peer.topic(name).messages(first.position, after_id=second.id))


def test_a_coroutine_function_is_no_handler_for_blocking_code(peer: Peer, name: str) -> None:
    async def handle(message: Message) -> None:
        pass

    publish(peer, name, "a")
    with pytest.raises(TypeError, match="AsyncPeer"):
        peer.topic(name).subscriber(name, after=0).consume(handle)
    assert state(peer, name)["behind"] == 1


def test_plain_transactions_are_submitted_found_consumed_and_rejected(peer: Peer, name: str) -> None:
    seen: list[bytes | None] = []
    with peer.subscriber(name, after="newest") as subscriber:

        def handle(delivery: Delivery) -> None:
            seen.append(delivery.data)
            if len(seen) == 1:
                raise Reject("no such account")
            subscriber.stop()

        first, second = peer.submit(f"{name} 1"), peer.submit(f"{name} 2")
        subscriber.consume(handle)
    assert seen == [f"{name} 1".encode(), f"{name} 2".encode()]
    assert peer.submit(f"{name} 1").already
    assert (peer.find(first.hash), peer.find("0" * 64)) == (seen[0], None)
    assert (peer.status(first.hash) or {})["verdicts"][0]["reason"] == "no such account"
    assert next(peer.transactions(first.sequence, after_hash=first.hash)).hash == second.hash


@pytest.mark.parametrize("ending", ["stop", "cancel", "close"])
def test_asyncio_publishes_and_consumes(node: Path, peer: Peer, name: str, ending: str) -> None:
    async def run() -> list[str]:
        seen: list[str] = []
        async with AsyncPeer(node) as client, client.topic(name).subscriber(name) as subscriber:

            async def handle(message: Message) -> None:
                seen.append(message.text)
                if message.text == "c" and ending == "stop":
                    subscriber.stop()
                elif message.text == "c" and ending == "close":
                    await client.close()
                elif message.text == "c":
                    consuming.cancel()
                    await asyncio.Event().wait()

            await asyncio.gather(*(client.topic(name).publish(text) for text in "abcd"))
            messages = client.topic(name).messages(0)
            assert [(await anext(messages)).text for _ in "abcd"] == list("abcd")
            await messages.aclose()
            consuming = asyncio.create_task(subscriber.consume(handle))
            await asyncio.wait([consuming], timeout=TIMEOUT)
            assert consuming.cancelled() if ending == "cancel" else consuming.result() is None
        return seen

    assert asyncio.run(run()) == ["a", "b", "c"]
    assert state(peer, name)["behind"] == (1 if ending == "stop" else 2)


def write_message(stream: Exchange, position: int, **members: object) -> None:
    event = {"position": position, "id": str(position), "topic": "t", "origin": {"id": "o"}, "order": "next"}
    event |= {"epoch": "e", "number": position, "publishedAt": 0, "receivedAt": 0, "envelope": "e", **members}
    stream.wfile.write(b"event: message\ndata: %b\nbytes: 1\n%d\n\n" % (json.dumps(event).encode(), position))


def test_a_reader_reconnects_after_its_last_message(fake: FakeNode) -> None:
    with fake.client() as peer:
        reading = in_thread(lambda: [message.text for message in islice(peer.topic("t").messages(0), 2)])
        for position, cursor in [(7, "after=0&"), (8, "after=7&afterId=7&")]:
            stream = fake.next()
            assert cursor in stream.path
            stream.begin()
            write_message(stream, position)
            stream.end()
        assert reading.result(TIMEOUT) == ["7", "8"]
