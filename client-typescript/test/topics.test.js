import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { FailurePolicy, PeerClient, Wait } from "sorcha-peer-client";
import { parseBlock } from "../dist/messages.js";
import { fakeNode, refuse, say } from "./fake-node.js";
import { consume, gate, until } from "./support.js";

/** Returns the keys and payloads of a bulk request. */
function decode(body) {
  let at = 0;
  const take = (length) => {
    at += length;
    return body.subarray(at - length, at);
  };
  const count = () => take(2).readUInt16BE();
  const text = () => take(count()).toString();
  const times = (length, read) => Array.from({ length }, read);
  const payload = () => {
    times(2 * count(), text);
    return take(take(4).readUInt32BE()).toString();
  };
  const topics = [];
  while (at < body.length) {
    const topic = text();
    const groups = times(count(), () => ({ key: text(), texts: times(count(), payload) }));
    topics.push({ topic, keys: groups.map(({ key }) => key), texts: groups.flatMap(({ texts }) => texts) });
  }
  return topics;
}

/** Starts a node that records bulk requests. `respond` gets each with a function that accepts it. */
async function publisherOf(t, respond = (accept) => accept(), options = {}) {
  const posts = [];
  let next = 1;
  const node = await fakeNode(t, (name, response, sent) => {
    const topics = decode(sent);
    posts.push({ name, topics, texts: topics.flatMap(({ texts }) => texts), key: topics[0].keys[0] });
    const store = ({ texts: { length: count } }) => {
      next += count;
      return { published: [{ envelope: "ab", epoch: "e", firstNumber: next - count, count, already: false }] };
    };
    const accept = (refusalOf = () => undefined) => {
      const line = `${JSON.stringify({ topics: topics.map((each) => refusalOf(each) ?? store(each)) })}\n`;
      response.end(name.includes("wait=") ? line + line : line);
    };
    respond(accept, response, posts.at(-1), posts.length);
  });
  return { peer: new PeerClient({ ...node, ...options }), posts, sent: () => posts.map(({ texts }) => texts.join("")) };
}

const idOf = (position) => String(position).padStart(64, "0");

const event = (position, { text = `m${position}`, ...more } = {}) => {
  const message = { position, id: idOf(position), topic: "stock.eu", order: "next", ...more };
  return `id: ${position}\nevent: message\ndata: ${JSON.stringify(message)}\nbytes: ${Buffer.byteLength(text)}\n${text}\n\n`;
};

/** Starts a node that streams these events, and records acknowledgements and rejections. */
async function subscriberOf(t, events) {
  const posted = { ack: [], failures: [], rejections: [] };
  const node = await fakeNode(t, (name, response, sent) => {
    if (name.startsWith("GET /api/v1/messages/stream")) {
      response.writeHead(200).write(events);
    } else {
      posted[name.split("?")[0].split("/").at(-1)].push(JSON.parse(sent));
      say(response, 200, {});
    }
  });
  t.mock.method(console, "warn", () => {});
  return { shop: new PeerClient(node).topic("stock.*").subscriber("shop"), posted, node };
}

test("the log names a message by its short ID", async (t) => {
  const { shop, posted } = await subscriberOf(t, event(1, { id: "1032ab75da".padEnd(64, "f") }));
  consume(t, shop, () => Promise.reject(new Error("no such article")), { onError: undefined });
  await until(() => posted.failures.length > 0);

  assert.match(console.warn.mock.calls[0].arguments[0], /failed on 1032ab75da, attempt 1/);
});

/** An envelope's identity, and the index of a message in it. */
const placeOf = (index) => `${"i".repeat(32)}\0\0\0${String.fromCharCode(index)}`;

const block = (position, text, more) => event(position, { ...more, text }).replace("event: message", "event: block");

test("a block that is cut off or longer than an envelope is refused", () => {
  for (const rest of ["", "\0", "\0\0\0\x02a", "\0\0\0\0".repeat(1_025)]) {
    assert.throws(() => parseBlock('{"position":1}', Buffer.from(placeOf(0) + rest)));
  }
});

