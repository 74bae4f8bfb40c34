import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { PeerClient, PeerError } from "sorcha-peer-client";
import { fakeNode, refuse, row, say } from "./fake-node.js";

const RECEIPT = { schema: "submit/v1", hash: "ab", sequence: 7, already: false };

/** Returns the first deliveries. */
async function take(count, deliveries) {
  const found = [];
  for await (const each of deliveries) {
    found.push(each);
    if (found.length === count) break;
  }
  return found;
}

function events(response, rows) {
  response.writeHead(200);
  for (const [sequence, hash] of rows) {
    response.write(`id: ${sequence}\nevent: trans`);
    response.write(`action\ndata: {"sequence":${sequence},"hash":"${hash}","size":5}\n\n`);
  }
}

test("submission is repeated until its outcome is known", async (t) => {
  const outcomes = [
    (response) => refuse(response, 503, "BUSY"),
    (response) => response.destroy(),
    (response) => refuse(response, 429, "QUEUE_FULL", { "Retry-After": "1" }),
    (response) => say(response, 202, RECEIPT),
  ];
  const reasons = [];
  const node = await fakeNode(t, (_, response) => outcomes.shift()(response));
  const peer = new PeerClient({ ...node, onRetry: (reason) => reasons.push(reason.code) });

  assert.deepEqual(await peer.submit("order 1"), { hash: "ab", sequence: 7, already: false });
  assert.deepEqual(reasons, ["BUSY", "UNREACHABLE", "QUEUE_FULL"]);
});

test("submissions share requests and get their own outcomes", async (t) => {
  const node = await fakeNode(t, (_, response, sent) => {
    const answers = [];
    for (let at = 0; at < sent.length; at += 4 + sent.readUInt32BE(at)) {
      const text = sent.toString("utf8", at + 4, at + 4 + sent.readUInt32BE(at));
      const problem = { status: 400, code: "EMPTY", detail: "no bytes" };
      answers.push(text === "" ? problem : { ...RECEIPT, hash: text });
    }
    say(response, 200, answers);
  });
  const peer = new PeerClient(node);

  const all = await Promise.allSettled(["a", "", "c"].map((text) => peer.submit(text)));

  assert.deepEqual(all.map((each) => each.value?.hash ?? each.reason.code), ["a", "EMPTY", "c"]);
  assert.deepEqual(node.requests, ["POST /api/v1/transactions/batch"]);
});

test("final refusal is not repeated", async (t) => {
  const node = await fakeNode(t, (_, response) => refuse(response, 403, "READ_ONLY"));
  await assert.rejects(new PeerClient(node).submit("order 1"), { code: "READ_ONLY", isTemporary: false });
  assert.equal(node.requests.length, 1);
});

test("temporary refusal is the result when patience ends", async (t) => {
  const node = await fakeNode(t, (_, response) => refuse(response, 429, "QUEUE_FULL"));
  const peer = new PeerClient({ ...node, patienceMillis: 300 });
  await assert.rejects(peer.submit("order 1"), (refusal) => refusal instanceof PeerError && refusal.code === "QUEUE_FULL");
});

test("deliveries continue after the cursor when the node was away", async (t) => {
  const node = await fakeNode(t, (name, response) => {
    if (node.requests.length === 2) response.destroy();
    else if (name.includes("after=3&")) say(response, 200, Buffer.concat([row(4, "four"), row(6, null)]));
    else say(response, 200, row(7, "seven"));
  });

  const found = await take(3, new PeerClient(node).deliveriesAfter(3));

  assert.deepEqual(found.map(({ sequence, bytes }) => [sequence, bytes && String(bytes)]), [[4, "four"], [6, null], [7, "seven"]]);
  assert.equal(found[0].hash, "04".repeat(32));
  assert.match(node.requests.at(-1), /after=6&/);
});

test("old cursor ends the deliveries", async (t) => {
  const node = await fakeNode(t, (_, response) => refuse(response, 410, "CURSOR_TOO_OLD"));
  await assert.rejects(take(1, new PeerClient(node).deliveriesAfter(3)), { code: "CURSOR_TOO_OLD" });
});

test("a loop waits while its subscriber is suspended, and then gets what is left", async (t) => {
  const warn = t.mock.method(console, "warn", () => {});
  const node = await fakeNode(t, (name, response) => {
    if (name.includes("/stream")) {
      if (node.requests.length > 2) events(response, [[3, "aa"], [4, "bb"]]);
      else refuse(response, 409, "SUBSCRIBER_SUSPENDED");
    } else if (name.includes("/batch")) refuse(response, 410, "CURSOR_TOO_OLD");
    else if (name.endsWith("/aa")) refuse(response, 404, "NOT_FOUND");
    else say(response, 200, Buffer.from("bytes"));
  });

  const found = await take(2, new PeerClient(node).subscriber("orders").deliveries());

  assert.deepEqual(found.map(({ sequence, bytes }) => [sequence, bytes && String(bytes)]), [[3, null], [4, "bytes"]]);
  assert.deepEqual(node.requests.filter((name) => name.startsWith("POST") || name.includes("accept")), []);
  assert.equal(warn.mock.callCount(), 1);
  assert.match(warn.mock.calls[0].arguments[0], /sorcha-peer subscribers resume orders/);
});

