"""The requests of a named subscriber."""

import asyncio
import json
import math
import re
import time
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from ._api import Api, log, pause_after, unless
from ._errors import PeerError
from ._feed import Feed, Row
from ._options import Selection, Shared, require_range

_NAME = re.compile(r"(?!\.+\Z)[a-z0-9._-]{1,64}")


@dataclass(frozen=True, slots=True)
class Subscription:
    api: Api
    name: str
    selection: Selection | None
    """The messages to read, or None for transactions."""
    after: int | None
    since: datetime | None
    shared: Shared | None
    window: int | None = None
    count_excess_rejections: bool = False

    def __post_init__(self) -> None:
        if not _NAME.fullmatch(self.name):
            raise PeerError(
                "BAD_SUBSCRIBER", 400, f"name: {self.name!r} (expected: 1 to 64 of a-z, 0-9, '.', '_', '-')"
            )
        if self.window is not None:
            require_range("window", self.window, 256, 16_384)

    async def open(self, is_first: bool) -> Feed:
        if not is_first and self.after is None:
            # Otherwise a subscriber that the node has lost would silently start again at the newest item.
            await self._require_known()
        since = None if self.since is None else round(self.since.timestamp() * 1000)
        query: dict[str, Any] = {"subscriber": self.name, "after": self.after, "since": since}
        if self.shared:
            query |= {"shared": "true", "prefetch": self.shared.prefetch, "ackSeconds": self.shared.ack_seconds}
        else:
            query["window"] = self.window
        return await Feed.open(self.api, self.selection, query)

    async def recover(self, error: PeerError, failures: int) -> None:
        """Returns when it is time to open a new stream after this error, or raises it if that would not help."""
        if error.code == "SUBSCRIBER_MOVED":
            return
        if error.code != "SUBSCRIBER_SUSPENDED":
            await self.api.back_off(error, failures)
            return
        log.warning("resuming after %r", str(error))
        if await unless("MISSING_RIGHT", self._post_until_done("resume", {})) is None:
            raise error
        if failures:
            await asyncio.sleep(pause_after(error, failures))

    async def acknowledge(self, sequences: list[int], rewound_at_millis: int) -> None:
        """Makes one attempt. After a restart or a rewind, the node ignores it and repeats the items."""
        highest = max(sequences)
        document: dict[str, object] = {"sequences": sequences} if self.shared else {"sequence": highest}
        await unless("NOT_SENT", self._post(f"ack?rewoundAt={rewound_at_millis}", document))

    async def reject(self, row: Row, reason: str, count_excess: bool) -> None:
        """Lets the node keep an item, with a verdict if it is a transaction and the token may give one."""
        try:
            verdict = {"hash": row.id, "accepted": False, "reason": reason}
            if self.selection or not await unless(
                "MISSING_RIGHT", self._post_until_done("verdicts?gaveUp=true", verdict)
            ):
                action = "rejections?countExcess=true" if count_excess or self.count_excess_rejections else "rejections"
                await self._post_until_done(action, {"position": row.sequence, "reason": reason})
        except PeerError as error:
            if error.code != "NOT_FOUND":  # What the node no longer has cannot be rejected.
                raise

    async def report_failure(self, row: Row, reason: str) -> bool:
        """Tells operators about a handler's error, in one attempt. Returns False if they have skipped the item."""
        try:
            return bool(
                (await self._post("failures", {"sequence": row.sequence, "error": reason})).get("pending", True)
            )
        except PeerError:
            return True

    async def release(self, row: Row, delay: float) -> bool:
        """Gives a shared item back, for any worker after the delay. Returns False if this worker still holds it."""
        try:
            await self._post("release", {"sequences": [row.sequence], "delayMillis": math.ceil(delay * 1000)})
        except PeerError:
            return False
        return True

    async def extend(self, row: Row) -> bool:
        """Restarts the timeout of a shared item that has waited for a tenth of it. Returns False if it was taken back."""
        if not self.shared or time.monotonic() - row.announced_at <= self.shared.ack_seconds / 10:
            return True
        try:
            response = await self._post("extend", {"sequences": [row.sequence]})
        except PeerError:
            return True
        row.announced_at = time.monotonic()
        return bool(response.get("extended", 1))

    def has_expired(self, row: Row) -> bool:
        """Returns whether the node has taken a shared item back, because it was not acknowledged in time."""
        return self.shared is not None and time.monotonic() - row.announced_at >= self.shared.ack_seconds

    async def change_topics(self) -> None:
        if self.selection is None:
            raise TypeError("a subscriber of transactions has no topics")
        document = {"topics": self.selection.terms, "strangers": self.selection.strangers}
        await unless("NO_SUCH_SUBSCRIBER", self.api.call("POST", f"/subscribers/{self.name}/topics", document))

    async def _require_known(self) -> None:
        """Releasing sequence 0 asks whether the node has the subscriber, without changing anything."""
        try:
            await self._post("release", {"sequences": [0]})
        except PeerError as error:
            if error.code == "NO_SUCH_SUBSCRIBER":
                detail = f"subscriber {self.name!r} was removed, or the node's data was replaced; items may be missing"
                raise PeerError(error.code, error.status, detail) from None
            if error.is_temporary:
                raise

    async def _post(self, action: str, document: object) -> Any:
        return await self.api.json("POST", f"/subscribers/{self.name}/{action}", json.dumps(document).encode())

    async def _post_until_done(self, action: str, document: object) -> Any:
        return await self.api.retry(lambda: self._post(action, document), math.inf)
