import { setTimeout as sleep } from "node:timers/promises";
import { pauseMillis, type Api } from "./api.js";
import { afterGap, EventRows, parsePage, type Delivery, type Row } from "./deliveries.js";
import { PeerError } from "./errors.js";

/** The node sends a line every ten seconds. */
const MOST_SILENCE_MILLIS = 30_000;

interface Acknowledgement {
  sequence: number;
  done: Promise<boolean>;
}

/**
 * A subscriber whose cursor the node keeps under a name. The node sends 256 transactions beyond the last acknowledged
 * one, and repeats these after an interruption.
 */
export class Subscriber {
  #next: Acknowledgement | undefined;
  #last: Promise<unknown> = Promise.resolve();

  /** Made by `PeerClient.subscriber`. */
  constructor(
    private readonly api: Api,
    readonly name: string,
  ) {}

  /**
   * Returns the deliveries after the last acknowledged one, without an end. They continue after lost connections and
   * restarts of the node. A suspended subscriber is resumed if the token has the right `operate`; some deliveries may
   * have no bytes then, and the next one has the `gap`. A second reader of the same name ends the first one with
   * `SUBSCRIBER_TAKEN`.
   *
   * @param options.after cursor with which a new name begins, 0 for the oldest transaction; by default the newest one
   */
  async *deliveries({ after, signal }: { after?: number; signal?: AbortSignal } = {}): AsyncGenerator<Delivery, never> {
    const begin = after === undefined ? "" : `&after=${after}`;
    for (let failures = 0; ; ) {
      try {
        const stream = await this.api.open("GET", `/transactions/stream?subscriber=${this.name}${begin}`, {
          signal,
          silenceMillis: MOST_SILENCE_MILLIS,
        });
        try {
          const events = new EventRows(stream);
          while (true) {
            let rows = await events.next();
            failures = 0;
            while (rows.length > 0) {
              const found = await this.#fetch(rows, signal);
              yield* found.map((delivery, place) => afterGap(delivery, rows[place]?.gap));
              rows = rows.slice(found.length);
            }
          }
        } finally {
          stream.destroy();
        }
      } catch (failure) {
        signal?.throwIfAborted();
        if (!(failure instanceof PeerError)) {
          throw failure;
        }
        if (failure.code === "SUBSCRIBER_SUSPENDED") {
          await this.#resume(failure);
        } else if (failure.isTemporary) {
          this.api.onRetry(failure);
          await sleep(pauseMillis(failure, failures++), undefined, signal && { signal });
        } else {
          throw failure;
        }
      }
    }
  }

  /** Returns some of the next deliveries with their bytes, at least one. */
  async #fetch(rows: Row[], signal?: AbortSignal): Promise<Delivery[]> {
    const first = rows[0]!;
    const path = `/transactions/batch?after=${first.sequence - 1}&limit=${rows.length}`;
    let page: Delivery[] = [];
    try {
      page = parsePage(await this.api.retried(() => this.api.get(path, signal), { signal }));
    } catch (failure) {
      if (!(failure instanceof PeerError) || failure.isTemporary) {
        throw failure;
      }
      if (failure.gap?.cause === "damaged") {
        // The node found the damage after it sent the event. A new stream reports the gap.
        throw PeerError.silence("the next transaction is damaged", failure);
      }
    }
    // In a gap after a suspension, the log may lack some of the rows.
    const other = page.findIndex((each, place) => each.sequence !== rows[place]?.sequence);
    const found = other < 0 ? page : page.slice(0, other);
    return found.length > 0 ? found : [await this.#fetchOne(first, signal)];
  }

  /** Asks for a transaction that the node's log no longer has: linked peers may. */
  async #fetchOne({ sequence, hash }: Row, signal?: AbortSignal): Promise<Delivery> {
    try {
      const bytes = await this.api.retried(() => this.api.get(`/transactions/${hash}`, signal), { signal });
      return { sequence, hash, bytes };
    } catch (failure) {
      if (failure instanceof PeerError && failure.code === "NOT_FOUND") {
        return { sequence, hash, bytes: null };
      }
      throw failure;
    }
  }

  async #resume(suspended: PeerError): Promise<void> {
    this.api.onRetry(suspended);
    try {
      await this.api.retried(() => this.api.post(`/subscribers/${this.name}/resume`, ""));
    } catch (failure) {
      throw failure instanceof PeerError && failure.code === "MISSING_RIGHT" ? suspended : failure;
    }
  }

  /**
   * Acknowledges a delivery and all before it. Many calls become few requests, so an application may acknowledge each.
   *
   * @returns true when the node has the cursor on its disk; false if it restarted meanwhile and sends the delivery again
   */
  acknowledge(sequence: number): Promise<boolean> {
    if (this.#next) {
      this.#next.sequence = Math.max(this.#next.sequence, sequence);
      return this.#next.done;
    }
    const next: Acknowledgement = {
      sequence,
      done: this.#last.then(() => {
        this.#next = undefined;
        return this.#write(next.sequence);
      }),
    };
    this.#next = next;
    this.#last = next.done.catch(() => {});
    return next.done;
  }

  async #write(sequence: number): Promise<boolean> {
    const path = `/subscribers/${this.name}/ack`;
    try {
      // As patient as the deliveries, so that an application outlives any absence of the node.
      await this.api.retried(() => this.api.post(path, JSON.stringify({ sequence })), { patienceMillis: Infinity });
      return true;
    } catch (failure) {
      if (failure instanceof PeerError && failure.code === "NOT_SENT") {
        return false;
      }
      throw failure;
    }
  }
}
