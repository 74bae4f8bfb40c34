import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import { InvalidTransaction, PeerClient, Wait } from "sorcha-peer-client";
import { fakeNode, refuse, say } from "./fake-node.js";
import { until } from "./support.js";

const WAIT = Wait.copies(2);
const QUERY = "?wait=strict&copies=2&seconds=20";

const receipt = (hash, more) => ({ hash, sequence: 1, already: false, ...more });
const copied = (hash, more) => receipt(hash, { reached: true, nodes: ["a", "b"], ...more });

function textsOf(body) {
  const texts = [];
  for (let at = 0; at < body.length; at += 4 + body.readUInt32BE(at)) {
    texts.push(body.toString("utf8", at + 4, at + 4 + body.readUInt32BE(at)));
  }
  return texts;
}

/** Starts a node to whose requests the test responds. */
async function start(t) {
  const posts = [];
  const node = await fakeNode(t, (name, response, sent) => {
    const isBatch = name.includes("/batch");
    const texts = isBatch ? textsOf(sent) : [sent.toString()];
    posts.push({
      route: name.replace(/.*\/transactions/, ""),
      texts,
      response,
      store: () => response.writeHead(200, { "Sorcha-Stored": "all" }).flushHeaders(),
      end: (outcomeOf) => response.end(JSON.stringify(isBatch ? texts.map((each) => outcomeOf(each)) : outcomeOf(texts[0]))),
    });
  });
  return { peer: new PeerClient({ ...node, patienceMillis: 30_000 }), next: () => until(() => posts.length > 0).then(() => posts.shift()) };
}

test("transactions with a wait share a batch, and the next one waits for the disk but not for copies", async (t) => {
  const { peer, next } = await start(t);
  const calls = ["a", "b"].map((text) => peer.submit(text, WAIT));
  const lost = await next();
  assert.deepEqual([lost.route, lost.texts], [`/batch${QUERY}`, ["a", "b"]]);
  calls.push(peer.submit("c", WAIT));
  lost.response.destroy();
  const retry = await next();
  assert.deepEqual(retry.texts, ["a", "b"]);

  retry.store();
  const later = await next();
  later.end(copied);
  assert.deepEqual(await calls[2], copied("c"));
  retry.response.destroy();
  (await next()).end(copied);
  assert.deepEqual(await Promise.all(calls), ["a", "b", "c"].map((text) => copied(text)));
});

test("a final refusal fails its transaction alone, and a temporary one is repeated before later ones", async (t) => {
  const { peer, next } = await start(t);
  const problems = { forged: { status: 422, code: "INVALID", detail: "no" }, early: { status: 503, code: "BUSY" } };
  const refused = assert.rejects(peer.submit("forged", WAIT), InvalidTransaction);
  const calls = ["fine", "early"].map((text) => peer.submit(text, WAIT));
  const first = await next();
  assert.deepEqual(first.texts, ["forged", "fine", "early"]);
  calls.push(peer.submit("later", WAIT));
  first.end((text) => problems[text] ?? copied(text));
  await Promise.all([refused, calls[0]]);

  for (const text of ["early", "later"]) {
    const post = await next();
    assert.deepEqual(post.texts, [text]);
    post.end(copied);
  }
  await Promise.all(calls);
});

test("the refusal of a whole batch does not fail the transactions behind it", async (t) => {
  const { peer, next } = await start(t);
  const refused = ["a", "b"].map((text) => assert.rejects(peer.submit(text), { code: "MISSING_RIGHT" }));
  const first = await next();
  const later = peer.submit("c");
  refuse(first.response, 403, "MISSING_RIGHT");
  (await next()).end(receipt);
  assert.deepEqual(await later, receipt("c"));
  await Promise.all(refused);
});

test("however many batches wait for copies, later transactions are stored, and then share a wait", async (t) => {
  const { peer, next } = await start(t);
  const calls = [];
  const waiting = [];
  const texts = Array.from({ length: 40 }, (_, number) => String(number));
  for (const [number, text] of texts.entries()) {
    calls.push(peer.submit(text, WAIT));
    if (number >= 15) {
      const post = await next();
      assert.deepEqual([post.route, post.texts], ["", [text]]);
      post.end(receipt);
    }
    if (number < 30) {
      waiting.push(await next());
      waiting[number].store();
    }
  }
  // The receipts of all earlier transactions have arrived once this one has.
  const plain = peer.submit("plain");
  const last = await next();
  assert.deepEqual(last.texts, ["plain"]);
  last.end(receipt);
  await plain;

  for (const post of waiting) post.end(copied);
  const rest = await next();
  assert.deepEqual([rest.route, rest.texts], [`/batch${QUERY}`, texts.slice(30)]);
  rest.end((text) => copied(text, { already: true }));
  assert.deepEqual(await Promise.all(calls), texts.map((text) => copied(text)));
});