test("the further messages of a block have their own IDs, and neither its losses nor a handler's changes", async (t) => {
  const missing = [{ epoch: "e", first: 1, last: 4 }];
  const first = { number: 5, idempotencyKey: "k", headers: { unit: "kg" }, missing, beganEarlier: true };
  const idAt = (index) => createHash("sha256").update(placeOf(index)).digest("hex");
  const { node } = await subscriberOf(t, block(1, `${placeOf(6)}\0\0\0\x02m1\0\0\0\x02m2\0\0\0\0`, first));
  const read = [];
  for await (const message of new PeerClient(node).topic("stock.eu").messagesAfter(0)) {
    const { id, position, number, requestIndex, text, headers, beganEarlier } = { ...message };
    read.push([id, position, number, requestIndex, text, headers.unit, message.missing, beganEarlier]);
    headers.unit = "g";
    if (position === 3) break;
  }

  assert.deepEqual(read, [
    [idOf(1), 1, 5, 0, "m1", "kg", missing, true],
    [idAt(7), 2, 6, 1, "m2", "kg", [], undefined],
    [idAt(8), 3, 7, 2, "", "kg", [], undefined],
  ]);
});

const FUTURE = 4e12;

test("a message that the node has flagged reaches no handler, and is reported as expired", async (t) => {
  const flagged = { expiresAt: FUTURE, expired: true };
  const events = [flagged, { ...flagged, order: "late" }, { ...flagged, retry: true }, { expiresAt: FUTURE }];
  const { shop, posted, node } = await subscriberOf(t, events.map((more, index) => event(index + 1, more)).join(""));
  const handled = [];
  const handle = ({ position }) => handled.push(position);
  const consumer = consume(t, shop, handle, { onLate: handle });
  await until(() => handled.includes(4));
  await consumer.close();

  assert.deepEqual(handled, [4]);
  assert.deepEqual(posted.rejections, [1, 2, 3].map((position) => ({ position, reason: "expired" })));
  assert.equal(node.requests.filter((name) => name.endsWith("/rejections?expired=true")).length, 3);
});

test("the clock is checked before a retry and after a wait in the queue, and onExpired is retried too", async (t) => {
  const { shop, posted } = await subscriberOf(t, event(1, { expiresAt: FUTURE }) + event(2, { expiresAt: FUTURE }));
  const calls = [];
  const fail = ({ position }) => {
    calls.push(`handler ${position}`);
    t.mock.method(Date, "now", () => FUTURE);
    throw new Error("the valve is stuck");
  };
  const done = gate();
  const onExpired = ({ position, expired }) => {
    calls.push(`expired ${position} ${expired}`);
    if (calls.length === 2) throw new Error("the log is full");
    if (position === 2) done.open();
  };
  const consumer = consume(t, shop.onFailure(FailurePolicy.retryForever().backoff(1, 1)), fail, { onExpired });
  await done;
  await consumer.close();

  assert.deepEqual(calls, ["handler 1", "expired 1 true", "expired 1 true", "expired 2 true"]);
  assert.deepEqual(posted.rejections, []);
});

test("a deadline that is no point in time is refused", async (t) => {
  const { peer, posts } = await publisherOf(t);
  const publish = (expiresAt) => peer.topic("stock").publish("a", { expiresAt });

  for (const duration of [0, 600_000, Date.now() / 1000, new Date(600_000)]) {
    await assert.rejects(publish(duration), { name: "RangeError", message: /looks like a duration or seconds/ });
  }
  for (const invalid of [Number.NaN, Infinity, Date.now() * 1000, new Date("soon"), "10m", null]) {
    await assert.rejects(publish(invalid), /a point in time/);
  }
  assert.deepEqual(posts, []);
});

test("a retry repeats the same messages with the same key, and later ones wait for it", async (t) => {
  let later;
  const { peer, posts, sent } = await publisherOf(t, (accept, response, _, count) => {
    later ??= peer.topic("stock").publish("c");
    return count === 1 ? response.destroy() : count === 2 ? refuse(response, 503, "BUSY") : accept();
  });
  const receipts = await Promise.all([peer.topic("stock").publish("a"), peer.topic("stock").publish("b")]);

  assert.deepEqual(receipts[1], { envelope: "ab", epoch: "e", number: 2, already: false });
  assert.equal((await later).number, 3);
  assert.deepEqual(sent(), ["ab", "ab", "ab", "c"]);
  assert.deepEqual(
    posts.map(({ key }) => key === posts[0].key),
    [true, true, true, false],
  );
});

