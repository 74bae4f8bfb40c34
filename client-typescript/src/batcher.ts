import type { Api } from "./api.js";
import { PeerError } from "./errors.js";
import type { Item, Queue } from "./queue.js";
import { abortable, onAbort } from "./signals.js";
import { terminating } from "./unsent.js";

/** Limits for bulk requests with the same wait, so that a long wait holds up no other: before the fsync, and in total. */
const MAX_UNSTORED_REQUESTS = 2;
export const MAX_OPEN_REQUESTS = 16;

/** A larger item goes by itself. With larger batches, the node would often have only one to work on. */
const MAX_BULK_BYTES = 512 << 10;

/** One attempt to send some batches. */
export interface Attempt {
  /** The wait of each batch's first item. */
  readonly query: string;
  /** False for a single item that is too large to have company. */
  readonly isBulk: boolean;
  /** Aborts when nobody waits for the batches any more. */
  readonly signal: AbortSignal;
  /** Lets the next batches follow, once the node has these on its disk. */
  readonly onStored: () => void;
}

/** What differs between messages and transactions. */
export interface Route<I extends Item, R, B> {
  /** How many queues may share a request. */
  readonly maxRequestBatches: number;
  /** The longest time for which a batch is repeated. */
  readonly patienceMillis: number;
  newQueue(name: string): Queue<I, R, B>;
  /** Records the receipts in the batches, and returns for each the refusal of its other items, if there is one. */
  post(batches: readonly B[], attempt: Attempt): Promise<(PeerError | undefined)[]>;
}

interface Part<I extends Item, R, B> {
  readonly queue: Queue<I, R, B>;
  readonly batch: B;
}

interface Request<I extends Item, R, B> {
  readonly query: string;
  readonly isBulk: boolean;
  readonly parts: Part<I, R, B>[];
  count: number;
  bytes: number;
  isStored: boolean;
}

/**
 * Items of type `I` on their way to the node, in named queues. A request takes a batch `B` from all queues that are
 * ready and have the same wait. After a failure, each queue repeats its own batch. Each call gets a receipt `R`.
 */
export class Batcher<I extends Item, R, B> {
  readonly #api: Api;
  readonly #route: Route<I, R, B>;
  readonly #queues = new Map<string, Queue<I, R, B>>();
  /** The queues that may have something to send, the longest waiting first. */
  readonly #offered = new Set<Queue<I, R, B>>();
  readonly #bulkRequests = new Set<Request<I, R, B>>();
  #isScheduled = false;
  /** Lowered when the node or a proxy finds a request too large. */
  #maxRequestBytes = MAX_BULK_BYTES;

  constructor(api: Api, route: Route<I, R, B>) {
    this.#api = api;
    this.#route = route;
  }

  /** Sends an item after the earlier ones of the queue with this name. The batcher owns the item from then on. */
  async send(name: string, item: I, lingerMillis: number, signal: AbortSignal | undefined): Promise<R> {
    signal?.throwIfAborted();
    const queue = this.#queues.get(name) ?? this.#route.newQueue(name);
    this.#queues.set(name, queue);
    const receipt = new Promise<R>((resolve, reject) =>
      queue.add(Object.assign(item, { signal, resolve, reject }), lingerMillis, () => this.#stopLingering(queue)),
    );
    const call = abortable(receipt, signal);
    queue.calls.add(call);
    this.#offer(queue);
    const unregister = lingerMillis > 0 ? onAbort(terminating, () => this.#stopLingering(queue)) : undefined;
    try {
      return await call;
    } finally {
      unregister?.();
      queue.calls.delete(call);
      // A cancelled request may still arrive, so it runs on while later items wait behind it.
      if (queue.calls.size === 0) {
        queue.stopLingering();
        this.#queues.delete(name);
        queue.abandoned.abort();
      } else if (signal?.aborted) {
        queue.dropCancelled();
      }
    }
  }

  /** Sends what lingers in one queue or in all, and returns the results of their open calls when all have ended. */
  flush(name?: string): Promise<PromiseSettledResult<R>[]> {
    const queues = [...this.#queues].flatMap(([each, queue]) => (name === undefined || each === name ? [queue] : []));
    for (const queue of queues) {
      this.#stopLingering(queue);
    }
    return Promise.allSettled(queues.flatMap((queue) => [...queue.calls]));
  }

  #stopLingering(queue: Queue<I, R, B>): void {
    queue.stopLingering();
    this.#offer(queue);
  }

  #offer(queue: Queue<I, R, B>): void {
    this.#offered.add(queue);
    this.#schedule();
  }

  /** The calls of one turn of the event loop share a request. */
  #schedule(): void {
    if (!this.#isScheduled) {
      this.#isScheduled = true;
      setImmediate(() => {
        this.#isScheduled = false;
        for (const request of this.#takeRequests()) {
          this.#start(request);
        }
      });
    }
  }

