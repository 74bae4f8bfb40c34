import { setImmediate as nextTurn } from "node:timers/promises";
import type { Api } from "./api.js";
import { PeerError } from "./errors.js";
import type { Outgoing } from "./outgoing.js";
import { type Outcome, postBulk, postSingle, type PublishReceipt } from "./publish-routes.js";
import { abortable, onAbort } from "./signals.js";
import { type OpenBatch, TopicQueue } from "./topic-queue.js";
import { onCallEnded, onCallOpened, terminating } from "./unsent.js";

/** A larger message goes by itself, to the route of its topic. */
const MAX_BULK_BYTES = 512 << 10;
const MAX_BULK_TOPICS = 256;

/** Limits for bulk requests with the same wait, so that a long wait holds up no other: before the fsync, and in total. */
const MAX_UNSTORED_REQUESTS = 2;
const MAX_OPEN_REQUESTS = 16;

/** The node remembers an idempotency key for ten minutes. A later retry could publish a second message. */
const MAX_PATIENCE_MILLIS = 9 * 60_000;

interface Request {
  readonly query: string;
  readonly isBulk: boolean;
  readonly batches: OpenBatch[];
  bytes: number;
  isStored: boolean;
}

/**
 * Messages on their way to the node. A request takes what has gathered in all topics that are ready and have the same
 * wait. After a failure, each topic repeats its own batch with the same keys.
 */
export class Publications {
  readonly #api: Api;
  readonly #queues = new Map<string, TopicQueue>();
  /** The queues that may have something to send, the longest waiting first. */
  readonly #offered = new Set<TopicQueue>();
  readonly #bulkRequests = new Set<Request>();
  #isScheduled = false;
  /** Lowered when the node finds a request too large. */
  #maxRequestBytes = MAX_BULK_BYTES;

  constructor(api: Api) {
    this.#api = api;
  }

  async publish(topic: string, message: Outgoing, lingerMillis: number, signal: AbortSignal | undefined): Promise<PublishReceipt> {
    signal?.throwIfAborted();
    const queue = this.#queues.get(topic) ?? new TopicQueue(topic);
    this.#queues.set(topic, queue);
    const receipt = new Promise<PublishReceipt>((resolve, reject) =>
      queue.add(Object.assign(message, { signal, resolve, reject }), lingerMillis, () => this.#stopLingering(queue)),
    );
    const call = abortable(receipt, signal);
    onCallOpened();
    queue.calls.add(call);
    this.#offer(queue);
    const unregister = lingerMillis > 0 ? onAbort(terminating, () => this.#stopLingering(queue)) : undefined;
    let result: PublishReceipt | undefined;
    try {
      result = await call;
      return result;
    } finally {
      unregister?.();
      onCallEnded(result !== undefined);
      queue.calls.delete(call);
      // A cancelled request may still arrive, so it runs on while later messages wait behind it.
      if (queue.calls.size === 0) {
        queue.stopLingering();
        this.#queues.delete(topic);
        queue.abandoned.abort();
      }
    }
  }

  /** Sends what lingers in one topic or in all, waits for every open call, and then throws the first failure. */
  async flush(topic?: string): Promise<void> {
    const queues = [...this.#queues.values()].filter((queue) => topic === undefined || queue.topic === topic);
    for (const queue of queues) {
      this.#stopLingering(queue);
    }
    const calls = queues.flatMap((queue) => [...queue.calls]);
    await Promise.allSettled(calls);
    await Promise.all(calls);
  }

  #stopLingering(queue: TopicQueue): void {
    queue.stopLingering();
    this.#offer(queue);
  }

  #offer(queue: TopicQueue): void {
    this.#offered.add(queue);
    this.#schedule();
  }

  /** The calls of one turn of the event loop share a request. */
  #schedule(): void {
    if (!this.#isScheduled) {
      this.#isScheduled = true;
      void nextTurn().then(() => {
        this.#isScheduled = false;
        for (const request of this.#takeRequests()) {
          this.#send(request);
        }
      });
    }
  }

