import { Finder, type NodeOptions } from "./access.js";
import { Api } from "./api.js";
import { copyOf, type Payload } from "./bytes.js";
import { type CursorOptions, readPages, readStream } from "./cursor.js";
import type { Delivery } from "./deliveries.js";
import { orNull, PeerError } from "./errors.js";
import { Publications } from "./publications.js";
import type {
  DeadLetter,
  DeadLetterSelection,
  Health,
  RemovedSubscriber,
  SubscriberStatus,
  TopicPage,
  TopicStatistics,
  TransactionStatus,
} from "./reports.js";
import type { CallOptions } from "./signals.js";
import { Submissions, type SubmitOptions } from "./submissions.js";
import type { Receipt } from "./submit-routes.js";
import { Subscriber } from "./subscriber.js";
import { Subscription } from "./subscription.js";
import { Topic, type TopicOptions } from "./topic.js";
import { Validation, type Validator } from "./validator.js";
import { Values, type ValuesOptions } from "./values.js";
import { Wait, waitQuery } from "./wait.js";

export type { NodeOptions } from "./access.js";
export type { Payload } from "./bytes.js";
export type { ConsumeOptions, Consumer, Handler } from "./consumer.js";
export type { CursorOptions, MessageCursorOptions } from "./cursor.js";
export { type Delivery, isEnvelope } from "./deliveries.js";
export { InvalidTransaction, PeerError } from "./errors.js";
export { FailurePolicy } from "./failure-policy.js";
export type { Gap } from "./gap.js";
export type { Message, Missing, Origin } from "./messages.js";
export type { PublishOptions } from "./outgoing.js";
export type { PublishReceipt } from "./publish-routes.js";
export type {
  DeadLetter,
  DeadLetterSelection,
  Finding,
  Health,
  RemovedSubscriber,
  SubscriberStatus,
  TopicPage,
  TopicStatistics,
  TransactionStatus,
  Verdict,
} from "./reports.js";
export type { CallOptions } from "./signals.js";
export type { SubmitOptions } from "./submissions.js";
export type { Receipt } from "./submit-routes.js";
export type { Subscriber } from "./subscriber.js";
export type { ReadOptions, SharedOptions, StartOptions } from "./subscription.js";
export type { ValueTable, ValueEntry, ValuesReceipt, TableState, Value } from "./tables.js";
export type { Topic, TopicOptions } from "./topic.js";
export type { MessageConsumeOptions, MessageHandler, TopicSubscriber } from "./topic-subscriber.js";
export { type Candidate, Invalid, TryLater, type Validator } from "./validator.js";
export type { Entries, ReplaceOptions, UpdateOptions, Values, ValuesOptions } from "./values.js";
export { Wait } from "./wait.js";

export type PeerClientOptions = NodeOptions & {
  /** Longest time for which a request is repeated while its outcome is unknown; by default two minutes. */
  patienceMillis?: number;
  /** Told of each interruption after which the client tries again, for a log. */
  onRetry?: (reason: PeerError) => void;
};

const PATIENCE_MILLIS = 120_000;

/** A health check should report an absent node instead of waiting for it. */
const HEALTH_PATIENCE_MILLIS = 500;

/** Client of a running node. Only its consumers need to be closed. */
export class PeerClient {
  readonly #api: Api;
  readonly #submissions: Submissions;
  readonly #publications: Publications;