  #takeRequests(): Request<I, R, B>[] {
    const requests: Request<I, R, B>[] = [];
    for (const queue of this.#offered) {
      const first = queue.next();
      if (first) {
        const request = this.#requestFor(first, requests);
        if (!request) {
          continue;
        }
        const { batch, count, bytes } = queue.take(first, this.#maxRequestBytes - request.bytes);
        request.parts.push({ queue, batch });
        request.count += count;
        request.bytes += bytes;
      }
      this.#offered.delete(queue);
    }
    return requests;
  }

  /** Finds an unsent request with room for an item, or adds one unless too many are open. */
  #requestFor({ query, size }: I, unsent: Request<I, R, B>[]): Request<I, R, B> | undefined {
    const isBulk = size <= this.#maxRequestBytes;
    const request: Request<I, R, B> = { query, isBulk, parts: [], count: 0, bytes: 0, isStored: false };
    if (isBulk) {
      const last = unsent.findLast((each) => each.isBulk && each.query === query);
      if (last && last.parts.length < this.#route.maxRequestBatches && last.bytes + size <= this.#maxRequestBytes) {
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

  #start(request: Request<I, R, B>): void {
    const { parts } = request;
    const abandoned = new AbortController();
    let wanted = parts.length;
    const listeners = parts.map(({ queue }) => onAbort(queue.abandoned.signal, () => --wanted === 0 && abandoned.abort()));
    const shared = this.#attempt(request, parts, abandoned.signal).finally(() => {
      for (const unregister of listeners) {
        unregister();
      }
      this.#bulkRequests.delete(request);
      this.#schedule();
    });
    parts.forEach((part, index) => void this.#follow(request, part, shared.then((all) => all.slice(index, index + 1))));
  }

  #attempt(request: Request<I, R, B>, parts: Part<I, R, B>[], signal: AbortSignal): Promise<(PeerError | undefined)[]> {
    const onStored = (): void => {
      request.isStored = true;
      for (const { queue } of parts) {
        this.#offer(queue);
      }
    };
    const batches = parts.map(({ batch }) => batch);
    return this.#route.post(batches, { query: request.query, isBulk: request.isBulk, signal, onStored });
  }

  /** Waits for the first attempt of a batch, and repeats it after temporary failures. */
  async #follow(request: Request<I, R, B>, part: Part<I, R, B>, first: Promise<(PeerError | undefined)[]>): Promise<void> {
    const { queue, batch } = part;
    const { signal } = queue.abandoned;
    let attempts = 0;
    const next = async (): Promise<void> => {
      const [refusal] = await (++attempts === 1 ? first : this.#attempt(request, [part], signal));
      if (refusal) {
        throw refusal;
      }
    };
    try {
      await this.#api.retried(next, { signal, patienceMillis: this.#route.patienceMillis, usesAllTime: true });
      queue.end(batch);
    } catch (failure) {
      const isResent = failure instanceof PeerError && this.#divides(failure, request) && queue.mayDivide(batch);
      queue.end(batch, isResent ? undefined : failure, attempts > 1);
    }
    this.#offer(queue);
  }

  /** Returns whether a request of several items was too large, and makes the next ones smaller. */
  #divides({ status }: PeerError, { count, bytes }: Request<I, R, B>): boolean {
    if (status !== 413 || count === 1) {
      return false;
    }
    this.#maxRequestBytes = Math.min(this.#maxRequestBytes, bytes / 2);
    return true;
  }
}
