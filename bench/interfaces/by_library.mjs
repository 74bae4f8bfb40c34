// The features through the TypeScript library. It reads a job from each line, and responds with a count.
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { PeerClient } from "../../client-typescript/dist/index.js";

const IN_FLIGHT = 1024;

const linesOf = (file) => readFileSync(file, "latin1").trimEnd().split("\n");

async function sendAll(file, send) {
  const items = linesOf(file).values();
  let fresh = 0;
  async function sendSome() {
    for (const item of items) {
      const { already } = await send(item);
      fresh += already ? 0 : 1;
    }
  }
  await Promise.all(Array.from({ length: IN_FLIGHT }, sendSome));
  return fresh;
}

async function consume(subscriber, { count, size }, options) {
  let whole = 0;
  let consumer;
  await new Promise((resolve, reject) => {
    consumer = subscriber.consume(({ bytes }) => {
      if (bytes.length === size && ++whole === count) {
        resolve();
      }
    }, options);
    consumer.await().catch(reject);
  });
  await consumer.close();
  return whole;
}

const FEATURES = {
  submit: (peer, { file }) => sendAll(file, (item) => peer.submit(item)),
  publish(peer, { name, file }) {
    const topic = peer.topic(name);
    return sendAll(file, (item) => topic.publish(item));
  },
  consume_transactions: (peer, job) => consume(peer.subscriber(job.name), job, { after: job.after }),
  consume_messages: (peer, job) => consume(peer.topic(job.name).subscriber(job.name), job),
  async validate(peer, job) {
    const judged = new Set();
    const end = new AbortController();
    function check({ hash, bytes }) {
      judged.add(hash);
      return bytes.length === job.size;
    }
    const validator = peer.validate(check, { signal: end.signal });
    const submitted = await FEATURES.submit(peer, job);
    end.abort();
    await validator;
    return Math.min(judged.size, submitted);
  },
  async replace_values(peer, { file }) {
    const receipt = await peer.values("table").replace(new Map(linesOf(file).map((line, i) => [`key-${i}`, line])));
    return receipt.added + receipt.changed;
  },
  read_values: async (peer) => (await peer.values("table").get()).values.size,
};

const peers = new Map();
for await (const line of createInterface({ input: process.stdin })) {
  const [feature, dataFolder, name, file, ...numbers] = line.split("\t");
  const [count, size, after] = numbers.map(Number);
  if (!peers.has(dataFolder)) {
    peers.set(dataFolder, new PeerClient({ dataFolder }));
  }
  console.log(String(await FEATURES[feature](peers.get(dataFolder), { name, file, count, size, after })));
}
