"""Lets blocking code use the asynchronous implementation.

The application's code never runs on the event loop's thread, so it can block without holding up a response. That
includes its log handlers.
"""

import asyncio
import concurrent.futures
import inspect
import logging
import os
import queue
import threading
from collections import deque
from collections.abc import Awaitable, Callable, Coroutine
from contextlib import suppress
from functools import partial
from operator import attrgetter
from typing import TYPE_CHECKING, Any, Generic, TypeVar

from ._api import log
from ._errors import PeerError, closed, copy_of
from ._failures import Observable
from ._loop import Loop

T = TypeVar("T")

_MAX_WAITING_CALLBACKS = 65_536
_MAX_WAITING_RECORDS = 1024
# How long closing waits for the log handlers.
_LOG_SECONDS = 5


class _Condition(threading.Condition):
    """The standard one enters and exits in Python code, where Ctrl-C can leave it locked, which would stall the loop."""

    if not TYPE_CHECKING:
        __enter__ = property(attrgetter("_lock.__enter__"))
        __exit__ = property(attrgetter("_lock.__exit__"))


class SharedFuture(concurrent.futures.Future[T]):
    """A future that the loop can complete even if Ctrl-C has interrupted a call of one of its methods."""

    _condition: threading.Condition

    def __init__(self) -> None:
        super().__init__()
        self._condition.__class__ = _Condition  # Creating a second one would slow down `send`.


class LoopThread:
    """An event loop in a thread of its own. When that thread ends for any reason, so does every wait for it.

    It has no lock, because a signal handler may wait for the loop while its thread is in the middle of a call.
    """

    def __init__(self) -> None:
        self._loop = Loop(lambda record: self._logs.add(record))
        self._logs = _LogThread()
        self._calls: deque[Callable[[], object]] = deque()
        self._watched: set[concurrent.futures.Future[Any]] = set()
        self._unwatch = self._watched.discard  # All futures share this object.
        self._is_woken = False
        self._end: PeerError | None = None
        self._thread = threading.Thread(target=self._serve, name="sorcha-peer", daemon=True)
        self._thread.start()

    @property
    def is_inherited(self) -> bool:
        return self._loop.is_inherited

    @property
    def is_usable(self) -> bool:
        return self._end is None and not self.is_inherited

    def count_unsent(self) -> int:
        """Returns how many messages of this process's `send` have no outcome yet."""
        return 0 if self._loop.is_forked else sum(isinstance(each, ReceiptFuture) for each in list(self._watched))

    def require_not_inherited(self) -> None:
        if self.is_inherited:
            raise RuntimeError(
                "this subscriber, iterator or future predates a fork or gevent's patch: get a new one from the Peer"
            )

    def require_other_thread(self) -> None:
        """Call this before a wait. The garbage collector can run the application's code on any thread."""
        self.require_not_inherited()
        if asyncio._get_running_loop() is self._loop:
            raise RuntimeError("a Peer cannot wait on its own thread, as in a finalizer: use send, or another thread")

    def watch(self, future: concurrent.futures.Future[Any]) -> None:
        """Fails the future if the loop ends first. A `call` must follow, which raises if it has ended already."""
        if self._end is None:
            # This comes first, because in Python 3.14 Ctrl-C can leave any lock held at the start of a `with` block.
            concurrent.futures.Future.add_done_callback(future, self._unwatch)
            self._watched.add(future)

    def call(self, function: Callable[[], object]) -> None:
        """Runs a function on the loop, after those of earlier calls."""
        self.require_not_inherited()
        self.call_unchecked(function, may_share_wake_up=False)

    def call_unchecked(self, function: Callable[[], object], may_share_wake_up: bool) -> None:
        """Saves a system call if the caller has just seen that the loop is not inherited."""
        if self._end:
            raise copy_of(self._end)
        self._calls.append(function)
        if not (may_share_wake_up and self._is_woken):
            try:
                self._is_woken = True
                self._loop.call_soon_threadsafe(self._run_calls)
            except BaseException:
                self._is_woken = False
                if self._loop.is_closed():
                    raise closed() from None
                raise

    def start(self, work: Callable[[], Coroutine[Any, Any, T]]) -> "Job[T]":
        self.require_not_inherited()
        job = Job(self, work)
        self.watch(job.outcome)
        self.call(job.begin)
        return job

    def run(self, work: Callable[[], Coroutine[Any, Any, T]]) -> T:
        """Returns the result of a coroutine. An interruption, such as Ctrl-C, cancels it."""
        self.require_other_thread()
        job = self.start(work)
        try:
            return job.outcome.result()
        except BaseException:
            job.cancel()
            raise

    def close(self) -> None:
        """Ends the remaining coroutines with the error `CLOSED`."""
        with suppress(PeerError):
            self.call(self._stop)
        self._thread.join()
        self._logs.close()

    def _stop(self) -> None:
        self._end = closed()
        self._calls.clear()
        self._loop.stop()

    def _run_calls(self) -> None:
        self._is_woken = False
        for _ in range(len(self._calls)):
            if self._end is None:
                self._calls.popleft()()

    def _serve(self) -> None:
        try:
            self._loop.serve()
        except BaseException as error:  # noqa: BLE001
            self._end = PeerError("CLOSED", 0, f"the client's thread has ended with {error!r}: create a new Peer")
            self._logs.call(partial(log.error, "%s", self._end.detail, exc_info=error))
        end = self._end = self._end or closed()
        unsent = 0
        for future in list(self._watched):
            with suppress(concurrent.futures.InvalidStateError):
                future.set_exception(copy_of(end))
                unsent += isinstance(future, ReceiptFuture)
        if unsent:
            self._logs.call(partial(log.warning, "%d messages may be unpublished, because %s", unsent, end.detail))


