// The contract of the client, against the first of three real nodes. TypeScriptClientIT runs it as
// `node contract.js DATA_FOLDER`, carries out each line `control: COMMAND`, and replies with a line on standard input.
import assert from "node:assert/strict";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { after, test } from "node:test";
import { FailurePolicy, isEnvelope, PeerClient, Wait } from "sorcha-peer-client";
import { consume, gate, temporaryFolder, text, until } from "./support.js";

const dataFolder = process.argv[2];
const peer = new PeerClient({ dataFolder });

const replies = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
after(() => process.stdin.destroy());

async function control(command) {
  console.log(`\ncontrol: ${command}`);
  await replies.next();
}

/** Submits `NAME 0`, `NAME 1` and so on in this order, and returns them with the cursor before the first. */
async function backlog(name, count) {
  const texts = Array.from({ length: count }, (_, number) => `${name} ${number}`);
  const receipts = await Promise.all(texts.map((each) => peer.submit(each)));
  return { texts, receipts, start: { after: receipts[0].sequence - 1 } };
}

const NEWEST = { after: "newest" };

const stateOf = async (name) => (await peer.subscribers()).find((each) => each.name === name);
const caughtUp = (name) => until(async () => (await stateOf(name))?.behind === 0);

test("a submission waits for custody, and has a status and its bytes", async () => {
  const receipt = await peer.submit("custody", Wait.custody());
  assert.deepEqual([receipt.reached, receipt.nodes.length, receipt.already], [true, 3, false]);
  assert.ok((await peer.submit("copies", Wait.copies(2))).nodes.length >= 2);
  assert.equal((await peer.submit("strict", Wait.custody().strict())).nodes.length, 3);
  await assert.rejects(peer.submit("too many", Wait.copies(9)), { code: "BAD_PARAMETER" });

  const status = await peer.status(receipt.hash, Wait.custody());
  assert.deepEqual([status.held, status.custody], [true, 2]);
  assert.equal(text({ bytes: await peer.find(receipt.hash) }), "custody");
  assert.equal(await peer.find("0".repeat(64)), null);
  assert.equal(await peer.status("0".repeat(64)), null);
});

test("the node reports its health and its dead letters", async () => {
  assert.match((await peer.health()).verdict, /^(healthy|connecting|degraded|unhealthy)$/);
  assert.equal((await peer.deadLetters().next()).done, true);
  assert.equal(await peer.retryDeadLetters({ all: true }), 0);
  assert.equal(await peer.discardDeadLetters({ reason: "larger" }), 0);
});

test("deliveries have their sender and time", async (t) => {
  const seen = [];
  await consume(t, peer.subscriber("details"), (delivery) => seen.push(delivery), NEWEST).ready();
  await control("submit elsewhere");
  await until(() => seen.length > 0);
  assert.match(seen[0].from, /^[0-9a-f]{64}$/);
  assert.ok(seen[0].receivedAt > 0);

  for await (const delivery of peer.deliveriesAfter(seen[0].sequence - 1, { details: true })) {
    assert.deepEqual(delivery, seen[0]);
    break;
  }
});

test("a consumer gets everything in order, and disposing of it saves the last acknowledgement", async (t) => {
  const { texts, receipts, start } = await backlog("ordered", 600);
  const seen = [];
  const consumer = consume(t, peer.subscriber("ordered"), (delivery) => seen.push(text(delivery)), start);
  await until(() => seen.length === texts.length);

  await consumer[Symbol.asyncDispose]();

  assert.deepEqual(seen, texts);
  assert.equal((await stateOf("ordered")).acknowledged, receipts.at(-1).sequence);
  await consumer.await();
});

test("close waits for a slow handler, and the next consumer continues after it", async (t) => {
  const { texts, start } = await backlog("slow", 3);
  const seen = [];
  const finish = gate();
  const first = consume(t, peer.subscriber("slow"), (delivery) => seen.push(text(delivery)) && finish, start);
  await until(() => seen.length === 1);

  const closed = first.close();
  assert.equal((await stateOf("slow")).behind, 3, "nothing is acknowledged while the handler runs");
  finish.open();
  assert.equal(await closed, true);
  assert.equal(seen.length, 1);

  consume(t, peer.subscriber("slow"), (delivery) => seen.push(text(delivery)));
  await caughtUp("slow");
  assert.deepEqual(seen, texts);
});

