import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { promisify } from "node:util";
import { FailurePolicy, PeerClient } from "sorcha-peer-client";
import { Acknowledgements } from "../dist/acknowledgements.js";
import { fakeNode, refuse, row, say } from "./fake-node.js";
import { consume, gate, until } from "./support.js";

const event = (sequence, more) => {
  const hash = sequence.toString(16).padStart(2, "0").repeat(32);
  return `event:transaction\ndata:${JSON.stringify({ sequence, hash, ...more })}\n\n`;
};
const THREE = event(1) + event(2) + event(3);

/** Starts a node with three transactions. `routes` overrides its responses by the last word of the path. */
async function subscriberOf(t, events, routes = {}, options = {}) {
  const acks = [];
  const streams = [];
  const defaults = {
    stream: (response) => {
      streams.push(response);
      response.writeHead(200).write(events);
    },
    batch: (response) => say(response, 200, Buffer.concat([row(1, "a"), row(2, "b"), row(3, "c")])),
    ack: (response) => say(response, 200, {}),
    release: (response) => refuse(response, 404, "NO_SUCH_PATH"),
    failures: (response) => refuse(response, 404, "NO_SUCH_PATH"),
    extend: (response) => refuse(response, 404, "NO_SUCH_PATH"),
  };
  const node = await fakeNode(t, (name, response, sent) => {
    const route = name.split("?")[0].split("/").at(-1);
    if (route === "ack") acks.push(JSON.parse(sent));
    (routes[route] ?? defaults[route])(response, sent);
  });
  return { orders: new PeerClient({ ...node, ...options }).subscriber("orders"), acks, streams };
}

test("handlers do not wait for acknowledgements, but close does", async (t) => {
  const flushed = gate();
  const { orders, acks } = await subscriberOf(t, THREE, {
    ack: (response) => flushed.then(() => say(response, 200, {})),
  });
  const handled = [];
  const consumer = consume(t, orders, ({ sequence }) => handled.push(sequence));
  await until(() => handled.length === 3 && acks.length === 1);

  const closed = consumer.close();
  flushed.open();

  assert.equal(await closed, true);
  assert.deepEqual(acks.at(-1), { sequence: 3 });
});

test("a subscriber of transactions has an automatic window, unless it fixes one or is shared", async (t) => {
  const { orders, streams } = await subscriberOf(t, "");
  for (const subscriber of [orders, orders.window(256), orders.window(256).shared()]) {
    await consume(t, subscriber, () => {}).ready();
  }
  const windows = streams.map(({ req }) => req.url.match(/\w*window=\w+/gi));
  assert.deepEqual(windows, [["autoWindow=true"], ["window=256"], null]);
});

for (const [window, expected] of [
  [256, [1, 10, 138, 266, 394, 450]],
  [undefined, [1, 10, 147, 412, 450]],
]) {
  test(`a consumer with ${window ? "a fixed" : "an automatic"} window acknowledges after 100 ms, or before the window is full`, async (t) => {
    t.mock.timers.enable({ apis: ["setTimeout"] });
    t.mock.method(performance, "now", () => 0);
    const sent = [];
    const subscription = { window, acknowledge: async (sequences) => sent.push(sequences.at(-1)) > 0 };
    const acknowledgements = new Acknowledgements(subscription, true);
    const handle = async (first, last) => {
      for (let sequence = first; sequence <= last; sequence++) {
        void acknowledgements.share(sequence, 0, undefined);
        await nextTurn();
      }
    };

    await handle(1, 10);
    t.mock.timers.tick(100);
    await nextTurn();
    await handle(11, 450);
    acknowledgements.hurry();
    await nextTurn();

    assert.deepEqual(sent, expected);
  });
}

