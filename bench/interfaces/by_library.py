"""The features through the Python library. It reads a job from each line, and responds with a count."""

import asyncio
import sys
from collections.abc import Awaitable, Callable
from pathlib import Path

from sorcha_peer import (
    AsyncPeer,
    AsyncSubscriber,
    Candidate,
    Delivery,
    Message,
    Receipt,
    TransactionReceipt,
)

IN_FLIGHT = 1024


async def send_all(file: Path, send: Callable[[bytes], Awaitable[Receipt | TransactionReceipt]]) -> int:
    items = iter(file.read_bytes().splitlines())

    async def send_some() -> int:
        return sum([not (await send(item)).already for item in items])

    return sum(await asyncio.gather(*(send_some() for _ in range(IN_FLIGHT))))


async def consume(subscriber: AsyncSubscriber[Delivery] | AsyncSubscriber[Message], count: int, size: int) -> int:
    whole = 0

    def handle(item: Delivery | Message) -> None:
        nonlocal whole
        whole += len(item.data or b"") == size
        if whole == count:
            subscriber.stop()

    await subscriber.consume(handle)
    return whole


async def validate(peer: AsyncPeer, file: Path, size: int) -> int:
    judged = set()

    def check(candidate: Candidate) -> bool:
        judged.add(candidate.hash)
        return len(candidate.data) == size

    validator = asyncio.create_task(peer.validate(check))
    submitted = await send_all(file, peer.submit)
    validator.cancel()
    return min(len(judged), submitted)


async def carry_out(peer: AsyncPeer, feature: str, name: str, file: Path, count: int, size: int, after: int) -> int:
    match feature:
        case "submit":
            return await send_all(file, peer.submit)
        case "publish":
            return await send_all(file, peer.topic(name).publish)
        case "consume_transactions":
            return await consume(peer.subscriber(name, after=after), count, size)
        case "consume_messages":
            return await consume(peer.topic(name).subscriber(name), count, size)
        case "validate":
            return await validate(peer, file, size)
        case "replace_values":
            lines = file.read_text().splitlines()
            receipt = await peer.values("table").replace({f"key-{i}": line for i, line in enumerate(lines)})
            return receipt.added + receipt.changed
        case "read_values":
            return len(await peer.values("table").get())
        case _:
            raise ValueError(f"no feature {feature}")


async def main() -> None:
    peers: dict[str, AsyncPeer] = {}
    while line := await asyncio.to_thread(sys.stdin.readline):
        feature, folder, name, file, *numbers = line.rstrip("\n").split("\t")
        if folder not in peers:
            peers[folder] = AsyncPeer(folder)
        print(await carry_out(peers[folder], feature, name, Path(file), *map(int, numbers)), flush=True)


asyncio.run(main())
