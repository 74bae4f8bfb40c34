import { type Api, pauseMillis } from "./api.js";
import type { Delivery } from "./deliveries.js";
import { orNull, PeerError } from "./errors.js";
import { Feed, type Row } from "./feed.js";
import type { Gap, GapListener } from "./gap.js";
import { warnOfConsumer } from "./log.js";
import type { Selection } from "./messages.js";
import { sleep } from "./signals.js";

/** The limits of one worker of a shared subscriber. */
export interface SharedOptions {
  /** How many unacknowledged transactions this worker may hold, up to 1,024. The default is 32. */
  prefetch?: number;
  /** After this time, the node gives an unacknowledged transaction to any worker. The default is 30. */
  ackSeconds?: number;
}

/** Where a new name starts. By default it starts with the oldest item. A known name continues at its own cursor. */
export interface StartOptions {
  /** A cursor, or `newest` to start with the next item. */
  after?: number | "newest" | undefined;
  /** The first item that reached the node at this time or later. */
  since?: Date | undefined;
}

/** What a reader of a named subscriber gets. */
export interface ReadOptions extends StartOptions {
  /**
   * Learns that items are or may be missing, and accepts that. If it throws, the reader ends. Without it, gaps are logged,
   * and a loss of the subscriber's own items suspends it until an operator resumes it.
   */
  onGap?: GapListener;
  /** Also reads the transactions that carry the messages of topics. */
  withEnvelopes?: boolean;
}

/** The node withholds what has no handler. */
function acceptedBy(options: ReadOptions & { onExpired?: unknown; onLate?: unknown; onRetired?: unknown }): string[] {
  const handlers = { expired: options.onExpired, late: options.onLate, retired: options.onRetired, loss: options.onGap };
  return Object.entries(handlers).flatMap(([kind, handler]) => (handler ? [kind] : []));
}

/** The requests of a named subscriber. */
export class Subscription {
  readonly #path: string;
  #isSuspended = false;
  /** The sequence of the newest retry. The node sends one at a time. */
  #retry: number | undefined;

  /** @param selection the messages to read, or undefined for transactions */
  constructor(
    readonly api: Api,
    readonly name: string,
    readonly selection?: Selection,
    readonly shared?: Required<SharedOptions>,
    readonly window?: number,
    readonly countsExcess = false,
  ) {
    this.#path = `/subscribers/${encodeURIComponent(name)}`;
  }

  async open(options: ReadOptions, signal: AbortSignal | undefined): Promise<Feed> {
    const { after, since } = options;
    const query = new URLSearchParams({ subscriber: this.name });
    if (after !== undefined || since === undefined) {
      // A node that is too old for this client must not create the name at its newest item.
      query.set("after", String(after ?? 0));
    }
    if (since !== undefined) {
      query.set("since", String(since.getTime()));
    }
    if (this.shared) {
      query.set("shared", "true");
      query.set("prefetch", String(this.shared.prefetch));
      query.set("ackSeconds", String(this.shared.ackSeconds));
    } else if (this.window === undefined) {
      query.set("autoWindow", "true");
    } else {
      query.set("window", String(this.window));
    }
    const accepted = acceptedBy(options);
    if (accepted.length > 0) {
      query.set("accept", accepted.join(","));
    }
    if (this.countsExcess) {
      query.set("countExcess", "true");
    }
    if (options.withEnvelopes) {
      query.set("envelopes", "true");
    }
    const feed = await Feed.open(this.api, this.selection, query, signal, (sequence) => {
      this.#retry = sequence;
    });
    this.#isSuspended = false;
    return feed;
  }

  /** Opens a later stream of the same reader. Without a cursor, a lost subscriber would silently start elsewhere. */
  async reopen(start: ReadOptions, signal: AbortSignal | undefined): Promise<Feed> {
    if (typeof start.after !== "number") {
      await this.#requireKnown(signal);
    }
    return this.open(start, signal);
  }

