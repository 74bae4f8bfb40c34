"""A block stands for several messages of one envelope."""

import json
from hashlib import sha256
from itertools import islice

import pytest
from support import TIMEOUT, FakeNode, in_thread
from test_consuming import publish

from sorcha_peer import Peer
from sorcha_peer._blocks import parse_block

IDENTITY = b"i" * 32
PLACE = IDENTITY + b"\0\0\0\x06"
FIRST = {
    "position": 11,
    "id": "first",
    "topic": "t",
    "origin": {"id": "o"},
    "order": "next",
    "epoch": "e",
    "number": 7,
    "publishedAt": 0,
    "receivedAt": 0,
    "envelope": "e",
    "idempotencyKey": "k",
    "requestIndex": 2,
    "headers": {"unit": "kg"},
    "missing": [{"epoch": "e", "first": 1, "last": 4}],
    "beganEarlier": True,
}


def test_further_messages_have_their_own_ids_and_numbers_and_no_losses(fake: FakeNode) -> None:
    block = PLACE + b"\0\0\0\x01a" + b"\0\0\0\0"
    with fake.client() as peer:
        reading = in_thread(lambda: list(islice(peer.topic("t").messages(0), 2)))
        stream = fake.next()
        assert "blocks=true" in stream.path
        stream.begin()
        stream.wfile.write(f"event: block\ndata: {json.dumps(FIRST)}\nbytes: {len(block)}\n".encode())
        stream.wfile.write(block + b"\n\n")
        first, second = reading.result(TIMEOUT)
    assert (first.id, first.position, first.text, first.began_earlier) == ("first", 11, "a", True)
    assert len(first.missing) == 1
    assert second.id == sha256(IDENTITY + b"\0\0\0\x07").hexdigest()
    assert (second.position, second.number, second.request_index, second.data) == (12, 8, 3, b"")
    assert (second.missing, second.began_earlier) == ((), False)
    assert second.headers == first.headers and second.headers is not first.headers


@pytest.mark.parametrize("rest", [b"", b"\0", b"\0\0\0\x02a", bytes(4 * 1025)], ids=len)
def test_a_block_that_is_cut_off_or_longer_than_an_envelope_is_refused(rest: bytes) -> None:
    with pytest.raises(ValueError, match="a block is cut off"):
        parse_block(FIRST, PLACE + rest)


def test_a_reader_resumes_inside_an_envelope_with_the_same_messages(peer: Peer, name: str) -> None:
    publish(peer, name, *map(str, range(200)))
    whole = list(islice(peer.topic(name).messages(0), 200))
    for start in (150, 198):
        assert list(islice(peer.topic(name).messages(whole[start].position), 199 - start)) == whole[start + 1 :]
