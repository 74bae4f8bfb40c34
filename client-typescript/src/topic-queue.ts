import { randomUUID } from "node:crypto";
import { forLaterMessages, PeerError } from "./errors.js";
import type { Outgoing } from "./outgoing.js";
import type { Batch, Group, PublishReceipt } from "./publish-routes.js";

const MAX_OPEN_BATCHES = 2;
const MAX_BATCH_MESSAGES = 1_024;

/** The node cannot split a group, and one of this size fits into a priority envelope. */
const MAX_GROUP_BYTES = 13 << 10;

/** Messages stop lingering at this size, because more may not share an envelope. */
const MAX_LINGERING_BYTES = 256 << 10;

interface Waiting extends Outgoing {
  readonly signal: AbortSignal | undefined;
  readonly resolve: (receipt: PublishReceipt) => void;
  readonly reject: (refusal: unknown) => void;
}

/** A batch that was sent. Every attempt has the same groups and keys. */
export interface OpenBatch extends Batch {
  readonly queue: TopicQueue;
  readonly messages: readonly Waiting[];
  readonly bytes: number;
  /** Those of its first messages, which are on the node's disk. */
  readonly receipts: PublishReceipt[];
  /** How many receipts have the result of their wait. The others only say "stored". */
  finalReceipts: number;
  /** From the message at `firstNotSent` on, the node has certainly neither stored nor refused any. */
  end?: { readonly failure: unknown; readonly firstNotSent: number };
}

/**
 * The messages of one topic. It exists while a caller waits for one of them.
 *
 * Only the newest open batch may have messages that are not on the node's disk. A retry therefore cannot change the
 * order, however many batches wait for copies.
 */
export class TopicQueue {
  readonly abandoned = new AbortController();
  /** The calls that have not returned. */
  readonly calls = new Set<Promise<PublishReceipt>>();
  #unsent: Waiting[] = [];
  readonly #open: OpenBatch[] = [];
  /** The messages behind the unsent ones that wait for company. */
  readonly #lingering: Waiting[] = [];
  #lingeringBytes = 0;
  #lingerEnd = Infinity;
  #lingerTimer: ReturnType<typeof setTimeout> | undefined;

  constructor(readonly topic: string) {}

  /** Adds a message. `onLingered` runs when the shortest linger time is over, and must call `stopLingering`. */
  add(message: Waiting, lingerMillis: number, onLingered: () => void): void {
    this.#lingering.push(message);
    this.#lingeringBytes += message.size;
    if (lingerMillis === 0 || this.#lingering.length >= MAX_BATCH_MESSAGES || this.#lingeringBytes >= MAX_LINGERING_BYTES) {
      this.stopLingering();
    } else if (performance.now() + lingerMillis < this.#lingerEnd) {
      clearTimeout(this.#lingerTimer);
      this.#lingerEnd = performance.now() + lingerMillis;
      this.#lingerTimer = setTimeout(onLingered, lingerMillis);
    }
  }

  stopLingering(): void {
    clearTimeout(this.#lingerTimer);
    this.#unsent.push(...this.#lingering.splice(0));
    this.#lingeringBytes = 0;
    this.#lingerEnd = Infinity;
  }

  /** Returns the first message of the next batch, if that may be sent now. */
  next(): Waiting | undefined {
    const last = this.#open.at(-1);
    const isReady =
      this.#open.length < MAX_OPEN_BATCHES &&
      this.#open.every(({ end }) => end?.failure === undefined) &&
      (!last || last.receipts.length === last.messages.length);
    return isReady ? this.#unsent.find((each) => !each.signal?.aborted) : undefined;
  }

  /** Opens a batch with the result of `next`, and drops cancelled messages. */
  take(first: Waiting, maxBytes: number): OpenBatch {
    let group = groupOf(first);
    const groups: [Group, ...Group[]] = [group];
    const messages = [first];
    let bytes = first.size;
    let groupStart = 0;
    let taken = this.#unsent.indexOf(first) + 1;
    for (let each = this.#unsent[taken]; each && messages.length < MAX_BATCH_MESSAGES; each = this.#unsent[++taken]) {
      if (each.signal?.aborted) {
        continue;
      }
      const mayShareKey = each.key === undefined && group.messages[0].key === undefined;
      if (bytes + each.size > maxBytes || each.query !== first.query) {
        break;
      }
      if (mayShareKey && bytes + each.size - groupStart <= MAX_GROUP_BYTES) {
        group.messages.push(each);
      } else {
        group = groupOf(each);
        groups.push(group);
        groupStart = bytes;
      }
      messages.push(each);
      bytes += each.size;
    }
    this.#unsent.splice(0, taken);
    const batch = { queue: this, topic: this.topic, groups, messages, bytes, receipts: [], finalReceipts: 0 };
    this.#open.push(batch);
    return batch;
  }

  /**
   * Ends the attempts of a batch, and settles calls in order. A failure takes all later messages with it. Without one,
   * messages that have no receipt join a new batch.
   */
  end(batch: OpenBatch, failure?: unknown, wasRetried = false): void {
    batch.end = { failure, firstNotSent: firstNotSentOf(batch, failure, wasRetried) };
    for (let oldest = this.#open[0]; oldest?.end; oldest = this.#open[0]) {
      const { messages, receipts, finalReceipts, end } = oldest;
      if (end.failure !== undefined && this.#open.some((each) => !each.end)) {
        // The attempts of later batches would race the application's retry.
        return;
      }
      this.#open.shift();
      for (const [index, receipt] of receipts.slice(0, finalReceipts).entries()) {
        messages[index]?.resolve(receipt);
      }
      if (end.failure === undefined) {
        this.#unsent.unshift(...messages.slice(finalReceipts));
      } else {
        // The application's retry must not end up behind a later message that succeeded.
        this.stopLingering();
        const notSent = forLaterMessages(end.failure);
        // This leaves the calls that have just been resolved as they are.
        for (const each of [oldest, ...this.#open.splice(0)]) {
          fail(each, end.failure, notSent);
        }
        for (const each of this.#unsent.splice(0)) {
          each.reject(notSent);
        }
      }
    }
  }
}

function firstNotSentOf({ groups, messages, receipts }: OpenBatch, failure: unknown, wasRetried: boolean): number {
  if (failure === undefined) {
    return receipts.length;
  }
  // An earlier attempt may have got further, except past a reused key.
  if (!(failure instanceof PeerError) || failure.isTemporary || (wasRetried && failure.code !== "KEY_REUSED")) {
    return messages.length;
  }
  let endOfRefusedGroup = 0;
  for (const group of groups) {
    endOfRefusedGroup += group.messages.length;
    if (endOfRefusedGroup > receipts.length) {
      break;
    }
  }
  return endOfRefusedGroup;
}

/** Fails the messages of a batch, after its own failure or that of an earlier one. */
function fail({ messages, receipts, end }: OpenBatch, reason: unknown, notSent: unknown): void {
  for (const [index, { reject }] of messages.entries()) {
    const own = index < receipts.length ? reason : (end?.failure ?? reason);
    reject(end && index >= end.firstNotSent ? notSent : own);
  }
}

function groupOf(first: Outgoing): Group {
  return { key: first.key ?? randomUUID(), messages: [first] };
}
