"""Resolves host names without asyncio's thread pool, which Python shuts down as soon as the main thread ends."""

import _thread
import asyncio
import socket
from concurrent.futures import Future
from typing import Any

from aiohttp.abc import AbstractResolver


class Resolver(AbstractResolver):
    """Each lookup has a thread. A connector makes only one at a time for a host."""

    async def resolve(self, host: str, port: int = 0, family: int = socket.AF_INET) -> list[Any]:
        outcome: Future[list[Any]] = Future()
        outcome.set_running_or_notify_cancel()

        def look_up() -> None:
            try:
                outcome.set_result(_addresses(host, port, family))
            except Exception as error:  # noqa: BLE001
                outcome.set_exception(error)

        try:
            # Unlike `Thread.start`, this does not wait, which under gevent would switch to another greenlet.
            _thread.start_new_thread(look_up, ())
        except RuntimeError:
            look_up()  # Python 3.12.0 to 3.12.2 start no thread after the main one has ended.
        return await asyncio.wrap_future(outcome)

    async def close(self) -> None:
        pass


def _addresses(host: str, port: int, family: int) -> list[Any]:
    found: list[Any] = socket.getaddrinfo(host, port, family, socket.SOCK_STREAM)
    return [
        {
            "hostname": host,
            # A link-local IPv6 address needs its scope.
            "host": f"{address[0]}%{address[3]}" if len(address) == 4 and address[3] else address[0],
            "port": address[1],
            "family": kind,
            "proto": protocol,
            "flags": socket.AI_NUMERICHOST | socket.AI_NUMERICSERV,
        }
        for kind, _, protocol, _, address in found
    ]
