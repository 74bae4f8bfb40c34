import { Finder, type NodeOptions } from "./access.js";
import { Api } from "./api.js";
import { afterGap, parsePage, type Delivery } from "./deliveries.js";
import type { PeerError } from "./errors.js";
import { Submissions, type Receipt } from "./submissions.js";
import { Subscriber } from "./subscriber.js";

export type { NodeOptions } from "./access.js";
export type { Delivery } from "./deliveries.js";
export { PeerError } from "./errors.js";
export type { Gap } from "./gap.js";
export type { Receipt } from "./submissions.js";
export type { Subscriber } from "./subscriber.js";

export type PeerClientOptions = NodeOptions & {
  /** Longest time for which a request is repeated while its outcome is unknown; by default two minutes. */
  patienceMillis?: number;
  /** Told of each interruption after which the client tries again, for a log. */
  onRetry?: (reason: PeerError) => void;
};

const PATIENCE_MILLIS = 120_000;

/** A node waits so long for the next delivery. */
const WAIT_SECONDS = 20;

/** Client of a running node. It holds no resources that must be closed. */
export class PeerClient {
  readonly #api: Api;
  readonly #submissions: Submissions;

  constructor(options: PeerClientOptions) {
    this.#api = new Api(
      new Finder(options),
      options.patienceMillis ?? PATIENCE_MILLIS,
      options.onRetry ?? (() => {}),
    );
    this.#submissions = new Submissions(this.#api);
  }

  /**
   * Submits a transaction, and returns when the node has it on disk. The same bytes are always safe to submit again.
   * Calls that do not wait for each other share requests.
   *
   * @param transaction bytes, or text that is sent as UTF-8
   */
  submit(transaction: Uint8Array | string): Promise<Receipt> {
    return this.#submissions.submit(
      typeof transaction === "string" ? Buffer.from(transaction) : Uint8Array.from(transaction),
    );
  }

  /**
   * Returns the deliveries after a cursor, which the application keeps. They have no end, and continue after lost
   * connections and restarts of the node. Fails with `CURSOR_TOO_OLD` if later transactions were deleted or are lost;
   * an application that accepts this continues after the error's `gap.through`.
   *
   * @param cursor sequence of the last delivery that the application has handled; 0 for the oldest
   * @param options.hash hash of that delivery. The node refuses the cursor with `CURSOR_AHEAD` if it has another
   *   transaction there, as it may after its disk was set back
   */
  async *deliveriesAfter(
    cursor: number,
    { signal, hash }: { signal?: AbortSignal; hash?: string } = {},
  ): AsyncGenerator<Delivery, never> {
    for (let last = cursor, lastHash = hash; ; ) {
      const history = lastHash === undefined ? "" : `&afterHash=${encodeURIComponent(lastHash)}`;
      const path = `/transactions/batch?after=${last}&wait=${WAIT_SECONDS}${history}`;
      const { bytes, gap } = await this.#api.retried(() => this.#api.page(path, signal), {
        signal,
        patienceMillis: Infinity,
      });
      for (const [place, delivery] of parsePage(bytes).entries()) {
        yield afterGap(delivery, place === 0 ? gap : undefined);
        last = delivery.sequence;
        lastHash = delivery.hash;
      }
    }
  }

  /**
   * Returns a subscriber whose cursor the node keeps.
   *
   * @param name 1 to 64 of `a-z`, `0-9`, `.`, `_` and `-`
   */
  subscriber(name: string): Subscriber {
    return new Subscriber(this.#api, name);
  }
}