test("a message with its own key has its own group, and one with another wait its own request", async (t) => {
  const { peer, posts, sent } = await publisherOf(t);
  const options = [{}, { key: "row-1" }, {}, Wait.custody(), { wait: Wait.custody() }];
  await Promise.all(options.map((each, index) => peer.topic("stock").publish(String(index), each)));

  assert.deepEqual(sent(), ["012", "34"]);
  assert.deepEqual(posts[0].topics[0].keys.map((key) => key === "row-1"), [false, true, false]);
  assert.equal(posts[1].name, "POST /api/v1/messages?wait=custody&seconds=20");
});

test("a failure also fails the messages behind it, but neither other topics nor later calls", async (t) => {
  const { peer, sent } = await publisherOf(t, (accept) =>
    accept(({ texts }) => (texts[0] === "a" ? { problem: { status: 422, code: "KEY_REUSED" } } : undefined)),
  );
  const stock = peer.topic("stock");
  const all = await Promise.allSettled([stock.publish("a", { key: "k" }), stock.publish("b"), peer.topic("x").publish("c")]);
  await stock.publish("d");

  assert.deepEqual(
    all.map(({ reason }) => reason?.code),
    ["KEY_REUSED", "KEY_REUSED", undefined],
  );
  assert.deepEqual(sent(), ["abc", "d"]);
});

test("a request that is too large is split in order", async (t) => {
  const { peer, sent } = await publisherOf(t, (accept, response, { texts }) =>
    texts.length > 2 ? refuse(response, 413, "TOO_LARGE") : accept(),
  );
  await Promise.all([..."abcd"].map((each) => peer.topic("stock").publish(each)));
  assert.deepEqual(sent(), ["abcd", "ab", "cd"]);
});

test("a cancelled message is not sent, and one on its way is not overtaken", async (t) => {
  const responded = gate();
  const { peer, sent } = await publisherOf(t, (accept) => responded.then(() => accept()));
  const stock = peer.topic("stock");
  const cancel = new AbortController();
  const first = stock.publish("a", { signal: cancel.signal });
  await until(() => sent().length === 1);
  const second = stock.publish("b", { signal: cancel.signal });
  const third = stock.publish("c");

  cancel.abort();
  await Promise.all([first, second].map((each) => assert.rejects(each, { name: "AbortError" })));
  responded.open();

  assert.equal((await third).number, 2);
  assert.deepEqual(sent(), ["a", "c"]);
});

test("a request for which nobody waits is cancelled", async (t) => {
  const closed = gate();
  const cancel = new AbortController();
  const { peer } = await publisherOf(t, (_, response) => {
    response.on("close", closed.open);
    cancel.abort();
  });
  await assert.rejects(peer.topic("stock").publish("a", { signal: cancel.signal }), { name: "AbortError" });
  await closed;
});

test("invalid input is refused without failing the shared request", async (t) => {
  const { peer, sent } = await publisherOf(t);
  const stock = peer.topic("stock");
  const valid = stock.publish("a", { headers: { a: "é".repeat(1_023) } });
  const many = Object.fromEntries(Array.from({ length: 17 }, (_, index) => [`h${index}`, ""]));
  const headers = [{ Upper: "" }, { "-a": "" }, { a: "\n" }, { a: "\uD800" }, { a: 1 }, { a: "é".repeat(1_024) }, many];
  for (const options of [...headers.map((each) => ({ headers: each })), { key: "" }, { key: "a b" }]) {
    await assert.rejects(stock.publish("x", options), { code: "BAD_PARAMETER" });
  }
  await assert.rejects(stock.publish("x", { headers: new Map([["a", "b"]]) }), TypeError);
  await assert.rejects(stock.publish({ level: 5 }), TypeError);
  await assert.rejects(peer.topic("stock.*").publish("x"), { code: "BAD_TOPIC" });
  for (const name of ["", "..", "a/b", "a*", "a,", "a\nb", "x".repeat(129), undefined]) {
    assert.throws(() => peer.topic(name), { code: "BAD_TOPIC" });
  }

  await Promise.all([valid, stock.publish("b")]);
  assert.deepEqual(sent(), ["ab"]);
});

const MIXED = event(1) + event(2, { order: "late" }) + event(3, { order: "reused" }) + event(4);

