import { AsyncLocalStorage } from "node:async_hooks";
import { setImmediate as nextTurn } from "node:timers/promises";
import { Acknowledgements } from "./acknowledgements.js";
import type { Delivery } from "./deliveries.js";
import { messageOf, reasonOf } from "./errors.js";
import type { FailurePolicy } from "./failure-policy.js";
import type { Feed, Row } from "./feed.js";
import { type Gap, isSameGap } from "./gap.js";
import { shortId, warnOfConsumer } from "./log.js";
import { abortable, type CallOptions, onAbort } from "./signals.js";
import type { ReadOptions, Subscription } from "./subscription.js";

/** How long a closing consumer tries to send its last acknowledgements. */
const CLOSE_TIMEOUT_MILLIS = 10_000;

/** A shared subscriber has no more unacknowledged transactions than this. */
const MAX_FAILURES = 4_096;

/** After this time, handlers that never wait give the event loop a turn, in which acknowledgements can leave. */
const MAX_BUSY_MILLIS = 10;

/** Handles one delivery, and may return a promise. `signal` aborts when the consumer is closing. */
export type Handler = (delivery: Delivery, context: { readonly signal: AbortSignal }) => unknown;

export interface ConsumeOptions extends ReadOptions {
  /** Closes the consumer. */
  signal?: AbortSignal | undefined;
  /** Called each time the handler throws. If it throws, the consumer ends. The default logs a warning. */
  onError?: (error: unknown, delivery: Delivery, attempt: number) => unknown;
  /** Gets the error that ends the consumer, unless `await()` throws it. By default it is an unhandled rejection. */
  onFatalError?: (error: unknown) => unknown;
  /** Has no effect, because envelopes come only with `withEnvelopes`. */
  withoutEnvelopes?: boolean;
}

/** Passes over a message whose deadline has passed, whatever the policy is. The node only counts it. */
export class Expired extends Error {}

interface Failure {
  readonly attempts: number;
  /** How many of them count towards a rejection. */
  readonly counted: number;
  /** The time of the next attempt, by `performance.now()`. */
  readonly retryAt: number;
  readonly reason: string;
}

/** Passes a subscriber's deliveries to a handler, one at a time, and acknowledges them in the background. */
export class Consumer {
  readonly #subscription: Subscription;
  readonly #policy: FailurePolicy;
  readonly #handler: Handler;
  readonly #options: ConsumeOptions;
  readonly #acknowledgements: Acknowledgements;

  /** Stops the handling of deliveries. */
  readonly #stop = new AbortController();
  /** Ends the connections, which outlive `#stop` so that the last acknowledgements arrive first. */
  readonly #disconnect = new AbortController();

  /** The failed deliveries, by hash. */
  readonly #failures = new Map<string, Failure>();
  /** The acknowledgements in flight, by their first sequence. Those of a shared subscriber have only one. */
  readonly #unsaved = new Map<number, Promise<void>>();
  #newestOutcome: Promise<boolean> | undefined;

  /** Recognises a `close()` from inside the running handler, which must not wait for that handler. */
  readonly #caller = new AsyncLocalStorage<Delivery | Gap>();
  #current: Delivery | Gap | undefined;
  /** The gap that was reported ahead of its message. */
  #reportedGap: Gap | undefined;

  readonly #connected: Promise<void>;
  readonly #finished: Promise<void>;
  #onConnected = (): void => {};
  #reconnects = 0;
  #allSaved = true;
  #closed = false;
  /** The sequences whose failure is being reported. */
  readonly #reporting = new Set<number>();
  /** The rejections since the last success. */
  #rejections = 0;
  /** Whether a caller has been given the error that ended the consumer. */
  #reported = false;
  #ended: { error: unknown } | undefined;

