"""Every wait ends, and one that is given up destroys nothing."""

import asyncio
import logging
import threading
from collections.abc import Iterator
from concurrent.futures import Future, wait
from contextlib import contextmanager
from pathlib import Path

import pytest
from programs import SECONDS, Programs
from support import TOKEN, FakeNode, failure_of, in_thread, wait_until
from test_consuming import write_message

from sorcha_peer import AsyncPeer, FailurePolicy, Message, Peer, PeerError


@contextmanager
def logging_to(handler: logging.Handler) -> Iterator[None]:
    logging.getLogger().addHandler(handler)
    try:
        yield
    finally:
        logging.getLogger().removeHandler(handler)


def test_a_log_handler_can_publish_the_clients_own_warning(fake: FakeNode) -> None:
    class ToTopic(logging.Handler):
        def emit(self, record: logging.LogRecord) -> None:
            peer.topic("logs").publish(record.getMessage())

    with fake.client() as peer, logging_to(ToTopic()):
        logged = in_thread(lambda: logging.getLogger("application").warning("tick"))
        fake.next().respond({"code": "BUSY"}, 503)
        fake.exchanges.get(timeout=SECONDS).accept()
        logged.result(SECONDS)
        warning = fake.next()
        assert warning.payloads()[0].startswith(b"retrying after")
        warning.accept()


def test_a_failure_policy_counts_on_the_handlers_thread(peer: Peer, name: str) -> None:
    threads = []

    def counts(error: Exception) -> bool:
        threads.append(threading.current_thread())
        subscriber.stop()
        return False

    peer.topic(name).publish("not JSON")
    subscriber = peer.topic(name).subscriber(name, after=0)
    subscriber.consume(Message.json, on_failure=FailurePolicy(reject_after=1, counts=counts))
    assert threads == [threading.current_thread()]


def test_a_wait_on_the_clients_own_thread_is_refused(fake: FakeNode) -> None:
    outcome: Future[str] = Future()

    def finalizer() -> None:
        with pytest.raises(RuntimeError) as refusal:
            peer.topic("t").publish("a")
        outcome.set_result(str(refusal.value))

    with fake.client() as peer:
        peer._engine().loop.call(finalizer)
        assert "use send, or another thread" in outcome.result(SECONDS)


def test_the_death_of_the_clients_thread_reaches_its_callers(programs: Programs) -> None:
    output, errors = programs.run("""
        def fail(loop):
            raise MemoryError

        with Peer(NODE) as peer:
            sent = peer.topic(TOPIC, linger=3600).send("a")
            peer.topic("other").flush()
            asyncio.BaseEventLoop._run_once = fail
            for call in (lambda: next(peer.topic(TOPIC).messages(0)), sent.result, peer.flush):
                try:
                    call()
                except PeerError as error:
                    print(error)
        """)
    assert output.count("MemoryError(): create a new Peer") == 3
    assert "1 messages may be unpublished" in errors


def test_ctrl_c_at_any_point_of_a_call_does_not_block_the_clients_thread(programs: Programs) -> None:
    programs.run("""
        import itertools

        def is_interrupted(call, point):
            events = itertools.count()

            def interrupt(frame, event, argument):
                # Python runs a signal's handler when a function begins, and when a built-in one has returned.
                if event in ("call", "c_return") and next(events) == point:
                    raise KeyboardInterrupt

            try:
                sys.setprofile(interrupt)
                call()
                sys.setprofile(None)
            except (KeyboardInterrupt, RuntimeError):  # An interrupted Condition.wait can raise the latter.
                return True
            return False

        with Peer(NODE) as peer:
            topic = peer.topic(TOPIC)
            for call in (lambda: topic.send("a").add_done_callback(id), lambda: topic.publish("a"), peer.flush):
                point = 0
                while is_interrupted(call, point):
                    point += 1
                assert point > 10
            topic.publish("last")
        """)
    assert programs.stored()[-1] == "last"


def test_waiting_for_several_futures_ends_if_one_is_cancelled(peer: Peer, name: str) -> None:
    futures = [peer.topic(name, linger=3600).send(text) for text in "ab"]
    assert futures[0].cancel() and futures[0].cancel()
    peer.flush()
    assert not wait(futures, 0).not_done


