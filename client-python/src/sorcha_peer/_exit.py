"""Runs the package's last work when a process ends, including a child of `multiprocessing`, which skips `atexit`."""

import atexit
import logging
import multiprocessing
import multiprocessing.util
import os
import sys
import threading
from collections.abc import Callable
from contextlib import ExitStack
from logging.handlers import QueueHandler

from ._api import log
from ._sigterm import handle_sigterm

# Each has the ID of its process, because a fork copies this table.
_duties: dict[Callable[[], object], int] = {}
_has_run = False


def at_exit(duty: Callable[[], object]) -> None:
    """Duties run in the order of their registration, after the threads that are no daemons have ended."""
    _duties[duty] = os.getpid()


def forget(duty: Callable[[], object]) -> None:
    _duties.pop(duty, None)


def why_unguarded() -> str | None:
    """Returns why this process is likely to end without running a new duty."""
    if not handle_sigterm():
        return "only the main thread can handle SIGTERM, and it has not used the package in this process"
    if sys.platform == "win32" and multiprocessing.current_process().daemon:
        return "multiprocessing terminates a pool's worker or a daemon process without notice"
    return "the program is already ending" if _has_run else None


def _run_duties() -> None:
    global _has_run
    _has_run = True
    # The stack runs the other duties even if Ctrl-C interrupts one.
    with ExitStack() as stack:
        # A queue's listener has stopped by now, or may not get to the report of lost messages.
        if logging.lastResort and any(isinstance(each, QueueHandler) for each in log.handlers + log.root.handlers):
            log.addHandler(logging.lastResort)
            stack.callback(log.removeHandler, logging.lastResort)
        for duty in reversed(list(_duties)):
            stack.callback(_run_duty, duty)


def _run_duty(duty: Callable[[], object]) -> None:
    if _duties.pop(duty, None) == os.getpid():
        duty()


def _working_threads() -> list[threading.Thread]:
    ending = (threading.main_thread(), threading.current_thread())
    return [each for each in threading.enumerate() if each.is_alive() and not each.daemon and each not in ending]


def _run_after_threads() -> None:
    while threads := _working_threads():
        threads[0].join()
    _run_duties()


def _end_child() -> None:
    if _working_threads():
        # The idle threads of an executor end only after this function has returned.
        threading.Thread(target=_run_after_threads, name="sorcha-peer-exit", daemon=False).start()
    else:
        _run_duties()


def _guard_child(_: object = None) -> None:
    # The priority is above those of the queues and pools of multiprocessing, which callbacks may still use.
    multiprocessing.util.Finalize(None, _end_child, exitpriority=100)


atexit.register(_run_duties)
multiprocessing.util.register_after_fork(_guard_child, _guard_child)
if multiprocessing.parent_process():
    _guard_child()