test("a throwing handler gets the same delivery again before any later one", async (t) => {
  const { texts, start } = await backlog("throwing", 2);
  const seen = [];
  const attempts = [];
  const failTwice = (delivery) => {
    if (seen.push(text(delivery)) <= 2) throw new Error("not yet");
  };
  const onError = (_error, _delivery, attempt) => attempts.push(attempt);
  consume(t, peer.subscriber("throwing"), failTwice, { ...start, onError });
  await caughtUp("throwing");
  assert.deepEqual(seen, [texts[0], texts[0], texts[0], texts[1]]);
  assert.deepEqual(attempts, [1, 2]);
});

test("a handler can close its own consumer", async (t) => {
  const { start } = await backlog("self-closing", 3);
  const consumer = consume(t, peer.subscriber("self-closing"), () => peer.health().then(() => consumer.close()), start);
  await consumer.await();
  assert.equal((await stateOf("self-closing")).behind, 2);
});

test("closing during the backoff leaves the delivery unacknowledged", async (t) => {
  const { start } = await backlog("backoff", 1);
  const failed = gate();
  const subscriber = peer.subscriber("backoff").onFailure(FailurePolicy.retryForever().backoff(3_600_000, 3_600_000));
  const consumer = consume(t, subscriber, () => Promise.reject(new Error("no")), { ...start, onError: failed.open });
  await failed;
  await consumer.close();
  assert.equal((await stateOf("backoff")).behind, 1);
});

test("failures that do not count never lead to a rejection", async (t) => {
  const { receipts, start } = await backlog("outage", 1);
  const policy = FailurePolicy.rejectAfter(1)
    .backoff(1, 1)
    .counting((error) => error instanceof SyntaxError);
  let attempts = 0;
  const failFourTimes = () => ++attempts < 5 && Promise.reject(new Error("the database is away"));
  consume(t, peer.subscriber("outage").onFailure(policy), failFourTimes, start);
  await caughtUp("outage");
  assert.equal(attempts, 5);
  assert.deepEqual((await peer.status(receipts[0].hash)).verdicts, []);
});

for (const shared of [false, true]) {
  const name = shared ? "rejecting-shared" : "rejecting";
  test(`${name}: the policy records a rejection and moves on`, async (t) => {
    const { texts, receipts, start } = await backlog(name, 2);
    const subscriber = peer.subscriber(name).onFailure(FailurePolicy.rejectAfter(2));
    const seen = [];
    const refuseFirst = (delivery) => {
      seen.push(text(delivery));
      if (text(delivery) === texts[0]) throw new Error("x".repeat(300));
    };
    consume(t, shared ? subscriber.shared() : subscriber, refuseFirst, start);
    await caughtUp(name);

    assert.deepEqual(seen.toSorted(), [texts[0], texts[0], texts[1]]);
    const [verdict] = (await peer.status(receipts[0].hash)).verdicts;
    assert.deepEqual([verdict.subscriber, verdict.accepted, verdict.reason], [name, false, "x".repeat(200)]);

    assert.deepEqual(await subscriber.accept(receipts[0].hash), { rejected: false });
    await subscriber.reject(receipts[1].hash, "no such account");
    assert.equal((await peer.status(receipts[1].hash)).verdicts[0].reason, "no such account");
  });
}

/** Sends an operator's request about a subscriber. */
async function operate(name, action, body) {
  const { api } = JSON.parse(readFileSync(join(dataFolder, "node.json"), "utf8"));
  const headers = { Authorization: `Bearer ${readFileSync(join(dataFolder, "api.token"), "utf8").trim()}` };
  const request = { method: "POST", headers, body: JSON.stringify(body) };
  assert.equal((await fetch(`${api}/api/v1/subscribers/${name}/${action}`, request)).status, 200);
}

