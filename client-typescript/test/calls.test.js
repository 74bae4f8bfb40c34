import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { inspect } from "node:util";
import { PeerClient, Wait } from "sorcha-peer-client";
import { EventParser } from "../dist/event-stream.js";
import { fakeNode, refuse, say } from "./fake-node.js";
import { temporaryFolder, until } from "./support.js";

const HASH = "ab".repeat(32);
const RECEIPT = { hash: HASH, sequence: 7, already: false };

const CALLS = {
  submit: (peer, options) => peer.submit("order", options),
  custody: (peer, options) => peer.submit("order", { wait: Wait.custody(), ...options }),
  status: (peer, options) => peer.status(HASH, options),
  find: (peer, options) => peer.find(HASH, options),
  health: (peer, options) => peer.health(options),
  subscribers: (peer, options) => peer.subscribers(options),
  removeSubscriber: (peer, options) => peer.removeSubscriber("a", options),
  deadLetters: (peer, options) => peer.deadLetters(options).next(),
  retryDeadLetters: (peer, options) => peer.retryDeadLetters({ all: true }, options),
  discardDeadLetters: (peer, options) => peer.discardDeadLetters({ all: true }, options),
  deliveriesAfter: (peer, options) => peer.deliveriesAfter(0, options).next(),
  details: (peer, options) => peer.deliveriesAfter(0, { details: true, ...options }).next(),
  deliveries: (peer, options) => peer.subscriber("a").deliveries(options).next(),
  acknowledge: (peer, options) => peer.subscriber("a").acknowledge(1, options),
  accept: (peer, options) => peer.subscriber("a").accept(HASH, options),
  reject: (peer, options) => peer.subscriber("a").reject(HASH, "no", options),
  resume: (peer, options) => peer.subscriber("a").resume(options),
};

for (const [name, call] of Object.entries(CALLS)) {
  test(`${name} throws the signal's reason and drops its request`, async (t) => {
    const abort = new AbortController();
    const reason = new Error("enough");
    let closed = false;
    const node = await fakeNode(t, (_, response) => {
      response.on("close", () => {
        closed = true;
      });
      abort.abort(reason);
    });
    const peer = new PeerClient(node);

    await assert.rejects(call(peer, { signal: abort.signal }), reason);
    await until(() => closed);
    await assert.rejects(call(peer, { signal: abort.signal }), reason);
    assert.equal(node.requests.length, 1, "a signal that has already aborted sends nothing");
  });
}

test("a token with a line end works, and takes precedence over the data folder's", async (t) => {
  const tokens = [];
  const node = await fakeNode(t, (_, response) => {
    tokens.push(response.req.headers.authorization);
    say(response, 202, RECEIPT);
  });
  const dataFolder = temporaryFolder(t);
  writeFileSync(join(dataFolder, "node.json"), JSON.stringify({ api: node.api }));
  writeFileSync(join(dataFolder, "api.token"), "all\n");

  await new PeerClient({ dataFolder }).submit("order");
  await new PeerClient({ dataFolder, token: "own\r\n" }).submit("order");
  await new PeerClient({ api: node.api, token: "remote\n" }).submit("order");

  assert.deepEqual(tokens, ["Bearer all", "Bearer own", "Bearer remote"]);
});

test("unusable options are refused at once, without quoting the token", () => {
  const api = "http://127.0.0.1:1";
  for (const options of [
    undefined,
    {},
    { api },
    { token: "secret" },
    { api: "secret", token: api },
    { api, token: "secret\nsecret" },
    { api, tokenFile: "secret" },
    { api, token: "secret", tokenFile: "file" },
    { dataFolder: "data", token: "" },
  ]) {
    assert.throws(
      () => new PeerClient(options),
      (error) => error instanceof TypeError && !inspect(error).includes("secret"),
    );
  }
});

