"""A program loses no message silently when it gets SIGTERM, or closes its client."""

import asyncio
import signal
import sys
from concurrent.futures import wait
from pathlib import Path

import pytest
from programs import SECONDS, Programs
from support import TIMEOUT

from sorcha_peer import AsyncPeer, Peer, PeerError


def terminated(programs: Programs, source: str, gevent: bool = False) -> tuple[str, str]:
    """Returns the output and the errors of a program that SIGTERM must end."""
    programs.write(source, gevent)
    with programs.start("program.py") as process:
        output, errors = process.communicate(timeout=SECONDS)
    assert process.returncode == -signal.SIGTERM, errors
    return output, errors


@pytest.mark.parametrize("gevent", [False, True], ids=["threads", "gevent"])
def test_sigterm_sends_every_message_for_which_send_has_returned(programs: Programs, gevent: bool) -> None:
    source = """
        topic = Peer(NODE).topic(TOPIC, linger=3600)
        for number in range(1_000_000):
            topic.send(str(number))
            print(number, flush=True)
            if number == 2000:
                os.kill(os.getpid(), signal.SIGTERM)
                os.kill(os.getpid(), signal.SIGTERM)
        """
    sent = terminated(programs, source, gevent)[0].split()
    assert len(sent) > 2000 and programs.stored()[: len(sent)] == sent


def test_sigterm_sends_the_messages_of_asyncio_and_of_other_threads(programs: Programs) -> None:
    source = """
        async def main():
            await AsyncPeer(NODE).topic(TOPIC, linger=3600).send("asyncio")
            await asyncio.to_thread(lambda: Peer(NODE).topic(TOPIC, linger=3600).send("thread"))
            os.kill(os.getpid(), signal.SIGTERM)
            await asyncio.Event().wait()

        asyncio.run(main())
        """
    assert terminated(programs, source) == ("", "")
    assert sorted(programs.stored()) == ["asyncio", "thread"]


def test_sigterm_ends_a_program_whose_node_is_away_and_names_the_loss(programs: Programs) -> None:
    source = """
        Peer("nowhere").topic("orders").send("a")
        os.kill(os.getpid(), signal.SIGTERM)
        threading.Event().wait()
        """
    assert "SIGTERM, and 1 messages in orders may be unpublished" in terminated(programs, source)[1]


def test_a_programs_own_handler_of_sigterm_decides_even_if_it_calls_the_previous_one(programs: Programs) -> None:
    assert programs.run("""
        def on_sigterm(*arguments):
            if callable(previous):
                previous(*arguments)
            print("handled")

        previous = signal.signal(signal.SIGTERM, on_sigterm)
        with Peer(NODE) as peer:
            peer.topic(TOPIC).send("before")
            signal.raise_signal(signal.SIGTERM)
            peer.topic(TOPIC).send("after")
        """) == ("handled\n", "")
    assert programs.stored() == ["before", "after"]


@pytest.fixture
def used(peer: Peer, name: str) -> str:
    """Returns a topic that refuses another message with the key `k`."""
    peer.topic(name).publish("first", key="k")
    return name


def test_closing_raises_a_failure_that_nobody_has_seen(node: Path, used: str) -> None:
    with pytest.raises(PeerError, match="KEY_REUSED"), Peer(node) as peer:
        wait([peer.topic(used).send("ignored", key="k")], TIMEOUT)
        assert peer.topic(used).send("seen", key="k").exception(TIMEOUT)
    peer.close()

    with pytest.raises(PeerError, match="KEY_REUSED"), Peer(node) as peer:
        peer.topic(used).send("ignored", key="k")
        sys.exit()


def test_closing_does_not_repeat_a_failure_of_a_future_a_callback_or_a_flush(node: Path, used: str) -> None:
    with Peer(node) as peer:
        peer.topic(used).send("a", key="k")
        with pytest.raises(PeerError):
            peer.flush()
        with pytest.raises(PeerError):
            peer.topic(used).send("b", key="k").result(TIMEOUT)
        peer.topic(used).send("c", key="k").add_done_callback(lambda future: future.exception())


def test_closing_masks_no_other_error(node: Path, used: str) -> None:
    with pytest.raises(KeyError), Peer(node) as peer:
        peer.topic(used).send("a", key="k")
        raise KeyError

    peer = Peer(node)
    with pytest.raises(KeyError):
        try:
            peer.topic(used).send("a", key="k")
            raise KeyError
        finally:
            peer.close()


def test_closing_an_async_peer_raises_only_what_nobody_has_seen(node: Path, used: str) -> None:
    async def send() -> None:
        async with AsyncPeer(node) as peer:
            failed = await peer.topic(used).send("a", key="k")
            await asyncio.wait([failed])
            with pytest.raises(PeerError):
                await failed
            await asyncio.gather(await peer.topic(used).send("b", key="k"), return_exceptions=True)
        with pytest.raises(PeerError, match="KEY_REUSED"):
            async with AsyncPeer(node) as peer:
                await peer.topic(used).send("c", key="k")

    asyncio.run(send())
