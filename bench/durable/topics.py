"""Publishes and consumes through the Python client, and prints one row of results.

    topics.py rate PRODUCER_FOLDER CONSUMER_FOLDER SECONDS    measures a round once the rate is steady
    topics.py memory FOLDER [MESSAGES]                        fails if the client's memory grows over a million messages

It needs aiohttp, and client-python/src in PYTHONPATH.
"""

import asyncio
import os
import random
import sys
import threading
import time
import uuid
from pathlib import Path

from sorcha_peer import AsyncPeer, Message, Peer, Wait

IN_FLIGHT = 1024
SIZE = 1024
WINDOW = 16_384
MAX_WARM_UPS = 10
STEADY = 1.05
DRAIN_SECONDS = 10

SMALL_SIZE = 100
SAMPLES = 10
# The allocator keeps what the fullest queue has needed, so the second half is compared with the first.
MAX_GROWTH = 1.1


class Rounds:
    def __init__(self, producer: AsyncPeer, seconds: float) -> None:
        self.topic = producer.topic("python")
        self.seconds = seconds
        self.noise = random.randbytes(IN_FLIGHT * SIZE)
        self.awaited: set[int] = set()
        self.sent = self.repeated = self.disorder = 0
        self.last = -1

    def on_message(self, message: Message) -> None:
        number = int.from_bytes(message.data[:4])
        if number not in self.awaited:
            self.repeated += 1
        elif number < self.last:
            self.disorder += 1
        self.awaited.discard(number)
        self.last = number

    async def publish_until(self, end: float) -> None:
        wait = Wait(2)
        while time.monotonic() < end:
            offset = self.sent % IN_FLIGHT * SIZE
            body = self.sent.to_bytes(4) + self.noise[offset + 4 : offset + SIZE]
            self.awaited.add(self.sent)
            self.sent += 1
            if not (await self.topic.publish(body, wait=wait)).reached:
                raise RuntimeError("too few copies")

    async def measure(self) -> dict[str, int]:
        first, began = self.sent, time.monotonic()
        await asyncio.gather(*(self.publish_until(began + self.seconds) for _ in range(IN_FLIGHT)))
        ended = time.monotonic()
        rates = {
            "acks_per_s": round((self.sent - first) / (ended - began)),
            "handled_per_s": round((self.sent - first - len(self.awaited)) / (ended - began)),
        }
        while self.awaited and time.monotonic() < ended + DRAIN_SECONDS:
            await asyncio.sleep(0.02)
        return rates | {"lost": len(self.awaited), "repeated": self.repeated, "disorder": self.disorder}


async def measure_rate(producer_folder: str, consumer_folder: str, seconds: float) -> None:
    async with (
        AsyncPeer(producer_folder) as producer,
        AsyncPeer(consumer_folder) as consumer,
        consumer.topic("python").subscriber("python", after="newest", window=WINDOW) as subscriber,
    ):
        rounds = Rounds(producer, seconds)
        consuming = asyncio.create_task(subscriber.consume(rounds.on_message))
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
    with Peer(folder) as peer, peer.topic(name).subscriber(name, window=WINDOW) as subscriber:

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
        case ["rate", producer_folder, consumer_folder, seconds]:
            asyncio.run(measure_rate(producer_folder, consumer_folder, float(seconds)))
        case ["memory", folder, *rest]:
            measure_memory(folder, max(SAMPLES, int(rest[0])) if rest else 1_000_000)
        case _:
            raise SystemExit(__doc__)
