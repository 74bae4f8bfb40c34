import { type Api, VALIDATION_PATH } from "./api.js";
import { orNull, PeerError, reasonOf } from "./errors.js";
import { warn } from "./log.js";
import { sleep } from "./signals.js";

const HEADER_BYTES = 1 + 32 + 4;
/** A larger transaction comes without its bytes. */
const MAX_INLINE_BYTES = 1 << 20;
const MAX_BATCH = 256;
const MAX_ATTEMPTS = 3;
const RETRY_PAUSE_MILLIS = 200;
/** A round ends early, because the node takes a long silence for an absent validator. */
const MAX_ROUND_MILLIS = 500;

/** A transaction that the node stores only if its validator accepts it. */
export interface Candidate {
  readonly hash: string;
  readonly bytes: Uint8Array;
  /** `submitted` if an application has submitted it to this node. A received transaction may be old. */
  readonly source: "submitted" | "received";
}

/** Accepts a transaction by returning anything but false. It may return a promise. */
export type Validator = (transaction: Candidate) => unknown;

/** A validator throws this to reject a transaction. The submitter gets the first 200 characters of the message. */
export class Invalid extends Error {
  override readonly name = "Invalid";
}

/** A validator throws this while it cannot judge. It gets the transaction again, and later ones wait meanwhile. */
export class TryLater extends Error {
  override readonly name = "TryLater";
}

type Unjudged = Omit<Candidate, "bytes"> & { readonly bytes: Uint8Array | undefined };

class Verdicts {
  readonly valid: string[] = [];
  readonly invalid: { hash: string; reason: string }[] = [];
  readonly failed: { hash: string; reason: string }[] = [];
}

/**
 * Exchanges a validator's verdicts for the node's oldest unjudged transactions. The node returns a transaction until it
 * has a verdict, which is all that retries and restarts need.
 */
export class Validation {
  #verdicts = new Verdicts();
  /** The failed attempts on the transactions of the current batch, by hash. */
  #failures = new Map<string, number>();

  constructor(
    private readonly api: Api,
    private readonly validator: Validator,
    private readonly signal: AbortSignal | undefined,
  ) {}

  /** Resolves when the signal aborts. */
  async run(): Promise<void> {
    try {
      while (true) {
        if (await this.#judge(await this.#exchange(MAX_BATCH))) {
          await this.#exchange(0);
          await sleep(RETRY_PAUSE_MILLIS, this.signal);
        }
      }
    } catch (failure) {
      if (!this.signal?.aborted) {
        throw failure;
      }
    }
  }

  /** Returns whether a transaction may come again. */
  async #judge(batch: Unjudged[]): Promise<boolean> {
    this.#failures = new Map([...this.#failures].filter(([hash]) => batch.some((it) => it.hash === hash)));
    const end = performance.now() + MAX_ROUND_MILLIS;
    let mayRepeat = false;
    for (const next of batch) {
      this.signal?.throwIfAborted();
      const path = `${VALIDATION_PATH}/${next.hash}`;
      const bytes = next.bytes ?? (await orNull("NOT_FOUND", this.#retried(() => this.api.get(path, this.signal))));
      if (bytes && !(await this.#check({ ...next, bytes }))) {
        mayRepeat = true;
      }
      if (performance.now() > end) {
        break;
      }
    }
    return mayRepeat;
  }

  /** Returns whether the verdict is final. A failure is not, because a node without room for the copy ignores it. */
  async #check(candidate: Candidate): Promise<boolean> {
    const { hash } = candidate;
    const { validator } = this;
    try {
      if ((await validator(candidate)) === false) {
        throw new Invalid();
      }
      this.#verdicts.valid.push(hash);
      return true;
    } catch (error) {
      if (error instanceof Invalid) {
        this.#verdicts.invalid.push({ hash, reason: error.message && reasonOf(error) });
        return true;
      }
      if (!(error instanceof TryLater)) {
        this.#onFailure(hash, reasonOf(error));
      }
      return false;
    }
  }

  #onFailure(hash: string, reason: string): void {
    const attempts = (this.#failures.get(hash) ?? 0) + 1;
    this.#failures.set(hash, attempts);
    if (attempts === 1) {
      warn(`the validator failed on ${hash}: ${reason}`);
    }
    if (attempts >= MAX_ATTEMPTS) {
      this.#verdicts.failed.push({ hash, reason });
    }
  }

  #exchange(limit: number): Promise<Unjudged[]> {
    const options = { sent: JSON.stringify(this.#verdicts), signal: this.signal };
    this.#verdicts = new Verdicts();
    return this.#retried(async () => parse(await this.api.bytes("POST", `${VALIDATION_PATH}?limit=${limit}`, options)));
  }

  #retried<T>(request: () => Promise<T>): Promise<T> {
    return this.api.retried(request, { signal: this.signal, patienceMillis: Infinity });
  }
}

function parse(response: Buffer): Unjudged[] {
  const batch: Unjudged[] = [];
  let end = 0;
  while (end + HEADER_BYTES <= response.length) {
    const start = end + HEADER_BYTES;
    const length = response.readUInt32BE(start - 4);
    const bytes = length > MAX_INLINE_BYTES ? undefined : response.subarray(start, start + length);
    const source = response[end] === 0 ? "submitted" : "received";
    batch.push({ hash: response.toString("hex", end + 1, start - 4), source, bytes });
    end = bytes ? start + length : start;
  }
  if (end !== response.length) {
    throw new PeerError("HTTP_502", 502, "HTTP_502: the response ends inside a transaction");
  }
  return batch;
}