def test_closing_does_not_make_room_for_a_blocked_sender(fake: FakeNode) -> None:
    with fake.client() as peer:
        # An open acknowledgement holds the client between failing its messages and ending its thread.
        in_thread(lambda: peer.topic("t").subscriber("s").consume(id))
        stream = fake.next()
        stream.begin()
        write_message(stream, 1)
        acknowledgement = fake.next()
        sender = in_thread(lambda: peer.topic("t").send(bytes(65 << 20)))
        fake.next()
        closing = in_thread(lambda: peer.close(0))
        assert failure_of(sender) == ("CLOSED", False)
        acknowledgement.respond({})
        closing.result(SECONDS)


def test_a_message_behind_a_failed_publish_is_reported(fake: FakeNode, caplog: pytest.LogCaptureFixture) -> None:
    with fake.client() as peer:
        in_thread(lambda: peer.topic("t").publish("a"))
        refused = fake.next()
        behind = peer.topic("t").send("b")
        peer.topic("other").flush()  # Returns after the client has queued the message.
        refused.respond({"code": "MISSING_RIGHT"}, 403)
        assert failure_of(behind) == ("MISSING_RIGHT", True)
        with pytest.raises(PeerError, match="not sent"):
            peer.flush()
    assert "publishing in t failed" in caplog.text


def test_a_failure_is_logged_again_after_a_success(fake: FakeNode, caplog: pytest.LogCaptureFixture) -> None:
    with fake.client() as peer:
        for is_refused in (True, True, False, True):
            sent = peer.topic("t").send("a")
            request = fake.next()
            request.respond(*(({"code": "MISSING_RIGHT"}, 403) if is_refused else (request.receipts(), 200)))
            sent.exception(SECONDS)
    assert caplog.text.count("publishing in t failed") == 2


def test_messages_times_out_and_then_continues(peer: Peer, name: str) -> None:
    messages = peer.topic(name).messages(0, timeout=0.01)
    with pytest.raises(TimeoutError):
        next(messages)
    peer.topic(name).publish("a")
    texts: list[str] = []

    def has_read() -> bool:
        with pytest.raises(TimeoutError):
            texts.extend(message.text for message in messages)
        return bool(texts)

    wait_until(has_read)
    messages.close()
    assert (texts, list(messages)) == (["a"], [])


def test_a_cancelled_wait_does_not_end_messages(node: Path, name: str) -> None:
    async def read() -> None:
        async with AsyncPeer(node) as peer:
            messages = peer.topic(name).messages(0)
            with pytest.raises(TimeoutError):
                await asyncio.wait_for(anext(messages), 0.05)
            await peer.topic(name).publish("a")
            assert (await anext(messages)).text == "a"

    asyncio.run(read())


def test_a_dropped_iterator_disconnects_after_a_timeout(fake: FakeNode) -> None:
    async def read() -> None:
        async with AsyncPeer(api=fake.url, token=TOKEN) as peer:
            messages = peer.topic("t").messages(0, timeout=0)
            with pytest.raises(TimeoutError):
                await anext(messages)
            stream = await asyncio.to_thread(fake.next)
            stream.connection.settimeout(20)  # The client gives up a silent stream after 30 s.
            del messages
            assert await asyncio.to_thread(stream.connection.recv, 1) == b""

    asyncio.run(read())


def test_closing_ends_after_a_program_has_cancelled_all_tasks(fake: FakeNode, caplog: pytest.LogCaptureFixture) -> None:
    async def send() -> None:
        peer = AsyncPeer(api=fake.url, token=TOKEN)
        await peer.topic("t").send("a")
        await asyncio.to_thread(fake.next)
        for task in asyncio.all_tasks() - {asyncio.current_task()}:
            task.cancel()
        with pytest.raises(PeerError, match="close the AsyncPeer before"):
            await asyncio.wait_for(peer.close(), SECONDS)

    asyncio.run(send())
    assert "close the AsyncPeer before" in caplog.text


def test_an_async_peer_refuses_a_second_event_loop(node: Path, name: str) -> None:
    peer = AsyncPeer(node)
    with asyncio.Runner() as first:
        first.run(peer.topic(name).publish("a"))
        with pytest.raises(RuntimeError, match="create one in each loop"):
            asyncio.run(asyncio.wait_for(peer.topic(name).publish("b"), SECONDS))
        first.run(peer.close())
