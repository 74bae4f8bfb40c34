"""The iterators of `messages`, `transactions` and `watch`.

They are classes, because any exception ends a real generator. A wait that times out or is cancelled leaves the read
running, and the next wait gets its result.
"""

import asyncio
import inspect
import time
from collections import deque
from collections.abc import AsyncGenerator, Callable, Generator
from contextlib import suppress
from typing import Any

from ._api import Api, log
from ._cursor import Cursor
from ._errors import PeerError, cancelled
from ._models import Gap
from ._threads import Job, LoopThread


class Source:
    """Keeps what `follow` or `watch` has yielded until the application takes it."""

    def __init__(
        self,
        items: AsyncGenerator[list[Any], None],
        on_gap: Callable[[Gap], object] | None,
        timeout: float | None,
        admit: Callable[[Any], Any] = lambda item: item,
    ) -> None:
        """`admit` returns what the application gets for an item, or None for nothing."""
        if timeout is not None and not timeout >= 0:
            raise ValueError(f"timeout: {timeout} (expected: 0 or more seconds, or None)")
        self.ready: deque[Any] = deque()
        self.on_gap = on_gap or _log_gap
        self.admit = admit
        self._items = items
        self._timeout = None if timeout == float("inf") else timeout

    async def read(self) -> None:
        self.ready.extend(await anext(self._items))

    async def close(self) -> None:
        # A read that is still running has been cancelled, which closes the generator.
        with suppress(RuntimeError):
            await self._items.aclose()

    def time_left(self, start: float) -> float | None:
        return None if self._timeout is None else max(0, start + self._timeout - time.monotonic())

    def timed_out(self) -> TimeoutError:
        return TimeoutError(f"nothing has arrived for {self._timeout} s")


def source_of(cursor: Cursor, on_gap: Callable[[Gap], object] | None, timeout: float | None) -> Source:
    return Source(cursor.follow(), on_gap, timeout, cursor.admit)


class Reader(Generator[Any, None, None]):
    def __init__(self, loop: LoopThread, source: Source) -> None:
        self._loop = loop
        self._source = source
        self._read: Job[None] | None = None
        self._is_closed = False

    def send(self, value: None) -> Any:
        source, start = self._source, time.monotonic()
        while not self._is_closed:
            self._loop.require_not_inherited()
            if not source.ready:
                self._wait(source.time_left(start))
            elif not isinstance(item := source.ready.popleft(), Gap):
                if (admitted := source.admit(item)) is not None:
                    return admitted
            else:
                try:
                    source.on_gap(item)
                except BaseException:
                    source.ready.appendleft(item)
                    raise
        raise StopIteration

    def _wait(self, seconds: float | None) -> None:
        self._loop.require_other_thread()
        read = self._read = self._read or self._loop.start(self._source.read)
        try:
            error = read.outcome.exception(seconds)
        except TimeoutError:
            raise self._source.timed_out() from None
        self._read = None
        if error and not self._is_closed:
            self.close()
            raise error

    def throw(self, typ: Any, val: Any = None, tb: Any = None) -> Any:
        self.close()
        return super().throw(typ, val, tb)

    def close(self) -> None:
        """The garbage collector may call this on any thread, so it must not wait."""
        was_closed, self._is_closed = self._is_closed, True
        if not was_closed and self._loop.is_usable:
            if self._read:
                self._read.cancel()
            with suppress(PeerError):
                self._loop.start(self._source.close)

    def __del__(self) -> None:
        self.close()


class AsyncReader(AsyncGenerator[Any, None]):
    def __init__(self, api: Api, source: Source) -> None:
        self._api = api
        self._source = source
        self._read: asyncio.Task[None] | None = None
        self._is_closed = False

    async def asend(self, value: None) -> Any:
        source, start = self._source, time.monotonic()
        while not self._is_closed:
            if not source.ready:
                await self._wait(source.time_left(start))
            elif not isinstance(item := source.ready.popleft(), Gap):
                if (admitted := source.admit(item)) is not None:
                    return admitted
            else:
                try:
                    if inspect.isawaitable(result := source.on_gap(item)):
                        await result
                except BaseException:
                    source.ready.appendleft(item)
                    raise
        raise StopAsyncIteration

    async def _wait(self, seconds: float | None) -> None:
        self._api.require_own_loop()
        if self._read is None:
            self._read = asyncio.create_task(self._source.read())
            # Otherwise asyncio logs the failure of a read for which nobody waits again.
            self._read.add_done_callback(lambda task: task.cancelled() or task.exception())
        read = self._read
        await asyncio.wait([read], timeout=seconds)
        if not read.done():
            raise self._source.timed_out()
        if self._read is read:
            self._read = None
        if (error := cancelled() if read.cancelled() else read.exception()) and not self._is_closed:
            await self.aclose()
            raise error

    async def athrow(self, typ: Any, val: Any = None, tb: Any = None) -> Any:
        await self.aclose()
        return await super().athrow(typ, val, tb)

    async def aclose(self) -> None:
        self._is_closed = True
        if self._read and self._read.cancel():
            await asyncio.wait([self._read])
        await self._source.close()

    def __del__(self) -> None:
        if self._read:
            with suppress(RuntimeError):  # The loop has ended.
                self._read.get_loop().call_soon_threadsafe(self._read.cancel)


def _log_gap(gap: Gap) -> None:
    log.warning("a reader passed a gap: %s", gap)
