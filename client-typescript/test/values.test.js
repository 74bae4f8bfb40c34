import assert from "node:assert/strict";
import { test } from "node:test";
import { PeerClient } from "sorcha-peer-client";
import { fakeNode, refuse, say } from "./fake-node.js";
import { until } from "./support.js";

const RECEIPT = { version: 7, added: 1, changed: 0, deleted: 0, keys: 1, published: true };
const STATE = { topic: "t", origin: { id: "o", name: "office", standing: "member" }, version: 7, complete: true, confirmedAt: 5 };

const table = (more) => ({ ...STATE, etag: "a", values: {}, ...more });

test("keys that objects inherit are ordinary keys in both directions", async (t) => {
  let stored;
  const node = await fakeNode(t, (name, response, sent) => {
    stored ??= JSON.parse(sent).values;
    say(response, 200, name.startsWith("PUT") ? RECEIPT : table({ values: stored }));
  });
  const values = new PeerClient(node).values("t");
  const written = new Map([
    ["__proto__", Buffer.from([255])],
    ["constructor", "text"],
  ]);

  assert.deepEqual(await values.replace(written), RECEIPT);
  assert.deepEqual(await values.get(), { ...STATE, values: written });
  assert.deepEqual(await values.lookup("toString"), { ...STATE, value: undefined });
});

test("a write is repeated unchanged after a lost response", async (t) => {
  const bodies = [];
  const node = await fakeNode(t, (_, response, sent) => (bodies.push(sent.toString()) === 1 ? response.destroy() : say(response, 200, RECEIPT)));
  const changes = { tea: "270", milk: null };
  const updated = new PeerClient(node).values("t").update(changes, { dryRun: true });
  changes.tea = "1";
  await updated;

  assert.deepEqual(bodies, Array(2).fill('{"values":{"tea":"270","milk":null}}'));
  assert.deepEqual(node.requests, Array(2).fill("PATCH /api/v1/values/t?dryRun=true"));
});

test("a watch continues from its last table after quiet times and failures, until its signal aborts", async (t) => {
  const script = [
    (response) => say(response, 200, table({ complete: false })),
    (response) => response.writeHead(304).end(),
    (response) => response.destroy(),
    (response) => say(response, 200, { etag: "from a proxy" }),
    (response) => refuse(response, 404, "TABLE_UNKNOWN"),
    (response) => say(response, 200, table({ etag: "b" })),
  ];
  const node = await fakeNode(t, (_, response) => script.shift()?.(response));
  const stop = new AbortController();
  const tables = new PeerClient({ ...node, patienceMillis: 0 }).values("t", { origin: "office" }).watch({ signal: stop.signal });

  assert.deepEqual([(await tables.next()).value.complete, (await tables.next()).value.complete], [false, true]);
  const ended = assert.rejects(tables.next(), { name: "AbortError" });
  await until(() => node.requests.length === 7);
  stop.abort();
  await ended;
  const [a, b] = ["a", "b"].map((etag) => `${etag}&confirmedAt=${STATE.confirmedAt}&changes=true`);
  const cursors = ["none", a, a, a, a, "none", b];
  assert.deepEqual(node.requests, cursors.map((after) => `GET /api/v1/values/t?origin=office&after=${after}&wait=25`));
});

test("a watch yields whole tables after changes and confirmations", async (t) => {
  const script = [
    { values: { milk: "1", salt: "2", tea: "3" } },
    { etag: "b", base: "other", deleted: ["tea"] },
    { etag: "b", base: "a", deleted: ["salt", "absent"], values: { ["__proto__"]: "4", milk: "5" } },
    { etag: "b", base: "b", deleted: [], confirmedAt: 7 },
    { etag: "c", values: { rice: "6" } },
  ];
  const node = await fakeNode(t, (_, response) => say(response, 200, table({ confirmedAt: 1, ...script.shift() })));
  const seen = [];

  for await (const { values, confirmedAt } of new PeerClient(node).values("t").watch()) {
    if (seen.push(`${[...values].join(" ")} at ${confirmedAt}`) === 4) break;
    values.clear();
  }

  const changed = "__proto__,4 milk,5 tea,3";
  assert.deepEqual(seen, ["milk,1 salt,2 tea,3 at 1", `${changed} at 1`, `${changed} at 7`, "rice,6 at 1"]);
});

test("a watch ends at a refusal", async (t) => {
  const node = await fakeNode(t, (_, response) => refuse(response, 403, "MISSING_RIGHT"));

  await assert.rejects(new PeerClient(node).values("t").watch().next(), { code: "MISSING_RIGHT" });
});

test("wrong arguments are refused before any request", async (t) => {
  const node = await fakeNode(t, (_, response) => say(response, 200, RECEIPT));
  const peer = new PeerClient(node);

  for (const values of [{ tea: 270 }, { tea: null }, { tea: undefined }, new Map([[1, "a"]]), [], null, Promise.resolve({})]) {
    await assert.rejects(peer.values("t").replace(values), { name: "TypeError", message: /expected/ });
  }
  await assert.rejects(peer.values("t").get("tea"), /use lookup/);
  await assert.rejects(peer.values("t", { origin: "office" }).update({ tea: "1" }), /only its own table/);
  assert.throws(() => peer.values("all.*"), { code: "BAD_TOPIC" });
  for (const options of ["office", { origin: undefined }]) {
    assert.throws(() => peer.values("t", options), TypeError);
  }
  assert.deepEqual(node.requests, []);
});
