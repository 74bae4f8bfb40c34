"""The exceptions of the package."""

import json
from typing import Any

from ._models import Gap, parse_gap

# The node accepts no longer reason, in UTF-16 code units.
_MAX_REASON_LENGTH = 200


class PeerError(Exception):
    """A refusal by the node, or its silence."""

    code: str
    """An error code of the API, `HTTP_502` or the like from a proxy, `UNREACHABLE`, `NODE_TOO_OLD`, or `CLOSED`."""
    status: int
    """The HTTP status, or 0 if there was no response."""
    detail: str
    retry_after: float | None = None
    """The pause that the node asks for, in seconds."""
    gap: Gap | None = None
    """What is missing, after `CURSOR_TOO_OLD` or `SUBSCRIBER_SUSPENDED`."""
    not_sent: bool = False
    """Whether this message or transaction was not sent only because an earlier one failed, whose code this has."""

    def __init__(self, code: str, status: int, detail: str) -> None:
        super().__init__(code, status, detail)
        self.code = code
        self.status = status
        self.detail = detail

    def __str__(self) -> str:
        return f"{self.code}: {'not sent, because an earlier message failed: ' if self.not_sent else ''}{self.detail}"

    @property
    def is_temporary(self) -> bool:
        """Whether the same request may succeed later."""
        return self.code != "CLOSED" and (self.status in (0, 408, 429) or self.status >= 500)


class InvalidTransaction(PeerError):
    """The node's validator has rejected a submitted transaction. The code is `INVALID`."""

    @property
    def reason(self) -> str:
        """The validator's reason."""
        return self.detail


class Invalid(Exception):
    """A validator raises this to reject a transaction. The submitter gets the first 200 characters of the reason."""


class TryLater(Exception):
    """A validator raises this while it cannot judge. It gets the transaction again, and later ones wait meanwhile."""


class Reject(Exception):
    """A handler raises this, with a reason, for an item that it can never use. The node keeps it for an operator."""


def shortened(reason: str) -> str:
    return reason.encode("utf-16-le", "replace")[: 2 * _MAX_REASON_LENGTH].decode("utf-16-le", "ignore")


def from_problem(problem: Any, status: int) -> PeerError:
    """Reads problem details, or whatever a proxy has sent in their place."""
    members = problem if isinstance(problem, dict) else {}
    if isinstance(members.get("status"), int):
        status = members["status"]
    code, detail = members.get("code", f"HTTP_{status}"), members.get("detail", f"the response has status {status}")
    error = (InvalidTransaction if code == "INVALID" else PeerError)(str(code), status, str(detail))
    error.gap = parse_gap(members.get("gap"))
    return error


def from_body(body: bytes, status: int) -> PeerError:
    try:
        return from_problem(json.loads(body), status)
    except ValueError:
        return from_problem(None, status)


def unreachable(what: str, cause: object) -> PeerError:
    return PeerError("UNREACHABLE", 0, f"{what}: {str(cause) or type(cause).__name__}")


def bad_response(detail: str) -> PeerError:
    return PeerError("HTTP_502", 502, detail)


def too_old() -> PeerError:
    detail = (
        "the node is older than 0.6.0, and would deliver expired messages and those of retired keys; "
        "upgrade it (or let its proxy pass the header Sorcha-Version)"
    )
    return PeerError("NODE_TOO_OLD", 426, detail)


def closed() -> PeerError:
    return PeerError("CLOSED", 0, "the client is closed")


def cancelled() -> PeerError:
    return PeerError("CLOSED", 0, "the client's task was cancelled: close the AsyncPeer before its event loop ends")


def copy_of(error: PeerError, not_sent: bool = False) -> PeerError:
    """Each caller gets its own exception, because raising one changes its traceback."""
    copy = type(error)(error.code, error.status, error.detail)
    copy.retry_after, copy.gap, copy.not_sent = error.retry_after, error.gap, not_sent
    return copy
