"""The features through the documented routes for batches, with one request at a time."""

import json
import struct
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

from jobs import TABLE, Job

MAX_ITEMS = 1024
MAX_BYTES = 1_000_000


def batches(job: Job) -> Iterator[list[bytes]]:
    items = job.file.read_bytes().splitlines()
    step = min(MAX_ITEMS, MAX_BYTES // job.size)
    return (items[at : at + step] for at in range(0, len(items), step))


def records(body: bytes, head: struct.Struct) -> Iterator[tuple[int, bytes, bytes]]:
    """Splits a binary response. Each head has a number, a hash and the length of the bytes that follow."""
    at = 0
    while at < len(body):
        number, digest, length = head.unpack_from(body, at)
        at += head.size + length
        yield number, digest, body[at - length : at]


def submit(job: Job) -> int:
    new = 0
    for batch in batches(job):
        body = b"".join(struct.pack(">I", len(item)) + item for item in batch)
        new += sum(it.get("already") is False for it in job.node.json("POST", "/transactions/batch", body))
    return new


def publish(job: Job) -> int:
    published = 0
    for batch in batches(job):
        # One topic with one group, without an idempotency key or headers.
        body = struct.pack(f">H{len(job.name)}sHHH", len(job.name), job.name.encode(), 1, 0, len(batch))
        body += b"".join(struct.pack(">HI", 0, len(item)) + item for item in batch)
        published += sum(it["count"] for it in job.node.json("POST", "/messages", body)["topics"][0]["published"])
    return published


def consume_transactions(job: Job) -> int:
    cursor, whole = job.after, 0
    while cursor < job.through:
        body = job.node.call("GET", f"/transactions/batch?after={cursor}&limit={MAX_ITEMS}")
        for sequence, _, item in records(body, struct.Struct(">Q32sI")):
            cursor = sequence
            whole += len(item) == job.size
    return whole


def consume_messages(job: Job) -> int:
    cursor, whole = 0, 0
    while whole < job.count:
        for message in job.node.json("GET", f"/messages?topics={job.name}&after={cursor}&limit=1000")["messages"]:
            cursor = message["position"]
            whole += len(message["text"]) == job.size
    return whole


def validate(job: Job) -> int:
    judged: set[bytes] = set()
    valid: list[str] = []
    with ThreadPoolExecutor(1) as pool:
        submitted = pool.submit(submit, job)
        while len(judged) < job.count and not submitted.done():
            body = job.node.call("POST", f"/validation?limit={MAX_ITEMS}", json.dumps({"valid": valid}).encode())
            digests = [digest for _, digest, item in records(body, struct.Struct(">B32sI")) if len(item) == job.size]
            judged.update(digests)
            valid = [digest.hex() for digest in digests]
        job.node.call("POST", "/validation?limit=0", json.dumps({"valid": valid}).encode())
        return min(len(judged), submitted.result())


def replace_values(job: Job) -> int:
    receipt = job.node.json("PUT", f"/values/{TABLE}", b'{"values":%b}' % job.file.read_bytes())
    return int(receipt["added"] + receipt["changed"])


def read_values(job: Job) -> int:
    return len(job.node.json("GET", f"/values/{TABLE}")["values"])


def export(job: Job) -> int:
    size = job.file.write_bytes(job.node.call("GET", f"/transactions/export?after={job.after}&through={job.through}"))
    # The import that follows counts them exactly.
    return min(job.count, size // job.size)


def import_(job: Job) -> int:
    result = job.node.json("POST", "/transactions/import", job.file.read_bytes())
    return int(result["stored"] - result["known"])
