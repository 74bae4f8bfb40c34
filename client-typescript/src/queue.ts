/** The node takes no more transactions in a request, and no more messages in an envelope. */
const MAX_BATCH_ITEMS = 1_024;

/** Items stop lingering at this size, because more may not share an envelope. */
const MAX_LINGERING_BYTES = 256 << 10;

/** A message or a transaction to send. */
export interface Item {
  /** The query that asks for its wait. */
  readonly query: string;
  /** An upper bound for its bytes in a request with others. */
  readonly size: number;
}

/** An item with the call that waits for its receipt. */
export type Waiting<I extends Item, R> = I & {
  readonly signal: AbortSignal | undefined;
  readonly resolve: (receipt: R | Promise<R>) => void;
  readonly reject: (refusal: unknown) => void;
};

/**
 * Items that must reach the node in their order, and that leave in batches of type `B`. It exists while a caller waits
 * for one of them.
 *
 * Only the newest open batch may have items that are not on the node's disk. A retry therefore cannot change the order,
 * however many batches wait for copies.
 */
export abstract class Queue<I extends Item, R, B> {
  readonly abandoned = new AbortController();
  /** The calls that have not returned. */
  readonly calls = new Set<Promise<R>>();
  protected unsent: Waiting<I, R>[] = [];
  /** The items behind the unsent ones that wait for company. */
  readonly #lingering: Waiting<I, R>[] = [];
  #lingeringBytes = 0;
  #lingerEnd = Infinity;
  #lingerTimer: ReturnType<typeof setTimeout> | undefined;

  /** Whether the open batches allow a further one. */
  protected abstract isReady(): boolean;

  /** Whether an item may join the batch that begins with `first`. */
  protected abstract mayJoin(first: I, item: I): boolean;

  protected abstract open(items: [Waiting<I, R>, ...Waiting<I, R>[]]): B;

  /** Whether the items of a batch that are still without a receipt may join other batches. */
  abstract mayDivide(batch: B): boolean;

  /** Ends the attempts of a batch. Without a failure, the items that have no receipt are sent again. */
  abstract end(batch: B, failure?: unknown, wasRetried?: boolean): void;

  /** Adds an item. `onLingered` runs when the shortest linger time is over, and must call `stopLingering`. */
  add(item: Waiting<I, R>, lingerMillis: number, onLingered: () => void): void {
    if (lingerMillis === 0) {
      this.stopLingering();
      this.unsent.push(item);
      return;
    }
    this.#lingering.push(item);
    this.#lingeringBytes += item.size;
    if (this.#lingering.length >= MAX_BATCH_ITEMS || this.#lingeringBytes >= MAX_LINGERING_BYTES) {
      this.stopLingering();
    } else if (performance.now() + lingerMillis < this.#lingerEnd) {
      clearTimeout(this.#lingerTimer);
      this.#lingerEnd = performance.now() + lingerMillis;
      this.#lingerTimer = setTimeout(onLingered, lingerMillis);
    }
  }

  stopLingering(): void {
    if (this.#lingering.length > 0) {
      clearTimeout(this.#lingerTimer);
      this.unsent.push(...this.#lingering.splice(0));
      this.#lingeringBytes = 0;
      this.#lingerEnd = Infinity;
    }
  }

  /** Frees the items of cancelled calls once they are the majority, so that they cannot pile up while the node is away. */
  dropCancelled(): void {
    if (this.unsent.length > 2 * this.calls.size) {
      this.unsent = this.unsent.filter(isWanted);
    }
  }

  /** Returns the first item of the next batch, if that may be sent now. */
  next(): Waiting<I, R> | undefined {
    return this.isReady() ? this.unsent.find(isWanted) : undefined;
  }

  /** Opens a batch with the result of `next`, and drops cancelled items. */
  take(first: Waiting<I, R>, maxBytes: number): { batch: B; count: number; bytes: number } {
    const items: [Waiting<I, R>, ...Waiting<I, R>[]] = [first];
    let bytes = first.size;
    let taken = this.unsent.indexOf(first) + 1;
    for (let each = this.unsent[taken]; each && items.length < MAX_BATCH_ITEMS; each = this.unsent[++taken]) {
      if (!isWanted(each)) {
        continue;
      }
      if (bytes + each.size > maxBytes || !this.mayJoin(first, each)) {
        break;
      }
      items.push(each);
      bytes += each.size;
    }
    this.unsent.splice(0, taken);
    return { batch: this.open(items), count: items.length, bytes };
  }
}

export function isWanted({ signal }: { readonly signal: AbortSignal | undefined }): boolean {
  return !signal?.aborted;
}
