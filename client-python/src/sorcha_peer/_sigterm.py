"""Sends the waiting messages when SIGTERM ends a program that has no handler of its own.

The handler itself never waits, because its thread may be running an event loop, or hold a lock that one needs. The program
therefore runs on for a moment, in which `send` no longer returns.
"""

import _thread
import concurrent.futures
import os
import signal
import time
from collections.abc import Callable
from contextlib import suppress
from typing import Any, NamedTuple, NoReturn

# This is half of the time after which Docker kills a container that is stopping.
_FLUSH_SECONDS = 5
# The main thread may be in native code, where it cannot run the handler again.
_HANDLER_SECONDS = 1
_SIGNALS = 10


class Flush(NamedTuple):
    start: Callable[[], concurrent.futures.Future[Any]]
    describe_losses: Callable[[], list[str]]


_flushes: dict[object, Flush] = {}
_is_terminating = False
_has_flushed = False


def at_sigterm(owner: object, flush: Flush) -> None:
    """Another thread calls both functions."""
    _flushes[owner] = flush


def forget_sigterm(owner: object) -> None:
    _flushes.pop(owner, None)


def is_terminating() -> bool:
    return _is_terminating


def handle_sigterm() -> bool:
    """Installs the handler, which only the main thread can do. Returns False if SIGTERM ends the process at once."""
    if signal.getsignal(signal.SIGTERM) == signal.SIG_DFL:
        try:
            signal.signal(signal.SIGTERM, _on_sigterm)
        except ValueError:
            return False
    return True


def _on_sigterm(*_: object) -> None:
    global _is_terminating
    if signal.getsignal(signal.SIGTERM) is not _on_sigterm:
        return  # The program's own handler has called the previous one.
    if _has_flushed or not (_flushes or _is_terminating):
        _end()
    # A wrapper may pass on a signal that its whole group has received.
    if not _is_terminating:
        _is_terminating = True
        try:
            # Unlike `threading`, this does not wait for the thread, which gevent's hub could not do.
            _thread.start_new_thread(_flush_and_end, ())
        except RuntimeError:  # Some versions of Python start no thread after the main one has ended.
            _flush_and_end()


def _flush_and_end() -> None:
    global _has_flushed
    try:
        flushes, running = list(_flushes.values()), []
        for flush in flushes:
            with suppress(Exception):  # Its event loop has ended.
                running.append(flush.start())
        concurrent.futures.wait(running, _FLUSH_SECONDS)
        for flush in flushes:
            for loss in flush.describe_losses():
                # A log handler might block, or lose the record with the process.
                os.write(2, f"sorcha_peer: the program got SIGTERM, and {loss}\n".encode())
    finally:
        _has_flushed = True
        # Python misses a signal that comes just before the main thread blocks, so it is sent again.
        for attempt in range(_SIGNALS):
            if attempt == 0 or signal.getsignal(signal.SIGTERM) is _on_sigterm:
                os.kill(os.getpid(), signal.SIGTERM)
            time.sleep(_HANDLER_SECONDS / _SIGNALS)
        os._exit(128 + signal.SIGTERM)


def _end() -> NoReturn:
    signal.signal(signal.SIGTERM, signal.SIG_DFL)
    signal.raise_signal(signal.SIGTERM)
    os._exit(128 + signal.SIGTERM)  # The first process of a container survives a signal that it does not handle.


def _reset_in_child() -> None:
    """A child that never uses the package ends at once, even in native code."""
    global _is_terminating, _has_flushed
    _flushes.clear()
    _is_terminating = _has_flushed = False
    if signal.getsignal(signal.SIGTERM) is _on_sigterm:
        signal.signal(signal.SIGTERM, signal.SIG_DFL)


# The program may create its clients on other threads.
handle_sigterm()
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_reset_in_child)