for (const shared of [false, true]) {
  const name = shared ? "stuck-shared" : "stuck";
  test(`${name}: an operator sees the error, skips the item, retries it and rewinds`, async (t) => {
    const since = new Date(Date.now() + 2);
    await until(() => Date.now() >= since.getTime());
    const { texts, receipts } = await backlog(name, 2);
    const subscriber = peer.subscriber(name).onFailure(FailurePolicy.retryForever().backoff(5, 5));
    const seen = [];
    let isFixed = false;
    const handler = (delivery) => {
      if (text(delivery) === texts[0] && !isFixed) throw new Error("unknown article");
      seen.push([text(delivery), delivery.retry]);
    };
    consume(t, shared ? subscriber.shared() : subscriber, handler, { since });
    await until(async () => (await stateOf(name))?.failure?.error === "unknown article");

    await operate(name, "skip", { sequence: receipts[0].sequence });
    await caughtUp(name);
    assert.deepEqual(seen, [[texts[1], undefined]]);

    isFixed = true;
    await operate(name, "rejections/retry", { all: true });
    await until(async () => (await stateOf(name)).retrying === 0);
    assert.deepEqual(seen.at(-1), [texts[0], true]);

    seen.length = 0;
    await operate(name, "move", { since: since.getTime() });
    await until(() => seen.length === 2);
  });
}

test("an aborted signal stops each kind of reader after the current delivery", async (t) => {
  const { receipts, start } = await backlog("aborted", 20);
  for (const read of [
    (signal) => peer.deliveriesAfter(start.after, { signal }),
    (signal) => peer.deliveriesAfter(start.after, { signal, details: true }),
    (signal) => peer.subscriber("aborted-loop").deliveries({ ...start, signal }),
  ]) {
    const abort = new AbortController();
    let count = 0;
    const loop = async () => {
      for await (const _ of read(abort.signal)) if (++count === 5) abort.abort();
    };
    await assert.rejects(loop, { name: "AbortError" });
    assert.equal(count, 5);
  }

  const abort = new AbortController();
  const stopAtFifth = ({ sequence }) => sequence === receipts[4].sequence && abort.abort();
  await consume(t, peer.subscriber("aborted"), stopAtFifth, { ...start, signal: abort.signal }).await();
  assert.equal((await stateOf("aborted")).acknowledged, receipts[4].sequence);
});

test("a consumer ends when its name is taken or removed", async (t) => {
  const first = consume(t, peer.subscriber("taken"), () => {}, NEWEST);
  await first.ready();
  const second = consume(t, peer.subscriber("taken"), () => {});
  await assert.rejects(first.await(), { code: "SUBSCRIBER_TAKEN" });
  await second.ready();

  const removed = assert.rejects(second.await(), { code: "NO_SUCH_SUBSCRIBER" });
  assert.equal(await peer.removeSubscriber("taken"), true);
  await removed;
  assert.equal(await peer.removeSubscriber("taken"), false);
  await assert.rejects(consume(t, peer.subscriber("a&b"), () => {}).await(), { code: "BAD_SUBSCRIBER" });
});

test("the removal of a subscriber reports its backlog", async (t) => {
  const consumer = consume(t, peer.subscriber("leaving"), () => {}, NEWEST);
  await consumer.ready();
  await consumer.close();
  await peer.submit("left behind");

  assert.equal((await peer.removeSubscriberWithReport("leaving")).behind, 1);
  assert.equal(await peer.removeSubscriberWithReport("leaving"), null);
});

test("shared workers handle each transaction once, and take over from one that closes", async (t) => {
  const { texts, start } = await backlog("shared", 40);
  const workers = peer.subscriber("shared").shared({ prefetch: 4, ackSeconds: 3_600 });
  const [slow, fast] = [[], []];
  const finish = gate();
  const first = consume(t, workers, (delivery) => slow.push(text(delivery)) && finish, start);
  await until(() => slow.length === 1);
  consume(t, workers, (delivery) => fast.push(text(delivery)));
  await until(() => fast.length >= 36);

  const closed = first.close();
  finish.open();
  await closed;
  await caughtUp("shared");

  assert.deepEqual([...slow, ...fast].sort(), texts.toSorted());
});

test("failing deliveries do not starve the others, even if they fill the prefetch", async (t) => {
  const { texts, start } = await backlog("poison", 10);
  const handled = [];
  const refuseThree = (delivery) => {
    if (texts.indexOf(text(delivery)) < 3) throw new Error("poison");
    handled.push(text(delivery));
  };
  consume(t, peer.subscriber("poison").shared({ prefetch: 2, ackSeconds: 3_600 }), refuseThree, start);
  await until(() => handled.length === 7);
  assert.deepEqual(handled.sort(), texts.slice(3));
});

