"""The state and the calls that `Peer` and `AsyncPeer` share."""

import asyncio
import re
from contextlib import suppress
from typing import Any

from ._access import Finder
from ._api import Api, unless
from ._consumer import Consumer
from ._errors import PeerError
from ._feed import find_transaction
from ._options import TOPIC_NAME, Selection, Wait, bad_topic, require_range, wait_query
from ._publisher import Publisher
from ._sigterm import handle_sigterm

DEFAULT_PATIENCE_SECONDS = 120.0
# How long a program that was interrupted still tries to send its messages.
INTERRUPTED_CLOSE_SECONDS = 5.0

_HASH = re.compile(r"[0-9a-fA-F]{64}")


class Client:
    """Its coroutines must all run on one event loop."""

    def __init__(self, finder: Finder, patience: float) -> None:
        if not patience >= 0:
            raise ValueError(f"patience: {patience} (expected: 0 or more seconds)")
        handle_sigterm()
        self.api = Api(finder, patience)
        self.publisher = Publisher(self.api)
        self.consumers: set[Consumer] = set()
        self._closing: asyncio.Task[None] | None = None

    async def find(self, hash: str) -> bytes | None:
        return await find_transaction(self.api, _checked_hash(hash))

    async def status(self, hash: str, wait: Wait | None) -> dict[str, Any] | None:
        path = f"/transactions/{_checked_hash(hash)}/status{wait_query(wait)}"
        return await unless("NOT_FOUND", self.api.call("GET", path))

    async def request(self, method: str, path: str, document: object) -> Any:
        if not path.startswith("/"):
            raise ValueError(f"path: {path!r} (expected: a path below /api/v1, such as /health)")
        return await self.api.call(method, path, document, None if method == "GET" else 0)

    async def drain(self, timeout: float | None) -> None:
        try:
            async with asyncio.timeout(timeout):
                await self.publisher.drain()
        except TimeoutError:
            return  # Closing fails the remaining messages, and logs that.

    async def close(self, timeout: float | None) -> None:
        if not self.api.is_on_own_loop():
            # The end of that loop or of its process reports what was not sent.
            if self.api.has_loop_ended():
                with suppress(RuntimeError):
                    await self.api.close()
            return
        try:
            await self.drain(timeout)
        finally:
            # A handler that closes the client is cancelled by that, so the work has its own task.
            self._closing = self._closing or asyncio.create_task(self._release())
            await asyncio.shield(self._closing)

    async def _release(self) -> None:
        await self.publisher.abort("the client was closed before the node had answered")
        await asyncio.gather(*(consumer.close() for consumer in self.consumers))
        await self.api.close()


class TopicSettings:
    """The checked arguments of `topic`."""

    def __init__(self, patterns: str, selection: Selection, linger: float) -> None:
        require_range("linger", linger, 0, 3600)
        self.selection = selection
        self.linger = linger
        self._patterns = patterns
        self._is_single = TOPIC_NAME.fullmatch(patterns) is not None

    @property
    def single_name(self) -> str:
        if not self._is_single:
            raise bad_topic(self._patterns, "one topic to publish in")
        return self._patterns


def close_timeout(error: BaseException | None) -> float | None:
    """Returns how long the end of a `with` block waits for messages."""
    return None if error is None or isinstance(error, Exception) else INTERRUPTED_CLOSE_SECONDS


def raise_unless_masking(failure: PeerError | None, error: BaseException | None) -> None:
    """Raises what closing has found, unless the program is failing anyway. `sys.exit(0)` is no failure."""
    if failure and (error is None or (isinstance(error, SystemExit) and not error.code)):
        raise failure


def _checked_hash(hash: str) -> str:
    """Keeps a text such as `stream` from selecting another route."""
    if not _HASH.fullmatch(hash):
        raise PeerError("BAD_HASH", 400, "hash (expected: a SHA-256 as 64 hex digits)")
    return hash
