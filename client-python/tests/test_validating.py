"""The rules of a validator that `LibraryScenariosIT` does not cover."""

import asyncio
import inspect

import pytest

from sorcha_peer import Candidate, Peer, PeerError
from sorcha_peer._validator import Round

BATCH = [Candidate(b"genuine", "a"), Candidate(b"forged", "b")]


async def is_genuine(transaction: Candidate) -> bool:
    return transaction.data == b"genuine"


def test_returning_false_rejects() -> None:
    blocking, awaited = Round(BATCH, {}), Round(BATCH, {})

    blocking.judge_blocking(lambda transaction: transaction.data == b"genuine")
    asyncio.run(awaited.judge(is_genuine))

    expected = {"valid": ["a"], "invalid": [{"hash": "b", "reason": ""}], "failed": []}
    assert blocking.verdicts == awaited.verdicts == expected


def test_coroutine_that_nobody_awaits_accepts_nothing() -> None:
    blocking = Round(BATCH, {})

    result = blocking.judge_blocking(is_genuine)

    assert inspect.iscoroutine(result)
    result.close()
    assert not any(blocking.verdicts.values())


def test_node_without_the_setting_ends_the_validator(peer: Peer) -> None:
    with pytest.raises(PeerError, match="VALIDATION_OFF"):
        peer.validate(lambda _: None)
