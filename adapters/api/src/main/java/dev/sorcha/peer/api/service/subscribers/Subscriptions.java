package dev.sorcha.peer.api.service.subscribers;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.reading.CursorFeed;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.DeliveryReader;
import dev.sorcha.peer.api.service.reading.Feed;
import dev.sorcha.peer.api.service.reading.Gate;
import dev.sorcha.peer.api.service.reading.LogRows;
import dev.sorcha.peer.api.service.reading.MessageQuery;
import dev.sorcha.peer.api.service.reading.MessageReader;
import dev.sorcha.peer.api.service.reading.MessageRows;
import dev.sorcha.peer.api.service.reading.RowSource;
import dev.sorcha.peer.api.service.reading.SharingTerms;
import dev.sorcha.peer.api.service.reading.Window;
import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.base.facts.Subscriber;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Opens the streams of named subscribers, and creates a subscriber with its first stream.
 *
 * <p>A name has one live stream, the newest, unless its streams share the rows. Rationale: a second
 * stream usually comes from the same application after a crash, and the node may need seconds to
 * notice that the first connection is dead. A refusal would make the application wait for that.
 */
public final class Subscriptions {

  /** How many losses in a row a stream passes while it opens. */
  private static final int MAX_RESUMPTIONS = 8;

  private final Backend backend;
  private final RowSource log;
  private final StoredSubscribers stored;
  private final LiveSubscribers live;
  private final Acknowledgements acknowledgements;
  private final SubscriberGate.Context gates;

  public Subscriptions(
      Backend backend, DeliveryReader reader, StoredSubscribers stored, LiveSubscribers live) {
    this.backend = backend;
    this.log = new LogRows(reader);
    this.stored = stored;
    this.live = live;
    this.acknowledgements = new Acknowledgements(backend, stored, live);
    this.gates =
        new SubscriberGate.Context(
            stored, live, new RejectionWriter(backend, reader, stored.topics()));
  }

  /**
   * Opens a stream after the subscriber's cursor and ends its previous one.
   *
   * @param after cursor of a new subscriber; 0 for the oldest stored transaction, or empty to start
   *     with new deliveries. Ignored for an existing one
   * @throws ApiException with BAD_SUBSCRIBER, TOO_MANY_SUBSCRIBERS, SUBSCRIBER_SUSPENDED or
   *     CURSOR_TOO_OLD
   */
  public Feed begin(ShareOwner caller, String name, OptionalLong after) {
    return begin(caller, name, after, Window.DEFAULT);
  }

  /** Does the same with another window. */
  public Feed begin(ShareOwner caller, String name, OptionalLong after, Window window) {
    return begin(caller, log, name, after, window, Gate.DEFAULT);
  }

  private Feed begin(
      ShareOwner caller,
      RowSource source,
      String name,
      OptionalLong after,
      Window window,
      Gate gate) {
    return attach(
        caller,
        source,
        name,
        after,
        gate,
        opening ->
            live.attachExclusive(opening, window, () -> acknowledgements.passWithheld(name)));
  }

  /**
   * Opens a stream that shares the rows after the subscriber's cursor with other such streams. Ends
   * a stream that does not share them.
   *
   * @param after as for {@link #begin}
   * @throws ApiException as {@link #begin}
   */
  public Feed join(ShareOwner caller, String name, OptionalLong after, SharingTerms terms) {
    return join(caller, log, name, after, terms, Gate.DEFAULT);
  }

  private Feed join(
      ShareOwner caller,
      RowSource source,
      String name,
      OptionalLong after,
      SharingTerms terms,
      Gate gate) {
    LongConsumer awaitSaved = source.topics().isEmpty() ? _ -> {} : stored::awaitSaved;
    return attach(
        caller,
        source,
        name,
        after,
        gate,
        opening -> live.attachShared(opening, terms, awaitSaved));
  }

  /**
   * Opens a stream of a subscriber, and resumes that if it is suspended and the reader accepts the
   * loss. The first row then reports the gap.
   */
  public Feed resumingIf(boolean acceptsLoss, String name, Supplier<Feed> opening) {
    for (int resumptions = 0; ; resumptions++) {
      try {
        return opening.get();
      } catch (ApiException refused) {
        if (!acceptsLoss
            || refused.code() != ErrorCode.SUBSCRIBER_SUSPENDED
            || resumptions == MAX_RESUMPTIONS) {
          throw refused;
        }
        stored.resume(name);
      }
    }
  }

  /**
   * Opens a feed of messages, which is a subscriber's if the query names one.
   *
   * @throws ApiException as {@link #begin} or {@link MessageReader#open}
   */
  public MessageReader.Reading read(ShareOwner caller, MessageReader reader, MessageQuery query) {
    reader.requireKnownSigners(query.selection());
    MessageRows rows = reader.rows(query.selection());
    if (query.subscriber().isEmpty() && query.sharing().isEmpty()) {
      return reader.open(rows, query.start(), query.gate());
    }
    OptionalLong start = OptionalLong.of(rows.cursorOf(query.start()));
    String name = query.subscriber().orElse("");
    Feed feed =
        resumingIf(
            query.gate().accepts(Gate.Accept.LOSS),
            name,
            () ->
                query.sharing().isPresent()
                    ? join(caller, rows, name, start, query.sharing().get(), query.gate())
                    : begin(caller, rows, name, start, query.window(), query.gate()));
    return new MessageReader.Reading(feed, OptionalLong.empty());
  }

  private Feed attach(
      ShareOwner caller,
      RowSource source,
      String name,
      OptionalLong after,
      Gate gate,
      Function<LiveSubscribers.Opening, Optional<Feed>> attachment) {
    while (true) {
      long restarts = live.restarts();
      Subscriber kept = open(caller, source, name, after);
      CursorFeed rows = stored.rowsOf(source, kept);
      Optional<Feed> feed =
          attachment.apply(
              new LiveSubscribers.Opening(
                  restarts,
                  kept,
                  source,
                  rows,
                  row -> marked(kept, row),
                  gate,
                  own -> kept.readsTopics() ? new SubscriberGate(own, name, gate, gates) : own));
      if (feed.isPresent()) {
        return feed.get();
      }
    }
  }

  private Delivered marked(Subscriber kept, Delivered row) {
    if (!row.isRetry()) {
      return row.after(kept.rewind());
    }
    long sentThrough = live.sentThrough(kept.name());
    return stored.isOvertaken(kept.name(), row, sentThrough) ? row.asOvertaken() : row;
  }

  /** Returns the subscriber, which may be a new one, unless it is suspended. */
  private Subscriber open(ShareOwner caller, RowSource source, String name, OptionalLong after) {
    StoredSubscribers.requireName(name);
    long start = after.orElseGet(source::newest);
    if (stored.find(name).isEmpty()) {
      // Checked before the subscriber is created: with an invalid cursor it could never start.
      source.requireStart(start);
      if (!source.topics().isEmpty()) {
        stored.awaitSaved(start);
      }
    }
    long pruned = source.prunedAtStart(start);
    CompletableFuture<Optional<Subscriber>> opening =
        live.write(
            () -> backend.store().subscribers().open(caller, name, start, pruned, source.topics()));
    Subscriber kept =
        backend
            .await(opening)
            .orElseThrow(() ->
                new ApiException(
                    ErrorCode.TOO_MANY_SUBSCRIBERS,
                    "the node has no room for another subscriber of this application; remove an"
                        + " unused one"));
    StoredSubscribers.requireSource(kept, source);
    stored.requireNotSuspended(kept);
    return kept;
  }
}
