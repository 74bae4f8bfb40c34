"""The requests of a named subscriber."""

import json
import math
import re
import time
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime
from typing import Any, Literal

from ._api import Api, unless
from ._errors import PeerError
from ._feed import MAX_WINDOW, Feed, Row
from ._models import Gap
from ._options import Selection, Shared, require_range

Start = int | Literal["newest"] | None

_NAME = re.compile(r"(?!\.+\Z)[a-z0-9._-]{1,64}")


@dataclass(frozen=True, slots=True)
class Subscription:
    api: Api
    name: str
    selection: Selection | None
    """The messages to read, or None for transactions."""
    after: Start
    since: datetime | None
    shared: Shared | None
    window: int | None = None
    count_excess_rejections: bool = False
    envelopes: bool = False

    def __post_init__(self) -> None:
        if not _NAME.fullmatch(self.name):
            raise PeerError(
                "BAD_SUBSCRIBER", 400, f"name: {self.name!r} (expected: 1 to 64 of a-z, 0-9, '.', '_', '-')"
            )
        if isinstance(self.after, str) and self.after != "newest":
            raise ValueError(f"after: {self.after!r} (expected: a cursor, or 'newest')")
        if self.window is not None:
            require_range("window", self.window, 256, MAX_WINDOW)

    async def open(self, is_first: bool, accept: list[str]) -> Feed:
        if not is_first and not isinstance(self.after, int):
            # Otherwise a subscriber that the node has lost would silently start again in another place.
            await self._require_known()
        since = None if self.since is None else round(self.since.timestamp() * 1000)
        # A node that is too old for this client must not create the name at its newest item.
        after = 0 if self.after is None and since is None else self.after
        query: dict[str, Any] = {"subscriber": self.name, "after": after, "since": since, "accept": ",".join(accept)}
        query["countExcess"] = "true" if self.count_excess_rejections else None
        query["envelopes"] = "true" if self.envelopes else None
        if self.shared:
            query |= {"shared": "true", "prefetch": self.shared.prefetch, "ackSeconds": self.shared.ack_seconds}
        else:
            query |= {"window": self.window} if self.window else {"autoWindow": "true"}
        return await Feed.open(self.api, self.selection, query)

    async def acknowledge(self, sequences: list[int], rewound_at_millis: int) -> None:
        """Makes one attempt. After a restart or a rewind, the node ignores it and repeats the items."""
        highest = max(sequences)
        document: dict[str, object] = {"sequences": sequences} if self.shared else {"sequence": highest}
        await unless("NOT_SENT", self._post(f"ack?rewoundAt={rewound_at_millis}", document))

    async def reject(self, row: Row, reason: str) -> None:
        """Lets the node keep an item, with a verdict if it is a transaction and the token may give one."""
        try:
            verdict = {"hash": row.id, "accepted": False, "reason": reason}
            if self.selection or not await unless("MISSING_RIGHT", self._post_until_done("verdicts", verdict)):
                action = "rejections?countExcess=true" if self.count_excess_rejections else "rejections"
                await self._post_until_done(action, {"position": row.sequence, "reason": reason})
        except PeerError as error:
            if error.code != "NOT_FOUND":  # What the node no longer has cannot be rejected.
                raise

    async def report_expired(self, row: Row) -> None:
        """Lets the node count a message whose deadline has passed since it was sent."""
        document = {"position": row.sequence, "reason": "expired"}
        await unless("NOT_FOUND", self._post_until_done("rejections?expired=true", document))

    async def confirm(self, gap: Gap) -> None:
        """Lets the cursor pass what the node has withheld at a gap. After a failure, the next item does that."""
        with suppress(PeerError):
            await self._post("ack", {"gap": gap.through})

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