test("a consumer follows its token file, and keeps to that token's rights", async (t) => {
  const tokenFile = join(temporaryFolder(t), "token");
  const accepts = (token) => new PeerClient({ dataFolder, token }).health().then(Boolean, () => false);
  const rotate = async (token) => {
    writeFileSync(tokenFile, `${token}\n`);
    writeFileSync(join(dataFolder, "api.tokens"), `reader read ${token}\n`, { mode: 0o600 });
    await until(() => accepts(token));
  };
  await rotate("a".repeat(40));
  const reader = new PeerClient({ dataFolder, tokenFile });
  await assert.rejects(reader.submit("forbidden"), { code: "MISSING_RIGHT" });
  const seen = [];
  await consume(t, reader.subscriber("rotated"), (delivery) => seen.push(text(delivery)), NEWEST).ready();

  await rotate("b".repeat(40));
  const { texts } = await backlog("rotated", 1);
  await caughtUp("rotated");

  assert.deepEqual([...new Set(seen)], texts);
});

test("nothing is lost while the node restarts with a new token", async (t) => {
  const idle = new PeerClient({ dataFolder });
  await idle.health();
  const retries = [];
  const busy = new PeerClient({ dataFolder, onRetry: (reason) => retries.push(reason) });
  const { texts, start } = await backlog("before", 400);
  const [exclusive, shared, looped] = [new Set(), new Set(), new Set()];
  const stopped = gate();
  const collect = (seen) => (delivery) => seen.add(text(delivery)).size === 100 && stopped;
  consume(t, busy.subscriber("restart"), collect(exclusive), start);
  consume(t, busy.subscriber("restart-shared").shared(), collect(shared), start);
  const loop = (async () => {
    const subscriber = busy.subscriber("restart-loop");
    for await (const delivery of subscriber.deliveries(start)) {
      await collect(looped)(delivery);
      void subscriber.acknowledge(delivery.sequence);
      if (looped.size === 600) break;
    }
  })();
  await until(() => [exclusive, shared, looped].every((seen) => seen.size === 100));

  await control("stop");
  stopped.open();
  const during = Array.from({ length: 200 }, (_, number) => `during ${number}`);
  const submitted = Promise.all(during.map((each) => busy.submit(each)));
  await assert.rejects(peer.health(), { code: "UNREACHABLE" });
  rmSync(join(dataFolder, "api.token"));
  await control("start");
  await Promise.all([submitted, loop]);
  await Promise.all([caughtUp("restart"), caughtUp("restart-shared")]);

  assert.deepEqual([...exclusive], [...texts, ...during]);
  assert.deepEqual([...looped], [...exclusive]);
  assert.deepEqual(shared, exclusive);
  assert.ok(retries.length > 0);
  assert.equal((await idle.submit(texts[0])).already, true);
});

test("messages keep their order, bytes and headers, and equal payloads stay separate", async (t) => {
  const stock = peer.topic("stock.eu");
  const headers = { source: " till 3 + 100 % \u00e9\u{1f4e6}", empty: "" };
  const large = Buffer.alloc(3 << 20, 0xfe);
  const payloads = ["5", "4", "5", "", "\uFEFFa\r\nb", Buffer.from([0xff, 0]), large, "last"];
  const receipts = await Promise.all(payloads.map((each) => stock.publish(each, { headers })));
  await peer.topic("orders").publish("another topic");
  assert.deepEqual(
    receipts.map((each) => each.number),
    [1, 2, 3, 4, 5, 6, 7, 8],
  );

  const seen = [];
  consume(t, peer.topic("stock.*").subscriber("shop"), (message) => seen.push(message));
  await until(() => seen.length === payloads.length);
  await caughtUp("shop");
  for (const [index, message] of seen.entries()) {
    assert.ok(Buffer.from(payloads[index]).equals(message.bytes), `payload ${index}`);
    assert.deepEqual([message.topic, message.order, message.headers], ["stock.eu", "next", headers]);
    assert.equal(message.envelope, receipts[index].envelope);
  }
  const listed = (await peer.topics()).find((each) => each.name === "stock.eu");
  assert.deepEqual([listed.messages, listed.origins], [8, [seen[0].origin]]);
  assert.deepEqual(await peer.topicPage("stock.eu", { limit: 1 }), { topics: [listed], next: undefined });
  assert.deepEqual((await peer.topicPage("stock.eu", { after: "stock.eu" })).topics, []);

  for await (const message of stock.messagesAfter(seen[0].position, { id: seen[0].id })) {
    assert.deepEqual(message, seen[1]);
    break;
  }
  await assert.rejects(stock.messagesAfter(seen[0].position, { id: seen[1].id }).next(), { code: "CURSOR_AHEAD" });
});

