import type { IncomingMessage } from "node:http";
import type { Api } from "./api.js";
import { type Delivery, parsePage } from "./deliveries.js";
import { PeerError } from "./errors.js";
import { EventParser, type ServerEvent } from "./event-stream.js";
import { type Gap, type GapListener, gapOf } from "./gap.js";
import { type MessageDelivery, parseBlock, parseMessage, parseNotice, type Selection } from "./messages.js";
import { abortable } from "./signals.js";

/** The node sends a line every ten seconds. */
const SILENCE_TIMEOUT_MILLIS = 30_000;

/** The node returns no more in one batch. */
const MAX_PAGE_ROWS = 1_024;

/** The node's limits for a subscriber's unacknowledged deliveries. */
export const MIN_WINDOW = 256;
export const MAX_WINDOW = 16_384;

/** Reading pauses above this number. A whole window fits, so that an event which ends the stream is seen at once. */
const MAX_ROWS = MAX_WINDOW;

/** Reading also pauses while the queued messages have more bytes than this. */
const MAX_BYTES = 16 << 20;

/** The largest message has 64 MiB, and its event adds less than one. */
const MAX_MESSAGE_EVENT_LENGTH = 65 << 20;

/** A delivery as the event stream announces it: a transaction without its bytes, or a whole message. */
export interface Row extends Omit<Delivery, "bytes"> {
  /** When the event arrived or its timeout was restarted, by `performance.now()`. */
  announcedAt: number;
  readonly content?: MessageDelivery;
}

/** One connection to the node's stream of deliveries. It queues the announced rows and loads missing bytes on demand. */
export class Feed {
  readonly #api: Api;
  readonly #response: IncomingMessage;
  readonly #rows = new Map<number, Row>();
  /** Stands behind the oldest row. A new iterator would have to pass the places of all removed rows. */
  readonly #sequences = this.#rows.keys();
  #oldest: number | undefined;
  #highest = 0;
  readonly #ofMessages: boolean;
  readonly #withEnvelopes: boolean;
  #queuedBytes = 0;
  #progress = 0;
  #page = new Map<number, Delivery>();
  #end: PeerError | undefined;
  #pendingGap: Gap | undefined;
  #wake = (): void => {};
  readonly #onRetry: (sequence: number) => void;

  /**
   * @param selection the messages to read, or undefined for transactions
   * @param onRetry gets the sequence of each retry when it is announced
   */
  static async open(
    api: Api,
    selection: Selection | undefined,
    query: URLSearchParams,
    signal: AbortSignal | undefined,
    onRetry: (sequence: number) => void = () => {},
  ): Promise<Feed> {
    const path = selection
      ? `/messages/stream?topics=${selection.topics}&strangers=${selection.strangers}&raw=true&blocks=true&gaps=true&${query}`
      : `/transactions/stream?gaps=true&${query}`;
    const options = { signal, silenceMillis: SILENCE_TIMEOUT_MILLIS };
    return new Feed(api, await api.openDeliveries(path, options), selection !== undefined, query.has("envelopes"), onRetry);
  }

  private constructor(
    api: Api,
    response: IncomingMessage,
    ofMessages: boolean,
    withEnvelopes: boolean,
    onRetry: (sequence: number) => void,
  ) {
    this.#withEnvelopes = withEnvelopes;
    this.#onRetry = onRetry;
    this.#api = api;
    this.#response = response;
    this.#ofMessages = ofMessages;
    const parser = new EventParser(ofMessages ? MAX_MESSAGE_EVENT_LENGTH : undefined);
    response.on("data", (bytes: Buffer) => {
      try {
        for (const event of parser.push(bytes)) {
          this.#receive(event);
        }
      } catch (malformed) {
        this.close(malformed);
      }
      if (this.#rows.size > MAX_ROWS || this.#queuedBytes > MAX_BYTES) {
        response.pause();
        // A paused stream is silent through no fault of the node.
        response.socket?.setTimeout(0);
      }
      this.#wake();
    });
    response.on("error", (failure) => this.close(failure));
    response.on("close", () => this.close("the node closed it"));
  }

