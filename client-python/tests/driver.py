"""Carries out the commands of the scenarios that all libraries share. `Driver.java` describes the protocol."""

import asyncio
import base64
import json
import sys
import threading
from concurrent.futures import Future
from contextlib import ExitStack
from functools import partial
from typing import Any

from sorcha_peer import (
    AsyncPeer,
    Candidate,
    FailurePolicy,
    Invalid,
    InvalidTransaction,
    Message,
    Peer,
    PeerError,
    Receipt,
    TryLater,
    Values,
    Wait,
)

PATIENCE_SECONDS = 300

PATIENT = FailurePolicy(first_delay=2, max_delay=2)

output = threading.Lock()
fixed = threading.Event()


def emit(event: str, **members: object) -> None:
    with output:
        print(json.dumps({"event": event, **members}), flush=True)


def report(number: int, awaited: Future[Receipt] | None, future: Future[Receipt]) -> None:
    if awaited:
        awaited.exception()
    try:
        receipt = future.result()
    except PeerError as error:
        emit("failure", id=number, code=error.code, notSent=error.not_sent)
    else:
        emit("receipt", id=number, envelope=receipt.envelope, number=receipt.number)


def publish(peer: Peer, command: dict[str, Any]) -> None:
    wait = Wait(**command["wait"]) if command.get("wait") else None
    sent = {
        each["id"]: peer.topic(each["topic"]).send(
            base64.b64decode(each["data"]),
            key=each.get("key"),
            expires=each["expiresAt"] / 1000 if "expiresAt" in each else None,
            wait=wait,
        )
        for each in command["messages"]
    }
    for each in command["messages"]:
        sent[each["id"]].add_done_callback(partial(report, each["id"], sent.get(each.get("waitsFor"))))


def handle(message: Message) -> None:
    if message.data == b"hang":
        fixed.wait()
    if message.data.startswith(b"bad") and not fixed.is_set():
        raise ValueError("unusable")
    emit(
        "message",
        id=message.id,
        topic=message.topic,
        data=base64.b64encode(message.data).decode(),
        origin=message.origin.name,
        envelope=message.envelope,
        number=message.number,
    )


def subscribe(peer: Peer, command: dict[str, Any], resources: ExitStack) -> None:
    topic = peer.topic(command["topics"], origins=command.get("origins"))
    counts_excess = command.get("countExcess", False)
    subscriber = topic.subscriber(command["subscriber"], after=0, count_excess_rejections=counts_excess)
    resources.enter_context(subscriber)
    thread = threading.Thread(
        target=lambda: subscriber.consume(
            handle,
            on_gap=lambda gap: emit("gap", cause=gap.cause),
            on_error=lambda *_: None,
            on_failure=PATIENT if command.get("patient") else FailurePolicy(reject_after=1),
        )
    )
    thread.start()
    resources.callback(thread.join)
    resources.callback(subscriber.stop)


def subscribe_with_asyncio(folder: str, command: dict[str, Any], resources: ExitStack) -> None:
    stopped = threading.Event()

    async def handle_in_thread(message: Message) -> None:
        await asyncio.to_thread(handle, message)

    async def consume() -> None:
        async with AsyncPeer(folder) as peer:
            subscriber = peer.topic(command["topics"]).subscriber(command["subscriber"], after=0)
            work = asyncio.create_task(subscriber.consume(handle_in_thread, on_failure=PATIENT))
            await asyncio.to_thread(stopped.wait)
            subscriber.stop()
            await work

    thread = threading.Thread(target=lambda: asyncio.run(consume()))
    thread.start()
    resources.callback(thread.join)
    resources.callback(stopped.set)


def decode(values: dict[str, str | None]) -> dict[str, Any]:
    return {key: None if data is None else base64.b64decode(data) for key, data in values.items()}


def watch(values: Values) -> None:
    try:
        for table in values.watch():
            encoded = {key: base64.b64encode(table.data(key)).decode() for key in table}
            emit("table", topic=table.topic, complete=table.complete, values=encoded)
    except PeerError as error:
        if error.code != "CLOSED":
            raise


def validate(peer: Peer) -> None:
    postponed: list[str] = []

    def check(transaction: Candidate) -> None:
        word = transaction.data.partition(b" ")[0].decode()
        emit("checked", word=word, source=transaction.source, size=len(transaction.data))
        if word == "forged":
            raise Invalid('bad "signature" é')
        if word == "garbage":
            raise ValueError("unusable")
        if word == "early" and len(postponed) < 4:
            postponed.append(word)
            raise TryLater

    peer.validate(check)


def submit(peer: Peer, number: int, data: bytes) -> None:
    try:
        emit("receipt", id=number, hash=peer.submit(data).hash)
    except InvalidTransaction as error:
        emit("failure", id=number, reason=error.reason)


def main() -> None:
    with ExitStack() as resources:
        for line in sys.stdin:
            command = json.loads(line)
            if command["command"] == "connect":
                resources.close()
                fixed.clear()
                folder = command["dataFolder"]
                peer = Peer(folder, patience=PATIENCE_SECONDS)
                resources.callback(peer.close, 0)
            elif command["command"] == "publish":
                publish(peer, command)
            elif command["command"] == "validate":
                threading.Thread(target=validate, args=[peer]).start()
            elif command["command"] == "submit":
                for number, data in enumerate(command["transactions"]):
                    threading.Thread(target=submit, args=[peer, number, base64.b64decode(data)]).start()
            elif command["command"] == "replace":
                peer.values(command["topic"]).replace(decode(command["values"]))
            elif command["command"] == "update":
                peer.values(command["topic"]).update(decode(command["values"]))
            elif command["command"] == "watch":
                threading.Thread(target=watch, args=[peer.values(command["topic"], origin=command["origin"])]).start()
            elif command["command"] == "fix":
                fixed.set()
            elif command.get("async"):
                subscribe_with_asyncio(folder, command, resources)
            else:
                subscribe(peer, command, resources)
            emit("done")


if __name__ == "__main__":
    main()