test("late and reused messages go to their own handler", async (t) => {
  const { shop, posted } = await subscriberOf(t, MIXED);
  const seen = [];
  consume(t, shop, ({ text }) => seen.push(text), { onLate: ({ order }) => seen.push(order) });
  await until(() => posted.ack.at(-1)?.sequence === 4);

  assert.deepEqual(seen, ["m1", "late", "reused", "m4"]);
  assert.deepEqual(posted.rejections, []);
});

test("each handler asks for its messages", async (t) => {
  const retired = { keyStatus: "retired" };
  const events = [retired, { ...retired, order: "late" }, { ...retired, expired: true }, { keyStatus: "former" }];
  const { shop, node } = await subscriberOf(t, events.map((more, index) => event(index + 1, more)).join(""));
  const seen = [];
  const note = (name) => () => seen.push(name);
  const handlers = { onLate: note("late"), onRetired: note("retired"), onExpired: note("expired") };
  const consumer = consume(t, shop.countExcessRejections(), note("next"), handlers);
  await until(() => seen.length === events.length);
  await consumer.close();

  assert.deepEqual(seen, ["retired", "retired", "expired", "next"]);
  assert.match(decodeURIComponent(node.requests[0]), /&accept=expired,late,retired&countExcess=true/);
});

test("an iterator passes over notices and what expires in its queue, and reports every gap", async (t) => {
  const gap = { after: 2, through: 3, cause: "restored" };
  const notice = `event: withheld\ndata: ${JSON.stringify({ position: 1, id: idOf(1), withheld: "retired" })}\n\n`;
  const { node } = await subscriberOf(t, notice + event(2, { expiresAt: 1 }) + event(4, { gap }));
  const messages = new PeerClient(node).topic("stock.eu").messagesAfter(0);

  assert.equal((await messages.next()).value.text, "m4");
  await messages.return();
  assert.match(console.warn.mock.calls.map((call) => call.arguments[0]).join(), /as retired.*as expired.*passed a gap/);
});

test("a gap is reported before its message, which names the missing numbers", async (t) => {
  const gap = { after: 1, through: 2, cause: "pruned" };
  const missing = [{ epoch: "e", first: 1, last: 2 }];
  const { shop } = await subscriberOf(t, event(3, { gap, missing }));
  const seen = [];
  consume(t, shop, (message) => seen.push(message.missing), { onGap: (passed) => seen.push(passed) });
  await until(() => seen.length === 2);
  assert.deepEqual(seen, [gap, missing]);
});

test("a reader reconnects with the position and ID of its last message", async (t) => {
  const streams = [event(7), event(9, { text: "é\0" })];
  const node = await fakeNode(t, (_, response) => response.writeHead(200).end(streams.shift()));
  const messages = new PeerClient(node).topic("stock.*, orders", { strangers: true }).messagesAfter(0);

  assert.equal((await messages.next()).value.text, "m7");
  assert.deepEqual([...(await messages.next()).value.bytes], [0xc3, 0xa9, 0]);
  await messages.return();
  const path = "GET /api/v1/messages/stream?topics=stock.*,orders&strangers=true&raw=true&blocks=true&gaps=true";
  assert.deepEqual(node.requests, [`${path}&after=0`, `${path}&after=7&afterId=${idOf(7)}`]);
});

test("a slow reader of large messages stops the stream, and later gets them all", async (t) => {
  const count = 24;
  const text = "x".repeat(4 << 20);
  let written = 0;
  const node = await fakeNode(t, async (_, response) => {
    response.writeHead(200);
    while (written < count) {
      await new Promise((resolve) => response.write(event(++written, { text }), resolve));
    }
  });
  const messages = new PeerClient(node).topic("stock.eu").messagesAfter(0);
  await messages.next();
  await until(() => written > 5);
  // Both ends run in this process, so an unpaused stream advances in nearly every turn.
  for (let turn = 0; turn < 5_000; turn++) await nextTurn();
  assert.ok(written < count, `${written} messages were written`);

  for (let position = 2; position <= count; position++) {
    const { value } = await messages.next();
    assert.deepEqual([value.position, value.bytes.length], [position, text.length]);
  }
  await messages.return();
  assert.equal(node.requests.length, 1);
});

