"""Parses the node's event streams."""

from typing import NamedTuple

# An event's JSON has a few hundred bytes, and the largest message has 64 MiB.
_MAX_LINE_BYTES = 1 << 20
_MAX_PAYLOAD_BYTES = 64 << 20


class Event(NamedTuple):
    type: bytes
    data: bytes
    payload: bytes | None


class EventParser:
    """Reads server-sent events, and the raw payload that follows a line `bytes: N`.

    An ID without data becomes an event `progress`, whose data is that ID.
    """

    def __init__(self) -> None:
        self._buffer = bytearray()
        self._type = b"message"
        self._id: bytes | None = None
        self._data: bytes | None = None
        self._payload: bytes | None = None
        self._payload_length: int | None = None

    def push(self, chunk: bytes) -> list[Event]:
        """Returns the events that these bytes complete. Raises a `ValueError` if the stream is malformed."""
        buffer = self._buffer
        buffer += chunk
        events = []
        start = 0
        while True:
            if self._payload_length is not None:
                end = start + self._payload_length
                if end >= len(buffer):
                    break
                if buffer[end] != ord("\n"):
                    raise ValueError("a payload is longer than announced")
                self._payload, self._payload_length = bytes(buffer[start:end]), None
            elif (end := buffer.find(b"\n", start)) < 0:
                if len(buffer) - start > _MAX_LINE_BYTES:
                    raise ValueError(f"a line has more than {_MAX_LINE_BYTES} bytes")
                break
            elif event := self._read_line(bytes(buffer[start:end]).removesuffix(b"\r")):
                events.append(event)
            start = end + 1
        del buffer[:start]
        return events

    def _read_line(self, line: bytes) -> Event | None:
        if not line:
            event = None if self._data is None else Event(self._type, self._data, self._payload)
            if event is None and self._id:
                event = Event(b"progress", self._id, None)
            self._type, self._id, self._data, self._payload = b"message", None, None, None
            return event
        name, _, value = line.partition(b":")
        value = value.removeprefix(b" ")
        if name == b"data":
            self._data = value if self._data is None else self._data + b"\n" + value
            if len(self._data) > _MAX_LINE_BYTES:
                raise ValueError(f"an event has more than {_MAX_LINE_BYTES} bytes")
        elif name == b"event":
            self._type = value
        elif name == b"id":
            self._id = value
        elif name == b"bytes":
            if not value.isdigit() or int(value) > _MAX_PAYLOAD_BYTES:
                raise ValueError("a payload has an invalid length")
            self._payload_length = int(value)
        return None
