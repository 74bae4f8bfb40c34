"""Lets blocking code use the asynchronous implementation.

The application's code never runs on the event loop's thread, so it can block without holding up a response.
"""

import asyncio
import concurrent.futures
import inspect
import os
import queue
import threading
from collections import deque
from collections.abc import Awaitable, Callable, Coroutine
from contextlib import suppress
from functools import partial
from typing import Any, Generic, TypeVar

from ._api import log
from ._errors import PeerError, closed
from ._models import Receipt

T = TypeVar("T")

_MAX_WAITING_CALLBACKS = 65_536


class LoopThread:
    """An event loop in a thread of its own."""

    def __init__(self) -> None:
        self._loop = asyncio.new_event_loop()
        self._process = os.getpid()
        # A signal handler may call in while its thread holds the lock.
        self._lock = threading.RLock()
        self._calls: deque[Callable[[], object]] = deque()
        self._is_woken = False
        self._is_closed = False
        self._thread = threading.Thread(target=self._serve, name="sorcha-peer", daemon=True)
        self._thread.start()

    @property
    def is_usable(self) -> bool:
        return not self._is_closed and os.getpid() == self._process

    def call(self, function: Callable[[], object]) -> None:
        """Runs a function on the loop, after those of earlier calls. A burst of calls wakes the loop only once."""
        if os.getpid() != self._process:
            raise RuntimeError("a Peer cannot be used after a fork: create one in each process")
        with self._lock:
            if self._is_closed:
                raise closed()
            self._calls.append(function)
            if not self._is_woken:
                self._is_woken = True
                self._loop.call_soon_threadsafe(self._run_calls)

    def start(self, work: Callable[[], Coroutine[Any, Any, T]]) -> "Job[T]":
        job = Job(self, work)
        self.call(job.begin)
        return job

    def run(self, work: Callable[[], Coroutine[Any, Any, T]]) -> T:
        """Returns the result of a coroutine. An interruption, such as Ctrl-C, cancels it."""
        job = self.start(work)
        try:
            return job.outcome.result()
        except BaseException:
            job.cancel()
            raise

    def close(self) -> None:
        """Ends the remaining coroutines with the error `CLOSED`."""
        with self._lock:
            if not self._is_closed:
                self.call(self._loop.stop)
                self._is_closed = True
        self._thread.join()

    def _run_calls(self) -> None:
        with self._lock:
            calls, self._calls, self._is_woken = self._calls, deque(), False
        for function in calls:
            function()

    def _serve(self) -> None:
        # On leaving this block, the runner cancels the remaining tasks and closes the loop.
        with asyncio.Runner(loop_factory=lambda: self._loop):
            self._loop.run_forever()


class Job(Generic[T]):
    """A coroutine on a `LoopThread`. Its outcome is set only when it has ended, even after `cancel`."""

    def __init__(self, loop: LoopThread, work: Callable[[], Coroutine[Any, Any, T]]) -> None:
        self.outcome: concurrent.futures.Future[T] = concurrent.futures.Future()
        self._loop = loop
        self._work = work

    def begin(self) -> None:
        self._task = asyncio.create_task(self._work())
        self._task.add_done_callback(self._finish)

    def cancel(self) -> None:
        if not self.outcome.done():
            with suppress(PeerError):
                self._loop.call(lambda: self._task.cancel())

    def _finish(self, task: asyncio.Task[T]) -> None:
        if error := closed() if task.cancelled() else task.exception():
            self.outcome.set_exception(error)
        else:
            self.outcome.set_result(task.result())


def serve_handlers(
    loop: LoopThread, work: Callable[[Callable[..., Awaitable[None]]], Coroutine[Any, Any, None]]
) -> None:
    """Runs a coroutine on the loop, and passes it a way to call functions on the current thread."""
    calls: queue.SimpleQueue[tuple[Callable[..., object], tuple[object, ...], asyncio.Future[Any]] | None]
    calls = queue.SimpleQueue()

    async def call_here(function: Callable[..., object], *arguments: object) -> None:
        returned = asyncio.get_running_loop().create_future()
        calls.put((function, arguments, returned))
        if error := await returned:
            raise error

    job = loop.start(lambda: work(call_here))
    job.outcome.add_done_callback(lambda _: calls.put(None))
    try:
        while call := calls.get():
            function, arguments, returned = call
            if not returned.cancelled():
                error = _call_blocking(function, arguments)
                with suppress(PeerError):
                    loop.call(partial(_set_result, returned, error))
    except BaseException:
        job.cancel()
        job.outcome.exception()  # Waits for the last acknowledgements.
        raise
    job.outcome.result()


def _call_blocking(function: Callable[..., object], arguments: tuple[object, ...]) -> Exception | None:
    try:
        result = function(*arguments)
    except Exception as error:  # noqa: BLE001
        return error
    if inspect.iscoroutine(result):
        # Otherwise the item would be acknowledged without having been handled.
        result.close()
        raise TypeError("handler: a coroutine function (expected: an ordinary function, or use AsyncPeer)")
    return None


def _set_result(future: asyncio.Future[Any], result: object) -> None:
    if not future.done():
        future.set_result(result)


class CallbackThread:
    """Runs the callbacks of receipts in order. The futures complete without it, so a callback may wait for any."""

    def __init__(self) -> None:
        self._changed = threading.Condition()
        self._waiting: deque[Callable[[], object]] = deque()
        self._thread: threading.Thread | None = None
        self._is_closed = False

    def add(self, callback: Callable[[], object]) -> None:
        with self._changed:
            self._waiting.append(callback)
            if self._thread is None:
                self._thread = threading.Thread(target=self._serve, name="sorcha-peer-callbacks", daemon=True)
                self._thread.start()
            self._changed.notify_all()

    def wait_for_room(self) -> None:
        if len(self._waiting) >= _MAX_WAITING_CALLBACKS:
            self._wait(lambda: len(self._waiting) < _MAX_WAITING_CALLBACKS, None)

    def drain(self, timeout: float | None) -> None:
        self._wait(lambda: not self._waiting, timeout)

    def close(self) -> None:
        with self._changed:
            self._is_closed = True
            self._changed.notify_all()

    def _wait(self, condition: Callable[[], bool], timeout: float | None) -> None:
        with self._changed:
            if threading.current_thread() is not self._thread:
                self._changed.wait_for(condition, timeout)

    def _serve(self) -> None:
        while True:
            with self._changed:
                self._changed.wait_for(lambda: self._waiting or self._is_closed)
                if not self._waiting:
                    self._thread = None
                    return
                callback = self._waiting[0]
            try:
                callback()
            except BaseException:  # noqa: BLE001
                # Even sys.exit() must not stop the later callbacks.
                log.exception("a callback of a receipt failed")
            with self._changed:
                self._waiting.popleft()
                self._changed.notify_all()


class ReceiptFuture(concurrent.futures.Future[Receipt]):
    """A future whose callbacks run on a `CallbackThread`."""

    def __init__(self, callbacks: CallbackThread) -> None:
        super().__init__()
        self._callback_thread = callbacks

    def add_done_callback(self, fn: Callable[[concurrent.futures.Future[Receipt]], object]) -> None:
        super().add_done_callback(lambda future: self._callback_thread.add(partial(fn, future)))