test("an overtaken retry is late, and has its idempotency key", async (t) => {
  const marks = { retry: true, overtaken: true, idempotencyKey: "sale-1", requestIndex: 2 };
  const { shop } = await subscriberOf(t, event(1, marks));
  const handled = gate();
  const consumer = consume(t, shop, handled.open);

  const { order, retry, idempotencyKey, requestIndex } = await handled;
  assert.deepEqual([order, retry, idempotencyKey, requestIndex], ["late", true, "sale-1", 2]);
  await consumer.close();
});

test("a gap is reported once, without waiting for a message", async (t) => {
  const gap = { after: 0, through: 1, cause: "absent" };
  let stream;
  const node = await fakeNode(t, (name, response) => {
    if (!name.includes("gaps=true")) return say(response, 200, {});
    stream = response.writeHead(200);
    stream.write(`event: gap\ndata: ${JSON.stringify(gap)}\n\n`);
  });
  const gaps = [];
  const handled = gate();
  const shop = new PeerClient(node).topic("stock.*").subscriber("shop");
  const consumer = consume(t, shop, handled.open, { onGap: (it) => gaps.push(it) });
  await until(() => gaps.length === 1);
  stream.write(event(2, { gap }));

  assert.deepEqual((await handled).gap, gap);
  assert.deepEqual(gaps, [gap]);
  await consumer.close();
});

test("changing the topics of a new name is no error", async (t) => {
  let asked;
  const node = await fakeNode(t, (_, response, sent) => {
    asked = JSON.parse(sent);
    refuse(response, 404, "NO_SUCH_SUBSCRIBER");
  });
  await new PeerClient(node).topic("orders,returns").subscriber("erp").changeTopics();

  assert.deepEqual(asked, { topics: ["orders", "returns"], strangers: false });
});

test("filters travel among the topics", async (t) => {
  const node = await fakeNode(t, (_, response) => say(response, 400, { code: "BAD_TOPIC", detail: "topic: 'origin:hub'" }));
  const prices = new PeerClient(node).topic("prices", { origins: ["hub", idOf(1)], validKeysOnly: true });

  await assert.rejects(prices.messagesAfter(0).next(), { code: "BAD_TOPIC" });
  assert.ok(node.requests[0].includes(`topics=prices,origin:hub,origin:${idOf(1)},key:valid&`));
});

test("a missing or malformed list of origins is refused, and a filtered topic still publishes", async (t) => {
  const { peer, posts } = await publisherOf(t);
  for (const origins of [undefined, null, [], "hub", [""], [undefined], ["hub,*"], Array(65).fill("hub")]) {
    assert.throws(() => peer.topic("prices", { origins }), TypeError);
  }
  await peer.topic("prices", { origins: ["hub"] }).publish("tea");
  assert.equal(posts[0].topics[0].topic, "prices");
});

test("the status of a key is unknown unless the node names one of this version", async (t) => {
  const given = ["valid", "former", "retired", "other", undefined];
  const { shop } = await subscriberOf(t, given.map((keyStatus, i) => event(i + 1, { keyStatus })).join(""));
  const seen = [];
  const consumer = consume(t, shop, (message) => seen.push(message.keyStatus));
  await until(() => seen.length === given.length);
  await consumer.close();
  assert.deepEqual(seen, ["valid", "former", "retired", "unknown", "unknown"]);
});

for (const [window, count] of [
  [undefined, 256],
  [16_384, 16_384],
]) {
  test(`a consumer with a window of ${count} handles and acknowledges all of it`, async (t) => {
    const events = Array.from({ length: count }, (_, i) => event(i + 1));
    const { shop, posted, node } = await subscriberOf(t, events.join(""));
    let handled = 0;
    const consumer = consume(t, window ? shop.window(window) : shop, () => handled++);
    await until(() => handled === count);

    assert.equal(await consumer.close(), true);
    assert.deepEqual(posted.ack.at(-1), { sequence: count });
    assert.equal(/&window=(\w+)/.exec(node.requests[0])?.[1], window?.toString());
  });
}

test("a window outside the limits is refused", async (t) => {
  const { shop } = await subscriberOf(t, "");
  for (const window of [255, 16_385, 300.5, NaN]) {
    assert.throws(() => shop.window(window), RangeError);
  }
});
