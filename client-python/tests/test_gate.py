"""Readers tell the node what they accept, and leave the decision to it."""

import json
from itertools import islice
from urllib.parse import parse_qs, urlsplit

import pytest
from support import TIMEOUT, Exchange, FakeNode, failure_of, in_thread, wait_until
from test_consuming import consume_until, publish, write_message

from sorcha_peer import Delivery, Gap, Peer

GAP = {"after": 1, "through": 4, "cause": "pruned"}


def query_of(request: Exchange) -> dict[str, str]:
    return {name: values[0] for name, values in parse_qs(urlsplit(request.path).query).items()}


def write_event(stream: Exchange, kind: str, data: object) -> None:
    stream.wfile.write(f"event: {kind}\ndata: {json.dumps(data)}\n\n".encode())


def test_each_handler_asks_for_its_messages_and_gets_them(fake: FakeNode) -> None:
    seen: list[str] = []
    events: list[dict[str, object]] = [
        {"order": "late"},
        {"order": "reused"},
        {"order": "new"},
        {"overtaken": True},
        {"keyStatus": "retired"},
        {"keyStatus": "retired", "order": "late"},
        {"keyStatus": "retired", "expired": True},
        {"keyStatus": "former"},
    ]
    with fake.client(patience=0) as peer:
        in_thread(
            lambda: (
                peer.topic("t")
                .subscriber("s", count_excess_rejections=True)
                .consume(
                    lambda message: seen.append(message.key_status),
                    on_late=lambda _: seen.append("late"),
                    on_retired=lambda _: seen.append("retired"),
                    on_expired=lambda _: seen.append("expired"),
                )
            )
        )
        stream = fake.next()
        assert (query_of(stream)["accept"], query_of(stream)["countExcess"]) == ("expired,late,retired", "true")
        stream.begin()
        for position, members in enumerate(events, 1):
            write_message(stream, position, **members)
        wait_until(lambda: len(seen) == len(events))
    assert seen == 4 * ["late"] + 2 * ["retired"] + ["expired", "former"]


def test_a_suspended_subscriber_waits_for_the_operator(fake: FakeNode, caplog: pytest.LogCaptureFixture) -> None:
    with fake.client() as peer:
        consuming = in_thread(lambda: consume_until(peer.topic("t").subscriber("s"), "5"))
        for _ in range(3):
            refused = fake.next()
            assert refused.command == "GET" and "accept" not in query_of(refused)
            refused.respond({"code": "SUBSCRIBER_SUSPENDED"}, 409)
        stream = fake.next()
        stream.begin()
        write_message(stream, 5, gap=GAP)
        fake.next().respond({})
        assert consuming.result(TIMEOUT) == ["5"]
    assert caplog.text.count("sorcha-peer subscribers resume s") == 1


def test_on_gap_accepts_a_loss_hears_of_it_once_and_confirms_it(fake: FakeNode) -> None:
    gaps: list[Gap] = []
    with fake.client() as peer:
        consuming = in_thread(lambda: consume_until(peer.topic("t").subscriber("s"), "5", on_gap=gaps.append))
        stream = fake.next()
        assert query_of(stream)["accept"] == "loss"
        stream.begin()
        write_event(stream, "gap", GAP)
        confirmation = fake.next()
        assert (json.loads(confirmation.body), len(gaps)) == ({"gap": 4}, 1)
        confirmation.respond({})
        write_message(stream, 5, gap=GAP)
        fake.next().respond({})
        assert (consuming.result(TIMEOUT), gaps) == (["5"], [Gap(1, 4, "pruned")])


def test_an_iterator_reports_the_gap_of_a_message(fake: FakeNode, caplog: pytest.LogCaptureFixture) -> None:
    with fake.client() as peer:
        reading = in_thread(lambda: next(peer.topic("t").messages(1)))
        stream = fake.next()
        stream.begin()
        write_message(stream, 5, gap=GAP)
        assert reading.result(TIMEOUT).text == "5"
    assert caplog.text.count("passed a gap") == 1


def test_an_iterator_continues_after_the_envelopes_that_the_node_has_passed(fake: FakeNode) -> None:
    with fake.client() as peer:
        in_thread(lambda: next(peer.transactions(1, after_hash="ab")))
        stream = fake.next()
        stream.begin()
        stream.wfile.write(b"id: 9\n\n")
        stream.end()
        assert query_of(fake.next()) == {"after": "9", "gaps": "true"}


def test_a_node_without_the_gate_is_refused(fake: FakeNode) -> None:
    with fake.client() as peer:
        topic = peer.topic("t")
        for read in (lambda: topic.subscriber("s").consume(id), lambda: next(topic.messages(0))):
            reading = in_thread(read)
            stream = fake.next()
            assert query_of(stream)["after"] == "0"
            stream.send_response(200)
            stream.end_headers()
            assert failure_of(reading) == ("NODE_TOO_OLD", False)


def test_a_new_name_starts_with_the_oldest_message(peer: Peer, name: str) -> None:
    publish(peer, name, "a", "b")
    assert consume_until(peer.topic(name).subscriber(name), "b") == ["a", "b"]


def test_the_marker_of_a_message_that_was_too_large_is_a_gap(peer: Peer, name: str) -> None:
    peer.topic(name).publish(b"", headers={"sorcha-too-large": "9000000"})
    peer.topic(name).publish("last")
    gaps: list[Gap] = []
    assert next(peer.topic(name).messages(0, on_gap=gaps.append)).text == "last"
    assert consume_until(peer.topic(name).subscriber(name), "last", on_gap=gaps.append) == ["last"]
    assert [each.cause for each in gaps] == ["too_large", "too_large"]


@pytest.mark.parametrize("envelopes", [False, True])
def test_readers_of_transactions_get_envelopes_only_on_request(peer: Peer, name: str, envelopes: bool) -> None:
    start = peer.submit(f"{name} 1").sequence
    peer.topic(name).publish("a")
    last = peer.submit(f"{name} 2").hash
    expected = [True, False] if envelopes else [False]
    read = islice(peer.transactions(start, envelopes=envelopes, timeout=TIMEOUT), len(expected))
    assert [each.is_envelope for each in read] == expected

    seen: list[bool] = []
    subscriber = peer.subscriber(name, after=start, envelopes=envelopes)

    def handle(delivery: Delivery) -> None:
        seen.append(delivery.is_envelope)
        if delivery.hash == last:
            subscriber.stop()

    in_thread(lambda: subscriber.consume(handle)).result(TIMEOUT)
    assert seen == expected
