import { Acknowledgements } from "./acknowledgements.js";
import { type ConsumeOptions, Consumer, type Handler } from "./consumer.js";
import type { Delivery } from "./deliveries.js";
import { PeerError } from "./errors.js";
import { FailurePolicy } from "./failure-policy.js";
import { type Feed, MAX_WINDOW, MIN_WINDOW } from "./feed.js";
import { type Gap, reportingOnce } from "./gap.js";
import { type CallOptions, onAbort } from "./signals.js";
import { type ReadOptions, type SharedOptions, Subscription } from "./subscription.js";

/** How long an acknowledgement may still take after its loop was aborted. */
const ABORT_GRACE_MILLIS = 1_000;

/** A subscriber whose cursor the node keeps under a name. Unacknowledged deliveries are repeated after an interruption. */
export class Subscriber {
  readonly name: string;
  readonly #subscription: Subscription;
  readonly #policy: FailurePolicy;
  readonly #acknowledgements: Acknowledgements;

  /** The running loop over `deliveries`. */
  #loop: { feed?: Feed; signal: AbortSignal | undefined } | undefined;

  /** Use `PeerClient.subscriber`. */
  constructor(subscription: Subscription, policy = FailurePolicy.retryForever()) {
    this.name = subscription.name;
    this.#subscription = subscription;
    this.#policy = policy;
    this.#acknowledgements = new Acknowledgements(subscription);
  }

