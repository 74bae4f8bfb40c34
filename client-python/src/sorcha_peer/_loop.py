"""The event loop of a `Peer`, which must disturb neither the application nor the process that it was forked from."""

import asyncio
import logging
import os
import selectors
import socket
import sys
import threading
import weakref
from collections.abc import Callable
from contextlib import suppress
from typing import TYPE_CHECKING, Any

# A child shares its parent's epoll or kqueue, so its clean-up would remove the parent's connections from them.
if TYPE_CHECKING or hasattr(selectors, "PollSelector"):
    from selectors import PollSelector as _PrivateSelector
else:
    from selectors import SelectSelector as _PrivateSelector

_loops: "weakref.WeakSet[Loop]" = weakref.WeakSet()
_inherited: list["Loop"] = []


class _Selector(_PrivateSelector):
    """Under gevent, threads are greenlets that take turns here, and they survive a fork."""

    def __init__(self) -> None:
        super().__init__()
        self.process: int | None = os.getpid()
        self._aside: tuple[asyncio.AbstractEventLoop | None, Any] = (None, (None, None))

    def select(self, timeout: float | None = None) -> list[tuple[selectors.SelectorKey, int]]:
        self.swap()
        try:
            return super().select(timeout)
        finally:
            if self.process != os.getpid():
                threading.Event().wait()  # The parent finishes this loop's work.
            self.swap()

    def swap(self) -> None:
        """Puts aside or restores what asyncio keeps for each real thread, so that several loops can share one."""
        loop, hooks = self._aside
        self._aside = asyncio._get_running_loop(), sys.get_asyncgen_hooks()
        asyncio._set_running_loop(loop)
        sys.set_asyncgen_hooks(*hooks)


class Loop(asyncio.SelectorEventLoop):
    def __init__(self, defer_log: Callable[[logging.LogRecord], None]) -> None:
        """`defer_log` gets what is logged on the loop, because a log handler may wait for the loop."""
        self._is_greenlet = _is_patched("threading")
        if self._is_greenlet != _is_patched("select"):
            raise RuntimeError("gevent must patch both threads and select: call patch_all() without excluding either")
        self.defer_log = defer_log
        self._turns = _Selector()
        self._sockets: weakref.WeakSet[socket.socket] = weakref.WeakSet()
        super().__init__(self._turns)
        _loops.add(self)

    @property
    def is_forked(self) -> bool:
        return self._turns.process != os.getpid()

    @property
    def is_inherited(self) -> bool:
        """Whether it dates from before a fork, or before gevent's patch, whose waits a real thread cannot end."""
        return self.is_forked or self._is_greenlet != _is_patched("threading")

    def serve(self) -> None:
        """Runs until `stop`, and then cancels the remaining tasks and closes the loop."""
        self._turns.swap()
        try:
            with asyncio.Runner(debug=False, loop_factory=lambda: self):
                self.run_forever()
        finally:
            self._turns.swap()

    async def sock_connect(self, sock: socket.socket, address: Any) -> None:
        self._sockets.add(sock)
        await super().sock_connect(sock, address)

    def call_exception_handler(self, context: dict[str, Any]) -> None:
        if not self.is_forked:  # A child would complain that its parent's connections are not closed.
            super().call_exception_handler(context)

    def disown(self) -> None:
        """Lets go of the parent's connections in a child, which could otherwise keep them open or write to them."""
        self._turns.process = None
        # The descriptors stay valid, because their objects will still close them.
        with suppress(OSError), socket.socket() as unconnected:
            for each in self._sockets:
                if each.fileno() >= 0:
                    os.dup2(unconnected.fileno(), each.fileno(), inheritable=False)


def _is_patched(module: str) -> bool:
    is_module_patched = getattr(sys.modules.get("gevent.monkey"), "is_module_patched", None)
    return bool(is_module_patched and is_module_patched(module))


def _disown_loops() -> None:
    for loop in list(_loops):
        if not loop.is_closed():
            loop.disown()
            _inherited.append(loop)
    _loops.clear()


def _keep_off_the_loop(record: logging.LogRecord) -> bool:
    loop = asyncio._get_running_loop()
    if isinstance(loop, Loop):
        loop.defer_log(record)
        return False
    return True


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_disown_loops)
for _name in ("sorcha_peer", "asyncio", "aiohttp.client", "aiohttp.internal", "py.warnings"):
    logging.getLogger(_name).addFilter(_keep_off_the_loop)
