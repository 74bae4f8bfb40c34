import type { Api } from "./api.js";
import { type Attempt, Batcher } from "./batcher.js";
import type { PeerError } from "./errors.js";
import type { Outgoing } from "./outgoing.js";
import { type Outcome, postBulk, postSingle, type PublishReceipt } from "./publish-routes.js";
import { type OpenBatch, TopicQueue } from "./topic-queue.js";
import { whileOpen } from "./unsent.js";

const MAX_BULK_TOPICS = 256;

/** The node remembers an idempotency key for ten minutes. A later retry could publish a second message. */
const MAX_PATIENCE_MILLIS = 9 * 60_000;

/** Messages on their way to the node, with a queue for each topic. */
export class Publications {
  readonly #batcher: Batcher<Outgoing, PublishReceipt, OpenBatch>;

  constructor(api: Api) {
    this.#batcher = new Batcher(api, {
      maxRequestBatches: MAX_BULK_TOPICS,
      patienceMillis: Math.min(api.patienceMillis, MAX_PATIENCE_MILLIS),
      newQueue: (topic) => new TopicQueue(topic),
      post: (batches, attempt) => post(api, batches, attempt),
    });
  }

  publish(topic: string, message: Outgoing, lingerMillis: number, signal: AbortSignal | undefined): Promise<PublishReceipt> {
    return whileOpen(this.#batcher.send(topic, message, lingerMillis, signal));
  }

  /** Sends what lingers in one topic or in all, waits for every open call, and then throws the first failure. */
  async flush(topic?: string): Promise<void> {
    for (const result of await this.#batcher.flush(topic)) {
      if (result.status === "rejected") {
        throw result.reason;
      }
    }
  }
}

async function post(api: Api, batches: readonly OpenBatch[], attempt: Attempt): Promise<(PeerError | undefined)[]> {
  let outcomes: Outcome[] = [];
  for await (outcomes of (attempt.isBulk ? postBulk : postSingle)(api, batches, attempt.query, attempt.signal)) {
    for (const [index, { receipts, finalReceipts }] of batches.entries()) {
      outcomes[index]?.receipts.forEach((latest, at) => {
        if (at >= finalReceipts) {
          // Asking for copies again does not set `already`.
          receipts[at] = { ...latest, already: (receipts[at] ?? latest).already };
        }
      });
    }
    attempt.onStored();
  }
  for (const [index, batch] of batches.entries()) {
    batch.finalReceipts = Math.max(batch.finalReceipts, outcomes[index]?.receipts.length ?? 0);
  }
  return outcomes.map(({ refusal }) => refusal);
}