  /** Releasing sequence 0 asks whether the node has the subscriber, without changing anything. */
  async #requireKnown(signal: AbortSignal | undefined): Promise<void> {
    try {
      await this.api.json("POST", `${this.#path}/release`, { sent: JSON.stringify({ sequences: [0] }), signal });
    } catch (failure) {
      if (!(failure instanceof PeerError) || failure.isTemporary) {
        throw failure;
      }
      if (failure.code === "NO_SUCH_SUBSCRIBER") {
        const cause = `subscriber '${this.name}' was removed, or the node's data was replaced`;
        throw new PeerError(failure.code, 404, `${failure.code}: ${cause}; transactions may have been missed`);
      }
    }
  }

  /** Returns when it is time to open a new stream after this failure, or throws if that would not help. */
  async recover(failure: unknown, failures: number, { onGap }: ReadOptions, signal: AbortSignal | undefined): Promise<void> {
    signal?.throwIfAborted();
    if (failure instanceof PeerError && failure.code === "SUBSCRIBER_MOVED") {
      return;
    }
    if (!(failure instanceof PeerError) || failure.code !== "SUBSCRIBER_SUSPENDED") {
      return this.api.backOff(failure, failures, signal);
    }
    this.api.onRetry(failure);
    // If the reader accepts the loss, the node resumes it when the next stream opens.
    if (!this.#isSuspended && !(onGap && failures === 0)) {
      this.#isSuspended = true;
      warnOfConsumer(this.name, `waits for 'sorcha-peer subscribers resume ${this.name}': ${JSON.stringify(failure.message)}`);
    }
    await sleep(pauseMillis(failure, failures), signal);
  }

  async resume(signal: AbortSignal | undefined): Promise<void> {
    await this.api.call("POST", `${this.#path}/resume`, { sent: "", signal });
  }

  /** Lets the cursor pass what the node has withheld at a gap. After a failure, the next item does that. */
  async confirm({ through }: Gap, signal: AbortSignal | undefined): Promise<void> {
    await this.api.json("POST", `${this.#path}/ack`, { sent: JSON.stringify({ gap: through }), signal }).catch(() => {});
  }

  /** Lets the node count a message whose deadline has passed since it was sent. Retries. */
  async reportExpired({ sequence }: Delivery, signal: AbortSignal): Promise<void> {
    const options = { sent: JSON.stringify({ position: sequence, reason: "expired" }), signal, patienceMillis: Infinity };
    await orNull("NOT_FOUND", this.api.call("POST", `${this.#path}/rejections?expired=true`, options));
  }

  /** Records a verdict, and returns whether any subscriber rejects the transaction. */
  async judge(
    verdict: { hash: string; accepted: boolean; reason?: string },
    signal: AbortSignal | undefined,
    patienceMillis = this.api.patienceMillis,
  ): Promise<boolean> {
    const options = { sent: JSON.stringify(verdict), signal, patienceMillis };
    return (await this.api.call<{ rejected: boolean }>("POST", `${this.#path}/verdicts`, options)).rejected;
  }

  /** Lets the node keep a delivery, with a verdict if it is a transaction and the token may give one. Retries. */
  async reject({ sequence, hash }: Delivery, reason: string, signal: AbortSignal): Promise<void> {
    const keep = async (): Promise<void> => {
      const verdict = { hash, accepted: false, reason };
      if (this.selection || (await orNull("MISSING_RIGHT", this.judge(verdict, signal, Infinity))) === null) {
        const sent = JSON.stringify({ position: sequence, reason });
        const query = this.countsExcess ? "?countExcess=true" : "";
        await this.api.call("POST", `${this.#path}/rejections${query}`, { sent, signal, patienceMillis: Infinity });
      }
    };
    // What the node no longer has cannot be rejected.
    await orNull("NOT_FOUND", keep());
  }

  /** Tells operators about a handler's error, in one attempt. Returns false if the delivery has been skipped. */
  async reportFailure(sequence: number, error: string, signal: AbortSignal): Promise<boolean> {
    const options = { sent: JSON.stringify({ sequence, error }), signal };
    try {
      const noted = (await this.api.json("POST", `${this.#path}/failures`, options)) as { pending?: boolean };
      return noted.pending !== false;
    } catch {
      // The node is away.
      return true;
    }
  }

  /** Gives a shared delivery back, for any worker after the delay. Returns false if this worker still holds it. */
  async release(sequence: number, delayMillis: number, signal: AbortSignal): Promise<boolean> {
    const sent = JSON.stringify({ sequences: [sequence], delayMillis: Math.ceil(delayMillis) });
    try {
      await this.api.json("POST", `${this.#path}/release`, { sent, signal });
      return true;
    } catch {
      signal.throwIfAborted();
      return false;
    }
  }

  /** Restarts the timeout of a shared delivery that has waited for a tenth of it. Returns false if it was taken back. */
  async extend(row: Row, signal: AbortSignal): Promise<boolean> {
    if (!this.shared || performance.now() - row.announcedAt <= (this.shared.ackSeconds * 1_000) / 10) {
      return true;
    }
    const options = { sent: JSON.stringify({ sequences: [row.sequence] }), signal };
    try {
      const { extended } = (await this.api.json("POST", `${this.#path}/extend`, options)) as { extended?: number };
      row.announcedAt = performance.now();
      return extended !== 0;
    } catch {
      // The node is away.
      return true;
    }
  }

  async changeTopics(signal: AbortSignal | undefined): Promise<void> {
    const sent = JSON.stringify({ ...this.selection, topics: this.selection?.topics.split(",") });
    await orNull("NO_SUCH_SUBSCRIBER", this.api.call("POST", `${this.#path}/topics`, { sent, signal }));
  }

  /** Whether the node has taken a shared delivery back, because it was not acknowledged in time. */
  hasExpired(row: Row): boolean {
    return this.shared !== undefined && performance.now() - row.announcedAt >= this.shared.ackSeconds * 1_000;
  }

  /** Makes one attempt. Returns false if a restart or a rewind came after the deliveries. */
  async acknowledge(sequences: number[], rewoundAt: number | undefined, signal: AbortSignal): Promise<boolean> {
    const highest = sequences.reduce((a, b) => Math.max(a, b));
    const retry = this.#retry;
    if (!this.shared && retry !== undefined && retry < highest && sequences.includes(retry)) {
      // The highest sequence covers all others except a retry.
      await this.acknowledge([retry], rewoundAt, signal);
    }
    const sent = JSON.stringify(this.shared ? { sequences } : { sequence: highest });
    const path = `${this.#path}/ack${rewoundAt === undefined ? "" : `?rewoundAt=${rewoundAt}`}`;
    return (await orNull("NOT_SENT", this.api.json("POST", path, { sent, signal }))) !== null;
  }
}
