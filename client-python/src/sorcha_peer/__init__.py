"""A client of a Sorcha Peer node. Use `Peer` in blocking code, and `AsyncPeer` with asyncio."""

from ._asyncio import AsyncPeer, AsyncSubscriber, AsyncTopic, AsyncValues
from ._blocking import Peer, Subscriber, Topic, Values
from ._errors import Invalid, InvalidTransaction, PeerError, Reject, TryLater
from ._models import Candidate, Delivery, Gap, Message, Missing, Origin, Receipt, TransactionReceipt
from ._options import FailurePolicy, Shared, Wait
from ._tables import ValueEntry, ValuesReceipt, ValueTable

__all__ = [
    "AsyncPeer",
    "AsyncSubscriber",
    "AsyncTopic",
    "AsyncValues",
    "Candidate",
    "Delivery",
    "FailurePolicy",
    "Gap",
    "Invalid",
    "InvalidTransaction",
    "Message",
    "Missing",
    "Origin",
    "Peer",
    "PeerError",
    "Receipt",
    "Reject",
    "Shared",
    "Subscriber",
    "Topic",
    "TransactionReceipt",
    "TryLater",
    "ValueEntry",
    "ValueTable",
    "Values",
    "ValuesReceipt",
    "Wait",
]
