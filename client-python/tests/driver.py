"""Carries out the commands of the scenarios that all libraries share. `Driver.java` describes the protocol."""

import base64
import json
import sys
import threading
from concurrent.futures import Future
from contextlib import ExitStack
from functools import partial
from typing import Any

from sorcha_peer import FailurePolicy, Message, Peer, PeerError, Receipt, Values, Wait

PATIENCE_SECONDS = 300

output = threading.Lock()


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
    if message.data.startswith(b"bad"):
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
            on_failure=FailurePolicy(reject_after=1),
        )
    )
    thread.start()
    resources.callback(thread.join)
    resources.callback(subscriber.stop)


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


def main() -> None:
    with ExitStack() as resources:
        for line in sys.stdin:
            command = json.loads(line)
            if command["command"] == "connect":
                resources.close()
                peer = Peer(command["dataFolder"], patience=PATIENCE_SECONDS)
                resources.callback(peer.close, 0)
            elif command["command"] == "publish":
                publish(peer, command)
            elif command["command"] == "replace":
                peer.values(command["topic"]).replace(decode(command["values"]))
            elif command["command"] == "update":
                peer.values(command["topic"]).update(decode(command["values"]))
            elif command["command"] == "watch":
                threading.Thread(target=watch, args=[peer.values(command["topic"], origin=command["origin"])]).start()
            else:
                subscribe(peer, command, resources)
            emit("done")


if __name__ == "__main__":
    main()
