import assert from "node:assert/strict";
import { test } from "node:test";
import { PeerClient, Wait } from "sorcha-peer-client";
import { EventParser } from "../dist/event-stream.js";
import { fakeNode, refuse, say } from "./fake-node.js";
import { until } from "./support.js";

const stored = (count, more) => ({ published: [{ envelope: "ab", epoch: "e", firstNumber: 1, count, already: false, ...more }] });
const line = (...topics) => `${JSON.stringify({ topics })}\n`;

/** Starts a node to whose requests the test responds. The first letter of a key is its topic. */
async function start(t, wait) {
  const posts = [];
  const node = await fakeNode(t, (_, response, sent) => posts.push({ response, body: sent.toString("latin1") }));
  const peer = new PeerClient(node);
  return {
    peer,
    publish: (key) => peer.topic(key[0]).publish("x", { key, wait }),
    next: () => until(() => posts.length > 0).then(() => posts.shift()),
  };
}

test("keyed messages of several topics share a request, and a refusal stops only the rest of its topic", async (t) => {
  const { publish, next } = await start(t);
  const all = Promise.allSettled(["a1", "b1", "a2"].map(publish));
  const { response, body } = await next();
  response.end(line({ ...stored(1), problem: { status: 422, code: "KEY_REUSED" } }, stored(1)));

  const group = (key) => `\0\x02${key}\0\x01\0\0\0\0\0\x01x`;
  assert.equal(body, `\0\x01a\0\x02${group("a1")}${group("a2")}\0\x01b\0\x01${group("b1")}`);
  assert.deepEqual((await all).map(({ reason }) => reason?.code), [undefined, undefined, "KEY_REUSED"]);
});

test("a refusal within a bulk response has the pause that the node asks for", async (t) => {
  const problem = { status: 507, code: "DISK_LOW" };
  const node = await fakeNode(t, (_, response) => response.end(line({ published: [], problem, retryAfterSeconds: 60 })));
  const stop = new AbortController();
  const reasons = [];
  const peer = new PeerClient({ ...node, onRetry: (reason) => reasons.push(reason) });

  const refused = assert.rejects(peer.topic("a").publish("x", { signal: stop.signal }));
  await until(() => reasons.length > 0);
  stop.abort();
  await refused;

  assert.equal(reasons[0].retryAfterMillis, 60_000);
});

test("a pause beyond the patience does not fail a message early", async (t) => {
  const { publish, next } = await start(t);
  const published = publish("a1");
  (await next()).response.end(line({ published: [], problem: { status: 507, code: "DISK_LOW" }, retryAfterSeconds: 600 }));
  (await next()).response.end(line(stored(1)));

  assert.equal((await published).number, 1);
});

test("the next batch waits for the disk but not for copies, and a broken wait is repeated", async (t) => {
  const { publish, next } = await start(t, Wait.copies(2));
  const first = publish("a1");
  const lost = await next();
  const second = publish("a2");
  lost.response.destroy();
  const retry = await next();
  assert.equal(retry.body, lost.body);

  retry.response.write(line(stored(1)));
  const later = await next();
  assert.match(later.body, /a2/);
  later.response.end(line(stored(1)) + line(stored(1, { reached: true })));
  retry.response.destroy();
  const again = await next();
  assert.equal(again.body, lost.body);
  again.response.end(line(stored(1, { already: true })) + line(stored(1, { already: true, reached: true })));

  for (const { already, reached } of await Promise.all([first, second])) {
    assert.deepEqual([already, reached], [false, true]);
  }
});

for (const [status, code] of [[403, "MISSING_RIGHT"], [405, "METHOD_NOT_ALLOWED"]]) {
  test(`a wait that ends with ${code} fails its stored message and all later ones`, async (t) => {
    const { publish, next } = await start(t, Wait.copies(2).strict());
    const first = assert.rejects(publish("a1"), { code, notSent: false });
    const broken = await next();
    broken.response.write(line(stored(1)));
    const second = assert.rejects(publish("a2"), { code, notSent: false });
    (await next()).response.end(line(stored(1)) + line(stored(1, { reached: true })));
    broken.response.end();
    refuse((await next()).response, status, code);
    await Promise.all([first, second]);
  });
}

