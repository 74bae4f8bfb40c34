"""What the node delivers and confirms. Times are Unix seconds, like those of `time.time()`."""

import json
import time
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, Literal

_ENVELOPE_PREFIX = b"\x89SORCHA\x01"


@dataclass(frozen=True, slots=True)
class Gap:
    """A place in the node's order where items are missing, or may be."""

    after: int
    through: int
    """The end of the gap, and the cursor with which to continue."""
    cause: str
    """`pruned`, `damaged` or `lost` if items are missing; `restored`, `absent` or `too_large` if they may be."""


@dataclass(frozen=True, slots=True)
class Candidate:
    """A transaction that the node stores only if its validator accepts it."""

    data: bytes
    hash: str = ""
    source: Literal["submitted", "received"] = "received"
    """`submitted` if an application has submitted it to this node. A received transaction may be old."""


@dataclass(frozen=True, slots=True)
class Origin:
    """The node that signed a message."""

    id: str
    """Stays the same when a member changes its key."""
    name: str = ""
    """The member's certified name, which is empty in an open network."""
    standing: str = "unknown"
    """`member`, `removed`, `read-only` or `unknown`, at the time of delivery."""


@dataclass(frozen=True, slots=True)
class Missing:
    """Consecutive numbers of one epoch, including both ends."""

    epoch: str
    first: int
    last: int


@dataclass(frozen=True, slots=True, kw_only=True)
class Message:
    """A delivered message. The node has verified that its origin signed it."""

    topic: str
    data: bytes
    origin: Origin
    headers: Mapping[str, str] = field(default_factory=dict)
    id: str = ""
    """64 hex digits, which are the same on every node and in every repetition."""
    position: int = 0
    """The cursor after this message. It rises, may skip numbers, and belongs to one node."""
    key_status: Literal["valid", "former", "retired", "unknown"] = "unknown"
    """Whether the signing key was admitted when the message reached the node.

    It is `former` if the message was signed before the key's retirement, and the node got it while catching up.
    """
    epoch: str = ""
    number: int = 0
    order: Literal["next", "late", "reused"] = "next"
    """Only a message that is `next` may overwrite state."""
    published_at: float = 0
    """By the origin's clock."""
    received_at: float = 0
    application: str = ""
    """The name of the token that published it, as the origin states it."""
    envelope: str = ""
    """The hash of the transaction that carries it."""
    key: str | None = None
    """The idempotency key of the request that published it."""
    request_index: int = 0
    """Its place among the messages with that key."""
    missing: tuple[Missing, ...] = ()
    """Earlier messages of this origin and topic that the node has stopped waiting for."""
    gap: Gap | None = None
    """A place since the previous message where messages of any topic may be missing."""
    began_earlier: bool = False
    """Whether it is this node's first message of an origin and topic that has older ones."""
    deliveries: int | None = None
    """How often a shared subscriber has been sent it since the node started."""
    retry: bool = False
    """Whether an operator has asked for this rejected message."""
    rewound_at: float | None = None
    """The time of the rewind that has asked for it again."""
    expires_at: float | None = None
    """Its deadline, if it has one."""
    expired: bool = False
    """Whether it had expired when it was delivered. Only a reader that accepts expired messages gets those."""

    @property
    def text(self) -> str:
        """The payload as UTF-8. Raises a `ValueError` if it is something else."""
        return self.data.decode()

    def json(self) -> Any:
        """Parses the payload. Raises a `ValueError` if it is not JSON."""
        try:
            return json.loads(self.text)
        except RecursionError:
            raise ValueError("the JSON is nested too deeply") from None


@dataclass(frozen=True, slots=True, kw_only=True)
class Delivery:
    """A transaction in the node's order."""

    sequence: int
    """The cursor after this transaction. It rises, may skip numbers, and belongs to one node."""
    hash: str
    data: bytes | None
    """None if the node had to delete the bytes, and no linked peer has them."""
    received_at: float = 0
    gap: Gap | None = None
    deliveries: int | None = None
    retry: bool = False
    rewound_at: float | None = None

    @property
    def is_envelope(self) -> bool:
        """Whether it begins like an envelope, which carries the messages of a topic."""
        return self.data is not None and self.data.startswith(_ENVELOPE_PREFIX)


@dataclass(frozen=True, slots=True)
class Receipt:
    """A message that the node has on its disk."""

    envelope: str
    epoch: str
    number: int
    already: bool
    """Whether an earlier request with the same idempotency key has published it."""
    reached: bool | None = None
    """After a wait, whether enough nodes have it. If not, the node keeps trying."""
    nodes: tuple[str, ...] = ()
    """After a wait, the IDs of the nodes that have it."""


@dataclass(frozen=True, slots=True)
class TransactionReceipt:
    """A transaction that the node has on its disk. The other fields are those of a `Receipt`."""

    hash: str
    sequence: int
    already: bool
    reached: bool | None = None
    nodes: tuple[str, ...] = ()


def is_expired(item: Message | Delivery) -> bool:
    """The node's verdict is not enough, because a message may have waited here since then."""
    if not isinstance(item, Message):
        return False
    return item.expired or (item.expires_at is not None and time.time() >= item.expires_at)


def parse_gap(value: Any) -> Gap | None:
    try:
        return Gap(value["after"], value["through"], value["cause"]) if value else None
    except (KeyError, TypeError):
        return None


def parse_message(event: dict[str, Any], payload: bytes) -> Message:
    origin, order, key_status = event["origin"], event["order"], event.get("keyStatus", "unknown")
    # An order that a later version adds must not overwrite state either.
    if order != "reused" and (order != "next" or event.get("overtaken")):
        order = "late"
    return Message(
        topic=event["topic"],
        data=payload,
        origin=Origin(origin["id"], origin.get("name", ""), origin.get("standing", "unknown")),
        headers=event.get("headers", {}),
        id=event["id"],
        position=event["position"],
        key_status=key_status if key_status in ("valid", "former", "retired") else "unknown",
        epoch=event["epoch"],
        number=event["number"],
        order=order,
        published_at=event["publishedAt"] / 1000,
        received_at=event["receivedAt"] / 1000,
        application=event.get("application", ""),
        envelope=event["envelope"],
        key=event.get("idempotencyKey") or None,
        request_index=event.get("requestIndex", 0),
        missing=tuple(Missing(each["epoch"], each["first"], each["last"]) for each in event.get("missing", ())),
        gap=parse_gap(event.get("gap")),
        began_earlier=event.get("beganEarlier", False),
        deliveries=event.get("deliveries"),
        retry=event.get("retry", False),
        rewound_at=_seconds(event.get("rewoundAt")),
        expires_at=_seconds(event.get("expiresAt")),
        expired=event.get("expired", False),
    )


def parse_delivery(event: dict[str, Any]) -> Delivery:
    """Reads the announcement of a transaction, which lacks the bytes."""
    return Delivery(
        sequence=event["sequence"],
        hash=event["hash"],
        data=None,
        received_at=event.get("receivedAt", 0) / 1000,
        gap=parse_gap(event.get("gap")),
        deliveries=event.get("deliveries"),
        retry=event.get("retry", False),
        rewound_at=_seconds(event.get("rewoundAt")),
    )


def _seconds(millis: int | None) -> float | None:
    return None if millis is None else millis / 1000