test("a key publishes once, and a message can wait for custody", async () => {
  const keyed = peer.topic("keyed");
  const first = await keyed.publish("a", { key: "row-1", wait: Wait.custody() });
  assert.deepEqual([first.already, first.reached, first.nodes.length], [false, true, 3]);
  const again = await keyed.publish("a", { key: "row-1" });
  assert.deepEqual([again.already, again.number], [true, first.number]);
  await assert.rejects(keyed.publish("b", { key: "row-1" }), { code: "KEY_REUSED" });
});

test("both routes carry a deadline, and only a reader that accepts it gets an expired message", async (t) => {
  const [past, future] = [1.7e12, 4e12];
  const commands = peer.topic("commands");
  await Promise.all([
    commands.publish("old", { expiresAt: new Date(past), headers: { source: "test" } }),
    commands.publish("plain"),
    commands.publish(Buffer.alloc(600 << 10), { expiresAt: future, wait: Wait.copies(2) }),
  ]);
  const read = [];
  for await (const { expiresAt, expired } of commands.messagesAfter(0, { accept: ["expired"] })) {
    if (read.push([expiresAt, expired]) === 3) break;
  }
  assert.deepEqual(read, [[past, true], [undefined, undefined], [future, undefined]]);

  const handled = [];
  consume(t, commands.subscriber("commands"), ({ number }) => handled.push(number), { after: 0 });
  await until(() => handled.includes(3));
  await until(async () => (await stateOf("commands")).expired === 1);
  assert.deepEqual([handled, (await stateOf("commands")).rejected], [[2, 3], 0]);
  for await (const { number } of commands.messagesAfter(0)) {
    assert.equal(number, 2);
    break;
  }
});

test("workers share messages, and the node keeps the one that they give up on", async (t) => {
  const texts = ["a", "poison", "b", "c"];
  await Promise.all(texts.map((each) => peer.topic("jobs").publish(each)));
  const workers = peer.topic("jobs").subscriber("jobs").shared({ prefetch: 1 }).onFailure(FailurePolicy.rejectAfter(2));
  const done = [];
  const work = (message) => (message.text === "poison" ? assert.fail("unreadable") : done.push(message.text));
  consume(t, workers, work, { after: 0 });
  consume(t, workers, work, { after: 0 });

  await until(async () => done.length === 3 && (await stateOf("jobs")).rejected === 1);
  await caughtUp("jobs");
  assert.deepEqual(done.sort(), ["a", "b", "c"]);
  assert.deepEqual((await stateOf("jobs")).topics, ["jobs"]);
});

test("a reader of transactions gets envelopes only on request", async (t) => {
  const { start } = await backlog("before an envelope", 1);
  await peer.topic("mixed").publish("a message");
  await peer.submit("after an envelope");
  const all = [];
  const plain = [];
  consume(t, peer.subscriber("mixed"), (delivery) => all.push(isEnvelope(delivery)), { ...start, withEnvelopes: true });
  consume(t, peer.subscriber("plain"), (delivery) => plain.push(text(delivery)), start);

  await until(() => all.length === 3 && plain.length === 2);
  assert.deepEqual(all, [false, true, false]);
  assert.deepEqual(plain, ["before an envelope 0", "after an envelope"]);
  for (const [withEnvelopes, details] of [[false, false], [false, true], [true, false], [true, true]]) {
    for await (const delivery of peer.deliveriesAfter(start.after + 1, { withEnvelopes, details })) {
      assert.equal(isEnvelope(delivery), withEnvelopes);
      break;
    }
  }
});

test("a wait that ends without custody says so", async () => {
  await control("isolate");
  const receipt = await peer.submit("alone", Wait.custody({ seconds: 1 }));
  assert.deepEqual([receipt.reached, receipt.nodes.length], [false, 1]);
});