test("a slow handler that never waits does not keep its acknowledgements back", async (t) => {
  let now = 0;
  t.mock.method(performance, "now", () => now);
  const sequences = Array.from({ length: 250 }, (_, index) => index + 1);
  const { orders, acks } = await subscriberOf(t, sequences.map((each) => event(each)).join(""), {
    batch: (response) => say(response, 200, Buffer.concat(sequences.map((each) => row(each, "a")))),
  });
  const acksSeen = [];
  const consumer = consume(t, orders, () => {
    now += 1_000;
    acksSeen.push(acks.length);
  });
  await until(() => acksSeen.length === sequences.length);
  await consumer.close();
  assert.ok(acksSeen.at(-1) > 1);
});

test("a consumer with a full window learns at once that its name was taken", async (t) => {
  const stuck = gate();
  const events = Array.from({ length: 16_384 }, (_, index) => event(index + 1, { from: "ab".repeat(32) }));
  const { orders, streams } = await subscriberOf(t, events.join(""));
  let handled = 0;
  const consumer = consume(t, orders, () => ++handled && stuck);
  await until(() => handled === 1);

  // The client answers the end of the connection only when it has read everything.
  const { socket } = streams[0];
  streams[0].end('event: taken\ndata: {"status":409,"code":"SUBSCRIBER_TAKEN"}\n\n', () => socket.end());
  await until(() => socket.destroyed).finally(stuck.open);

  await assert.rejects(consumer.await(), { code: "SUBSCRIBER_TAKEN" });
  assert.equal(handled, 1);
});

test("a subscriber that the node has lost is not created again", async (t) => {
  let streams = 0;
  const { orders } = await subscriberOf(t, "", {
    stream: (response) => {
      streams++;
      response.writeHead(200).end();
    },
    release: (response) => refuse(response, 404, "NO_SUCH_SUBSCRIBER"),
  });
  const lost = { code: "NO_SUCH_SUBSCRIBER", message: /may have been missed/ };
  await assert.rejects(orders.consume(() => {}).await(), lost);
  await assert.rejects(orders.deliveries().next(), lost);
  assert.equal(streams, 2);
});

test("close gives up on a node that does not save the acknowledgements", async (t) => {
  const { orders, acks } = await subscriberOf(t, THREE, { ack: () => {} }, { patienceMillis: 50 });
  const consumer = consume(t, orders, () => {});
  await until(() => acks.length > 0);
  assert.equal(await consumer.close(), false);
});

test("unknown events are ignored, and a malformed one only interrupts the stream", async (t) => {
  const texts = ["event: transaction\ndata: {\n\n", `event: news\ndata: {}\n\ndata: plain\n\n${THREE}`];
  const { orders } = await subscriberOf(t, "", { stream: (response) => response.writeHead(200).write(texts.shift()) });
  const handled = [];
  const consumer = consume(t, orders, ({ sequence }) => handled.push(sequence));
  await until(() => handled.length === 3);
  await consumer.close();
  assert.deepEqual(handled, [1, 2, 3]);
});

test("a gap is reported once, before its delivery", async (t) => {
  const gap = { after: 1, through: 2, cause: "pruned" };
  const { orders } = await subscriberOf(t, event(3, { gap }));
  const seen = [];
  const failOnce = ({ sequence }) => {
    if (seen.push(sequence) === 2) throw new Error("not yet");
  };
  const consumer = consume(t, orders, failOnce, { onGap: (reported) => seen.push(reported) });
  await until(() => seen.length === 3);
  await consumer.close();
  assert.deepEqual(seen, [gap, 3, 3]);
});

test("a gap is reported without a later transaction, and then confirmed", async (t) => {
  const gap = { after: 1, through: 1, cause: "absent" };
  const { orders, acks } = await subscriberOf(t, `event: gap\ndata: ${JSON.stringify(gap)}\n\n`);
  const seen = [];
  const consumer = consume(t, orders, () => {}, { onGap: (reported) => seen.push(reported) });
  await until(() => acks.length === 1);
  await consumer.close();
  assert.deepEqual([seen, acks], [[gap], [{ gap: 1 }]]);
});

