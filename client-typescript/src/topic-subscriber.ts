import { type ConsumeOptions, type Consumer, Expired, type Handler, shortId, Unwanted, warn } from "./consumer.js";
import type { FailurePolicy } from "./failure-policy.js";
import { type Message, messageIn } from "./messages.js";
import type { CallOptions } from "./signals.js";
import { Subscriber } from "./subscriber.js";
import type { SharedOptions, Subscription } from "./subscription.js";

const MIN_WINDOW = 256;
const MAX_WINDOW = 16_384;

/** Handles one message, and may return a promise. `signal` aborts when the consumer is closing. */
export type MessageHandler = (message: Message, context: { readonly signal: AbortSignal }) => unknown;

export interface MessageConsumeOptions extends Omit<ConsumeOptions, "onError" | "withoutEnvelopes"> {
  /**
   * Handles the messages that come after newer ones, and so must not overwrite state. Without it they are rejected: the
   * node keeps a copy, and tells its operator. If the operator then retries them, the ordinary handler gets them, and
   * must check their `order`.
   */
  onLate?: MessageHandler;
  /**
   * Handles the messages whose deadline has passed, which is checked before every attempt. Without it they are rejected
   * as `expired`.
   */
  onExpired?: MessageHandler;
  /** Called each time a handler throws. If it throws, the consumer ends. The default logs a warning. */
  onError?: (error: unknown, message: Message, attempt: number) => unknown;
}

/** A subscriber of messages whose cursor the node keeps. It works like a {@link Subscriber} of transactions. */
export class TopicSubscriber {
  readonly name: string;
  readonly #subscription: Subscription;
  readonly #subscriber: Subscriber;

  /** Use `Topic.subscriber`. */
  constructor(subscription: Subscription, subscriber = new Subscriber(subscription)) {
    this.#subscription = subscription;
    this.name = subscriber.name;
    this.#subscriber = subscriber;
  }

  /** Returns this subscriber as one of several workers. Each message goes to one of them, in no fixed order. */
  shared(options: SharedOptions = {}): TopicSubscriber {
    return new TopicSubscriber(this.#subscription, this.#subscriber.shared(options));
  }

  /**
   * Sets how many messages the node sends beyond the last acknowledged one, from 256 to 16,384. A busy topic needs more
   * than the default of 256, but a crash then repeats up to that many. Shared subscribers ignore it.
   */
  window(messages: number): TopicSubscriber {
    if (!Number.isInteger(messages) || messages < MIN_WINDOW || messages > MAX_WINDOW) {
      throw new RangeError(`window: ${messages} (expected: ${MIN_WINDOW} to ${MAX_WINDOW})`);
    }
    return new TopicSubscriber(this.#subscription, Subscriber.withWindow(this.#subscriber, messages));
  }

  /** Returns this subscriber with another policy for a handler that throws. The node keeps each rejected message. */
  onFailure(policy: FailurePolicy): TopicSubscriber {
    return new TopicSubscriber(this.#subscription, this.#subscriber.onFailure(policy));
  }

  /**
   * Lets the node only count the rejected and late messages beyond their origin's share, so that one origin cannot stop
   * this subscriber. Those cannot be retried. By default, a consumer waits for an operator once
   * the node has no room for copies.
   */
  countExcessRejections(): TopicSubscriber {
    return new TopicSubscriber(this.#subscription, Subscriber.countingExcess(this.#subscriber));
  }

  /**
   * Lets the node's subscriber of this name read these topics from its cursor on, and ends the consumers of other topics.
   * It does nothing if the name is new or the topics are the same, so an application may call it at every start.
   */
  changeTopics({ signal }: CallOptions = {}): Promise<void> {
    return this.#subscription.changeTopics(signal);
  }

  /** Starts to pass messages to a handler, one at a time, and acknowledges each when the handler has finished. */
  consume(handler: MessageHandler, { onLate, onExpired, onError, ...options }: MessageConsumeOptions = {}): Consumer {
    if (typeof handler !== "function") {
      throw new TypeError("handler (expected: a function)");
    }
    const dispatch: Handler = (delivery, context) => {
      const message = messageIn(delivery);
      if (message.missing.length > 0) {
        warn(this.name, `lacks messages of ${message.topic} before ${shortId(message.id)}: ${JSON.stringify(message.missing)}`);
      }
      // The node's verdict is not enough, because the message may have waited here since then.
      if (message.expired || Date.now() >= (message.expiresAt ?? Infinity)) {
        if (!onExpired) {
          throw new Expired();
        }
        return onExpired(Object.assign(message, { expired: true as const }), context);
      }
      // An operator who retries a late message wants it handled.
      const chosen = message.order === "next" || (delivery.retry && !onLate) ? handler : onLate;
      if (!chosen) {
        throw new Unwanted(`${message.order}: newer messages were delivered before it`);
      }
      return chosen(message, context);
    };
    return this.#subscriber.consume(dispatch, {
      ...options,
      ...(onError && { onError: (error, delivery, attempt) => onError(error, messageIn(delivery), attempt) }),
    });
  }
}
