import type { Api } from "./api.js";
import { afterGap, type Delivery, parsePage } from "./deliveries.js";
import { Feed } from "./feed.js";
import { type Gap, type GapListener, reportingOnce } from "./gap.js";
import { shortId, warn } from "./log.js";
import { describeMissing, isExpired, type Message, type MessageDelivery, type Selection } from "./messages.js";
import type { CallOptions } from "./signals.js";

/** How long the node waits for the next delivery before it responds without one. */
const WAIT_SECONDS = 20;

interface FollowOptions extends CallOptions {
  /** Learns that items are or may be missing. The default logs a warning. The next item has the gap too. */
  onGap?: GapListener | undefined;
}

export interface CursorOptions extends FollowOptions {
  /**
   * The hash of the delivery at the cursor. The node refuses the cursor with `CURSOR_AHEAD` if it has another
   * transaction there, as it may after its disk was rolled back.
   */
  hash?: string;
  /** Adds `from` and `receivedAt` to each delivery, at the cost of a second connection. */
  details?: boolean;
  /** Also reads the transactions that carry the messages of topics. */
  withEnvelopes?: boolean;
}

export interface MessageCursorOptions extends FollowOptions {
  /**
   * The ID of the message at the cursor. The node refuses the cursor with `CURSOR_AHEAD` if it has another message
   * there, as it may after its disk was rolled back.
   */
  id?: string;
  /** Also reads the messages that have expired, or whose key was retired. */
  accept?: readonly ("expired" | "retired")[];
}

interface Cursor {
  readonly sequence: number;
  readonly hash: string | undefined;
}

/** Reads the deliveries after a cursor in batches. */
export async function* readPages(
  api: Api,
  cursor: number,
  { signal, hash, onGap, withEnvelopes }: CursorOptions,
): AsyncGenerator<Delivery, never> {
  const report = reportingOnce(onGap);
  // A page that has only passed envelopes leaves its gap to the next delivery.
  let openGap: Gap | undefined;
  // A reader that starts at the oldest transaction passes pruned ones until it reaches the complete part of the log.
  for (let last = { sequence: cursor, hash }, skipsPruned = cursor === 0; ; ) {
    const flags = `${skipsPruned && last.sequence > 0 ? "&skipPruned=true" : ""}${withEnvelopes ? "&envelopes=true" : ""}`;
    const check = last.hash === undefined ? "" : `&afterHash=${encodeURIComponent(last.hash)}`;
    const path = `/transactions/batch?after=${last.sequence}&wait=${WAIT_SECONDS}${check}${flags}`;
    const { bytes, gap, next } = await api.retried(() => api.page(path, signal), { signal, patienceMillis: Infinity });
    const start = last.sequence;
    if (gap) {
      await report(gap);
      openGap = gap;
    }
    for (const delivery of parsePage(bytes)) {
      signal?.throwIfAborted();
      last = { sequence: delivery.sequence, hash: delivery.hash };
      yield afterGap(delivery, openGap);
      openGap = undefined;
    }
    if (next > last.sequence) {
      last = { sequence: next, hash: undefined };
    }
    skipsPruned &&= last.sequence === start || last.sequence <= (gap?.through ?? 0);
  }
}

/** Reads the deliveries after a cursor from the event stream, which also has their senders and times. */
export function readStream(api: Api, cursor: number, options: CursorOptions): AsyncGenerator<Delivery, never> {
  const terms = options.withEnvelopes ? { envelopes: "true" } : {};
  return follow(api, undefined, { sequence: cursor, hash: options.hash }, terms, options, (delivery) => delivery);
}

/** Reads the messages after a cursor. */
export function readMessages(
  api: Api,
  selection: Selection,
  position: number,
  { id, accept = [], ...options }: MessageCursorOptions,
): AsyncGenerator<Message, never> {
  if (!Array.isArray(accept) || !accept.every((each) => each === "expired" || each === "retired")) {
    throw new TypeError('accept (expected: an array with "expired", "retired", or both)');
  }
  const counts = new Map<string, number>();
  const admit = (delivery: Delivery): Message | undefined => {
    const { message, withheld } = delivery as MessageDelivery;
    if (message.missing.length > 0 && !withheld) {
      warn(`a reader ${describeMissing(message)}`);
    }
    const hasExpired = isExpired(message);
    const reason = withheld ?? (hasExpired && !accept.includes("expired") ? "expired" : undefined);
    if (reason === undefined) {
      return hasExpired ? Object.assign(message, { expired: true as const }) : message;
    }
    const count = (counts.get(reason) ?? 0) + 1;
    counts.set(reason, count);
    // A long absence can leave very many, so it logs whenever their number has doubled.
    if (Number.isInteger(Math.log2(count))) {
      warn(`a reader passed over ${shortId(message.id)} of ${message.topic} as ${reason} (${count} so far)`);
    }
    return undefined;
  };
  const terms = accept.length > 0 ? { accept: accept.join(",") } : {};
  return follow(api, selection, { sequence: position, hash: id }, terms, options, admit);
}

/**
 * Reads an event stream, and continues after the last delivery when it breaks.
 *
 * @param admit returns what the application gets for a delivery, if anything
 */
async function* follow<T>(
  api: Api,
  selection: Selection | undefined,
  cursor: Cursor,
  terms: Record<string, string>,
  { signal, onGap }: FollowOptions,
  admit: (delivery: Delivery) => T | undefined,
): AsyncGenerator<T, never> {
  const report = reportingOnce(onGap);
  for (let last = cursor, failures = 0; ; ) {
    let feed: Feed | undefined;
    try {
      const check = last.hash === undefined ? {} : { [selection ? "afterId" : "afterHash"]: last.hash };
      feed = await Feed.open(api, selection, new URLSearchParams({ after: String(last.sequence), ...check, ...terms }), signal);
      while (true) {
        const delivery = await feed.take(signal, report);
        if (delivery.gap) {
          await report(delivery.gap);
        }
        last = { sequence: delivery.sequence, hash: delivery.hash };
        failures = 0;
        const item = admit(delivery);
        if (item !== undefined) {
          yield item;
        }
      }
    } catch (failure) {
      if (feed && feed.end === failure && feed.progress > last.sequence) {
        last = { sequence: feed.progress, hash: undefined };
      }
      await api.backOff(failure, failures++, signal);
    } finally {
      feed?.close();
    }
  }
}