  /** Use `Subscriber.consume`. */
  constructor(subscription: Subscription, policy: FailurePolicy, handler: Handler, options: ConsumeOptions) {
    this.#subscription = subscription;
    this.#policy = policy;
    this.#handler = handler;
    this.#options = options;
    // A worker gets no further deliveries while its few are unacknowledged.
    this.#acknowledgements = new Acknowledgements(subscription, !subscription.shared);
    this.#connected = new Promise((resolve) => {
      this.#onConnected = resolve;
    });
    this.#finished = this.#run();
  }

  /** Waits until the node knows the subscriber, or the consumer has ended. That fixes a new name's start. */
  async ready({ signal }: CallOptions = {}): Promise<void> {
    await abortable(Promise.race([this.#connected, this.#finished]), signal);
    this.#throwIfEnded();
  }

  /** Waits until the consumer is closed, or throws the error that ended it, such as `SUBSCRIBER_TAKEN`. */
  async await({ signal }: CallOptions = {}): Promise<void> {
    await abortable(this.#finished, signal);
    this.#throwIfEnded();
  }

  /**
   * Lets the running handler finish, sends the last acknowledgements for up to 10 s, and disconnects. When the handler
   * itself calls this, it returns false at once and the rest follows the handler.
   *
   * @returns false if the last acknowledgements are not saved, so that the node may repeat those deliveries
   */
  async close({ signal }: CallOptions = {}): Promise<boolean> {
    this.#closed = true;
    this.#stop.abort();
    if (this.#current && this.#caller.getStore() === this.#current) {
      return false;
    }
    try {
      await abortable(this.#finished, signal);
    } finally {
      this.#disconnect.abort();
    }
    return this.#allSaved;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  async #run(): Promise<void> {
    const { signal } = this.#stop;
    const unregister = onAbort(this.#options.signal, () => this.#stop.abort());
    let feed: Feed | undefined;
    try {
      while (true) {
        try {
          const opening = feed
            ? this.#subscription.reopen(this.#options, this.#disconnect.signal)
            : this.#subscription.open(this.#options, this.#disconnect.signal);
          feed = await abortable(opening, signal);
          this.#onConnected();
          await this.#consume(feed);
        } catch (failure) {
          if (signal.aborted) {
            break;
          }
          feed?.close();
          this.#acknowledgements.hurry();
          if (feed?.end?.code === "SUBSCRIBER_MOVED") {
            this.#failures.clear();
          }
          await this.#subscription.recover(failure, this.#reconnects++, this.#options, signal);
          // Otherwise the new stream would repeat deliveries whose acknowledgements are still on their way.
          await abortable(Promise.all(this.#unsaved.values()), signal);
        }
      }
    } catch (failure) {
      if (!signal.aborted) {
        this.#fail(failure);
      }
    }
    const timeout = Math.min(CLOSE_TIMEOUT_MILLIS, this.#subscription.api.patienceMillis);
    const timer = setTimeout(() => this.#disconnect.abort(), timeout);
    this.#acknowledgements.hurry();
    await Promise.all(this.#unsaved.values());
    clearTimeout(timer);
    this.#disconnect.abort();
    this.#caller.disable();
    unregister();
    // Callers of `await()` and `ready()` get the error first.
    setImmediate(() => this.#reportEnd());
  }

  #throwIfEnded(): void {
    if (this.#ended) {
      this.#reported = true;
      throw this.#ended.error;
    }
  }

  /** A service must not run on without its consumer, so an error that nobody takes is an unhandled rejection. */
  async #reportEnd(): Promise<void> {
    if (!this.#ended || this.#reported) {
      return;
    }
    if (this.#options.onFatalError) {
      await this.#options.onFatalError(this.#ended.error);
      return;
    }
    this.#warn(`ended: ${JSON.stringify(messageOf(this.#ended.error))}`);
    if (!this.#closed) {
      throw this.#ended.error;
    }
  }

  async #consume(feed: Feed): Promise<never> {
    const { signal } = this.#stop;
    for (let busySince = performance.now(); ; ) {
      if (performance.now() - busySince > MAX_BUSY_MILLIS) {
        await nextTurn();
        busySince = performance.now();
      }
      signal.throwIfAborted();
      this.#requireCurrent(feed);
      const next = this.#next(feed);
      if (typeof next === "number") {
        const gap = feed.takeGap();
        await (gap ? this.#handleGap(gap) : feed.changed(signal, next));
        busySince = performance.now();
        continue;
      }
      const delivery = feed.loaded(next) ?? (await feed.load(next, signal));
      if (this.#subscription.shared && !(await this.#subscription.extend(next, signal)) && feed.latest(next) === next) {
        feed.remove(next);
        continue;
      }
      signal.throwIfAborted();
      this.#requireCurrent(feed);
      this.#reconnects = 0;
      const isDone = await this.#caller.run(delivery, () => this.#handle(delivery));
      if (feed.end?.code === "SUBSCRIBER_MOVED") {
        // An acknowledgement could undo the operator's move.
        throw feed.end;
      }
      if (isDone) {
        feed.remove(next);
        this.#failures.delete(next.hash);
        this.#acknowledge(next.sequence, (next.content?.message ?? next).rewoundAt ?? 0);
        if (next.retry) {
          // The node sends the next retry only after this acknowledgement.
          this.#acknowledgements.hurry();
        }
        continue;
      }
      // Operators should see the cursor directly before the failing delivery.
      this.#acknowledgements.hurry();
      this.#report(feed, next);
      if (this.#subscription.shared) {
        await this.#release(feed, feed.latest(next));
      }
    }
  }

  /** Tells operators about a failure. The response also reveals a skip of which this consumer has not heard. */
  #report(feed: Feed, row: Row): void {
    const failure = this.#failures.get(row.hash);
    if (!failure || this.#reporting.has(row.sequence) || this.#stop.signal.aborted) {
      return;
    }
    this.#reporting.add(row.sequence);
    void this.#subscription.reportFailure(row.sequence, failure.reason, this.#stop.signal).then((isPending) => {
      this.#reporting.delete(row.sequence);
      if (isPending) {
        return;
      }
      this.#failures.delete(row.hash);
      if (this.#subscription.shared) {
        feed.remove(row);
      } else {
        // The node has ended the stream, and the next one repeats the rows behind this one.
        feed.close("an operator has skipped a delivery");
      }
    });
  }

  /** Frees the place of a failed delivery for other work. If the node cannot take it back, it is retried here. */
  async #release(feed: Feed, row: Row): Promise<void> {
    const { signal } = this.#stop;
    signal.throwIfAborted();
    feed.remove(row);
    if (feed.end || this.#subscription.hasExpired(row)) {
      return;
    }
    const delay = Math.max(0, (this.#failures.get(row.hash)?.retryAt ?? 0) - performance.now());
    if (!(await this.#subscription.release(row.sequence, delay, signal))) {
      feed.requeue(row);
    }
  }

  /** The node sends the rows of an ended stream again, perhaps to another worker. Only those before a gap stay ours. */
  #requireCurrent(feed: Feed): void {
    if (feed.end && (this.#subscription.shared || !feed.end.gap || !feed.first())) {
      throw feed.end;
    }
  }

  /** Returns the row to handle now, or the milliseconds until a retry is due. */
  #next(feed: Feed): Row | number {
    const { shared } = this.#subscription;
    const now = performance.now();
    const first = feed.first();
    let wait = Infinity;
    for (const row of shared || !first ? feed.rows() : [first]) {
      if (shared && (this.#subscription.hasExpired(row) || this.#unsaved.has(row.sequence))) {
        // The node has taken it back, or has repeated it just before our acknowledgement arrived.
        feed.remove(row);
        continue;
      }
      const retryAt = this.#failures.get(row.hash)?.retryAt ?? now;
      if (retryAt <= now) {
        return row;
      }
      wait = Math.min(wait, retryAt - now);
    }
    return wait;
  }

  /** Makes one attempt, and returns whether the delivery may be acknowledged. */
  async #handle(delivery: Delivery): Promise<boolean> {
    const { signal } = this.#stop;
    const attempt = (this.#failures.get(delivery.hash)?.attempts ?? 0) + 1;
    this.#current = delivery;
    try {
      if (delivery.gap && attempt === 1 && !isSameGap(delivery.gap, this.#reportedGap)) {
        await this.#reportGap(delivery.gap);
      }
      try {
        const result = this.#handler(delivery, { signal });
        if (result !== undefined) {
          await result;
        }
        this.#rejections = 0;
        return true;
      } catch (error) {
        // A handler that gives up because the consumer is closing has not failed.
        signal.throwIfAborted();
        if (error instanceof Expired) {
          await this.#subscription.reportExpired(delivery, signal);
          this.#warn(`skipped ${nameOf(delivery)} as expired`);
          return true;
        }
        return await this.#followPolicy(error, delivery, attempt);
      }
    } catch (failure) {
      if (!signal.aborted) {
        this.#fail(failure);
      }
      return false;
    } finally {
      this.#current = undefined;
    }
  }

  /** Reports a gap that no message follows yet. */
  async #handleGap(gap: Gap): Promise<void> {
    this.#current = gap;
    try {
      if (!isSameGap(gap, this.#reportedGap)) {
        this.#reportedGap = gap;
        await this.#caller.run(gap, () => this.#reportGap(gap));
      }
      await this.#subscription.confirm(gap, this.#stop.signal);
    } catch (failure) {
      this.#fail(failure);
    } finally {
      this.#current = undefined;
    }
  }

  async #reportGap(gap: Gap): Promise<void> {
    if (this.#options.onGap) {
      await this.#options.onGap(gap);
    } else {
      this.#warn(`passed a gap: ${JSON.stringify(gap)}`);
    }
  }

  async #followPolicy(error: unknown, delivery: Delivery, attempt: number): Promise<boolean> {
    const { hash } = delivery;
    if (this.#options.onError) {
      await this.#options.onError(error, delivery, attempt);
    } else {
      this.#warn(`failed on ${nameOf(delivery)}, attempt ${attempt}: ${JSON.stringify(messageOf(error))}`);
    }
    const counted = (this.#failures.get(hash)?.counted ?? 0) + (this.#policy.counts(error) ? 1 : 0);
    const isHeldBack = this.#policy.rejects(counted) && !this.#policy.allowsRejectionAfter(this.#rejections);
    if (isHeldBack && !this.#policy.rejects(counted - 1)) {
      this.#warn(`has rejected ${this.#rejections} deliveries in a row, so its destination may be broken; it retries`);
    }
    if (isHeldBack || !this.#policy.rejects(counted)) {
      const retryAt = performance.now() + this.#policy.delayMillis(attempt);
      this.#failures.delete(hash);
      this.#failures.set(hash, { attempts: attempt, counted, retryAt, reason: reasonOf(error) });
      const [oldest] = this.#failures.keys();
      if (oldest !== undefined && this.#failures.size > MAX_FAILURES) {
        this.#failures.delete(oldest);
      }
      return false;
    }
    await this.#reject(delivery, error);
    this.#rejections++;
    return true;
  }

  #reject(delivery: Delivery, error: unknown): Promise<void> {
    return this.#subscription.reject(delivery, reasonOf(error), this.#stop.signal);
  }

  #acknowledge(sequence: number, rewoundAt: number): void {
    const outcome = this.#acknowledgements.share(sequence, rewoundAt, this.#disconnect.signal);
    if (outcome === this.#newestOutcome) {
      return;
    }
    this.#newestOutcome = outcome;
    const sent = outcome.catch((refusal: unknown) => {
      if (!this.#disconnect.signal.aborted) {
        this.#fail(refusal);
      }
      return false;
    });
    this.#unsaved.set(
      sequence,
      sent.then((saved) => {
        this.#allSaved = saved;
        this.#unsaved.delete(sequence);
      }),
    );
  }

  #fail(error: unknown): void {
    this.#ended ??= { error };
    this.#stop.abort();
  }

  #warn(text: string): void {
    warnOfConsumer(this.#subscription.name, text);
  }
}

function nameOf(delivery: Delivery): string {
  return "message" in delivery ? shortId(delivery.hash) : delivery.hash;
}