test("a consumer that refuses a gap ends without acknowledging it", async (t) => {
  const { orders, acks } = await subscriberOf(t, event(3, { gap: { after: 1, through: 2, cause: "lost" } }));
  const consumer = consume(t, orders, () => {}, { onGap: () => Promise.reject(new Error("incomplete")) });
  await assert.rejects(consumer.await(), /incomplete/);
  assert.deepEqual(acks, []);
});

for (const [options, accept] of [[{}, null], [{ onGap: () => {} }, "loss"]]) {
  test(`a suspended consumer that accepts ${accept ?? "nothing"} leaves resuming to the node`, async (t) => {
    t.mock.method(console, "warn", () => {});
    const asked = [];
    const stream = (response) =>
      asked.push(new URLSearchParams(response.req.url).get("accept")) > 2
        ? response.writeHead(200).write(event(3))
        : refuse(response, 409, "SUBSCRIBER_SUSPENDED");
    const { orders, acks } = await subscriberOf(t, "", { stream, resume: () => assert.fail("resumed") });
    const consumer = consume(t, orders, () => {}, options);
    await until(() => acks.length > 0);
    await consumer.close();
    assert.deepEqual([acks, asked], [[{ sequence: 3 }], [accept, accept, accept]]);
  });
}

test("a token that may give no verdict still lets the node keep the transaction", async (t) => {
  const kept = [];
  const { orders, acks } = await subscriberOf(t, event(1), {
    verdicts: (response) => refuse(response, 403, "MISSING_RIGHT"),
    rejections: (response, sent) => kept.push(JSON.parse(sent)) && say(response, 200, {}),
  });
  consume(t, orders.onFailure(FailurePolicy.rejectAfter(1)), () => Promise.reject(new Error("bad")));
  await until(() => acks.length === 1);
  assert.deepEqual(kept, [{ position: 1, reason: "bad" }]);
});

test("a rejection that cannot be recorded is not acknowledged", async (t) => {
  const { orders, acks } = await subscriberOf(t, THREE, {
    verdicts: (response) => refuse(response, 403, "MISSING_RIGHT"),
    rejections: (response) => refuse(response, 403, "MISSING_RIGHT"),
  });
  const consumer = consume(t, orders.onFailure(FailurePolicy.rejectAfter(1)), () => Promise.reject(new Error("bad")));
  await assert.rejects(consumer.await(), { code: "MISSING_RIGHT" });
  assert.deepEqual(acks, []);
});

test("a shared worker retries by itself if the node cannot take a delivery back", async (t) => {
  const { orders, acks } = await subscriberOf(t, THREE);
  const seen = [];
  const consumer = consume(t, orders.shared(), ({ sequence }) => {
    if (seen.push(sequence) === 1) throw new Error("not yet");
  });
  const acknowledged = () => acks.flatMap(({ sequences }) => sequences);
  await until(() => acknowledged().length === 3);
  await consumer.close();
  assert.deepEqual(acknowledged(), [2, 3, 1]);
});

test("failures are logged by default, each on one line", async (t) => {
  const warn = t.mock.method(console, "warn", () => {});
  const { orders } = await subscriberOf(t, THREE);
  consume(t, orders, () => Promise.reject(new Error("two\nlines")), { onError: undefined });
  await until(() => warn.mock.callCount() > 0);
  assert.match(warn.mock.calls[0].arguments[0], /"orders" failed on (01){32}, attempt 1: "two\\nlines"$/);
});

test("a loop whose name was taken gets none of its buffered deliveries", async (t) => {
  const { orders, streams } = await subscriberOf(t, THREE);
  const deliveries = orders.deliveries();
  await deliveries.next();

  streams[0].end('event: taken\ndata: {"status":409,"code":"SUBSCRIBER_TAKEN"}\n\n');
  await orders.acknowledge(1);

  await assert.rejects(deliveries.next(), { code: "SUBSCRIBER_TAKEN" });
});

test("aborting a loop also ends its acknowledgement while the node is away", async (t) => {
  const abort = new AbortController();
  const ack = (response) => {
    response.destroy();
    abort.abort();
  };
  const { orders } = await subscriberOf(t, THREE, { ack });
  const deliveries = orders.deliveries({ signal: abort.signal });
  await deliveries.next();

  assert.equal(await orders.acknowledge(1), false);
  await assert.rejects(deliveries.next(), { name: "AbortError" });
});

