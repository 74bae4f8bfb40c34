"""Exchanges a validator's verdicts for the node's oldest unjudged transactions.

The node returns a transaction until it has a verdict, which is all that retries and restarts need.
"""

import asyncio
import inspect
import json
import math
import struct
import time
from collections.abc import Awaitable, Callable, Iterator
from dataclasses import replace
from functools import partial

from ._api import VALIDATION_PATH, Api, log, unless
from ._errors import Invalid, TryLater, bad_response, shortened
from ._models import Candidate

Check = Callable[[Candidate], object]

_HEADER = struct.Struct(">B32sI")
# A larger transaction comes without its bytes.
_MAX_INLINE_BYTES = 1 << 20
_MAX_BATCH = 256
_MAX_ATTEMPTS = 3
_RETRY_PAUSE_SECONDS = 0.2
# A round ends early, because the node takes a long silence for an absent validator.
_MAX_ROUND_SECONDS = 0.5


class Round:
    """The verdicts on one batch."""

    def __init__(self, batch: list[Candidate], failures: dict[str, int]) -> None:
        self._batch = batch
        self.failures = {each.hash: failures[each.hash] for each in batch if each.hash in failures}
        self.verdicts: dict[str, list[object]] = {"valid": [], "invalid": [], "failed": []}
        self.may_repeat = False

    def judge_blocking(self, check: Check) -> object:
        """Returns the coroutine if the function is one for asyncio, so that the caller refuses it."""
        for candidate in self._in_time():
            try:
                result = check(candidate)
            except Exception as error:  # noqa: BLE001
                self._on_error(candidate, error)
            else:
                if inspect.iscoroutine(result):
                    return result
                self._on_result(candidate, result)
        return None

    async def judge(self, check: Check) -> None:
        for candidate in self._in_time():
            try:
                result = check(candidate)
                self._on_result(candidate, await result if inspect.isawaitable(result) else result)
            except Exception as error:  # noqa: BLE001
                self._on_error(candidate, error)

    def _in_time(self) -> Iterator[Candidate]:
        end = time.monotonic() + _MAX_ROUND_SECONDS
        for candidate in self._batch:
            yield candidate
            if time.monotonic() > end:
                return

    def _on_result(self, candidate: Candidate, result: object) -> None:
        if result is False:
            self._on_error(candidate, Invalid())
        else:
            self.verdicts["valid"].append(candidate.hash)

    def _on_error(self, candidate: Candidate, error: Exception) -> None:
        if isinstance(error, Invalid):
            self.verdicts["invalid"].append({"hash": candidate.hash, "reason": shortened(str(error))})
            return
        # This also follows the last attempt, because a node without room for the copy ignores a failure.
        self.may_repeat = True
        if isinstance(error, TryLater):
            return
        attempts = self.failures[candidate.hash] = self.failures.get(candidate.hash, 0) + 1
        if attempts == 1:
            log.warning("the validator failed on %s", candidate.hash, exc_info=error)
        if attempts >= _MAX_ATTEMPTS:
            reason = shortened(f"{type(error).__name__}: {error}")
            self.verdicts["failed"].append({"hash": candidate.hash, "reason": reason})


async def validate(api: Api, judge: Callable[[Round], Awaitable[None]]) -> None:
    """Ends only with an error, which is `CLOSED` once the client is closed."""
    current = Round([], {})
    while True:
        if current.may_repeat:
            await _exchange(api, current.verdicts, 0)
            current.verdicts = {}
            await asyncio.sleep(_RETRY_PAUSE_SECONDS)
        batch = await _exchange(api, current.verdicts, _MAX_BATCH)
        current = Round(await _with_bytes(api, batch), current.failures)
        if batch:
            await judge(current)


async def _exchange(api: Api, verdicts: object, limit: int) -> list[Candidate]:
    path, body = f"{VALIDATION_PATH}?limit={limit}", json.dumps(verdicts).encode()

    async def attempt() -> list[Candidate]:
        return _parse(await api.read("POST", path, body))

    return await api.retry(attempt, math.inf)


def _parse(response: bytes) -> list[Candidate]:
    """Leaves the data of a large transaction empty."""
    batch, end = [], 0
    while end + _HEADER.size <= len(response):
        source, digest, length = _HEADER.unpack_from(response, end)
        start = end + _HEADER.size
        end = start if length > _MAX_INLINE_BYTES else start + length
        batch.append(Candidate(response[start:end], digest.hex(), "received" if source else "submitted"))
    if end != len(response):
        raise bad_response("the response ends inside a transaction")
    return batch


async def _with_bytes(api: Api, batch: list[Candidate]) -> list[Candidate]:
    """Ends the batch with its first large transaction, so that only one is in memory."""
    for index, candidate in enumerate(batch):
        if not candidate.data:
            fetch = partial(api.read, "GET", f"{VALIDATION_PATH}/{candidate.hash}")
            data = await unless("NOT_FOUND", api.retry(fetch, math.inf))
            return batch[:index] + ([replace(candidate, data=data)] if data else [])
    return batch
