"""The requests that submit transactions. design/client-protocol.md describes the format of a batch."""

from collections.abc import Callable, Sequence
from typing import Any

from ._api import Api
from ._errors import PeerError, bad_response, from_problem
from ._models import TransactionReceipt
from ._transaction_queue import MAX_BATCH_BYTES, TransactionBatch


async def submit(
    api: Api, batches: Sequence[TransactionBatch], on_stored: Callable[[], None]
) -> list[PeerError | None]:
    """Makes one attempt of a single batch, and returns the failure of the transactions that it still has."""
    [batch] = batches
    batch.queue.drop_withdrawn(batch)
    count = len(batch.items)
    if not count:
        return [None]
    if batch.items[0].size > MAX_BATCH_BYTES:
        entries = [await api.json("POST", f"/transactions{batch.query}", batch.items[0].payload)]
    else:
        body = b"".join([part for item in batch.items for part in (len(item.payload).to_bytes(4), item.payload)])
        response = await api.open("POST", f"/transactions/batch{batch.query}", body)
        if response.headers.get("Sorcha-Stored") == "all":
            batch.is_stored = True
            on_stored()
        entries = await api.read_json(response)
    try:
        outcomes = [_parse_outcome(entry) for entry in entries]
    except (AttributeError, KeyError, TypeError):
        raise bad_response("the response has no receipt") from None
    if len(outcomes) != count:
        raise bad_response("the response does not match the request")
    refusal = batch.queue.conclude(batch, outcomes)
    on_stored()
    return [refusal]


def _parse_outcome(entry: dict[str, Any]) -> TransactionReceipt | PeerError:
    if "code" in entry:
        return from_problem(entry, 502)
    reached, nodes = entry.get("reached"), tuple(entry.get("nodes", ()))
    return TransactionReceipt(entry["hash"], entry["sequence"], entry["already"], reached, nodes)
