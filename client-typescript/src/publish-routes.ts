import type { Api } from "./api.js";
import { PeerError } from "./errors.js";
import type { Outgoing } from "./outgoing.js";
import { retryAfterMillis } from "./retry-after.js";

/** This bit of the count of headers says that a deadline follows. */
const HAS_DEADLINE = 0x8000;

/** A message that the node has on its disk. */
export interface PublishReceipt {
  /** The hash of the transaction that carries it, for `status`. */
  readonly envelope: string;
  readonly epoch: string;
  /** Counts from 1 in each epoch. */
  readonly number: number;
  /** Whether an earlier request with the same idempotency key has published it. */
  readonly already: boolean;
  /** After a wait: whether enough nodes have it on disk. If not, the node keeps trying. */
  readonly reached?: boolean;
  /** After a wait: the IDs of the nodes that have it, starting with this one. */
  readonly nodes?: readonly string[];
}

/** Messages that share an idempotency key, and are published all or none. */
export interface Group {
  readonly key: string;
  readonly messages: [Outgoing, ...Outgoing[]];
}

/** Messages of one topic, which are published in order up to the first failure. */
export interface Batch {
  readonly topic: string;
  readonly groups: readonly [Group, ...Group[]];
}

/** The receipts of the first messages of a batch, and a refusal unless the others are to be sent again. */
export interface Outcome {
  readonly receipts: readonly PublishReceipt[];
  readonly refusal?: PeerError;
}

/** Publishes batches of different topics. Yields their outcomes after the fsync, and again after a wait for copies. */
export async function* postBulk(api: Api, batches: readonly Batch[], query: string, signal: AbortSignal): AsyncGenerator<Outcome[]> {
  const waits = query !== "";
  let linesLeft = waits ? 2 : 1;
  for await (const line of api.lines("POST", `/messages${query}`, { sent: encode(batches), waits, signal })) {
    if (linesLeft-- > 0) {
      yield outcomesOf(line, batches);
    }
  }
  if (linesLeft > 0) {
    throw PeerError.of({ detail: "the response is incomplete" }, 502);
  }
}

/** Publishes batches of one message each, which is too large for a bulk request, on the routes of their topics. */
export async function* postSingle(api: Api, batches: readonly Batch[], query: string, signal: AbortSignal): AsyncGenerator<Outcome[]> {
  yield Promise.all(
    batches.map(async ({ topic, groups: [{ key, messages }] }) => {
      const [message] = messages;
      const response = await api.json("POST", `/topics/${topic}/${singleRoute(message, query)}`, {
        sent: message.bytes,
        headers: { "Idempotency-Key": key, ...httpHeadersOf(message) },
        waits: query !== "",
        signal,
      });
      return { receipts: [receiptOf(response)] };
    }),
  );
}

function singleRoute({ expiresAt }: Outgoing, query: string): string {
  return expiresAt === undefined ? `messages${query}` : `expiring?expiresAt=${expiresAt}${query.replace("?", "&")}`;
}

/** Writes the binary format that design/client-protocol.md describes. */
function encode(batches: readonly Batch[]): Buffer {
  const all = batches.flatMap(({ groups }) => groups.flatMap(({ messages }) => messages));
  const body = Buffer.allocUnsafe(all.reduce((sum, { size }) => sum + size, 0));
  let at = 0;
  const writeCount = (count: number): void => {
    at = body.writeUInt16BE(count, at);
  };
  const writeText = (text: string): void => {
    writeCount(Buffer.byteLength(text));
    at += body.write(text, at);
  };
  const writeMessage = ({ headers, expiresAt, bytes }: Outgoing): void => {
    const entries = Object.entries(headers);
    if (expiresAt === undefined) {
      writeCount(entries.length);
    } else {
      writeCount(HAS_DEADLINE | entries.length);
      at = body.writeBigInt64BE(BigInt(expiresAt), at);
    }
    entries.flat().forEach(writeText);
    at = body.writeUInt32BE(bytes.length, at);
    body.set(bytes, at);
    at += bytes.length;
  };
  for (const { topic, groups } of batches) {
    writeText(topic);
    writeCount(groups.length);
    for (const { key, messages } of groups) {
      writeText(key);
      writeCount(messages.length);
      messages.forEach(writeMessage);
    }
  }
  return body.subarray(0, at);
}

/** What became of one topic of a bulk request. */
interface BulkEntry {
  published: { count: number }[];
  problem?: unknown;
  retryAfterSeconds?: number;
}

function outcomesOf(line: string, batches: readonly Batch[]): Outcome[] {
  try {
    const { topics } = JSON.parse(line) as { topics: BulkEntry[] };
    return batches.map(({ groups }, index) => {
      const sent = groups.reduce((sum, { messages }) => sum + messages.length, 0);
      const { published = [], problem, retryAfterSeconds } = topics[index] ?? {};
      if (published.reduce((sum, { count }) => sum + count, 0) > sent) {
        throw new RangeError("more receipts than messages");
      }
      const receipts = published.flatMap((run) => runOf(receiptOf(run), run.count));
      return receipts.length === sent
        ? { receipts }
        : { receipts, refusal: PeerError.of(problem, 502, retryAfterMillis(retryAfterSeconds)) };
    });
  } catch (cause) {
    throw new PeerError("HTTP_502", 502, "HTTP_502: the response does not match the request", undefined, { cause });
  }
}

function runOf(first: PublishReceipt, length: number): PublishReceipt[] {
  return Array.from({ length }, (_, index) => ({ ...first, number: first.number + index }));
}

function httpHeadersOf({ headers }: Outgoing): Record<string, string> {
  return Object.fromEntries(
    Object.entries(headers).map(([name, value]) => [`Sorcha-Header-${name}`, encodeURIComponent(value)]),
  );
}

function receiptOf(response: unknown): PublishReceipt {
  const json = (response ?? {}) as Partial<PublishReceipt & { firstNumber: number }>;
  const { envelope, epoch, firstNumber: number, reached, nodes = [] } = json;
  if (typeof envelope !== "string" || typeof epoch !== "string" || typeof number !== "number") {
    throw PeerError.of(undefined, 502);
  }
  return { envelope, epoch, number, already: json.already === true, ...(reached !== undefined && { reached, nodes }) };
}