test("the backoff grows from 100 ms to 30 s", (t) => {
  const delayMillis = (failures) => FailurePolicy.retryForever().delayMillis(failures);
  const random = t.mock.method(Math, "random", () => 0);
  assert.deepEqual([1, 2, 3].map(delayMillis), [100, 200, 400]);
  random.mock.mockImplementation(() => 1);
  assert.deepEqual([1, 9, 5_000].map(delayMillis), [200, 30_000, 30_000]);
});

test("a consumer that nobody awaits ends the process, unless it has a listener", async (t) => {
  const { api, token } = await fakeNode(t, (_, response) => refuse(response, 403, "MISSING_RIGHT"));
  const run = (options) => {
    const program = `import { PeerClient } from "sorcha-peer-client";
      new PeerClient(${JSON.stringify({ api, token })}).subscriber("orders").consume(() => {}, ${options});`;
    return promisify(execFile)(process.execPath, ["--input-type=module", "-e", program]);
  };

  await assert.rejects(run("{}"), { code: 1, stderr: /MISSING_RIGHT/ });
  assert.equal((await run("{ onFatalError: ({ code }) => console.log(code) }")).stdout, "MISSING_RIGHT\n");
});

test("rejections in a row are limited, and a success starts the count again", async (t) => {
  const warn = t.mock.method(console, "warn", () => {});
  const rejected = [];
  const { orders, acks } = await subscriberOf(t, THREE, {
    verdicts: (response, sent) => say(response, 200, { rejected: rejected.push(JSON.parse(sent).reason) > 0 }),
  });
  const policy = FailurePolicy.rejectAfter(1).backoff(1, 1).maxConsecutiveRejections(1);
  let attempts = 0;
  const recoverOnTheSecond = ({ sequence }) => {
    if (sequence !== 2 || ++attempts < 4) throw new Error(`failed on ${sequence}`);
  };
  consume(t, orders.onFailure(policy), recoverOnTheSecond);
  await until(() => acks.at(-1)?.sequence === 3);

  assert.deepEqual(rejected, ["failed on 1", "failed on 3"]);
  assert.equal(warn.mock.callCount(), 1);
});

test("rejections in a row have no limit by default", () => {
  assert.equal(FailurePolicy.rejectAfter(1).allowsRejectionAfter(1_000_000), true);
});

test("a prefetched job gets its time back, and is left out if the node has taken it", async (t) => {
  let now = 0;
  t.mock.method(performance, "now", () => now);
  const { orders } = await subscriberOf(t, THREE, {
    extend: (response, sent) => say(response, 200, { extended: JSON.parse(sent).sequences[0] === 2 ? 0 : 1 }),
  });
  const handled = [];
  const consumer = consume(t, orders.shared(), ({ sequence }) => {
    handled.push(sequence);
    now += 8_000;
  });
  await until(() => handled.includes(3));
  await consumer.close();

  assert.deepEqual(handled, [1, 3]);
});

test("each acknowledgement names the rewind of its deliveries", async (t) => {
  const rewinds = {};
  const { orders } = await subscriberOf(t, event(1, { rewoundAt: 7 }) + event(2, { rewoundAt: 7 }) + event(3), {
    ack: (response, sent) => {
      for (const sequence of JSON.parse(sent).sequences) rewinds[sequence] = response.req.url.split("?")[1];
      say(response, 200, {});
    },
  });
  const consumer = consume(t, orders.shared(), () => {});
  await until(() => rewinds[3]);
  await consumer.close();
  await orders.shared().acknowledge({ sequence: 4, rewoundAt: 8 });
  await orders.shared().acknowledge(5);

  assert.deepEqual(rewinds, { 1: "rewoundAt=7", 2: "rewoundAt=7", 3: "rewoundAt=0", 4: "rewoundAt=8", 5: undefined });
});
