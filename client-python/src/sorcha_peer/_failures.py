"""Remembers the failures of `send` until the program has seen them."""

import asyncio
import threading
from collections.abc import Generator
from typing import Any, TypeVar

from ._errors import PeerError

T = TypeVar("T")


class Failures:
    """The first failure of a topic since its last flush, and how many of its failed futures nobody has read."""

    def __init__(self, first: PeerError) -> None:
        self.first = first
        self._failed = 0
        self._seen = 0
        self._lock = threading.RLock()

    @property
    def unseen(self) -> int:
        return self._failed - self._seen

    def add(self, future: "Observable") -> None:
        """Only the event loop calls this, before it fails the future."""
        self._failed += 1
        future.failures = self

    def observe(self, future: "Observable") -> None:
        with self._lock:
            if future.failures:
                future.failures = None
                self._seen += 1


class Observable:
    """A future of `send`, which calls `observe` when the program reads its outcome."""

    failures: Failures | None = None

    def observe(self) -> None:
        if failures := self.failures:
            failures.observe(self)


class AsyncReceiptFuture(asyncio.Future[T], Observable):
    def result(self) -> T:
        self.observe()
        return super().result()

    def exception(self) -> BaseException | None:
        self.observe()
        return super().exception()

    def __await__(self) -> Generator[Any, None, T]:
        try:
            return (yield from super().__await__())
        finally:
            self.observe()
