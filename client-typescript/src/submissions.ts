import { pauseMillis, type Api } from "./api.js";
import { PeerError } from "./errors.js";
import { abortable, onAbort } from "./signals.js";
import { type Wait, waitQuery } from "./wait.js";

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

export interface SubmitOptions {
  wait?: Wait | undefined;
  /** A W3C trace context, which links the node's trace to the application's. */
  traceparent?: string | undefined;
  /** Cancels the call. The node may have accepted the transaction nevertheless. */
  signal?: AbortSignal | undefined;
}

interface Waiting {
  readonly bytes: Uint8Array;
  readonly deadline: number;
  readonly signal: AbortSignal | undefined;
  readonly resolve: (receipt: Receipt) => void;
  readonly reject: (refusal: unknown) => void;
}

/** Limits of a batch. A larger transaction goes by itself. */
const BATCH_TRANSACTIONS = 1024;
const BATCH_BYTES = 1 << 20;
const LENGTH_BYTES = 4;

/**
 * Transactions on their way to the node, as many in a request as have gathered. While a temporary refusal or silence
 * lasts, all of them wait and are sent again: the node keeps one copy of the same bytes.
 *
 * Only one request is under way at a time, because requests can overtake each other.
 */
export class Submissions {
  #queue: Waiting[] = [];
  #sending = false;
  #failures = 0;
  #paused = false;
  #gathering = false;
  #maxRequestBytes = BATCH_BYTES;

  constructor(private readonly api: Api) {}

  async submit(bytes: Uint8Array, { wait, traceparent, signal }: SubmitOptions): Promise<Receipt> {
    signal?.throwIfAborted();
    // The standard tells receivers to ignore a malformed context, so it must not fail the submission.
    const trace = /^[!-~]{1,128}$/.test(traceparent ?? "") ? traceparent : undefined;
    if (wait === undefined && trace === undefined) {
      return abortable(this.#enqueue(bytes, signal), signal);
    }
    // A batch can neither wait nor carry a trace context per transaction.
    const options = { sent: bytes, traceparent: trace, waits: wait !== undefined, signal };
    const found = outcome(await this.api.call("POST", `/transactions${waitQuery(wait)}`, options));
    if (found instanceof PeerError) {
      throw found;
    }
    return found;
  }

  #enqueue(bytes: Uint8Array, signal: AbortSignal | undefined): Promise<Receipt> {
    return new Promise((resolve, reject) => {
      this.#queue.push({ bytes, signal, deadline: Date.now() + this.api.patienceMillis, resolve, reject });
      if (!this.#gathering) {
        this.#gathering = true;
        setImmediate(() => {
          this.#gathering = false;
          this.#send();
        });
      }
    });
  }

  #send(): void {
    this.#queue = this.#queue.filter((each) => !each.signal?.aborted);
    if (!this.#paused && !this.#sending && this.#queue.length > 0) {
      void this.#post(this.#next());
    }
  }

  #next(): Waiting[] {
    let count = 0;
    let bytes = 0;
    for (const each of this.#queue) {
      bytes += each.bytes.length + LENGTH_BYTES;
      if (count > 0 && (bytes > this.#maxRequestBytes || count === BATCH_TRANSACTIONS)) {
        break;
      }
      count++;
    }
    return this.#queue.splice(0, count);
  }

  async #post(sent: Waiting[]): Promise<void> {
    this.#sending = true;
    // The request is cancelled when nobody waits for it any more.
    const request = new AbortController();
    const { signal } = request;
    let waiting = sent.length;
    const unregister = sent.map((each) => onAbort(each.signal, () => --waiting === 0 && request.abort()));
    let outcomes: unknown[];
    let isTooLarge = false;
    try {
      const answer =
        sent.length === 1
          ? [await this.api.json("POST", "/transactions", { sent: sent[0]!.bytes, signal })]
          : await this.api.json("POST", "/transactions/batch", { sent: batch(sent), signal });
      outcomes = Array.isArray(answer) ? answer.map(outcome) : [];
    } catch (failure) {
      outcomes = sent.map(() => failure);
      isTooLarge = sent.length > 1 && failure instanceof PeerError && failure.status === 413;
    }
    unregister.forEach((each) => each());
    this.#sending = false;
    if (isTooLarge) {
      // Only the batch is too large, for example for a proxy.
      this.#maxRequestBytes = sent.reduce((sum, { bytes }) => sum + bytes.length, 0) / 2;
      this.#queue = [...sent, ...this.#queue];
    } else {
      this.#settle(sent, outcomes);
    }
    this.#send();
  }

  #settle(sent: Waiting[], outcomes: unknown[]): void {
    const again: Waiting[] = [];
    let reason: PeerError | undefined;
    sent.forEach((each, place) => {
      const found = outcomes[place] ?? PeerError.of(undefined, 502);
      if (!(found instanceof Error)) {
        each.resolve(found as Receipt);
      } else if (found instanceof PeerError && found.isTemporary) {
        reason ??= found;
        again.push(each);
      } else {
        each.reject(found);
      }
    });
    if (reason === undefined) {
      this.#failures = 0;
      return;
    }
    const now = Date.now();
    for (const late of again.filter((each) => each.deadline <= now)) {
      late.reject(reason);
    }
    this.#queue = [...again.filter((each) => each.deadline > now), ...this.#queue];
    this.#pause(reason);
  }

  #pause(reason: PeerError): void {
    if (this.#paused) {
      return;
    }
    this.#paused = true;
    setTimeout(() => {
      this.#paused = false;
      this.#send();
    }, pauseMillis(reason, this.#failures++));
    this.api.onRetry(reason);
  }
}

function batch(sent: Waiting[]): Buffer {
  return Buffer.concat(
    sent.flatMap(({ bytes }) => {
      const length = Buffer.alloc(LENGTH_BYTES);
      length.writeUInt32BE(bytes.length);
      return [length, bytes];
    }),
  );
}

/** Returns the receipt or the refusal of a transaction in a batch. */
function outcome(answer: unknown): Receipt | PeerError {
  const { hash, sequence, already, reached, nodes } = (answer ?? {}) as Partial<Receipt>;
  return typeof hash === "string" && typeof sequence === "number"
    ? { hash, sequence, already: already === true, ...(reached !== undefined && { reached, nodes: nodes ?? [] }) }
    : PeerError.of(answer, 502);
}
