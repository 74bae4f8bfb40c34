import { type ConsumeOptions, type Consumer, Expired, type Handler } from "./consumer.js";
import type { FailurePolicy } from "./failure-policy.js";
import { warnOfConsumer } from "./log.js";
import { describeMissing, isExpired, type Message, messageIn } from "./messages.js";
import type { CallOptions } from "./signals.js";
import { Subscriber } from "./subscriber.js";
import type { SharedOptions, Subscription } from "./subscription.js";

/** Handles one message, and may return a promise. `signal` aborts when the consumer is closing. */
export type MessageHandler = (message: Message, context: { readonly signal: AbortSignal }) => unknown;

export interface MessageConsumeOptions extends Omit<ConsumeOptions, "onError" | "withEnvelopes" | "withoutEnvelopes"> {
  /**
   * Handles the messages that come after newer ones, and so must not overwrite state. Without it the node sets them
   * aside, and tells its operator. If the operator then retries them, the ordinary handler gets them, and
   * must check their `order`.
   */
  onLate?: MessageHandler;
  /**
   * Handles the messages whose deadline has passed, which is checked before every attempt. Without it the node only
   * counts them.
   */
  onExpired?: MessageHandler;
  /** Handles the messages whose key had been replaced or removed. Without it the node sets them aside, like late ones. */
  onRetired?: MessageHandler;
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

  /** Limits the unacknowledged messages, as {@link Subscriber.window} does. */
  window(messages: number): TopicSubscriber {
    return new TopicSubscriber(this.#subscription, this.#subscriber.window(messages));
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
  consume(handler: MessageHandler, { onError, ...options }: MessageConsumeOptions = {}): Consumer {
    if (typeof handler !== "function") {
      throw new TypeError("handler (expected: a function)");
    }
    const { onLate, onExpired, onRetired } = options;
    const dispatch: Handler = (delivery, context) => {
      const message = messageIn(delivery);
      if (message.missing.length > 0) {
        warnOfConsumer(this.name, describeMissing(message));
      }
      if (isExpired(message)) {
        if (!onExpired) {
          throw new Expired();
        }
        return onExpired(Object.assign(message, { expired: true as const }), context);
      }
      // Without its own handler, a retired or late message comes only when an operator retries it.
      if (onRetired && message.keyStatus === "retired") {
        return onRetired(message, context);
      }
      return (onLate && message.order !== "next" ? onLate : handler)(message, context);
    };
    return this.#subscriber.consume(dispatch, {
      ...options,
      ...(onError && { onError: (error, delivery, attempt) => onError(error, messageIn(delivery), attempt) }),
    });
  }
}
