"""Tokens, TLS and the parser of streams."""

import json
import ssl
import subprocess
from collections.abc import Callable
from functools import partial
from pathlib import Path

import pytest
from support import TIMEOUT, TOKEN, FakeNode, in_thread

from sorcha_peer import Peer, PeerError
from sorcha_peer._events import Event, EventParser


def make_certificate(file: Path) -> ssl.SSLContext:
    key = file.with_suffix(".key")
    options = (
        "-x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=node -addext subjectAltName=IP:127.0.0.1"
    )
    subprocess.run(["openssl", "req", *options.split(), "-keyout", key, "-out", file], check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(file, key)
    return context


@pytest.mark.parametrize("by_folder", [False, True])
def test_only_the_right_certificate_gets_the_token(tmp_path: Path, by_folder: bool) -> None:
    right, wrong = tmp_path / "right.crt", tmp_path / "wrong.crt"
    make_certificate(wrong)
    with FakeNode(make_certificate(right)) as node:
        right.write_text(right.read_text(), encoding="utf-16", newline="\r\n")

        def connect(certificate: Path) -> Peer:
            (tmp_path / "node.json").write_text(json.dumps({"api": node.url, "apiCertificate": str(certificate)}))
            if by_folder:
                return Peer(tmp_path, token=TOKEN, patience=0)
            return Peer(api=node.url, token=TOKEN, ca=certificate, patience=0)

        with connect(wrong) as peer, pytest.raises(PeerError, match="certificate"):
            peer.request("GET", "/wrong")
        with connect(right) as peer:
            response = in_thread(partial(peer.request, "GET", "/right"))
            exchange = node.next()
            assert (exchange.path, exchange.headers["Authorization"]) == ("/api/v1/right", f"Bearer {TOKEN}")
            exchange.respond({"ok": True})
            assert response.result(TIMEOUT) == {"ok": True}


def test_a_changed_token_file_is_read_again_and_errors_hide_the_token(fake: FakeNode, tmp_path: Path) -> None:
    file = tmp_path / "token"
    file.write_text("old\r\n", encoding="utf-8-sig")
    with Peer(api=fake.url, token_file=file) as peer:
        response = in_thread(partial(peer.request, "GET", "/health"))
        first = fake.next()
        file.write_text("new")
        first.respond({"code": "UNAUTHORIZED"}, 401)
        second = fake.next()
        assert [each.headers["Authorization"] for each in (first, second)] == ["Bearer old", "Bearer new"]
        second.respond({"detail": "you sent Bearer new"}, 400)
        assert str(response.exception(TIMEOUT)) == "HTTP_400: you sent Bearer ***"


def test_errors_about_arguments_quote_no_value() -> None:
    constructors: list[Callable[[], Peer]] = [
        lambda: Peer(api="secret", token="a"),
        lambda: Peer(api="http://127.0.0.1:1", token_file="secret"),
        lambda: Peer(api="http://127.0.0.1:1", token="secret\nline"),
        lambda: Peer(api="https://127.0.0.1:1", token="a", ca="secret"),
    ]
    for create in constructors:
        with pytest.raises(ValueError, match="expected") as refusal:
            create()
        assert "secret" not in str(refusal.value)


def test_a_stream_can_be_split_anywhere() -> None:
    stream = (
        b":\n\nid: 1\nevent: message\ndata: {}\nbytes: 3\n\n\r\n\n\nevent: gap\r\ndata: 1\r\n\r\nevent: cut\ndata: 2\n"
    )
    for at in range(len(stream)):
        parser = EventParser()
        events = parser.push(stream[:at]) + parser.push(stream[at:])
        assert events == [Event(b"message", b"{}", b"\n\r\n"), Event(b"gap", b"1", None)]


@pytest.mark.parametrize(
    "stream", [b"bytes: -1\n", b"bytes: 999999999\n", b"bytes: 1\nab\n", b"a" * (2 << 20)], ids=len
)
def test_a_malformed_stream_is_refused(stream: bytes) -> None:
    with pytest.raises(ValueError, match="payload|line"):
        EventParser().push(stream)
