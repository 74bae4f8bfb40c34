"""The options of publishers and consumers. Durations are in seconds."""

import random
import re
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import Self

from ._errors import PeerError

TOPIC_NAME = re.compile(r"(?=.{1,128}\Z)[\w-]+(\.[\w-]+)*", re.ASCII)
ORIGIN = re.compile(r"[A-Za-z0-9][\w.-]{0,62}|[0-9a-f]{64}", re.ASCII)
_MAX_ORIGINS = 64


def require_range(name: str, value: float, lowest: float, highest: float) -> None:
    if not lowest <= value <= highest:
        raise ValueError(f"{name}: {value} (expected: {lowest} to {highest})")


@dataclass(frozen=True, slots=True)
class Wait:
    """How many nodes, including the local one, must have an item on disk before its receipt."""

    copies: int | None
    """2 or 3. Fewer are never enough, not even in a smaller network. It is None for `custody`."""
    seconds: int = 20
    strict: bool = False
    """Makes a wait without a number as strict as one for three copies."""

    def __post_init__(self) -> None:
        if self.copies is not None:
            require_range("copies", self.copies, 2, 3)
        require_range("seconds", self.seconds, 0, 20)

    @classmethod
    def custody(cls, seconds: int = 20) -> Self:
        """Waits for three nodes, or two if there is no third. One is never enough."""
        return cls(None, seconds)


def wait_query(wait: Wait | None) -> str:
    if wait is None:
        return ""
    if not isinstance(wait, Wait):
        raise TypeError(f"wait: {type(wait).__name__} (expected: a Wait, such as Wait.custody())")
    if wait.copies is None:
        return f"?wait={'strict' if wait.strict else 'custody'}&seconds={wait.seconds}"
    return f"?wait=strict&copies={wait.copies}&seconds={wait.seconds}"


@dataclass(frozen=True, slots=True, kw_only=True)
class Shared:
    """Makes a subscriber one of several workers. Each item goes to one of them, in no fixed order."""

    prefetch: int = 32
    """How many unacknowledged items this worker may hold."""
    ack_seconds: int = 30
    """After this time, the node gives an unacknowledged item to any worker."""


@dataclass(frozen=True, slots=True, kw_only=True)
class FailurePolicy:
    """What a consumer does when its handler raises an exception. By default, it retries until the handler succeeds."""

    reject_after: int | None = None
    """Rejects an item after this many failed attempts, and moves on."""
    counts: Callable[[Exception], bool] | None = None
    """Chooses the errors that count towards a rejection. Others, such as an outage of a database, are just retried."""
    max_consecutive_rejections: int | None = None
    """A handler that fails on everything probably has a broken destination, so at this limit the consumer retries."""
    first_delay: float = 0.1
    max_delay: float = 30

    def __post_init__(self) -> None:
        for name in ("reject_after", "max_consecutive_rejections"):
            if (limit := getattr(self, name)) is not None and limit < 1:
                raise ValueError(f"{name}: {limit} (expected: 1 or more)")
        require_range("max_delay", self.max_delay, 0.001, 3600)
        require_range("first_delay", self.first_delay, 0.001, self.max_delay)


def retry_delay(policy: FailurePolicy, failures: int) -> float:
    """The jitter keeps workers from retrying in step."""
    return min(policy.max_delay, policy.first_delay * 2.0 ** min(failures, 32)) * random.uniform(0.5, 1)


@dataclass(frozen=True, slots=True)
class Selection:
    """Which messages a reader gets."""

    terms: tuple[str, ...]
    """Names, prefixes and conditions on signers."""
    strangers: bool


def select(patterns: str, origins: Iterable[str] | None, valid_keys_only: bool, strangers: bool) -> Selection:
    terms = [each.strip() for each in patterns.split(",")]
    if not all(each == "*" or TOPIC_NAME.fullmatch(each.removesuffix(".*")) for each in terms):
        raise bad_topic(
            patterns,
            "up to 128 ASCII letters, digits, '_' and '-' with single dots between words, a prefix such as stock.*, "
            "or several of these with commas",
        )
    if origins is not None:
        names = [origins] if isinstance(origins, str) else list(origins)
        if not 1 <= len(names) <= _MAX_ORIGINS or not all(ORIGIN.fullmatch(name) for name in names):
            raise ValueError(f"origins: {names!r} (expected: 1 to {_MAX_ORIGINS} names of members, or full IDs)")
        terms += [f"origin:{name}" for name in names]
    if valid_keys_only:
        terms.append("key:valid")
    return Selection(tuple(terms), strangers)


def bad_topic(topic: str, expected: str) -> PeerError:
    return PeerError("BAD_TOPIC", 400, f"topic: {topic!r} (expected: {expected})")
