"""A scripted stand-in for the failures that a real node does not show on demand."""

import json
import queue
import ssl
import struct
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import Future
from contextlib import contextmanager, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from io import BytesIO
from typing import Any, Self, TypeVar

from sorcha_peer import Peer, PeerError

T = TypeVar("T")

TIMEOUT = 120
TOKEN = "the-token"


def wait_until(condition: Callable[[], object], seconds: float = TIMEOUT) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < deadline, "the condition was not met in time"
        time.sleep(0.02)


def in_thread(work: Callable[[], T]) -> Future[T]:
    future: Future[T] = Future()

    def run() -> None:
        try:
            future.set_result(work())
        except BaseException as error:  # noqa: BLE001
            future.set_exception(error)

    threading.Thread(target=run, daemon=True).start()
    return future


def failure_of(future: Future[Any]) -> tuple[str, bool]:
    error = future.exception(TIMEOUT)
    assert isinstance(error, PeerError)
    return error.code, error.not_sent


class Exchange(BaseHTTPRequestHandler):
    """A request that stays open until the test ends it."""

    server: "FakeNode"

    def do_POST(self) -> None:
        self.body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self._ended = threading.Event()
        self.server.exchanges.put(self)
        self._ended.wait(TIMEOUT)

    do_GET = do_POST

    def log_message(self, format: str, *args: object) -> None:
        pass

    def begin(self, status: int = 200) -> None:
        self.send_response(status)
        self.send_header("Sorcha-Version", "0.6.0")
        self.end_headers()

    def write_line(self, document: object) -> None:
        self.wfile.write(json.dumps(document).encode() + b"\n")

    def end(self) -> None:
        self._ended.set()

    def respond(self, document: object, status: int = 200) -> None:
        self.begin(status)
        self.write_line(document)
        self.end()

    def groups(self) -> dict[str, list[tuple[str, list[bytes]]]]:
        """Returns the keys and payloads of each topic in a bulk request without headers."""
        body = BytesIO(self.body)

        def count() -> int:
            return int(struct.unpack(">H", body.read(2))[0])

        def payload() -> bytes:
            assert count() == 0
            return body.read(struct.unpack(">I", body.read(4))[0])

        topics = {}
        while body.tell() < len(self.body):
            topic = body.read(count()).decode()
            topics[topic] = [(body.read(count()).decode(), [payload() for _ in range(count())]) for _ in range(count())]
        return topics

    def payloads(self) -> list[bytes]:
        return [each for groups in self.groups().values() for _, payloads in groups for each in payloads]

    def receipts(self, **members: object) -> object:
        run = {"envelope": "e", "epoch": "1", "firstNumber": 1, **members}
        topics = self.groups().values()
        return {"topics": [{"published": [run | {"count": len(each)} for _, each in groups]} for groups in topics]}

    def accept(self) -> None:
        self.respond(self.receipts())


class FakeNode(ThreadingHTTPServer):
    block_on_close = False

    def __init__(self, tls: ssl.SSLContext | None = None) -> None:
        super().__init__(("127.0.0.1", 0), Exchange)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{self.server_port}"
        self.exchanges: queue.Queue[Exchange] = queue.Queue()

    def __enter__(self) -> Self:
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()
        with suppress(queue.Empty):
            while True:
                self.exchanges.get_nowait().end()

    def next(self) -> Exchange:
        return self.exchanges.get(timeout=TIMEOUT)

    @contextmanager
    def client(self, patience: float = TIMEOUT) -> Iterator[Peer]:
        peer = Peer(api=self.url, token=TOKEN, patience=patience)
        try:
            yield peer
        finally:
            with suppress(PeerError):  # A test may leave messages that the node has not answered.
                peer.close(0)