test("a node without the gate is refused", async (t) => {
  const node = await fakeNode(t, (_, response) => {
    response.removeHeader("Sorcha-Version");
    say(response, 200, row(1, "a"));
  });
  const peer = new PeerClient(node);
  for (const reader of [peer.deliveriesAfter(0), peer.subscriber("s").deliveries(), peer.topic("t").messagesAfter(0)]) {
    await assert.rejects(reader.next(), { code: "NODE_TOO_OLD", message: /older than 0\.6\.0/ });
  }
  assert.ok(node.requests.every((name) => name.includes("after=0")));
});

test("a reader continues after the envelopes that the node has passed, and keeps their gap", async (t) => {
  const gap = { after: 1, through: 2, cause: "restored" };
  const node = await fakeNode(t, (name, response) => {
    if (name.includes("/batch?after=1&")) response.writeHead(200, { "Sorcha-Next": "9", "Sorcha-Gap": JSON.stringify(gap) }).end();
    else if (name.includes("/batch")) say(response, 200, row(10, "a"));
    else if (name.includes("after=1&")) response.writeHead(200).end("id: 9\n\n");
    else events(response, [[10, "aa"]]);
  });
  const gaps = [];
  const [paged] = await take(1, new PeerClient(node).deliveriesAfter(1, { hash: "ab", onGap: (it) => gaps.push(it) }));
  await take(1, new PeerClient(node).deliveriesAfter(1, { hash: "ab", details: true }));

  assert.deepEqual([paged.gap, gaps], [gap, [gap]]);
  assert.equal(node.requests[1], "GET /api/v1/transactions/batch?after=9&wait=20");
  assert.equal(node.requests[3], "GET /api/v1/transactions/stream?gaps=true&after=9");
});

test("reader ends when another one takes its name", async (t) => {
  const node = await fakeNode(t, (_, response) => {
    response.writeHead(200);
    response.write('event: taken\ndata: {"status":409,"code":"SUBSCRIBER_TAKEN","detail":"a newer stream"}\n\n');
  });
  await assert.rejects(take(1, new PeerClient(node).subscriber("orders").deliveries()), { code: "SUBSCRIBER_TAKEN" });
});

test("aborted signal ends a quiet stream", async (t) => {
  const abort = new AbortController();
  const node = await fakeNode(t, (_, response) => {
    response.writeHead(200);
    response.write(":\n");
    setTimeout(() => abort.abort(), 50);
  });
  const deliveries = new PeerClient(node).subscriber("orders").deliveries({ signal: abort.signal });
  await assert.rejects(take(1, deliveries), { name: "AbortError" });
});

test("many acknowledgements become few requests", async (t) => {
  const sent = [];
  const node = await fakeNode(t, (_, response, body) => {
    sent.push(JSON.parse(body).sequence);
    if (sent.length === 2) refuse(response, 409, "NOT_SENT");
    else say(response, 200, {});
  });
  const orders = new PeerClient(node).subscriber("orders");

  const first = [1, 2, 3].map((sequence) => orders.acknowledge(sequence));
  assert.deepEqual(await Promise.all(first), [true, true, true]);
  assert.equal(await orders.acknowledge(9), false, "the node restarted and sends it again");
  assert.deepEqual(sent, [3, 9]);
});

test("acknowledgement is retried while the patience lasts, and then returns false", async (t) => {
  const node = await fakeNode(t, (_, response) =>
    node.requests.length < 4 ? response.destroy() : say(response, 200, {}),
  );
  const impatient = new PeerClient({ ...node, patienceMillis: 0 }).subscriber("orders");

  assert.equal(await impatient.acknowledge(1), false);
  assert.equal(await new PeerClient(node).subscriber("orders").acknowledge(1), true);
  assert.equal(await impatient.acknowledge(1), true, "the first attempt needs no patience");
});