  /** Use `TopicSubscriber.countExcessRejections`. */
  static countingExcess(subscriber: Subscriber): Subscriber {
    const { api, name, selection, shared, window } = subscriber.#subscription;
    return new Subscriber(new Subscription(api, name, selection, shared, window, true), subscriber.#policy);
  }

  /** Returns this subscriber as one of several workers. Each transaction goes to one of them, in no fixed order. */
  shared({ prefetch = 32, ackSeconds = 30 }: SharedOptions = {}): Subscriber {
    const { api, name, selection, window, countsExcess } = this.#subscription;
    return new Subscriber(new Subscription(api, name, selection, { prefetch, ackSeconds }, window, countsExcess), this.#policy);
  }

  /**
   * Fixes how many deliveries the node sends beyond the last acknowledged one, from 256 to 16,384. A crash repeats at most
   * that many. By default it is 256, plus as many as were acknowledged in the last second. Shared subscribers ignore it.
   */
  window(deliveries: number): Subscriber {
    if (!Number.isInteger(deliveries) || deliveries < MIN_WINDOW || deliveries > MAX_WINDOW) {
      throw new RangeError(`window: ${deliveries} (expected: ${MIN_WINDOW} to ${MAX_WINDOW})`);
    }
    const { api, name, selection, shared, countsExcess } = this.#subscription;
    return new Subscriber(new Subscription(api, name, selection, shared, deliveries, countsExcess), this.#policy);
  }

  /** Returns this subscriber with another policy for a handler that throws. */
  onFailure(policy: FailurePolicy): Subscriber {
    if (!(policy instanceof FailurePolicy)) {
      throw new TypeError("policy (expected: a FailurePolicy)");
    }
    return new Subscriber(this.#subscription, policy);
  }

  /**
   * Starts to pass deliveries to a handler, one at a time, and acknowledges each when the handler has finished. The
   * consumer continues after interruptions, as `deliveries` does. A failing delivery holds up later ones, unless the
   * subscriber is shared.
   */
  consume(handler: Handler, options: ConsumeOptions = {}): Consumer {
    if (typeof handler !== "function") {
      throw new TypeError("handler (expected: a function)");
    }
    return new Consumer(this.#subscription, this.#policy, handler, options);
  }

  /**
   * Returns the unacknowledged deliveries, without an end. They continue after lost connections and restarts of the
   * node. A suspended subscriber waits until it is resumed; some deliveries may have no bytes then, and the next one
   * has the `gap`. Unless both are shared, a second reader of the same name ends the first one with `SUBSCRIBER_TAKEN`.
   */
  async *deliveries({ signal, ...start }: ReadOptions & CallOptions = {}): AsyncGenerator<Delivery, never> {
    const loop: { feed?: Feed; signal: AbortSignal | undefined } = { signal };
    const report = reportingOnce(start.onGap);
    const confirm = async (gap: Gap): Promise<void> => {
      await report(gap);
      await this.#subscription.confirm(gap, signal);
    };
    this.#loop = loop;
    try {
      for (let failures = 0; ; ) {
        try {
          loop.feed = await (loop.feed
            ? this.#subscription.reopen(start, signal)
            : this.#subscription.open(start, signal));
          while (true) {
            if (this.#subscription.shared && loop.feed.end) {
              // The node has given the remaining rows to other workers.
              throw loop.feed.end;
            }
            const delivery = await loop.feed.take(signal, confirm);
            if (delivery.gap) {
              await report(delivery.gap);
            }
            yield delivery;
            failures = 0;
          }
        } catch (failure) {
          loop.feed?.close();
          await this.#subscription.recover(failure, failures++, start, signal);
        }
      }
    } finally {
      loop.feed?.close();
      if (this.#loop === loop) {
        this.#loop = undefined;
      }
    }
  }

  /**
   * Acknowledges a delivery and, unless the subscriber is shared, all before it. Many calls become few requests, so an
   * application may acknowledge each. Unlike a bare sequence, a delivery cannot undo a rewind that came after it.
   *
   * @returns true when the node has saved it. False means that the delivery may come again: the node restarted, was
   *   away for longer than `patienceMillis`, or was away when the loop over `deliveries` was aborted
   */
  async acknowledge(delivery: Delivery | number, { signal }: CallOptions = {}): Promise<boolean> {
    const { sequence, rewoundAt } =
      typeof delivery === "object" ? { rewoundAt: 0, ...delivery } : { sequence: delivery, rewoundAt: undefined };
    if (!Number.isSafeInteger(sequence) || sequence < 0) {
      // The node would also refuse the valid ones in the same request.
      throw new PeerError("BAD_CURSOR", 400, `BAD_CURSOR: sequence: ${sequence} (expected: a whole number from 0)`);
    }
    const loop = this.#loop;
    const wait = new AbortController();
    const giveUp = (): void => wait.abort();
    let grace: NodeJS.Timeout | undefined;
    const unregisterCall = onAbort(signal, giveUp);
    const unregisterLoop = onAbort(loop?.signal, () => {
      grace = setTimeout(giveUp, ABORT_GRACE_MILLIS);
    });
    try {
      return await this.#acknowledgements.add([sequence], rewoundAt, wait.signal, this.#subscription.api.patienceMillis);
    } catch (failure) {
      signal?.throwIfAborted();
      if (!wait.signal.aborted && !(failure instanceof PeerError && failure.isTemporary)) {
        throw failure;
      }
      // The stream might wait for this acknowledgement for ever. A new one repeats the delivery.
      loop?.feed?.close("an acknowledgement timed out");
      return false;
    } finally {
      clearTimeout(grace);
      unregisterCall();
      unregisterLoop();
    }
  }

  /** Records that this subscriber considers a transaction valid. Returns whether another subscriber rejects it. */
  async accept(hash: string, { signal }: CallOptions = {}): Promise<{ rejected: boolean }> {
    return { rejected: await this.#subscription.judge({ hash, accepted: true }, signal) };
  }

  /** Records that this subscriber considers a transaction invalid, with a reason of up to 200 characters. */
  async reject(hash: string, reason: string, { signal }: CallOptions = {}): Promise<void> {
    await this.#subscription.judge({ hash, accepted: false, reason }, signal);
  }

  /** Accepts a loss, and resumes a suspended subscriber, as an operator's command does. */
  resume({ signal }: CallOptions = {}): Promise<void> {
    return this.#subscription.resume(signal);
  }
}
