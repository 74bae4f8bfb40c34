"""HTTP requests to a node, and the rules for repeating them."""

import asyncio
import json
import logging
import os
import time
from collections.abc import AsyncGenerator, Awaitable, Callable, Mapping
from contextlib import aclosing
from email.utils import parsedate_to_datetime
from typing import Any, TypeVar

import aiohttp

from ._access import Access, Finder
from ._errors import PeerError, bad_response, closed, from_body, unreachable
from ._resolver import Resolver

T = TypeVar("T")

VALIDATION_PATH = "/validation"

log = logging.getLogger("sorcha_peer")

# The node responds within 30 seconds plus a wait for copies, and sends a line of a stream every ten seconds.
_REQUEST_TIMEOUT = aiohttp.ClientTimeout(total=600, sock_connect=10, sock_read=60)
_STREAM_TIMEOUT = aiohttp.ClientTimeout(total=None, sock_connect=10, sock_read=30)
_MAX_CONNECTIONS = 64
_MAX_WAITING_CONNECTIONS = 32
_MAX_RESPONSE_BYTES = 256 << 20
_FIRST_PAUSE_SECONDS = 0.1
_MAX_PAUSE_SECONDS = 5
_MAX_RETRY_AFTER_SECONDS = 60


class Api:
    """Every failure of a request is a `PeerError`."""

    def __init__(self, finder: Finder, patience: float) -> None:
        self.patience = patience
        self._finder = finder
        self._access: Access | None = None
        self._sessions: dict[str, aiohttp.ClientSession] = {}
        self._responses: set[aiohttp.ClientResponse] = set()
        self._is_closed = False
        self._home: tuple[asyncio.AbstractEventLoop, int] | None = None

    def is_on_own_loop(self) -> bool:
        """Its own event loop is the first one that asks, in the process that asks."""
        here = asyncio.get_running_loop(), os.getpid()
        self._home = self._home or here
        return self._home == here

    def has_loop_ended(self) -> bool:
        return self._home is not None and self._home[0].is_closed() and self._home[1] == os.getpid()

    def require_own_loop(self) -> None:
        if not self.is_on_own_loop():
            raise RuntimeError("an AsyncPeer belongs to one event loop: create one in each loop and process")

    async def close(self) -> None:
        self._is_closed = True
        for response in list(self._responses):
            response.close()
        for session in self._sessions.values():
            await session.close()

    async def call(self, method: str, path: str, document: object = None, patience: float | None = None) -> Any:
        """Sends and returns JSON, and retries temporary failures."""
        body = None if document is None else json.dumps(document).encode()
        return await self.retry(lambda: self.json(method, path, body), patience)

    async def json(
        self, method: str, path: str, body: bytes | None = None, headers: Mapping[str, str] | None = None
    ) -> Any:
        """Makes one attempt, and returns the document of the response."""
        return await self.read_json(await self.open(method, path, body, headers))

    async def read_json(self, response: aiohttp.ClientResponse) -> Any:
        content = await self._read_body(response)
        try:
            return json.loads(content or b"{}")
        except ValueError:
            raise bad_response("the response is not JSON") from None

    async def read(
        self, method: str, path: str, body: bytes | None = None, headers: Mapping[str, str] | None = None
    ) -> bytes:
        """Makes one attempt, and returns the body of the response."""
        return await self._read_body(await self.open(method, path, body, headers))

    async def open(
        self,
        method: str,
        path: str,
        body: bytes | None = None,
        headers: Mapping[str, str] | None = None,
        is_stream: bool = False,
    ) -> aiohttp.ClientResponse:
        """Returns a successful response for `chunks`. If the node refuses a token that has changed, tries again."""
        refusal: PeerError | None = None
        refused_token = None
        while True:
            session = self._session(method, path)
            try:
                access = self._access = self._access or self._finder.find()
                if refusal and access.token == refused_token:
                    raise refusal
                response = await session.request(
                    method,
                    access.url + path,
                    data=body,
                    headers={**(headers or {}), "Authorization": f"Bearer {access.token}"},
                    ssl=access.tls,
                    timeout=_STREAM_TIMEOUT if is_stream else _REQUEST_TIMEOUT,
                    allow_redirects=False,
                )
            except aiohttp.ServerFingerprintMismatch:
                self._access = None
                raise unreachable("no response", "the node's certificate is not the one in its data folder") from None
            except (aiohttp.ClientError, OSError, ValueError) as error:
                self._access = None
                raise unreachable("no response from the node", error) from None
            if 200 <= response.status < 300:
                return response
            # A proxy's error may quote the request.
            content = (await self._read_body(response)).replace(f"Bearer {access.token}".encode(), b"Bearer ***")
            problem = from_body(content, response.status)
            problem.retry_after = parse_retry_after(response.headers.get("Retry-After", ""))
            if response.status != 401 or refusal:
                raise problem
            refusal, refused_token, self._access = problem, access.token, None

    async def chunks(self, response: aiohttp.ClientResponse) -> AsyncGenerator[bytes, None]:
        """Yields the body as it arrives. The connection is reused only if the body was read to its end."""
        self._responses.add(response)
        try:
            while chunk := await response.content.readany():
                yield chunk
            response.release()
        except (aiohttp.ClientError, OSError) as error:
            raise unreachable("the response broke off", error) from None
        finally:
            self._responses.discard(response)
            response.close()

    async def retry(self, attempt: Callable[[], Awaitable[T]], patience: float | None = None) -> T:
        """Repeats a request until its outcome is known, or the patience is over."""
        deadline = time.monotonic() + (self.patience if patience is None else patience)
        failures = 0
        while True:
            try:
                return await attempt()
            except PeerError as error:
                if time.monotonic() + pause_after(error, failures) > deadline:
                    raise
                await self.back_off(error, failures)
                failures += 1

    async def back_off(self, error: PeerError, failures: int) -> None:
        """Pauses after a temporary failure, and raises any other."""
        if self._is_closed:
            raise closed()
        if not error.is_temporary:
            raise error
        log.warning("retrying after %r", str(error))
        await asyncio.sleep(pause_after(error, failures))

    async def _read_body(self, response: aiohttp.ClientResponse) -> bytes:
        content = bytearray()
        async with aclosing(self.chunks(response)) as chunks:
            async for chunk in chunks:
                content += chunk
                if len(content) > _MAX_RESPONSE_BYTES:
                    raise bad_response(f"the response has more than {_MAX_RESPONSE_BYTES} bytes")
        return bytes(content)

    def _session(self, method: str, path: str) -> aiohttp.ClientSession:
        """Requests that wait for copies or values have their own connections, so that they cannot hold up the others.

        So have submissions, which wait for each other, and a validator, because submissions wait for it.
        """
        if self._is_closed:
            raise closed()
        self.require_own_loop()
        if path.startswith(VALIDATION_PATH):
            pool = "validator"
        elif method == "POST" and path.startswith("/transactions"):
            pool = "submissions"
        else:
            pool = "waiting" if "wait=" in path else "other"
        if pool not in self._sessions:
            limit = _MAX_WAITING_CONNECTIONS if pool == "waiting" else _MAX_CONNECTIONS
            self._sessions[pool] = aiohttp.ClientSession(
                connector=aiohttp.TCPConnector(limit=limit, resolver=Resolver()),
                cookie_jar=aiohttp.DummyCookieJar(),
                skip_auto_headers=["Accept-Encoding"],
            )
        return self._sessions[pool]


def pause_after(error: PeerError, failures: int) -> float:
    """Returns the pause that the node asks for, or else twice the previous one."""
    return error.retry_after or min(_MAX_PAUSE_SECONDS, _FIRST_PAUSE_SECONDS * 2.0 ** min(failures, 16))


async def unless(code: str, request: Awaitable[T]) -> T | None:
    """Returns the result of a request, or None if the node refuses it with this code."""
    try:
        return await request
    except PeerError as error:
        if error.code != code:
            raise
        return None


def parse_retry_after(header: str) -> float | None:
    try:
        seconds = int(header) if header.isdigit() else parsedate_to_datetime(header).timestamp() - time.time()
    except (ValueError, OverflowError):
        return None
    return min(seconds, _MAX_RETRY_AFTER_SECONDS) if seconds > 0 else None
