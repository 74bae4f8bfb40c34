// Runs libp2p's gossipsub in one process, and prints its results as `sorcha-peer demo --output json` does.
// Arguments: the number of nodes, messages a second, the number of messages, and their size.
import { randomBytes, randomInt } from "node:crypto";
import { subscribe } from "node:diagnostics_channel";
import { setTimeout as sleep } from "node:timers/promises";
import { noise } from "@chainsafe/libp2p-noise";
import { yamux } from "@chainsafe/libp2p-yamux";
import { gossipsub } from "@libp2p/gossipsub";
import { identify } from "@libp2p/identify";
import { tcp } from "@libp2p/tcp";
import { createLibp2p } from "libp2p";

const TOPIC = "transactions";
/** Four of gossipsub's heartbeats, in which it forms its mesh. */
const MESH_MILLIS = 4000;
const WARM_UP = { rate: 25, total: 125 };
const DRAIN_MILLIS = 10_000;

const [count, rate, total, size] = process.argv.slice(2).map(Number);
/** The messages of the present load, by the number with which each begins. */
const published = new Map();
let lastNumber = 0;

// Each connection has one dialling end, which sees the bytes of both directions.
const sockets = [];
subscribe("net.client.socket", ({ socket }) => sockets.push(socket));
const sum = (numbers) => numbers.reduce((all, number) => all + number, 0);
const wireBytes = () => sum(sockets.map((socket) => socket.bytesRead + socket.bytesWritten));

function onMessage({ detail: { data } }) {
  const message = published.get(new DataView(data.buffer, data.byteOffset).getUint32(0));
  if (message && ++message.deliveries === Math.ceil(0.9 * (count - 1))) {
    message.millis = performance.now() - message.began;
  }
}

async function startNode(others) {
  const node = await createLibp2p({
    addresses: { listen: ["/ip4/127.0.0.1/tcp/0"] },
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    // All nodes have the same address, which the defaults would throttle and penalise.
    connectionManager: { inboundConnectionThreshold: count },
    services: {
      identify: identify(),
      // Like plain transactions, the messages are unsigned and named by their SHA-256.
      pubsub: gossipsub({ globalSignaturePolicy: "StrictNoSign", scoreParams: { IPColocationFactorWeight: 0 } }),
    },
  });
  node.services.pubsub.addEventListener("message", onMessage);
  for (const other of others) {
    await node.dial(other.getMultiaddrs()[0]);
  }
  node.services.pubsub.subscribe(TOPIC);
  return node;
}

/** Publishes from random nodes at a fixed rate, and waits a limited time for the rest of the deliveries. */
async function measure(nodes, load) {
  published.clear();
  const bytesBefore = wireBytes();
  const began = performance.now();
  for (let i = 0; i < load.total; i++) {
    const pause = began + (1000 * i) / load.rate - performance.now();
    if (pause > 0) {
      await sleep(pause);
    }
    const data = randomBytes(size);
    data.writeUInt32BE(++lastNumber);
    published.set(lastNumber, { began: performance.now(), deliveries: 0 });
    // A refused message counts as one that has reached no node.
    nodes[randomInt(count)].services.pubsub.publish(TOPIC, data).catch(console.error);
  }
  const messages = [...published.values()];
  const everywhere = () => messages.filter((message) => message.deliveries >= count - 1).length;
  for (const end = performance.now() + DRAIN_MILLIS; everywhere() < load.total && performance.now() < end; ) {
    await sleep(100);
  }
  const times = messages.flatMap((message) => message.millis ?? []).sort((a, b) => a - b);
  const percentile = (share) => times[Math.ceil(share * times.length) - 1];
  const deliveries = sum(messages.map((message) => message.deliveries));
  return {
    submitted: load.total,
    deliveredEverywhere: everywhere(),
    latencyMs: { p50: percentile(0.5), p95: percentile(0.95) },
    wireBytesPerDelivery: (wireBytes() - bytesBefore) / Math.max(1, deliveries),
  };
}

const nodes = [];
while (nodes.length < count) {
  nodes.push(await startNode(nodes));
}
await sleep(MESH_MILLIS);
await measure(nodes, WARM_UP);
console.log(JSON.stringify(await measure(nodes, { rate, total })));
// Stopping overloaded nodes would wait for their backlog.
process.exit(0);
