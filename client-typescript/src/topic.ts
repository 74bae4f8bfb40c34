import type { Api } from "./api.js";
import type { Payload } from "./bytes.js";
import { type MessageCursorOptions, readMessages } from "./cursor.js";
import { PeerError } from "./errors.js";
import type { Message, Selection } from "./messages.js";
import { outgoing, type PublishOptions } from "./outgoing.js";
import type { Publications } from "./publications.js";
import type { PublishReceipt } from "./publish-routes.js";
import { Subscription } from "./subscription.js";
import { TopicSubscriber } from "./topic-subscriber.js";
import { Wait } from "./wait.js";

export const NAME = /^(?=.{1,128}$)[\w-]+(\.[\w-]+)*$/;

export const ORIGIN = /^([A-Za-z0-9][\w.-]{0,62}|[0-9a-f]{64})$/;

const MAX_ORIGINS = 64;

const MAX_LINGER_MILLIS = 3_600_000;

export interface TopicOptions {
  /**
   * Gathers published messages in memory for this time, up to an hour, so that they share an envelope. Do not await one
   * receipt before you publish the next message. A full batch, a message of this topic without a linger time, and `flush`
   * send them at once. The default is 0.
   */
  lingerMillis?: number | undefined;
  /** Also reads the messages of keys that were never allowed to publish them. */
  strangers?: boolean;
  /**
   * Reads only the messages of these 1 to 64 origins: certified names of members, or full IDs. Readers fail if the node
   * knows no member of such a name.
   */
  origins?: readonly string[];
  /** Reads only the messages whose key was valid when they reached the node. */
  validKeysOnly?: boolean;
}

/** A topic, or several for reading. The messages of one node in one topic are delivered in the order of publication. */
export class Topic {
  readonly #api: Api;
  readonly #publications: Publications;
  readonly #patterns: string;
  readonly #selection: Selection;
  readonly #lingerMillis: number;

  /** Use `PeerClient.topic`. */
  constructor(api: Api, publications: Publications, patterns: string, options: TopicOptions) {
    this.#api = api;
    this.#publications = publications;
    this.#patterns = checkedPatterns(patterns);
    this.#lingerMillis = checkedLinger(options.lingerMillis ?? 0);
    this.#selection = { topics: [this.#patterns, ...conditionsOf(options)].join(","), strangers: options.strangers ?? false };
  }

  /**
   * Publishes a message after those of this client's earlier calls, and returns when the node has it on disk. Equal
   * payloads are separate messages, and the client's retries never make a second one. Concurrent calls share requests,
   * unless they have different waits.
   *
   * If a request fails, so do the messages of this topic that wait behind it: check `notSent` before you discard one.
   * After a temporary failure or an abort, the node may have accepted the message nevertheless.
   */
  async publish(payload: Payload, options: Wait | PublishOptions = {}): Promise<PublishReceipt> {
    const topic = this.#single();
    const all: PublishOptions = options instanceof Wait ? { wait: options } : options;
    return this.#publications.publish(topic, outgoing(topic, payload, all), this.#lingerMillis, all.signal);
  }

  /** Sends the messages that linger in this topic, and waits for all that are on their way. Fails if one of them does. */
  async flush(): Promise<void> {
    await this.#publications.flush(this.#single());
  }

  #single(): string {
    if (!NAME.test(this.#patterns)) {
      throw badTopic(this.#patterns, "one topic to publish in");
    }
    return this.#patterns;
  }

  /**
   * Returns a subscriber whose cursor the node keeps. It keeps its topics until `changeTopics` changes them.
   *
   * @param name as for `PeerClient.subscriber`
   */
  subscriber(name: string): TopicSubscriber {
    return new TopicSubscriber(new Subscription(this.#api, name, this.#selection));
  }

  /**
   * Returns the messages after a cursor that the application keeps, and then each new one, like
   * `PeerClient.deliveriesAfter`. It passes over expired messages and those of retired keys, with a warning. It yields
   * late ones, whose `order` is not `next`, because nothing else would keep them.
   *
   * @param position that of the last message that the application has handled; 0 for the oldest
   */
  messagesAfter(position: number, options: MessageCursorOptions = {}): AsyncGenerator<Message, never> {
    return readMessages(this.#api, this.#selection, position, options);
  }
}

function checkedLinger(millis: number): number {
  if (!Number.isFinite(millis) || millis < 0 || millis > MAX_LINGER_MILLIS) {
    throw new RangeError(`lingerMillis: ${millis} (expected: 0 to ${MAX_LINGER_MILLIS})`);
  }
  return millis;
}

function checkedPatterns(patterns: string): string {
  const all = typeof patterns === "string" ? patterns.split(",").map((each) => each.trim()) : [""];
  if (!all.every((each) => each === "*" || NAME.test(each.replace(/\.\*$/, "")))) {
    throw badTopic(
      patterns,
      "up to 128 ASCII letters, digits, '_' and '-' with single dots between words, a prefix such as stock.*, or several of these with commas",
    );
  }
  return all.join(",");
}

/** Requests name these among their topics. */
function conditionsOf(options: TopicOptions): string[] {
  const keys = options.validKeysOnly ? ["key:valid"] : [];
  // An undefined value, as from a missing setting, must not mean that everyone is trusted.
  if (!("origins" in options)) {
    return keys;
  }
  const { origins } = options;
  const isOrigin = (each: unknown) => typeof each === "string" && ORIGIN.test(each);
  if (!Array.isArray(origins) || origins.length === 0 || origins.length > MAX_ORIGINS || !origins.every(isOrigin)) {
    throw new TypeError(`origins (expected: an array of 1 to ${MAX_ORIGINS} names of members, or IDs of 64 lowercase hex digits)`);
  }
  return [...origins.map((each) => `origin:${each}`), ...keys];
}

export function badTopic(topic: string, expected: string): PeerError {
  return PeerError.of({ code: "BAD_TOPIC", detail: `topic: ${JSON.stringify(topic)} (expected: ${expected})` }, 400);
}
