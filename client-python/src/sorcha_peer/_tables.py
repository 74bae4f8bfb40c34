"""What the node reports about a table of values. Times are Unix seconds."""

import base64
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ._models import Origin


class ValueTable(Mapping[str, str | bytes]):
    """A copy of one origin's table, which reads like a `dict`. A value is text if it is UTF-8, and otherwise bytes."""

    topic: str
    origin: Origin
    version: int
    complete: bool
    """Whether the origin once had exactly these values. If not, keys may be missing, outdated or deleted."""
    confirmed_at: float
    """When the origin last changed or repeated it, by its own clock. Even a complete table can be old."""

    def __init__(
        self,
        values: Mapping[str, str | bytes],
        *,
        topic: str,
        origin: Origin,
        version: int,
        complete: bool,
        confirmed_at: float,
    ) -> None:
        self._values = dict(values)
        self.topic = topic
        self.origin = origin
        self.version = version
        self.complete = complete
        self.confirmed_at = confirmed_at

    def __getitem__(self, key: str) -> str | bytes:
        return self._values[key]

    def __iter__(self) -> Iterator[str]:
        return iter(self._values)

    def __len__(self) -> int:
        return len(self._values)

    def __repr__(self) -> str:
        return f"<ValueTable {self.topic}: {len(self)} keys, version={self.version}, complete={self.complete}>"

    def data(self, key: str) -> bytes:
        """Returns a value as bytes, even if it is UTF-8."""
        value = self[key]
        return value.encode() if isinstance(value, str) else value


@dataclass(frozen=True, slots=True, kw_only=True)
class ValueEntry:
    """One value. The other fields are those of its `ValueTable`."""

    value: str | bytes | None
    """None if the table lacks the key, which proves nothing unless the table is complete."""
    version: int
    complete: bool
    confirmed_at: float


@dataclass(frozen=True, slots=True, kw_only=True)
class ValuesReceipt:
    """What a write has done. If the client had to repeat the request, the counts are those of the last attempt."""

    version: int
    added: int
    changed: int
    deleted: int
    keys: int
    """How many keys the table has afterwards."""
    published: bool
    """False after a dry run, and after an update that has changed nothing."""


def parse_table(document: Any) -> ValueTable:
    return _table_of(document, _parse_values(document))


def parse_changes(document: Any, base: ValueTable) -> ValueTable:
    """Returns the whole table after the changes, with its keys in the node's order."""
    values = base._values | _parse_values(document)
    has_new_keys = len(values) > len(base)
    for key in document["deleted"]:
        values.pop(key, None)
    return _table_of(document, {key: values[key] for key in sorted(values)} if has_new_keys else values)


def _parse_values(document: Any) -> dict[str, str | bytes]:
    return {key: _parse_value(value) for key, value in document["values"].items()}


def _table_of(document: Any, values: Mapping[str, str | bytes]) -> ValueTable:
    origin = document["origin"]
    return ValueTable(
        values,
        topic=document["topic"],
        origin=Origin(origin["id"], origin.get("name", ""), origin.get("standing", "unknown")),
        version=document["version"],
        complete=document["complete"],
        confirmed_at=document["confirmedAt"] / 1000,
    )


def parse_receipt(document: Any) -> ValuesReceipt:
    names = ("version", "added", "changed", "deleted", "keys", "published")
    return ValuesReceipt(**{name: document[name] for name in names})


def _parse_value(value: Any) -> str | bytes:
    return value if isinstance(value, str) else base64.b64decode(value["data"], validate=True)
