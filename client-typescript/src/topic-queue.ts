import { randomUUID } from "node:crypto";
import { forLaterMessages, PeerError } from "./errors.js";
import type { Outgoing } from "./outgoing.js";
import type { Batch, Group, PublishReceipt } from "./publish-routes.js";
import { Queue, type Waiting } from "./queue.js";

const MAX_OPEN_BATCHES = 2;

/** The node cannot split a group, and one of this size fits into a priority envelope. */
const MAX_GROUP_BYTES = 13 << 10;

type WaitingMessage = Waiting<Outgoing, PublishReceipt>;

/** A batch that was sent. Every attempt has the same groups and keys. */
export interface OpenBatch extends Batch {
  readonly messages: readonly WaitingMessage[];
  /** Those of its first messages, which are on the node's disk. */
  readonly receipts: PublishReceipt[];
  /** How many receipts have the result of their wait. The others only say "stored". */
  finalReceipts: number;
  /** From the message at `firstNotSent` on, the node has certainly neither stored nor refused any. */
  end?: { readonly failure: unknown; readonly firstNotSent: number };
}

/** The messages of one topic. */
export class TopicQueue extends Queue<Outgoing, PublishReceipt, OpenBatch> {
  readonly #open: OpenBatch[] = [];

  constructor(private readonly topic: string) {
    super();
  }

  protected isReady(): boolean {
    const last = this.#open.at(-1);
    return (
      this.#open.length < MAX_OPEN_BATCHES &&
      this.#open.every(({ end }) => end?.failure === undefined) &&
      (!last || last.receipts.length === last.messages.length)
    );
  }

  protected mayJoin(first: Outgoing, message: Outgoing): boolean {
    return message.query === first.query;
  }

  protected open(messages: [WaitingMessage, ...WaitingMessage[]]): OpenBatch {
    const [first, ...others] = messages;
    let group = groupOf(first);
    let groupBytes = first.size;
    const groups: [Group, ...Group[]] = [group];
    for (const each of others) {
      groupBytes += each.size;
      if (each.key === undefined && group.messages[0].key === undefined && groupBytes <= MAX_GROUP_BYTES) {
        group.messages.push(each);
      } else {
        group = groupOf(each);
        groupBytes = each.size;
        groups.push(group);
      }
    }
    const batch = { topic: this.topic, groups, messages, receipts: [], finalReceipts: 0 };
    this.#open.push(batch);
    return batch;
  }

  /** A stored message that still waits for copies would be published again under the key of a new group. */
  mayDivide({ receipts, finalReceipts }: OpenBatch): boolean {
    return finalReceipts >= receipts.length;
  }

  /** Settles calls in order. A failure takes all later messages with it. */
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
        this.unsent.unshift(...messages.slice(finalReceipts));
      } else {
        // The application's retry must not end up behind a later message that succeeded.
        this.stopLingering();
        const notSent = forLaterMessages(end.failure);
        // This leaves the calls that have just been resolved as they are.
        for (const each of [oldest, ...this.#open.splice(0)]) {
          fail(each, end.failure, notSent);
        }
        for (const each of this.unsent.splice(0)) {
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
