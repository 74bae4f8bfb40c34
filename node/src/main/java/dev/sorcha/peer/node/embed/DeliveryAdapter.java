package dev.sorcha.peer.node.embed;

import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.node.api.Services;
import dev.sorcha.peer.node.api.service.publishing.Uploads;
import dev.sorcha.peer.node.api.service.reading.DeliveryReader;
import dev.sorcha.peer.node.local.LocalNode;
import java.util.Objects;
import java.util.concurrent.Flow;

/** Gives {@link Peer#deliveriesAfter(long)} the types and the errors of this package. */
@SuppressWarnings("deprecation") // It implements the deprecated form.
final class DeliveryAdapter implements AutoCloseable {

  private final Peer peer;
  private final DeliveryReader reader;
  private volatile boolean closed;

  DeliveryAdapter(Services services, Uploads uploads) {
    this.peer = new LocalNode(services, uploads, EmbeddedErrors::call).connect();
    this.reader = services.reader();
  }

  Flow.Publisher<Delivery> after(long cursor) {
    var deliveries = peer.deliveriesAfter(cursor);
    return subscriber -> deliveries.subscribe(new Converter(subscriber, cursor));
  }

  /** Completes the subscriptions. Unlike {@link Peer#close}, it waits for no busy subscriber. */
  @Override
  public void close() {
    closed = true;
    Thread.ofVirtual().name("close deliveries").start(peer::close);
  }

  /** The peer passes what {@code onSubscribe} or {@code onNext} throws to {@code onError}. */
  private final class Converter implements Flow.Subscriber<dev.sorcha.peer.client.Delivery> {

    private final Flow.Subscriber<? super Delivery> subscriber;
    private long cursor;

    Converter(Flow.Subscriber<? super Delivery> subscriber, long cursor) {
      this.subscriber = Objects.requireNonNull(subscriber, "subscriber");
      this.cursor = cursor;
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscriber.onSubscribe(subscription);
      // This refuses an unusable cursor at once, whereas the peer waits for the first request.
      EmbeddedErrors.call(() -> reader.feed(cursor)).close();
    }

    @Override
    public void onNext(dev.sorcha.peer.client.Delivery delivery) {
      if (!delivery.hasBytes()) {
        throw EmbeddedErrors.missingBody(cursor, delivery.sequence(), reader.firstSequence() - 1);
      }
      cursor = delivery.sequence();
      if (!closed) {
        subscriber.onNext(new Delivery(delivery));
      }
    }

    @Override
    public void onError(Throwable failure) {
      // A closing store also fails reads.
      if (closed) {
        subscriber.onComplete();
      } else {
        subscriber.onError(failure);
      }
    }

    @Override
    public void onComplete() {
      subscriber.onComplete();
    }
  }
}
