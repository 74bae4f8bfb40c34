"""The connections and threads that a `Peer` has in one process."""

import os
import time
from collections.abc import Callable
from concurrent.futures import Future
from contextlib import suppress
from functools import partial
from typing import Any, NoReturn, TypeVar

from ._access import Finder
from ._api import log
from ._client import INTERRUPTED_CLOSE_SECONDS, Client
from ._errors import PeerError, closed
from ._exit import at_exit, forget, why_unguarded
from ._outgoing import Outgoing
from ._sigterm import Flush, at_sigterm, forget_sigterm, is_terminating
from ._threads import CallbackThread, LoopThread, ReceiptFuture, SharedFuture

T = TypeVar("T")


class Engine:
    def __init__(self, finder: Finder, patience: float) -> None:
        self.client = Client(finder, patience)
        self.loop = LoopThread()
        self.callbacks = CallbackThread("sorcha-peer-callbacks")
        self._finder = finder
        self._heirs: dict[int, Engine] = {}
        self._has_sent = False
        self._is_closed = False
        at_exit(self._close_at_exit)

    def __reduce__(self) -> NoReturn:
        raise TypeError("a Peer cannot be copied or passed to another process: create one in that process")

    def in_this_process(self) -> "Engine":
        """Returns this engine, or a new one after a fork or gevent's patch. The waiting messages stay with this one."""
        if not self.loop.is_inherited:
            return self
        if self._is_closed:
            raise closed()
        new = Engine(self._finder, self.client.api.patience)
        # Several threads may get here, and a lock could have been copied while it was held.
        heir = self._heirs.setdefault(os.getpid(), new)
        if heir is not new:
            new.close(0)
        return heir

    def deliver(self, prepare: Callable[[Future[T]], Outgoing]) -> T:
        """Queues an item, and returns its receipt. The engine must come from `in_this_process`."""
        self.loop.require_other_thread()
        future: Future[T] = SharedFuture()
        item = prepare(future)
        item.is_awaited = True
        self._enqueue(item, future)
        try:
            return future.result()
        finally:
            future.cancel()

    def send(self, prepare: Callable[[Future[T]], Outgoing]) -> Future[T]:
        """Queues an item, and waits only for room. The engine must come from `in_this_process`."""
        publisher = self.client.publisher
        future: Future[T] = ReceiptFuture(self.loop, self.callbacks)
        item = prepare(future)
        if not self._enqueue(item, future):
            self.loop.run(lambda: publisher.wait_for_room(item.topic))
        # Closing makes room by failing the items, which must not let their sender go on.
        if publisher.is_closed and (not future.done() or future.exception()):
            raise closed()
        self.callbacks.wait_for_room()
        return future

    def _enqueue(self, message: Outgoing, future: Future[Any]) -> bool:
        """Returns whether there certainly is room for more."""
        publisher = self.client.publisher
        if not message.is_awaited and not self._has_sent:
            at_sigterm(self, Flush(lambda: self.loop.start(publisher.drain).outcome, publisher.describe_losses))
            self._has_sent = True
            if reason := why_unguarded():
                log.warning("%s, so the messages of send are lost unless you call flush", reason)
        self.loop.watch(future)
        has_room = publisher.memory.take(message)
        self.loop.call_unchecked(partial(publisher.add, message), may_share_wake_up=not message.is_awaited)
        return has_room and not is_terminating()

    def close(self, timeout: float | None) -> PeerError | None:
        """Returns a failure that the program has not seen."""
        if self._is_closed:
            return None
        if self.loop.is_inherited:
            self._is_closed = True
            forget(self._close_at_exit)
            forget_sigterm(self)
            if count := self.loop.count_unsent():
                log.warning("%d messages may be unpublished: call gevent's patch_all() before you create a Peer", count)
            return None
        self.loop.require_other_thread()
        end = None if timeout is None else time.monotonic() + timeout

        def time_left() -> float | None:
            return None if end is None else max(0, end - time.monotonic())

        try:
            # Another thread may close it meanwhile.
            with suppress(PeerError):
                self.loop.run(lambda: self.client.drain(time_left()))
                self.callbacks.drain(time_left())
                self.loop.run(lambda: self.client.drain(time_left()))  # The callbacks may have sent more.
        finally:
            with suppress(PeerError):
                self.loop.run(lambda: self.client.close(0))
            self.loop.close()
            self.callbacks.close()
            self._is_closed = True
            forget(self._close_at_exit)
            forget_sigterm(self)
        self.callbacks.drain(time_left())
        return self.client.publisher.take_unseen()

    def _close_at_exit(self) -> None:
        self.close(INTERRUPTED_CLOSE_SECONDS)