  #receive({ type, data, payload }: ServerEvent): void {
    if (this.#end) {
      return;
    }
    if ((type === "message" || type === "block") && this.#ofMessages) {
      const announcedAt = performance.now();
      for (const content of type === "block" ? parseBlock(data, payload) : [parseMessage(data, payload)]) {
        const { sequence, hash, retry } = content;
        if (content.gap) {
          this.#pendingGap = undefined;
        }
        this.#put({ sequence, hash, announcedAt, content, ...(retry && { retry }) });
      }
    } else if (type === "transaction" && !this.#ofMessages) {
      const announced = JSON.parse(data) as Row;
      const { sequence, hash, gap } = announced;
      if (!Number.isSafeInteger(sequence)) {
        throw new Error("an event has no sequence number");
      }
      if (gap) {
        this.#pendingGap = undefined;
      }
      this.#put(withDetails({ sequence, hash, announcedAt: performance.now() }, announced));
    } else if (type === "withheld" && this.#ofMessages) {
      const content = parseNotice(data);
      this.#put({ sequence: content.sequence, hash: content.hash, announcedAt: performance.now(), content });
    } else if (type === "progress") {
      this.#progress = Number(data);
    } else if (type === "gap") {
      this.#pendingGap = gapOf(JSON.parse(data));
    } else if (type === "lagged") {
      this.#end = PeerError.parse(500, data);
    } else if (type === "taken" || type === "moved" || type === "removed") {
      this.#end = PeerError.parse(500, data);
      this.#rows.clear();
      this.#oldest = undefined;
      this.#queuedBytes = 0;
    }
  }

  #put(row: Row): void {
    if (row.retry) {
      this.#onRetry(row.sequence);
    }
    this.#queuedBytes += sizeOf(row) - sizeOf(this.#rows.get(row.sequence));
    this.#rows.set(row.sequence, row);
    this.#highest = Math.max(this.#highest, row.sequence);
  }

  /** Why the stream has ended, if it has. */
  get end(): PeerError | undefined {
    return this.#end;
  }

  /** Returns a cursor through which the node has nothing more to send, or 0 while a row or gap waits. */
  get progress(): number {
    return this.#rows.size === 0 && !this.#pendingGap ? this.#progress : 0;
  }

  /** Returns, once, a gap that follows the queued rows and that no message has reported. */
  takeGap(): Gap | undefined {
    const gap = this.#pendingGap;
    this.#pendingGap = undefined;
    return gap;
  }

  /** Returns the row that has been queued for the longest time. */
  first(): Row | undefined {
    if (this.#rows.size === 0) {
      return undefined;
    }
    this.#oldest ??= this.#sequences.next().value as number;
    return this.#rows.get(this.#oldest);
  }

  /** Returns the queued rows in the order of their arrival. */
  rows(): IterableIterator<Row> {
    return this.#rows.values();
  }

  /** Returns the latest announcement of a row. */
  latest(row: Row): Row {
    return this.#rows.get(row.sequence) ?? row;
  }

  has(row: Row): boolean {
    return this.#rows.has(row.sequence);
  }

  remove(row: Row): void {
    this.#queuedBytes -= sizeOf(this.#rows.get(row.sequence));
    this.#rows.delete(row.sequence);
    if (row.sequence === this.#oldest) {
      this.#oldest = undefined;
    }
    if (this.#response.isPaused() && this.#rows.size < MAX_ROWS / 2 && this.#queuedBytes < MAX_BYTES / 2) {
      this.#response.socket?.setTimeout(SILENCE_TIMEOUT_MILLIS);
      this.#response.resume();
    }
  }

  /** Puts a removed row at the end of the queue, unless the node has announced it again. */
  requeue(row: Row): void {
    if (!this.has(row)) {
      this.#put(row);
    }
  }

  /** Waits until something arrives, the stream ends, or the time is over. */
  async changed(signal: AbortSignal | undefined, millis = Infinity): Promise<void> {
    const { promise: change, resolve } = Promise.withResolvers<void>();
    this.#wake = resolve;
    const timer = Number.isFinite(millis) ? setTimeout(this.#wake, millis) : undefined;
    try {
      await abortable(change, signal);
    } finally {
      clearTimeout(timer);
    }
  }

  /**
   * Removes and returns the next delivery, or throws the reason why the stream has ended.
   *
   * @param onGap gets a gap that no delivery follows yet
   */
  async take(signal: AbortSignal | undefined, onGap: GapListener): Promise<Delivery> {
    while (true) {
      signal?.throwIfAborted();
      const row = this.first();
      const gap = row ? undefined : this.takeGap();
      if (row) {
        const delivery = this.loaded(row) ?? (await this.load(row, signal));
        if (this.has(row) && !signal?.aborted) {
          this.remove(row);
          return delivery;
        }
      } else if (gap) {
        await onGap(gap);
      } else if (this.#end) {
        throw this.#end;
      } else {
        await this.changed(signal);
      }
    }
  }

  /** Returns a row with its bytes, if they are here. */
  loaded(row: Row): Delivery | undefined {
    if (row.content) {
      return row.content;
    }
    const found = this.#page.get(row.sequence);
    return found && withDetails({ sequence: found.sequence, hash: found.hash, bytes: found.bytes }, row);
  }

  /** Fetches the bytes of a row that is not loaded. One request also loads those of the following rows. */
  async load(row: Row, signal: AbortSignal | undefined): Promise<Delivery> {
    const { sequence, hash } = row;
    if (!row.retry) {
      const page = await this.#loadPage(sequence, signal);
      this.#page = new Map(page.map((each) => [each.sequence, each]));
    }
    // After a suspension the log may lack the row, but a linked peer may still have its bytes.
    return this.loaded(row) ?? withDetails({ sequence, hash, bytes: await this.#api.find(hash, signal) }, row);
  }

  async #loadPage(first: number, signal: AbortSignal | undefined): Promise<Delivery[]> {
    const limit = Math.min(MAX_PAGE_ROWS, this.#highest - first + 1);
    const path = `/transactions/batch?after=${first - 1}&limit=${limit}${this.#withEnvelopes ? "&envelopes=true" : ""}`;
    try {
      return parsePage(await this.#api.retried(() => this.#api.get(path, signal), { signal }));
    } catch (failure) {
      if (!(failure instanceof PeerError) || failure.isTemporary) {
        throw failure;
      }
      if (failure.gap?.cause === "damaged") {
        // The node found the damage after it sent the event. A new stream reports the gap.
        throw PeerError.silence("the next transaction is damaged", failure);
      }
      return [];
    }
  }

  close(cause: unknown = "the client closed it"): void {
    this.#end ??= PeerError.silence("the stream of deliveries ended", cause);
    this.#response.destroy();
    this.#wake();
  }
}

type Details = Omit<Delivery, "sequence" | "hash" | "bytes">;

/** Copies the optional members of a transaction's event. Spreading them would cost more than parsing the event. */
function withDetails<T extends object>(target: T, { from, receivedAt, deliveries, gap, rewoundAt, retry }: Details): T & Details {
  const details: { -readonly [Name in keyof Details]: Details[Name] } = target;
  if (from !== undefined) details.from = from;
  if (receivedAt !== undefined) details.receivedAt = receivedAt;
  if (deliveries !== undefined) details.deliveries = deliveries;
  if (gap) details.gap = gap;
  if (rewoundAt !== undefined) details.rewoundAt = rewoundAt;
  if (retry) details.retry = retry;
  return target;
}

function sizeOf(row: Row | undefined): number {
  return row?.content?.message.bytes.length ?? 0;
}
