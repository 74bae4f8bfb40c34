import type { Api } from "./api.js";
import { type Attempt, Batcher } from "./batcher.js";
import { PeerError } from "./errors.js";
import { isWanted } from "./queue.js";
import { LENGTH_BYTES, postTransactions, type Receipt } from "./submit-routes.js";
import { type Submission, type TransactionBatch, TransactionQueue, type WaitingSubmission } from "./transaction-queue.js";
import { whileOpen } from "./unsent.js";
import { type Wait, waitQuery } from "./wait.js";

export interface SubmitOptions {
  /** Waits for other nodes before the receipt. Later transactions are sent meanwhile. */
  wait?: Wait | undefined;
  /** A W3C trace context, which links the node's trace to the application's. A request has only one. */
  traceparent?: string | undefined;
  /** Cancels the call. The node may have accepted the transaction nevertheless. */
  signal?: AbortSignal | undefined;
}

/**
 * Transactions on their way to the node, in the order of the calls. Sending one again is safe, because the node keeps
 * one copy of the same bytes.
 *
 * No wait for copies holds up later transactions. If a batch cannot take the waits of its transactions along, it is
 * stored without them, and those transactions are then submitted again with their waits.
 */
export class Submissions {
  readonly #api: Api;
  /** Has a single queue, whose requests never stand in line for the connections that other waits may occupy. */
  readonly #ordered: Batcher<Submission, Receipt, TransactionBatch>;
  /** Has a queue for each wait, with transactions that are stored already. */
  readonly #deferred: Batcher<Submission, Receipt, TransactionBatch>;

  constructor(api: Api) {
    this.#api = api;
    this.#ordered = this.#newBatcher(true);
    this.#deferred = this.#newBatcher(false);
  }

  #newBatcher(isOrdered: boolean): Batcher<Submission, Receipt, TransactionBatch> {
    return new Batcher(this.#api, {
      maxRequestBatches: 1,
      // Each transaction has its own deadline.
      patienceMillis: Infinity,
      newQueue: () => new TransactionQueue(isOrdered),
      post: (batches, attempt) => Promise.all(batches.map((batch) => this.#post(batch, attempt, !isOrdered))),
    });
  }

  submit(bytes: Uint8Array, { wait, traceparent, signal }: SubmitOptions): Promise<Receipt> {
    // The standard tells receivers to ignore a malformed context, so it must not fail the submission.
    const trace = traceparent && /^[!-~]{1,128}$/.test(traceparent) ? traceparent : undefined;
    return whileOpen(this.#ordered.send("", this.#submissionOf(bytes, waitQuery(wait), trace), 0, signal));
  }

  /** Waits until every open call has its outcome. */
  async flush(): Promise<void> {
    await this.#ordered.flush();
  }

  #submissionOf(bytes: Uint8Array, query: string, traceparent?: string): Submission {
    return { bytes, query, traceparent, size: LENGTH_BYTES + bytes.length, deadline: Date.now() + this.#api.patienceMillis };
  }

  /** Settles the transactions whose outcome is final, and returns the temporary refusal of the others. */
  async #post(batch: TransactionBatch, attempt: Attempt, waits: boolean): Promise<PeerError | undefined> {
    const sent = batch.left.filter(isWanted);
    const outcomes = sent.length === 0 ? [] : await this.#outcomesOf(sent, batch, attempt, waits);
    const now = Date.now();
    let refusal: PeerError | undefined;
    batch.left = [];
    for (const [index, each] of sent.entries()) {
      const outcome = outcomes[index] as Receipt | PeerError;
      if (!(outcome instanceof PeerError)) {
        each.resolve(each.query === batch.query ? outcome : this.#awaitCopies(each, outcome));
      } else if (outcome.isTemporary && now < each.deadline) {
        refusal ??= outcome;
        batch.left.push(each);
      } else {
        each.reject(outcome);
      }
    }
    return refusal;
  }

  async #outcomesOf(sent: Submission[], batch: TransactionBatch, attempt: Attempt, waits: boolean): Promise<(Receipt | PeerError)[]> {
    const { query, traceparent, holdsUpOthers } = batch;
    const onStored = (): void => {
      batch.isStored = true;
      attempt.onStored();
    };
    const options = { query, traceparent, waits, signal: attempt.signal, holdsUpOthers, onStored };
    try {
      return await postTransactions(this.#api, sent.map(({ bytes }) => bytes), options);
    } catch (failure) {
      if (failure instanceof PeerError && failure.isTemporary) {
        return sent.map(() => failure);
      }
      throw failure;
    }
  }

  async #awaitCopies({ bytes, query, signal }: WaitingSubmission, { already }: Receipt): Promise<Receipt> {
    return { ...(await this.#deferred.send(query, this.#submissionOf(bytes, query), 0, signal)), already };
  }
}
