import { PeerError } from "./errors.js";
import { MAX_WINDOW, MIN_WINDOW } from "./feed.js";
import { abortable } from "./signals.js";
import type { Subscription } from "./subscription.js";

/** The node accepts no more in one request. */
const MAX_SEQUENCES = 4_096;

/** Each request costs the node an fsync, so a busy consumer sends no more than one in this time. */
const INTERVAL_MILLIS = 100;

interface Pending {
  readonly sequences: number[];
  readonly rewoundAt: number | undefined;
  readonly deadline: number;
  readonly resolve: (saved: boolean) => void;
  readonly reject: (refusal: unknown) => void;
}

/** Sends acknowledgements one request at a time, and retries for as long as a caller waits for one of them. */
export class Acknowledgements {
  readonly #subscription: Subscription;
  readonly #pending = new Set<Pending>();
  #sender: AbortController | undefined;
  /** The call of `share` that further sequences may join, until the next request begins. */
  #gathering: { sequences: number[]; rewoundAt: number; saved: Promise<boolean> } | undefined;
  readonly #isPaced: boolean;
  /** The earliest time for the next request, by `performance.now()`. */
  #dueAt = 0;
  #endPause = (): void => {};
  /** How many sequences the last request has covered. */
  #lastCount = 0;

  /** @param isPaced whether to gather acknowledgements between requests, which suits a caller that does not wait for them */
  constructor(subscription: Subscription, isPaced = false) {
    this.#subscription = subscription;
    this.#isPaced = isPaced;
  }

  /** Lets the next request go without a pause. */
  hurry(): void {
    this.#dueAt = 0;
    this.#endPause();
  }

  /**
   * Like `add`, for a caller that always passes the same signal. An exclusive subscriber's sequences that will share a
   * request also share the returned promise, because a promise for each message costs more than reading it.
   */
  share(sequence: number, rewoundAt: number, signal: AbortSignal): Promise<boolean> {
    if (this.#gathering?.rewoundAt === rewoundAt && !this.#subscription.shared) {
      if (this.#gathering.sequences.push(sequence) >= this.#enough()) {
        this.hurry();
      }
    } else {
      const sequences = [sequence];
      this.#gathering = { sequences, rewoundAt, saved: this.add(sequences, rewoundAt, signal) };
    }
    return this.#gathering.saved;
  }

  /** Returns how many sequences may gather before the stream is about to pause. An automatic window grows with each request. */
  #enough(): number {
    const { window } = this.#subscription;
    return window === undefined ? Math.min(MAX_WINDOW / 2, MIN_WINDOW / 2 + this.#lastCount) : window / 2;
  }

  /** Returns whether the node saved the acknowledgement. Throws a temporary failure once the patience is over. */
  async add(
    sequences: number[],
    rewoundAt: number | undefined,
    signal: AbortSignal | undefined,
    patienceMillis = Infinity,
  ): Promise<boolean> {
    signal?.throwIfAborted();
    const { promise: outcome, resolve, reject } = Promise.withResolvers<boolean>();
    const pending: Pending = { sequences, rewoundAt, deadline: Date.now() + patienceMillis, resolve, reject };
    this.#pending.add(pending);
    if (this.#sender === undefined) {
      const sender = new AbortController();
      this.#sender = sender;
      queueMicrotask(() => this.#send(sender.signal));
    }
    try {
      return await abortable(outcome, signal);
    } finally {
      if (this.#pending.delete(pending) && this.#pending.size === 0) {
        this.#sender?.abort();
        this.#sender = undefined;
      }
    }
  }

  async #send(signal: AbortSignal): Promise<void> {
    // An exclusive subscriber sends only its highest sequence.
    const max = this.#subscription.shared ? MAX_SEQUENCES : Infinity;
    for (let failures = 0; !signal.aborted && this.#pending.size > 0; ) {
      if (this.#isPaced && failures === 0) {
        await this.#pause();
        if (signal.aborted) {
          return;
        }
      }
      this.#gathering = undefined;
      const [first] = this.#pending;
      const batch = [...this.#pending].filter((each) => each.rewoundAt === first?.rewoundAt).slice(0, max);
      try {
        const sequences = batch.flatMap((each) => each.sequences);
        this.#lastCount = sequences.length;
        const saved = await this.#subscription.acknowledge(sequences, first?.rewoundAt, signal);
        failures = 0;
        for (const each of batch) {
          this.#pending.delete(each);
          each.resolve(saved);
        }
      } catch (failure) {
        const temporary = failure instanceof PeerError && failure.isTemporary;
        this.#reject(temporary ? batch.filter((each) => each.deadline <= Date.now()) : batch, failure);
        if (temporary && this.#pending.size > 0) {
          await this.#subscription.api.backOff(failure, failures++, signal).catch((end) => this.#reject(batch, end));
        }
      }
    }
    if (!signal.aborted) {
      this.#sender = undefined;
    }
  }

  async #pause(): Promise<void> {
    const millis = this.#dueAt - performance.now();
    if (millis > 0) {
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, millis);
        this.#endPause = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    }
    this.#dueAt = performance.now() + INTERVAL_MILLIS;
  }

  #reject(batch: Pending[], failure: unknown): void {
    for (const each of batch) {
      this.#pending.delete(each);
      each.reject(failure);
    }
  }
}