for (const [status, code, isRetried, isRestOfBatchMarked] of [
  [422, "KEY_REUSED", false, true],
  [422, "KEY_REUSED", true, true],
  [403, "MISSING_RIGHT", false, true],
  [403, "MISSING_RIGHT", true, false],
]) {
  test(`${code} in the ${isRetried ? "second" : "first"} attempt marks only what the node certainly lacks as not sent`, async (t) => {
    const { publish, next } = await start(t);
    const batch = ["a1", "a2", "a3"].map(publish);
    if (isRetried) (await next()).response.destroy();
    const { response } = await next();
    const all = Promise.allSettled([...batch, publish("a4")]);
    response.end(line({ ...stored(1), problem: { status, code } }));

    const [none, refused, rest, queued] = (await all).map(({ reason }) => reason);
    assert.deepEqual([none, refused.notSent, rest.notSent, queued.notSent], [undefined, false, isRestOfBatchMarked, true]);
    assert.deepEqual([queued.code, queued.status, queued.cause], [code, status, refused]);
  });
}

test("a batch of transactions that is too large for a proxy is split in order", async (t) => {
  const accepted = [];
  const receipt = { hash: "ab", sequence: 1 };
  const node = await fakeNode(t, (name, response, sent) => {
    if (sent.length > 30) return refuse(response, 413, "HTTP_413");
    const texts = sent.toString().match(/sale \d/g);
    accepted.push(...texts);
    say(response, 200, name.endsWith("/batch") ? texts.map(() => receipt) : receipt);
  });
  const peer = new PeerClient(node);
  const texts = Array.from({ length: 9 }, (_, index) => `sale ${index}`);
  await Promise.all(texts.map((each) => peer.submit(each)));
  assert.deepEqual(accepted, texts);
});

test("a number of copies is strict, and custody names none", async (t) => {
  const node = await fakeNode(t, (_, response) => say(response, 200, [{ hash: "ab", sequence: 1 }]));
  for (const wait of [Wait.custody({ seconds: 5 }), Wait.copies(3)]) {
    await new PeerClient(node).submit("a", wait);
  }
  assert.deepEqual(node.requests.map((name) => name.split("?")[1]), ["wait=custody&seconds=5", "wait=strict&copies=3&seconds=20"]);
});

const HOUR = { lingerMillis: 3_600_000 };

for (const [event, options, size, act] of [
  ["their time is over", { lingerMillis: 1 }, 1],
  ["one does not linger", {}, 1],
  ["the batch is full", HOUR, 256 << 10],
  ["the topic is flushed", HOUR, 1, (peer) => peer.topic("a").flush()],
  ["the client is flushed", HOUR, 1, (peer) => peer.flush()],
]) {
  test(`messages linger without holding up other topics until ${event}`, async (t) => {
    const { peer, publish, next } = await start(t);
    const calls = [peer.topic("a", HOUR).publish("x", { key: "a1", signal: t.signal }), publish("b1")];
    const other = await next();
    assert.doesNotMatch(other.body, /a1/);
    other.response.end(line(stored(1)));

    calls.push(peer.topic("a", options).publish("x".repeat(size), { key: "a2", signal: t.signal }), act?.(peer));
    const gathered = await next();
    assert.match(gathered.body, /a1.*a2/s);
    gathered.response.end(line(stored(2)));
    await Promise.all(calls);
  });
}

test("a failure ends the flush and the lingering messages behind it", async (t) => {
  const { peer, publish, next } = await start(t);
  const calls = [publish("a1"), peer.flush(), peer.topic("a", HOUR).publish("x", { signal: t.signal })];
  const failures = calls.map((call) => assert.rejects(call, { code: "KEY_REUSED" }));
  refuse((await next()).response, 422, "KEY_REUSED");
  await Promise.all(failures);
});

test("a linger time must be a number of up to an hour", async (t) => {
  const { peer } = await start(t);
  for (const lingerMillis of [-1, Number.NaN, "5", 3_600_001]) {
    assert.throws(() => peer.topic("a", { lingerMillis }), RangeError);
  }
});

test("raw payloads are the same wherever the stream is split", () => {
  const payloads = ["\n\ndata: \xff\r", ""];
  const bytes = Buffer.from(payloads.map((each) => `data: {}\nbytes: ${each.length}\n${each}\n\n`).join(""), "latin1");
  for (let split = 0; split < bytes.length; split++) {
    const parser = new EventParser();
    const events = [...parser.push(bytes.subarray(0, split)), ...parser.push(bytes.subarray(split))];
    assert.deepEqual(events.map(({ payload }) => payload.toString("latin1")), payloads);
  }
  for (const length of ["-1", "x", "2000000000", "1"]) {
    assert.throws(() => new EventParser().push(Buffer.from(`bytes: ${length}\nab\n\n`)), /payload/);
  }
});