test("transactions with different waits are stored together, and each gets its own wait", async (t) => {
  const { peer, next } = await start(t);
  const calls = [peer.submit("a", WAIT), peer.submit("b"), peer.submit("c", WAIT)];
  const all = await next();
  assert.deepEqual([all.route, all.texts], ["/batch", ["a", "b", "c"]]);
  all.end(receipt);
  assert.deepEqual(await calls[1], receipt("b"));

  const copies = await next();
  assert.deepEqual([copies.route, copies.texts], [`/batch${QUERY}`, ["a", "c"]]);
  copies.end((text) => copied(text, { already: true }));
  assert.deepEqual(await Promise.all(calls), [copied("a"), receipt("b"), copied("c")]);
});

test("a large transaction goes by itself, and the next one follows when the node holds it", async (t) => {
  const { peer, next } = await start(t);
  const large = "x".repeat(1 << 20);
  const calls = ["a", large, "b"].map((text) => peer.submit(text, WAIT));
  const before = await next();
  assert.deepEqual(before.texts, ["a"]);
  before.end(copied);
  const single = await next();
  assert.equal(single.route, QUERY);

  const unknown = await next();
  assert.equal(unknown.route, `/${createHash("sha256").update(large).digest("hex")}/status?ask=false`);
  refuse(unknown.response, 404, "NOT_FOUND");
  const known = await next();
  assert.equal(known.route, unknown.route);
  say(known.response, 200, { held: true });
  (await next()).end(copied);
  assert.deepEqual(await calls[2], copied("b"));
  single.end(() => copied("large"));
  await Promise.all(calls);
});

test("a proxy's limit divides a batch with a wait, and fails only a transaction that exceeds it alone", async (t) => {
  const accepted = [];
  const node = await fakeNode(t, (_, response, sent) => {
    if (sent.length > 20) return refuse(response, 413, "HTTP_413");
    accepted.push(textsOf(sent));
    say(response, 200, textsOf(sent).map((text) => copied(text)));
  });
  const peer = new PeerClient(node);
  const all = await Promise.allSettled(["a", "b", "x".repeat(30), "c", "d"].map((text) => peer.submit(text, WAIT)));

  assert.deepEqual(all.map(({ value, reason }) => value?.hash ?? reason.status), ["a", "b", 413, "c", "d"]);
  assert.deepEqual(accepted, [["a", "b"], ["c", "d"]]);
});

test("a cancelled transaction is left out of the next attempt", async (t) => {
  const { peer, next } = await start(t);
  const abort = new AbortController();
  const calls = [assert.rejects(peer.submit("a", { signal: abort.signal }), { name: "AbortError" }), peer.submit("b")];
  const first = await next();
  abort.abort();
  refuse(first.response, 503, "BUSY");
  const retry = await next();
  assert.deepEqual(retry.texts, ["b"]);
  retry.end(receipt);
  await Promise.all(calls);
});

test("a flush waits for transactions, and leaves their failures to their callers", async (t) => {
  const { peer, next } = await start(t);
  const refused = assert.rejects(peer.submit("a"), { code: "READ_ONLY" });
  let isFlushed = false;
  const flushed = peer.flush().then(() => {
    isFlushed = true;
  });
  const { response } = await next();
  const wasEarly = isFlushed;
  refuse(response, 403, "READ_ONLY");
  await Promise.all([refused, flushed]);
  assert.equal(wasEarly, false);
});

test("a transaction with an impossible wait is not sent", async (t) => {
  const node = await fakeNode(t, (_, response) => say(response, 202, receipt("a")));
  for (const wait of [Wait.copies(1), Wait.copies(4), Wait.custody({ seconds: 21 }), Wait.custody({ seconds: 0.5 })]) {
    await assert.rejects(new PeerClient(node).submit("a", wait), { code: "BAD_PARAMETER", status: 400 });
  }
  assert.deepEqual(node.requests, []);
});
