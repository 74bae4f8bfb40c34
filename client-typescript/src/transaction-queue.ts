import { MAX_OPEN_REQUESTS } from "./batcher.js";
import { type Item, Queue, type Waiting } from "./queue.js";
import type { Receipt } from "./submit-routes.js";

/** This leaves one request for a batch that does not wait. */
const MAX_WAITING_BATCHES = MAX_OPEN_REQUESTS - 1;

/** A transaction to submit. */
export interface Submission extends Item {
  readonly bytes: Uint8Array;
  readonly traceparent: string | undefined;
  /** After this time, in Unix milliseconds, a temporary failure is its outcome. */
  readonly deadline: number;
}

export type WaitingSubmission = Waiting<Submission, Receipt>;

export interface TransactionBatch {
  /** Asks for the wait of all its transactions, or is empty. */
  readonly query: string;
  readonly traceparent: string | undefined;
  /** Whether further transactions are waiting until this batch is stored. */
  readonly holdsUpOthers: () => boolean;
  /** The transactions that have no outcome yet. */
  left: WaitingSubmission[];
  isStored: boolean;
}

/** Transactions in their order. Each has its own outcome, so a failure does not affect those behind it. */
export class TransactionQueue extends Queue<Submission, Receipt, TransactionBatch> {
  readonly #open = new Set<TransactionBatch>();

  /**
   * @param defersWaits whether a batch leaves without a wait if its transactions have different ones, or if too many
   *   batches are waiting already
   */
  constructor(private readonly defersWaits: boolean) {
    super();
  }

  protected isReady(): boolean {
    return [...this.#open].every(({ isStored }) => isStored) && (this.defersWaits || this.#mayWait());
  }

  #mayWait(): boolean {
    return this.#open.size < MAX_WAITING_BATCHES;
  }

  /** A request has only one trace context. */
  protected mayJoin(first: Submission, item: Submission): boolean {
    return item.traceparent === first.traceparent;
  }

  protected open(left: [WaitingSubmission, ...WaitingSubmission[]]): TransactionBatch {
    const [{ query, traceparent }] = left;
    const waits = this.#mayWait() && left.every((each) => each.query === query);
    const holdsUpOthers = (): boolean => this.unsent.length > 0;
    const batch = { query: waits ? query : "", traceparent, holdsUpOthers, left, isStored: false };
    this.#open.add(batch);
    return batch;
  }

  mayDivide(): boolean {
    return true;
  }

  end(batch: TransactionBatch, failure?: unknown): void {
    this.#open.delete(batch);
    if (failure === undefined) {
      this.unsent.unshift(...batch.left);
      return;
    }
    for (const each of batch.left) {
      each.reject(failure);
    }
  }
}
