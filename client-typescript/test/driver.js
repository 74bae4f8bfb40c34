// Carries out the commands of LibraryScenariosIT, which Driver.java describes.
import { createInterface } from "node:readline";
import { FailurePolicy, PeerClient, Wait } from "sorcha-peer-client";

const write = (event, members) => console.log(JSON.stringify({ event, ...members }));

const consumers = [];
let peer;
let watches = new AbortController();

async function connect({ dataFolder }) {
  await Promise.all(consumers.splice(0).map((consumer) => consumer.close()));
  watches.abort();
  watches = new AbortController();
  peer = new PeerClient({ dataFolder, patienceMillis: 5 * 60_000 });
}

function publish({ messages, wait }) {
  const copies = wait && Wait.copies(wait.copies, { seconds: wait.seconds });
  const receipts = new Map();
  for (const { id, topic, data, key, waitsFor, expiresAt } of messages) {
    const receipt = peer.topic(topic).publish(Buffer.from(data, "base64"), { key, expiresAt, wait: copies });
    receipts.set(id, receipt);
    receipt.then(
      async ({ envelope, number }) => {
        await receipts.get(waitsFor);
        write("receipt", { id, envelope, number });
      },
      ({ code, notSent }) => write("failure", { id, code, notSent }),
    );
  }
}

function handle({ id, topic, bytes, text, origin, envelope, number }) {
  if (text.startsWith("bad")) throw new Error("unusable");
  write("message", { id, topic, data: Buffer.from(bytes).toString("base64"), origin: origin.name, envelope, number });
}

async function subscribe({ topics, subscriber, origins, countExcess }) {
  const named = peer.topic(topics, origins ? { origins } : {}).subscriber(subscriber);
  const consumer = (countExcess ? named.countExcessRejections() : named)
    .onFailure(FailurePolicy.rejectAfter(1))
    .consume(handle, { after: 0, onGap: ({ cause }) => write("gap", { cause }) });
  consumers.push(consumer);
  await consumer.ready();
}

const decoded = (values) => new Map(Object.entries(values).map(([key, data]) => [key, data === null ? null : Buffer.from(data, "base64")]));
const replace = ({ topic, values }) => peer.values(topic).replace(decoded(values));
const update = ({ topic, values }) => peer.values(topic).update(decoded(values));

function watch({ topic, origin }) {
  const { signal } = watches;
  const follow = async () => {
    for await (const { complete, values } of peer.values(topic, { origin }).watch({ signal })) {
      const encoded = [...values].map(([key, value]) => [key, Buffer.from(value).toString("base64")]);
      write("table", { topic, complete, values: Object.fromEntries(encoded) });
    }
  };
  follow().catch((failure) => {
    if (!signal.aborted) throw failure;
  });
}

for await (const line of createInterface({ input: process.stdin })) {
  const command = JSON.parse(line);
  await { connect, publish, subscribe, replace, update, watch }[command.command](command);
  write("done");
}
process.exit();