  /** @throws TypeError if the options name no node or no usable token */
  constructor(options: PeerClientOptions) {
    this.#api = new Api(
      new Finder(options),
      options.patienceMillis ?? PATIENCE_MILLIS,
      options.onRetry ?? (() => {}),
    );
    this.#submissions = new Submissions(this.#api);
    this.#publications = new Publications(this.#api);
  }

  /**
   * Returns a topic, in which to publish and read messages. It need not be created.
   *
   * @param patterns a name such as `stock.eu`; for reading also `stock.*`, `*`, or several of these with commas
   * @throws PeerError with `BAD_TOPIC`
   */
  topic(patterns: string, options: TopicOptions = {}): Topic {
    return new Topic(this.#api, this.#publications, patterns, options);
  }

  /**
   * Returns a table of the latest values. The node must have its topic in the setting `Topics.Values`.
   *
   * @param topic a name such as `all.prices`
   * @throws PeerError with `BAD_TOPIC`
   */
  values(topic: string, options: ValuesOptions = {}): Values {
    return new Values(this.#api, topic, options);
  }

  /**
   * Flushes every topic, as `Topic.flush` does, and waits for the open submissions, whose failures it leaves to their
   * callers. Call it before the process exits.
   */
  async flush(): Promise<void> {
    const submitted = this.#submissions.flush();
    await this.#publications.flush().finally(() => submitted);
  }

  /**
   * Returns the topics of which the node has messages, by name. Beyond 10,000 pairs of topic and origin, it leaves out
   * the longest idle ones. `topicPage` reaches them all.
   */
  async topics({ signal }: CallOptions = {}): Promise<TopicStatistics[]> {
    return (await this.#api.call<{ topics: TopicStatistics[] }>("GET", "/topics", { signal })).topics;
  }

  /** Returns up to 1,000 of the topics that match. Pass the page's `next` as `after` for the following one. */
  async topicPage(
    patterns: string,
    { after = "", limit = 1000, signal }: CallOptions & { after?: string | undefined; limit?: number } = {},
  ): Promise<TopicPage> {
    const query = new URLSearchParams({ topics: patterns, after, limit: String(limit) });
    const { topics, next } = await this.#api.call<TopicPage>("GET", `/topics?${query}`, { signal });
    return { topics, next };
  }

  /**
   * Submits a transaction, and returns when the node has it on disk. The same bytes are always safe to submit again.
   * Concurrent calls keep their order, and share requests unless they have different values of `traceparent`.
   *
   * @param transaction bytes, or text that is sent as UTF-8
   */
  async submit(transaction: Payload, options: Wait | SubmitOptions = {}): Promise<Receipt> {
    const bytes = copyOf("transaction", transaction);
    return this.#submissions.submit(bytes, options instanceof Wait ? { wait: options } : options);
  }

  /** Returns how far a transaction has spread, and the verdicts on it, or null if the node does not know it. */
  async status(hash: string, options: Wait | ({ wait?: Wait } & CallOptions) = {}): Promise<TransactionStatus | null> {
    const { wait, signal } = options instanceof Wait ? { wait: options, signal: undefined } : options;
    const path = `/transactions/${encodeURIComponent(checkedHash(hash))}/status${waitQuery(wait) || "?ask=false"}`;
    return orNull("NOT_FOUND", this.#api.call("GET", path, { signal, waits: wait !== undefined }));
  }

  /** Returns the bytes of a transaction, or null if neither the node nor a linked peer has them. */
  async find(hash: string, { signal }: CallOptions = {}): Promise<Uint8Array | null> {
    return this.#api.find(checkedHash(hash), signal);
  }

  /**
   * Returns the deliveries after a cursor, which the application keeps. They have no end, and continue after lost
   * connections and restarts of the node. Fails with `CURSOR_TOO_OLD` if later transactions were deleted or are lost;
   * an application that accepts this continues after the error's `gap.through`.
   *
   * @param cursor sequence of the last delivery that the application has handled; 0 for the oldest
   */
  deliveriesAfter(cursor: number, options: CursorOptions = {}): AsyncGenerator<Delivery, never> {
    return (options.details ? readStream : readPages)(this.#api, cursor, options);
  }

  /**
   * Judges each transaction before the node stores it, and resolves when the signal aborts. The node needs the setting
   * `TransactionDistribution.Validate`, and the token the right `validate`. It continues after restarts of the node.
   *
   * @param validator rejects a transaction by throwing `Invalid` or returning false. `TryLater` gives no verdict yet.
   * After three other errors, the node sets a received transaction aside for an operator, and refuses a submitted one.
   * Judge a received transaction only by its bytes, or nodes end up with different transactions.
   */
  validate(validator: Validator, { signal }: CallOptions = {}): Promise<void> {
    return new Validation(this.#api, validator, signal).run();
  }

  /**
   * Returns a subscriber whose cursor the node keeps.
   *
   * @param name 1 to 64 of `a-z`, `0-9`, `.`, `_` and `-`
   */
  subscriber(name: string): Subscriber {
    return new Subscriber(new Subscription(this.#api, name));
  }

  async subscribers({ signal }: CallOptions = {}): Promise<SubscriberStatus[]> {
    return (await this.#api.call<{ subscribers: SubscriberStatus[] }>("GET", "/subscribers", { signal })).subscribers;
  }

  /** Deletes a subscriber with its cursor and rejections. Returns false if the node did not know it. */
  async removeSubscriber(name: string, { signal }: CallOptions = {}): Promise<boolean> {
    return (await this.removeSubscriberWithReport(name, { signal })) !== null;
  }

  /** Deletes a subscriber, and returns what it had left, or null if the node did not know it. */
  async removeSubscriberWithReport(name: string, { signal }: CallOptions = {}): Promise<RemovedSubscriber | null> {
    const removal = this.#api.call<RemovedSubscriber>("DELETE", `/subscribers/${encodeURIComponent(name)}`, { signal });
    return orNull("NO_SUCH_SUBSCRIBER", removal);
  }

  /** Returns the dead letters, or those whose reason contains a text. */
  async *deadLetters({ reason = "", signal }: { reason?: string } & CallOptions = {}): AsyncGenerator<DeadLetter, void> {
    for (let after: number | null = 0; typeof after === "number"; ) {
      const path: string = `/dead-letters?after=${after}&limit=200&reason=${encodeURIComponent(reason)}`;
      const page = await this.#api.call<{ deadLetters: DeadLetter[]; next: number | null }>("GET", path, { signal });
      for (const letter of page.deadLetters) {
        signal?.throwIfAborted();
        yield letter;
      }
      after = page.next;
    }
  }

  /** Moves as many dead letters as fit back to the outbox, and returns their number. */
  retryDeadLetters(selection: DeadLetterSelection, { signal }: CallOptions = {}): Promise<number> {
    return this.#changeDeadLetters("retry", selection, signal);
  }

  /** Gives up on dead letters, and returns their number. */
  discardDeadLetters(selection: DeadLetterSelection, { signal }: CallOptions = {}): Promise<number> {
    return this.#changeDeadLetters("discard", selection, signal);
  }

  async #changeDeadLetters(action: string, selection: DeadLetterSelection, signal?: AbortSignal): Promise<number> {
    const options = { sent: JSON.stringify(selection), signal };
    return (await this.#api.call<{ count: number }>("POST", `/dead-letters/${action}`, options)).count;
  }

  /** Returns the node's health. Throws `UNREACHABLE` if the node is away, without waiting for its return. */
  health({ signal }: CallOptions = {}): Promise<Health> {
    return this.#api.call("GET", "/health", { signal, patienceMillis: HEALTH_PATIENCE_MILLIS });
  }
}

/** Keeps a text such as `stream` from selecting another route. */
function checkedHash(hash: string): string {
  if (!/^[\w+/=-]{43,64}$/.test(hash)) {
    throw new PeerError("BAD_HASH", 400, "BAD_HASH: hash (expected: a SHA-256 in hex or Base64)");
  }
  return hash;
}
