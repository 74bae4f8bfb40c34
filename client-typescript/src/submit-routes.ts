import { createHash } from "node:crypto";
import { type Api, documentOf } from "./api.js";
import { PeerError } from "./errors.js";
import { sleep } from "./signals.js";

/** The node takes no larger batch. */
const MAX_BATCH_BYTES = 1 << 20;

/** What a transaction adds to a batch besides its bytes. */
export const LENGTH_BYTES = 4;

/** How often to ask whether a large transaction is stored. This is a guess. */
const STATUS_INTERVAL_MILLIS = 100;

/** A transaction that the node has on its disk. */
export interface Receipt {
  /** SHA-256 of the bytes, in hex. */
  readonly hash: string;
  /** Its place in the node's order. */
  readonly sequence: number;
  /** Whether the node knew the same bytes before. */
  readonly already: boolean;
  /** After a wait: whether enough nodes have it on disk. If not, the node keeps trying. */
  readonly reached?: boolean;
  /** After a wait: the IDs of the nodes that have it, starting with this one. */
  readonly nodes?: readonly string[];
}

export interface PostOptions {
  readonly query: string;
  readonly traceparent: string | undefined;
  /** Whether to use the connections for waits, which may all be taken. */
  readonly waits: boolean;
  readonly signal: AbortSignal;
  /** Whether it is worth a further request to learn early that the transactions are stored. */
  readonly holdsUpOthers: () => boolean;
  /** May be called during a wait, when the node has stored each transaction or refused it for good. */
  readonly onStored: () => void;
}

/** Makes one attempt to submit a batch or a single larger transaction. Returns the receipt or refusal of each. */
export async function postTransactions(api: Api, all: readonly Uint8Array[], options: PostOptions): Promise<(Receipt | PeerError)[]> {
  const { query, traceparent, waits, signal } = options;
  const [first] = all;
  if (first && all.length === 1 && (query === "" || first.length + LENGTH_BYTES > MAX_BATCH_BYTES)) {
    return [outcomeOf(await postSingle(api, first, options))];
  }
  const response = await api.open("POST", `/transactions/batch${query}`, { sent: encode(all), traceparent, waits, signal });
  if (query !== "" && response.headers["sorcha-stored"] === "all") {
    options.onStored();
  }
  const outcomes = await documentOf(response, signal);
  if (!Array.isArray(outcomes) || outcomes.length !== all.length) {
    throw PeerError.of({ detail: "the response does not match the request" }, 502);
  }
  return outcomes.map(outcomeOf);
}

async function postSingle(api: Api, sent: Uint8Array, options: PostOptions): Promise<unknown> {
  const { query, traceparent, waits, signal } = options;
  const response = api.json("POST", `/transactions${query}`, { sent, traceparent, waits, signal });
  if (query === "") {
    return response;
  }
  const ended = new AbortController();
  // If the status cannot be read, the later transactions wait for the response.
  untilHeld(api, sent, options.holdsUpOthers, ended.signal).then(options.onStored, () => {});
  return response.finally(() => ended.abort());
}

/** The route of a single transaction says nothing before its wait is over, so this asks for the status. */
async function untilHeld(api: Api, bytes: Uint8Array, isWorthAsking: () => boolean, signal: AbortSignal): Promise<void> {
  for (let hash: string | undefined; ; ) {
    await sleep(STATUS_INTERVAL_MILLIS, signal);
    if (isWorthAsking()) {
      hash ??= createHash("sha256").update(bytes).digest("hex");
      const status = await api.json("GET", `/transactions/${hash}/status?ask=false`, { signal }).catch((failure: unknown) => {
        if (!(failure instanceof PeerError && (failure.isTemporary || failure.code === "NOT_FOUND"))) {
          throw failure;
        }
      });
      if ((status as { held?: boolean } | undefined)?.held) {
        return;
      }
    }
  }
}

function encode(all: readonly Uint8Array[]): Buffer {
  const body = Buffer.allocUnsafe(all.reduce((sum, { length }) => sum + LENGTH_BYTES + length, 0));
  let at = 0;
  for (const bytes of all) {
    at = body.writeUInt32BE(bytes.length, at);
    body.set(bytes, at);
    at += bytes.length;
  }
  return body;
}

function outcomeOf(answer: unknown): Receipt | PeerError {
  const { hash, sequence, already, reached, nodes = [] } = (answer ?? {}) as Partial<Receipt>;
  if (typeof hash !== "string" || typeof sequence !== "number") {
    return PeerError.of(answer, 502);
  }
  return reached === undefined ? { hash, sequence, already: already === true } : { hash, sequence, already: already === true, reached, nodes };
}
