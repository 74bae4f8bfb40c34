import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { test } from "node:test";
import { promisify } from "node:util";
import { fakeNode, refuse } from "./fake-node.js";

const published = [{ envelope: "ab", epoch: "e", firstNumber: 1, count: 1, already: false }];

const accept = (_, response) => response.end(`${JSON.stringify({ topics: [{ published }] })}\n`);

/** Runs a program with these statements, and returns how it ended and what the node got. */
async function run(t, statements, answer = accept) {
  const { api, token, requests } = await fakeNode(t, answer);
  const program = `
    import { PeerClient } from ${JSON.stringify(new URL("../dist/index.js", import.meta.url))};
    const peer = new PeerClient(${JSON.stringify({ api, token })});
    const lingering = peer.topic("t", { lingerMillis: 3_600_000 });
    ${statements}`;
  const options = { timeout: 60_000, killSignal: "SIGKILL" };
  const ended = await promisify(execFile)(process.execPath, ["--input-type=module", "--eval", program], options).catch((it) => it);
  return { signal: ended.signal, code: ended.code, stdout: ended.stdout, stderr: ended.stderr, requests };
}

const errorsOf = async (t, statements) => (await run(t, `${statements} process.exit(0);`)).stderr;

const TERMINATE = 'process.kill(process.pid, "SIGTERM"); setInterval(() => {}, 1_000);';

test("a process that exits with unsent messages and transactions warns of them", async (t) => {
  assert.match(await errorsOf(t, 'peer.topic("t").publish("a"); peer.submit("b");'), /2 messages or transactions/);
});

test("a process that exits after a flush is silent", async (t) => {
  assert.doesNotMatch(await errorsOf(t, 'peer.topic("t").publish("a"); await peer.flush();'), /sorcha-peer/);
});

test("SIGTERM sends what lingers, and then ends the process", async (t) => {
  const { signal, stderr, requests } = await run(t, `lingering.publish("a"); ${TERMINATE}`);
  assert.deepEqual([signal, stderr, requests], ["SIGTERM", "", ["POST /api/v1/messages"]]);
});

test("SIGTERM ends a process that has nothing to send", async (t) => {
  assert.equal((await run(t, `await peer.topic("t").publish("a"); ${TERMINATE}`)).signal, "SIGTERM");
});

for (const [status, code] of [[503, "BUSY"], [403, "MISSING_RIGHT"]]) {
  test(`SIGTERM ends a process whose node answers ${code}, and names the loss`, async (t) => {
    const { signal, stderr } = await run(t, `lingering.publish("a"); ${TERMINATE}`, (_, response) => refuse(response, status, code));
    assert.equal(signal, "SIGTERM");
    assert.match(stderr, /SIGTERM, and 1 messages/);
  });
}

test("a program's own handler of SIGTERM decides, and finds no other", async (t) => {
  const { code, stdout } = await run(
    t,
    `process.once("SIGTERM", async () => {
      console.log(process.listenerCount("SIGTERM"));
      await peer.flush();
      process.exit(7);
    });
    lingering.publish("a"); ${TERMINATE}`,
  );
  assert.deepEqual([code, stdout], [7, "0\n"]);
});

test("a refusal that nobody awaits fails the process", async (t) => {
  const { code, stderr } = await run(t, 'peer.topic("t").publish("a");', (_, response) => refuse(response, 403, "MISSING_RIGHT"));
  assert.equal(code, 1);
  assert.match(stderr, /MISSING_RIGHT/);
});