test("node in a data folder must present the certificate from there", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "peer-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const certificate = (name) => {
    const files = ["-keyout", join(folder, `${name}.key`), "-out", join(folder, `${name}.crt`)];
    const kind = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=node"];
    execFileSync("openssl", ["req", "-x509", ...kind, ...files], { stdio: "ignore" });
  };
  try {
    ["own", "other"].forEach(certificate);
  } catch {
    t.skip("openssl is not installed");
    return;
  }
  const tokens = [];
  const tls = { key: readFileSync(join(folder, "own.key")), cert: readFileSync(join(folder, "own.crt")) };
  const server = createServer(tls, (request, response) => {
    tokens.push(request.headers.authorization);
    request.resume();
    say(response, 202, RECEIPT);
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  t.after(() => {
    server.close();
    server.closeAllConnections();
  });
  const trust = (name) => {
    const node = { api: `https://127.0.0.1:${server.address().port}`, apiCertificate: join(folder, `${name}.crt`) };
    writeFileSync(join(folder, "node.json"), JSON.stringify(node));
  };
  writeFileSync(join(folder, "api.token"), "token\n");

  trust("other");
  const peer = new PeerClient({ dataFolder: folder, patienceMillis: 50 });
  await assert.rejects(peer.submit("order 1"), /certificate is not the one/);
  assert.deepEqual(tokens, []);

  trust("own");
  assert.equal((await peer.submit("order 1")).sequence, 7);
  assert.deepEqual(tokens, ["Bearer token"]);
});

test("a reader with its own cursor gets the gaps of pages and refusals", async (t) => {
  const gap = { after: 1, through: 4, cause: "damaged" };
  const node = await fakeNode(t, (request, response) => {
    if (request.includes("after=1&")) {
      response.writeHead(200, { "Sorcha-Gap": JSON.stringify(gap) }).end(Buffer.concat([row(5, "a"), row(6, "b")]));
    } else {
      say(response, 410, { status: 410, code: "CURSOR_TOO_OLD", gap });
    }
  });
  const deliveries = new PeerClient(node).deliveriesAfter(1);

  assert.deepEqual((await deliveries.next()).value.gap, gap);
  assert.equal((await deliveries.next()).value.gap, undefined);
  await assert.rejects(deliveries.next(), { code: "CURSOR_TOO_OLD", gap });
  assert.ok(node.requests[1].endsWith(`&afterHash=${"06".repeat(32)}`));
});

test("a subscriber gets the gap of an event", async (t) => {
  const gap = { after: 1, through: 4, cause: "restored" };
  const node = await fakeNode(t, (request, response) => {
    if (request.includes("/stream")) {
      response.writeHead(200).write(`event: transaction\ndata: ${JSON.stringify({ sequence: 5, gap })}\n\n`);
    } else {
      say(response, 200, row(5, "a"));
    }
  });
  const deliveries = new PeerClient(node).subscriber("orders").deliveries();

  assert.deepEqual((await deliveries.next()).value.gap, gap);
  await deliveries.return();
});

test("damage that is found after its event reaches a subscriber as a gap, not as missing bytes", async (t) => {
  const gap = { after: 1, through: 2, cause: "damaged" };
  let streams = 0;
  const node = await fakeNode(t, (request, response) => {
    if (request.includes("/stream")) {
      const event = streams++ === 0 ? { sequence: 2 } : { sequence: 3, gap };
      response.writeHead(200).write(`event: transaction\ndata: ${JSON.stringify(event)}\n\n`);
    } else if (request.includes("after=1&")) {
      say(response, 410, { status: 410, code: "CURSOR_TOO_OLD", gap });
    } else if (request.includes("after=2&")) {
      say(response, 200, row(3, "a"));
    } else {
      say(response, 404, { status: 404, code: "NOT_FOUND" });
    }
  });
  const deliveries = new PeerClient(node).subscriber("orders").deliveries();

  const { value } = await deliveries.next();
  assert.deepEqual([value.sequence, value.gap], [3, gap]);
  await deliveries.return();
});

test("a reader that starts at 0 passes pruned transactions until it has left their gap", async (t) => {
  const pages = [2, 6, 7];
  const node = await fakeNode(t, (_, response) => {
    const sequence = pages.shift();
    const gap = JSON.stringify({ after: 0, through: 5, cause: "pruned" });
    response.writeHead(200, sequence < 7 ? { "Sorcha-Gap": gap } : {}).end(row(sequence, "own"));
  });
  await take(3, new PeerClient(node).deliveriesAfter(0));
  const skipping = node.requests.map((name) => name.includes("skipPruned=true"));
  assert.deepEqual(skipping, [false, true, false]);
});

test("submissions keep their order when the first request is refused", async (t) => {
  const stored = [];
  const node = await fakeNode(t, (_, response, sent) => {
    if (node.requests.length === 1) return refuse(response, 503, "BUSY");
    const before = stored.length;
    for (let at = 0; at < sent.length; at += 4 + sent.readUInt32BE(at)) {
      stored.push(sent.toString("utf8", at + 4, at + 4 + sent.readUInt32BE(at)));
    }
    return say(response, 200, new Array(stored.length - before).fill(RECEIPT));
  });
  const peer = new PeerClient(node);
  const texts = Array.from({ length: 3000 }, (_, number) => String(number));

  await Promise.all(texts.map((text) => peer.submit(text)));

  assert.deepEqual(stored, texts);
});
