"""Produces and consumes through the Python client, and prints one row of results.

    library.py messages|transactions PRODUCER_FOLDER CONSUMER_FOLDER SECONDS
        measures a round after a warm-up; with the same folder twice, it waits for no second copy
    library.py memory FOLDER [MESSAGES]
        fails if the client's memory grows over a million messages

It needs aiohttp, and client-python/src in PYTHONPATH.
"""

import asyncio
import os
import random
import sys
import threading
import time
import uuid
from collections.abc import Awaitable, Callable
from functools import partial
from pathlib import Path

from sorcha_peer import (
    AsyncPeer,
    AsyncSubscriber,
    Delivery,
    Message,
    Peer,
    Receipt,
    TransactionReceipt,
    Wait,
)

IN_FLIGHT = 1024
SIZE = 1024
MAX_WARM_UPS = 3
STEADY = 1.05
DRAIN_SECONDS = 10

SMALL_SIZE = 100
SAMPLES = 10
# The allocator keeps what the fullest queue has needed, so the second half is compared with the first.
MAX_GROWTH = 1.1


class Rounds:
    def __init__(self, produce: Callable[[bytes], Awaitable[Receipt | TransactionReceipt]], seconds: float) -> None:
        self.produce = produce
        self.seconds = seconds
        self.noise = random.randbytes(IN_FLIGHT * SIZE)
        self.awaited: set[int] = set()
        self.sent = self.repeated = self.disorder = 0
        self.last = -1

    def on_item(self, item: Message | Delivery) -> None:
        number = int.from_bytes((item.data or b"")[:4])
        if number not in self.awaited:
            self.repeated += 1
        elif number < self.last:
            self.disorder += 1
        self.awaited.discard(number)
        self.last = number

    async def produce_until(self, end: float) -> None:
        while time.monotonic() < end:
            offset = self.sent % IN_FLIGHT * SIZE
            body = self.sent.to_bytes(4) + self.noise[offset + 4 : offset + SIZE]
            self.awaited.add(self.sent)
            self.sent += 1
            if (await self.produce(body)).reached is False:
                raise RuntimeError("too few copies")

    async def measure(self) -> dict[str, int]:
        first, began = self.sent, time.monotonic()
        await asyncio.gather(*(self.produce_until(began + self.seconds) for _ in range(IN_FLIGHT)))
        ended = time.monotonic()
        rates = {
            "acks_per_s": round((self.sent - first) / (ended - began)),
            "handled_per_s": round((self.sent - first - len(self.awaited)) / (ended - began)),
        }
        while self.awaited and time.monotonic() < ended + DRAIN_SECONDS:
            await asyncio.sleep(0.02)
        return rates | {"lost": len(self.awaited), "repeated": self.repeated, "disorder": self.disorder}


async def measure_rate(kind: str, producer_folder: str, consumer_folder: str, seconds: float) -> None:
    wait = None if producer_folder == consumer_folder else Wait(2)
    async with AsyncPeer(producer_folder) as producer, AsyncPeer(consumer_folder) as consumer:
        if kind == "messages":
            rounds = Rounds(partial(producer.topic("python").publish, wait=wait), seconds)
            await run_rounds(rounds, consumer.topic("python").subscriber("python-messages", after="newest"))
        else:
            rounds = Rounds(partial(producer.submit, wait=wait), seconds)
            await run_rounds(rounds, consumer.subscriber("python-transactions", after="newest"))
        await consumer.request("DELETE", f"/subscribers/python-{kind}")


async def run_rounds(rounds: Rounds, subscriber: AsyncSubscriber[Message] | AsyncSubscriber[Delivery]) -> None:
    async with subscriber:
        consuming = asyncio.create_task(subscriber.consume(rounds.on_item))
        best = 0
        for _ in range(MAX_WARM_UPS):
            rate = (await rounds.measure())["acks_per_s"]
            if rate < STEADY * best:
                break
            best = rate
        print("\t".join(f"{name}={value}" for name, value in (await rounds.measure()).items()))
        subscriber.stop()
        await consuming


def resident_mb() -> int:
    return int(Path("/proc/self/statm").read_text().split()[1]) * os.sysconf("SC_PAGE_SIZE") >> 20


def measure_memory(folder: str, count: int) -> None:
    """Sends from blocking code without ever waiting for a receipt, so only the client's own limit holds it back."""
    name = f"memory-{uuid.uuid4().hex[:8]}"
    samples = []
    handled = 0
    with Peer(folder) as peer, peer.topic(name).subscriber(name) as subscriber:

        def on_message(message: Message) -> None:
            nonlocal handled
            if int(message.data) != handled:
                raise SystemExit(f"message {int(message.data)} (expected: {handled})")
            handled += 1
            if handled * SAMPLES % count < SAMPLES:
                samples.append(resident_mb())
            if handled == count:
                subscriber.stop()

        def produce() -> None:
            topic = peer.topic(name)
            try:
                for number in range(count):
                    topic.send(str(number).rjust(SMALL_SIZE))
                topic.flush()
            except BaseException:
                subscriber.stop()
                raise

        threading.Thread(target=produce, daemon=True).start()
        subscriber.consume(on_message)
        peer.request("DELETE", f"/subscribers/{name}")
    print(f"handled={handled}\tresident_mb={','.join(map(str, samples))}")
    if handled < count or max(samples[SAMPLES // 2 :]) > MAX_GROWTH * max(samples[: SAMPLES // 2]):
        raise SystemExit("the memory has grown, or messages are missing")


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["messages" | "transactions" as kind, producer_folder, consumer_folder, seconds]:
            asyncio.run(measure_rate(kind, producer_folder, consumer_folder, float(seconds)))
        case ["memory", folder, *rest]:
            measure_memory(folder, max(SAMPLES, int(rest[0])) if rest else 1_000_000)
        case _:
            raise SystemExit(__doc__)
