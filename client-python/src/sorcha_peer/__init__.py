"""A client of a Sorcha Peer node. Use `Peer` in blocking code, and `AsyncPeer` with asyncio."""

from ._asyncio import AsyncPeer, AsyncSubscriber, AsyncTopic
from ._blocking import Peer, Subscriber, Topic
from ._errors import PeerError, Reject
from ._models import Delivery, Gap, Message, Missing, Origin, Receipt, TransactionReceipt
from ._options import FailurePolicy, Shared, Wait

__all__ = [
    "AsyncPeer",
    "AsyncSubscriber",
    "AsyncTopic",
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
    "Wait",
]
