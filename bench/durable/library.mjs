// Produces and consumes through the TypeScript client, and prints one row of results once the rate is steady.
// Arguments: messages or transactions, the data folders of the producer's and the consumer's node, and the seconds of a
// round. If both folders are the same, the producer waits for no copies.
import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { PeerClient, Wait } from "../../client-typescript/dist/index.js";

const IN_FLIGHT = 1024;
const SIZE = 1024;
const MAX_WARM_UPS = 3;
const STEADY = 1.05;
const DRAIN_MILLIS = 10_000;

const [kind, producerFolder, consumerFolder, seconds] = process.argv.slice(2);
if (!["messages", "transactions"].includes(kind) || !(seconds > 0)) {
  console.error("usage: library.mjs messages|transactions PRODUCER_FOLDER CONSUMER_FOLDER SECONDS");
  process.exit(2);
}
const producer = new PeerClient({ dataFolder: producerFolder });
const topic = producer.topic("typescript");
const wait = producerFolder === consumerFolder ? undefined : Wait.copies(2);
const send = kind === "messages" ? (body) => topic.publish(body, wait) : (body) => producer.submit(body, wait);
const noise = randomBytes(IN_FLIGHT * SIZE);
const awaited = new Set();
let sent = 0;
let last = -1;
let repeated = 0;
let disorder = 0;

function onItem({ bytes }) {
  const number = new DataView(bytes.buffer, bytes.byteOffset).getUint32(0);
  if (!awaited.delete(number)) {
    repeated++;
  } else if (number < last) {
    disorder++;
  }
  last = number;
}

async function produceUntil(end) {
  while (performance.now() < end) {
    const offset = (sent % IN_FLIGHT) * SIZE;
    const body = Buffer.from(noise.subarray(offset, offset + SIZE));
    body.writeUInt32BE(sent);
    awaited.add(sent++);
    if (!(await send(body)).reached && wait) {
      throw new Error("too few copies");
    }
  }
}

async function round() {
  const first = sent;
  const began = performance.now();
  await Promise.all(Array.from({ length: IN_FLIGHT }, () => produceUntil(began + 1000 * seconds)));
  const ended = performance.now();
  const rate = (count) => Math.round((1000 * count) / (ended - began));
  const rates = { acks_per_s: rate(sent - first), handled_per_s: rate(sent - first - awaited.size) };
  while (awaited.size > 0 && performance.now() < ended + DRAIN_MILLIS) {
    await sleep(20);
  }
  return { ...rates, lost: awaited.size, repeated, disorder };
}

const reader = new PeerClient({ dataFolder: consumerFolder });
const name = `typescript-${kind}`;
// A known name would continue at its own cursor.
await reader.removeSubscriber(name);
const consumer = (kind === "messages" ? reader.topic("typescript") : reader).subscriber(name).consume(onItem, { after: "newest" });
await consumer.ready();
for (let i = 0, best = 0; i < MAX_WARM_UPS; i++) {
  const rate = (await round()).acks_per_s;
  if (rate < STEADY * best) {
    break;
  }
  best = rate;
}
console.log(Object.entries(await round()).map((field) => field.join("=")).join("\t"));
await consumer.close();
await reader.removeSubscriber(name);