test("a refused token is read again, and only a changed one is tried", async (t) => {
  let valid = "first";
  const node = await fakeNode(t, (_, response) =>
    response.req.headers.authorization === `Bearer ${valid}`
      ? say(response, 202, RECEIPT)
      : refuse(response, 401, "UNAUTHORIZED"),
  );
  const tokenFile = join(temporaryFolder(t), "token");
  writeFileSync(tokenFile, "first\n");
  const peer = new PeerClient({ api: node.api, tokenFile });
  await peer.submit("order");

  valid = "second";
  await assert.rejects(peer.submit("order"), { code: "UNAUTHORIZED" });
  assert.equal(node.requests.length, 2);

  writeFileSync(tokenFile, "second\n");
  assert.deepEqual(await peer.submit("order"), RECEIPT);

  const utf16 = Buffer.from("\uFEFFsecond\r\n", "utf16le");
  for (const saved of [utf16, Buffer.from(utf16).swap16()]) {
    writeFileSync(tokenFile, saved);
    assert.deepEqual(await new PeerClient({ api: node.api, tokenFile }).submit("order"), RECEIPT);
  }
});

test("every kind of buffer is sent as its bytes, and an object is refused", async (t) => {
  const bodies = [];
  const node = await fakeNode(t, (_, response, sent) => {
    bodies.push([...sent]);
    say(response, 202, RECEIPT);
  });
  const peer = new PeerClient(node);
  const { buffer } = Uint8Array.of(1, 2, 3, 4);

  for (const each of [buffer, new DataView(buffer, 1, 2), new Uint16Array(buffer, 2), [5]]) await peer.submit(each);
  for (const each of [{ order: 1 }, [{}], 7, null]) await assert.rejects(peer.submit(each), TypeError);

  assert.deepEqual(bodies, [[1, 2, 3, 4], [2, 3], [3, 4], [5]]);
});

test("each submission keeps its own traceparent", async (t) => {
  const traces = {};
  const node = await fakeNode(t, (_, response, sent) => {
    traces[sent] = response.req.headers.traceparent;
    say(response, 202, RECEIPT);
  });
  const peer = new PeerClient(node);
  const traceparent = `00-${"1".repeat(32)}-${"2".repeat(16)}-01`;

  await Promise.all([peer.submit("a", { traceparent }), peer.submit("b", { traceparent: "bad\nvalue" })]);

  assert.deepEqual(traces, { a: traceparent, b: undefined });
});

test("dead letters are read across pages", async (t) => {
  const node = await fakeNode(t, (name, response) => {
    const first = name.includes("after=0&");
    say(response, 200, { deadLetters: [{ sequence: first ? 4 : 9 }], next: first ? 4 : null });
  });
  const found = [];

  for await (const { sequence } of new PeerClient(node).deadLetters({ reason: "a&b" })) found.push(sequence);

  assert.deepEqual(found, [4, 9]);
  assert.equal(node.requests[1], "GET /api/v1/dead-letters?after=4&limit=200&reason=a%26b");
});

test("a hash cannot select another route", async (t) => {
  const node = await fakeNode(t, (_, response) => say(response, 200, {}));
  await assert.rejects(new PeerClient(node).find("export"), { code: "BAD_HASH" });
  assert.deepEqual(node.requests, []);
});

test("events are parsed with any line end, with or without blanks, wherever they are split", () => {
  const bytes = Buffer.from("\uFEFFevent:a\r\ndata:é\r\ndata:  2\r\n\r\n: comment\nid: 4\n\nevent: b\n\ndata\r\rdata: cut");
  for (let at = 0; at <= bytes.length; at++) {
    const parser = new EventParser();
    assert.deepEqual(
      [...parser.push(bytes.subarray(0, at)), ...parser.push(bytes.subarray(at))],
      [
        { type: "a", data: "é\n 2" },
        { type: "progress", data: "4" },
        { type: "message", data: "" },
      ],
    );
  }
  assert.throws(() => new EventParser().push(Buffer.alloc(2 << 20, "x")), /more than/);
});
