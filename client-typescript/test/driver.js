// Carries out the commands of LibraryScenariosIT, which Driver.java describes.
import { createInterface } from "node:readline";
import { FailurePolicy, Invalid, InvalidTransaction, PeerClient, TryLater, Wait } from "sorcha-peer-client";

const write = (event, members) => console.log(JSON.stringify({ event, ...members }));

const consumers = [];
let peer;
let isFixed = false;
let endHang = () => {};
let watches = new AbortController();

async function connect({ dataFolder }) {
  await Promise.all(consumers.splice(0).map((consumer) => consumer.close()));
  isFixed = false;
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

function fix() {
  isFixed = true;
  endHang();
}

async function handle({ id, topic, bytes, text, origin, envelope, number }) {
  if (text === "hang" && !isFixed) await new Promise((resolve) => (endHang = resolve));
  if (text.startsWith("bad") && !isFixed) throw new Error("unusable");
  write("message", { id, topic, data: Buffer.from(bytes).toString("base64"), origin: origin.name, envelope, number });
}

async function subscribe({ topics, subscriber, origins, countExcess, patient }) {
  const named = peer.topic(topics, origins ? { origins } : {}).subscriber(subscriber);
  const consumer = (countExcess ? named.countExcessRejections() : named)
    .onFailure(patient ? FailurePolicy.retryForever().backoff(2_000, 2_000) : FailurePolicy.rejectAfter(1))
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

function validate() {
  let postponed = 0;
  const check = async ({ bytes, source }) => {
    const [word] = Buffer.from(bytes).toString().split(" ", 1);
    write("checked", { word, source, size: bytes.length });
    if (word === "forged") throw new Invalid('bad "signature" é');
    if (word === "garbage") throw new Error("unusable");
    if (word === "early" && postponed++ < 4) throw new TryLater();
  };
  void peer.validate(check, { signal: watches.signal });
}

function submit({ transactions }) {
  for (const [id, data] of transactions.entries()) {
    peer.submit(Buffer.from(data, "base64")).then(
      ({ hash }) => write("receipt", { id, hash }),
      (failure) => {
        if (!(failure instanceof InvalidTransaction)) throw failure;
        write("failure", { id, reason: failure.reason });
      },
    );
  }
}

for await (const line of createInterface({ input: process.stdin })) {
  const command = JSON.parse(line);
  await { connect, publish, subscribe, fix, replace, update, watch, validate, submit }[command.command](command);
  write("done");
}
process.exit();
