import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { test } from "node:test";
import { promisify } from "node:util";
import { fakeNode } from "./fake-node.js";

const published = [{ envelope: "ab", epoch: "e", firstNumber: 1, count: 1, already: false }];

/** Runs a program that calls `process.exit` after these statements, and returns its errors. */
async function errorsOf(t, statements) {
  const { api, token } = await fakeNode(t, (_, response) => response.end(`${JSON.stringify({ topics: [{ published }] })}\n`));
  const program = `
    import { PeerClient } from ${JSON.stringify(new URL("../dist/index.js", import.meta.url))};
    const peer = new PeerClient(${JSON.stringify({ api, token })});
    ${statements}
    process.exit(0);`;
  return (await promisify(execFile)(process.execPath, ["--input-type=module", "--eval", program])).stderr;
}

test("a process that exits with unsent messages and transactions warns of them", async (t) => {
  assert.match(await errorsOf(t, 'peer.topic("t").publish("a"); peer.submit("b");'), /2 messages or transactions/);
});

test("a process that exits after a flush is silent", async (t) => {
  assert.doesNotMatch(await errorsOf(t, 'peer.topic("t").publish("a"); await peer.flush();'), /sorcha-peer/);
});