class Job(Generic[T]):
    """A coroutine on a `LoopThread`. Its outcome is set only when it has ended, even after `cancel`."""

    def __init__(self, loop: LoopThread, work: Callable[[], Coroutine[Any, Any, T]]) -> None:
        self.outcome: SharedFuture[T] = SharedFuture()
        self._loop = loop
        self._work = work

    def begin(self) -> None:
        self._task = asyncio.create_task(self._work())
        self._task.add_done_callback(self._finish)

    def cancel(self) -> None:
        if self._loop.is_usable and not self.outcome.done():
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

    loop.require_other_thread()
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
        if not loop.is_inherited:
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
    """Runs callbacks in order. The futures of receipts complete without it, so a callback may wait for any."""

    def __init__(self, name: str) -> None:
        self._name = name
        self._process = os.getpid()
        self._changed = _Condition()
        self._waiting: deque[Callable[[], object]] = deque()
        self._thread: threading.Thread | None = None
        self._is_closed = False
        # Some versions of Python start no thread after the main one has ended.
        self._start()

    def __len__(self) -> int:
        return len(self._waiting)

    def add(self, callback: Callable[[], object]) -> None:
        with self._changed:
            self._waiting.append(callback)
            if self._thread is None:
                self._start()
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

    def _start(self) -> None:
        self._thread = threading.Thread(target=self._serve, name=self._name, daemon=True)
        self._thread.start()

    def _wait(self, condition: Callable[[], bool], timeout: float | None) -> None:
        with self._changed:
            if threading.current_thread() is not self._thread and not isinstance(asyncio._get_running_loop(), Loop):
                self._changed.wait_for(condition, timeout)

    def _serve(self) -> None:
        while True:
            with self._changed:
                self._changed.wait_for(lambda: self._waiting or self._is_closed)
                # Under gevent, this thread survives a fork.
                if not self._waiting or os.getpid() != self._process:
                    self._thread = None
                    return
                callback = self._waiting[0]
            try:
                callback()
            except BaseException:  # noqa: BLE001
                # Even sys.exit() must not stop the later callbacks.
                with suppress(Exception):  # Nor must a log handler that fails.
                    log.exception("a callback of a receipt failed")
            with self._changed:
                self._waiting.popleft()
                self._changed.notify_all()


class _LogThread:
    """Passes records to the log handlers, which may publish, and so cause further records while the node is away."""

    def __init__(self) -> None:
        self._thread = CallbackThread("sorcha-peer-log")
        self._dropped = 0

    def call(self, function: Callable[[], object]) -> None:
        self._thread.add(function)

    def add(self, record: logging.LogRecord) -> None:
        if len(self._thread) >= _MAX_WAITING_RECORDS:
            self._dropped += 1
        else:
            self._report_dropped()
            self.call(partial(_handle, record))

    def close(self) -> None:
        self._report_dropped()
        self._thread.close()
        self._thread.drain(_LOG_SECONDS)

    def _report_dropped(self) -> None:
        if count := self._dropped:
            self._dropped = 0
            self.call(partial(log.warning, "the log handlers were too slow for %d records", count))


def _handle(record: logging.LogRecord) -> None:
    try:
        logging.getLogger(record.name).handle(record)
    except Exception:  # noqa: BLE001
        # A handler that publishes fails once the client is closed, which is when lost messages are reported.
        if logging.lastResort:
            logging.lastResort.handle(record)


class ReceiptFuture(SharedFuture[T], Observable):
    """A future whose callbacks run on a `CallbackThread`, and that refuses a wait which could never end."""

    _has_told_waiters = False

    def __init__(self, loop: LoopThread, callbacks: CallbackThread) -> None:
        super().__init__()
        self._loop_thread = loop
        self._callback_thread = callbacks

    def add_done_callback(self, fn: Callable[[concurrent.futures.Future[T]], object]) -> None:
        self._loop_thread.require_not_inherited()
        super().add_done_callback(lambda future: self._callback_thread.add(partial(fn, future)))

    def cancel(self) -> bool:
        """Also tells `wait` and `as_completed`, which is otherwise the task of an executor."""
        if not super().cancel():
            return False
        with self._condition:
            if not self._has_told_waiters:
                self._has_told_waiters = True
                self.set_running_or_notify_cancel()
        return True

    def result(self, timeout: float | None = None) -> T:
        if not self.done():
            self._loop_thread.require_other_thread()
        try:
            return super().result(timeout)
        finally:
            self.observe()

    def exception(self, timeout: float | None = None) -> BaseException | None:
        if not self.done():
            self._loop_thread.require_other_thread()
        try:
            return super().exception(timeout)
        finally:
            self.observe()
