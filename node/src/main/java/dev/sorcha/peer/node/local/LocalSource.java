package dev.sorcha.peer.node.local;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.service.reading.BodyPrefetcher;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.DeliveryReader;
import dev.sorcha.peer.api.service.reading.Feed;
import dev.sorcha.peer.api.service.reading.Gate;
import dev.sorcha.peer.api.service.reading.MessageOpener;
import dev.sorcha.peer.api.service.reading.OpenedMessage;
import dev.sorcha.peer.api.service.reading.SharingTerms;
import dev.sorcha.peer.api.service.reading.StartPoint;
import dev.sorcha.peer.api.service.reading.Window;
import dev.sorcha.peer.api.service.subscribers.Subscriptions;
import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.client.Delivery;
import dev.sorcha.peer.client.Gap;
import dev.sorcha.peer.client.NodeCalls;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Reads the deliveries of a feed, with their bytes. */
final class LocalSource implements NodeCalls.Source {

  /** The interval between checks whether the source or the node has been closed. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  /** A batch ends with the delivery that reaches this size. */
  private static final int MAX_BYTES = 1 << 20;

  private final LocalNode node;
  private final DeliveryReader reader;
  private final Feed feed;
  private List<Delivered> rows = List.of();
  private BodyPrefetcher bodies;
  private int position;
  private long passedThrough;
  private boolean reading;
  private boolean closed;

  LocalSource(LocalNode node, NodeCalls.Query query) {
    Services services = node.services();
    this.node = node;
    this.reader = services.reader();
    this.feed = open(services, query);
    this.bodies = new BodyPrefetcher(reader, rows);
  }

  private static Feed open(Services services, NodeCalls.Query query) {
    return query.topics().isEmpty()
        ? services.messages().transactions(openLog(services, query), query.terms().withEnvelopes())
        : LocalMessages.open(services, query);
  }

  private static Feed openLog(Services services, NodeCalls.Query query) {
    if (query.subscriber().isEmpty()) {
      return services
          .reader()
          .feed(query.after(), query.afterHash().isEmpty() ? null : query.afterHash());
    }
    String name = query.subscriber().get();
    OptionalLong start = OptionalLong.of(services.reader().cursorOf(startOf(query)));
    Subscriptions subscriptions = services.subscriptions();
    return subscriptions.resumingIf(
        gateOf(query).accepts(Gate.Accept.LOSS),
        name,
        () ->
            query.isShared()
                ? subscriptions.join(
                    ShareOwner.EMBEDDED,
                    name,
                    start,
                    new SharingTerms(query.prefetch(), query.ackTimeout()))
                : subscriptions.begin(ShareOwner.EMBEDDED, name, start, windowOf(query)));
  }

  static Window windowOf(NodeCalls.Query query) {
    return query.window() == NodeCalls.Query.AUTO_WINDOW
        ? Window.AUTO
        : new Window(query.window(), false);
  }

  static Gate gateOf(NodeCalls.Query query) {
    return Gate.parse(query.terms().words(), query.terms().countsExcess());
  }

  static StartPoint startOf(NodeCalls.Query query) {
    if (query.since().isPresent()) {
      return new StartPoint.Since(query.since().get().toEpochMilli());
    }
    return query.after() == NodeCalls.Query.NEWEST
        ? new StartPoint.Newest()
        : new StartPoint.After(Math.max(0, query.after()), query.afterHash());
  }

  @Override
  public List<Delivery> next(long max) {
    synchronized (this) {
      if (closed) {
        return List.of();
      }
      reading = true;
    }
    try {
      return node.errors().call(() -> read(max));
    } finally {
      synchronized (this) {
        reading = false;
        if (closed) {
          feed.close();
        }
      }
    }
  }

  @Override
  public synchronized void requireOpen() {
    if (!closed) {
      node.errors()
          .call(() -> {
            feed.requireOpen();
            return feed;
          });
    }
  }

  @Override
  public Optional<Gap> pendingGap() {
    return position < rows.size() ? Optional.empty() : feed.pendingGap().map(LocalErrors::gap);
  }

  @Override
  public long passedThrough() {
    return position == rows.size() && feed.pendingGap().isEmpty()
        ? Math.max(passedThrough, feed.passedThrough())
        : 0;
  }

  private List<Delivery> read(long max) throws InterruptedException {
    if (position == rows.size()) {
      rows = feed.next(POLL_INTERVAL);
      bodies = new BodyPrefetcher(reader, rows);
      position = 0;
    }
    if (!rows.isEmpty() && rows.getFirst().message().isPresent()) {
      return readMessages(max);
    }
    List<Delivery> batch = new ArrayList<>();
    for (long size = 0;
        position < rows.size() && batch.size() < max && size < MAX_BYTES;
        position++) {
      Delivered row = rows.get(position);
      Optional<Transaction> body = bodies.of(position);
      if (body.isEmpty()) {
        if (!batch.isEmpty()) {
          // The deliveries before a damaged one must reach the reader before the error does.
          break;
        }
        feed.requireUndamaged(row);
      }
      if (feed.sending(row)) {
        batch.add(delivery(row, body.map(found -> found.bytes().clone()).orElse(new byte[0])));
        size += row.sizeBytes();
        feed.written(row);
      }
    }
    return batch;
  }

  /** Returns messages of one envelope, so those before a damaged one precede the error. */
  private List<Delivery> readMessages(long max) {
    List<Delivery> batch = new ArrayList<>();
    TxId envelope = rows.get(position).id();
    try (MessageOpener opener = node.services().messages().loadingOpener()) {
      for (;
          position < rows.size() && batch.size() < max && rows.get(position).id().equals(envelope);
          position++) {
        Optional<OpenedMessage> message = opener.next(feed, rows.get(position));
        if (message.isPresent() && message.get().withheld().isPresent()) {
          passedThrough = message.get().row().sequence();
        } else if (message.isPresent()) {
          passedThrough = 0;
          batch.add(
              Delivery.of(LocalMessages.of(message.get()))
                  .withRewoundAt(message.get().row().rewoundAt()));
          feed.written(rows.get(position));
        }
      }
    }
    return batch;
  }

  private static Delivery delivery(Delivered row, byte[] bytes) {
    Delivery delivery =
        Delivery.of(row.sequence(), row.id().hex(), bytes)
            .withOrigin(row.fromPeer(), Instant.ofEpochMilli(row.receivedAtMillis()))
            .withRetry(row.isRetry())
            .withRewoundAt(row.rewoundAt());
    return row.gap().map(LocalErrors::gap).map(delivery::withGap).orElse(delivery);
  }

  /** A feed belongs to one thread at a time, so a read in progress closes it when it returns. */
  @Override
  public synchronized void close() {
    if (!closed && !reading) {
      feed.close();
    }
    closed = true;
  }
}