  #takeRequests(): Request[] {
    const requests: Request[] = [];
    for (const queue of this.#offered) {
      const first = queue.next();
      if (first) {
        const request = this.#requestFor(first, requests);
        if (!request) {
          continue;
        }
        const batch = queue.take(first, this.#maxRequestBytes - request.bytes);
        request.batches.push(batch);
        request.bytes += batch.bytes;
      }
      this.#offered.delete(queue);
    }
    return requests;
  }

  /** Finds an unsent request with room for a message, or adds one unless too many are open. */
  #requestFor({ query, size }: Outgoing, unsent: Request[]): Request | undefined {
    const isBulk = size <= this.#maxRequestBytes;
    const request: Request = { query, isBulk, batches: [], bytes: 0, isStored: false };
    if (isBulk) {
      const last = unsent.findLast((each) => each.isBulk && each.query === query);
      if (last && last.batches.length < MAX_BULK_TOPICS && last.bytes + size <= this.#maxRequestBytes) {
        return last;
      }
      const open = [...this.#bulkRequests].filter((each) => each.query === query);
      if (open.length >= MAX_OPEN_REQUESTS || open.filter((each) => !each.isStored).length >= MAX_UNSTORED_REQUESTS) {
        return undefined;
      }
      this.#bulkRequests.add(request);
    }
    unsent.push(request);
    return request;
  }

  #send(request: Request): void {
    const { batches } = request;
    const abandoned = new AbortController();
    let wanted = batches.length;
    const listeners = batches.map(({ queue }) => onAbort(queue.abandoned.signal, () => --wanted === 0 && abandoned.abort()));
    const shared = this.#attempt(request, batches, abandoned.signal).finally(() => {
      for (const unregister of listeners) {
        unregister();
      }
      this.#bulkRequests.delete(request);
      this.#schedule();
    });
    batches.forEach((batch, index) => void this.#follow(request, batch, shared.then((all) => all.slice(index, index + 1))));
  }

  async #attempt(request: Request, batches: OpenBatch[], signal: AbortSignal): Promise<Outcome[]> {
    let outcomes: Outcome[] = [];
    for await (outcomes of (request.isBulk ? postBulk : postSingle)(this.#api, batches, request.query, signal)) {
      request.isStored = true;
      for (const [index, { queue, receipts, finalReceipts }] of batches.entries()) {
        outcomes[index]?.receipts.forEach((latest, at) => {
          if (at >= finalReceipts) {
            // Asking for copies again does not set `already`.
            receipts[at] = { ...latest, already: (receipts[at] ?? latest).already };
          }
        });
        this.#offer(queue);
      }
    }
    for (const [index, batch] of batches.entries()) {
      batch.finalReceipts = Math.max(batch.finalReceipts, outcomes[index]?.receipts.length ?? 0);
    }
    return outcomes;
  }

  /** Waits for the first attempt of a batch, and repeats it after temporary failures. */
  async #follow(request: Request, batch: OpenBatch, first: Promise<Outcome[]>): Promise<void> {
    const { signal } = batch.queue.abandoned;
    let attempts = 0;
    const next = async (): Promise<void> => {
      const [outcome] = await (++attempts === 1 ? first : this.#attempt(request, [batch], signal));
      if (outcome?.refusal) {
        throw outcome.refusal;
      }
    };
    try {
      const patienceMillis = Math.min(this.#api.patienceMillis, MAX_PATIENCE_MILLIS);
      await this.#api.retried(next, { signal, patienceMillis, usesAllTime: true });
      batch.queue.end(batch);
    } catch (failure) {
      const awaitsCopies = batch.finalReceipts < batch.receipts.length;
      const isResent = failure instanceof PeerError && this.#divides(failure, request) && !awaitsCopies;
      batch.queue.end(batch, isResent ? undefined : failure, attempts > 1);
    }
    this.#offer(batch.queue);
  }

  /** Returns whether a request of several messages was too large, and makes the next ones smaller. */
  #divides({ status }: PeerError, { batches, bytes }: Request): boolean {
    if (status !== 413 || (batches.length === 1 && batches.every(({ messages }) => messages.length === 1))) {
      return false;
    }
    this.#maxRequestBytes = Math.min(this.#maxRequestBytes, bytes / 2);
    return true;
  }
}
