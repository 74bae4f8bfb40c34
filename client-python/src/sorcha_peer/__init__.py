"""A client of a Sorcha Peer node. Use `Peer` in blocking code, and `AsyncPeer` with asyncio."""

from ._asyncio import AsyncPeer, AsyncSubscriber, AsyncTopic, AsyncValues
from ._blocking import Peer, Subscriber, Topic, Values
from ._errors import PeerError, Reject
from ._models import Delivery, Gap, Message, Missing, Origin, Receipt, TransactionReceipt
from ._options import FailurePolicy, Shared, Wait
from ._tables import ValueEntry, ValuesReceipt, ValueTable

__all__ = [
    "AsyncPeer",
    "AsyncSubscriber",
    "AsyncTopic",
    "AsyncValues",
    "Delivery",
    "FailurePolicy",
    "Gap",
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
    "ValueEntry",
    "ValueTable",
    "Values",
    "ValuesReceipt",
    "Wait",
]
