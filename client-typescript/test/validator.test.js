// The rules of a validator that LibraryScenariosIT does not cover.
import assert from "node:assert/strict";
import { test } from "node:test";
import { PeerClient } from "sorcha-peer-client";
import { fakeNode, refuse, say } from "./fake-node.js";

function received(text, hashByte) {
  const head = Buffer.alloc(37, hashByte);
  head.writeUInt32BE(text.length, 33);
  return Buffer.concat([head, Buffer.from(text)]);
}

test("a validator that returns false rejects, and the signal ends it", async (context) => {
  const stop = new AbortController();
  let verdicts;
  const node = await fakeNode(context, (_, response, sent) => {
    verdicts = JSON.parse(sent);
    if (verdicts.valid.length > 0) stop.abort();
    say(response, 200, Buffer.concat([received("genuine", 0xaa), received("forged", 0xbb)]));
  });

  await new PeerClient(node).validate(async ({ bytes }) => String(bytes) === "genuine", { signal: stop.signal });

  assert.deepEqual(verdicts, { valid: ["aa".repeat(32)], invalid: [{ hash: "bb".repeat(32), reason: "" }], failed: [] });
});

test("a node without the setting ends a validator", async (context) => {
  const node = await fakeNode(context, (_, response) => refuse(response, 409, "VALIDATION_OFF"));

  await assert.rejects(new PeerClient(node).validate(() => {}), { code: "VALIDATION_OFF" });
});
