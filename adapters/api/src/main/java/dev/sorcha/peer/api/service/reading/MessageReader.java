package dev.sorcha.peer.api.service.reading;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.HashPrefix;
import dev.sorcha.peer.api.service.Ids;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.Topics;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import dev.sorcha.peer.topics.index.IndexEntry;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.index.TopicIndex;
import dev.sorcha.peer.topics.index.TopicSummaries;
import dev.sorcha.peer.topics.indexing.TopicStatus;
import dev.sorcha.peer.topics.order.Origin;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/** Reads the messages of topics, and describes the topics. */
public final class MessageReader {

  /** After a match, a search checks this many older positions for an ambiguous prefix. */
  private static final int MAX_CHECKED = 1 << 16;

  /** How long a request waits for the index to reach an envelope that was just stored. */
  private static final Duration INDEXING_TIMEOUT = Duration.ofSeconds(2);

  private final Backend backend;
  private final DeliveryReader reader;
  private final Topics topics;
  private final InstantSource clock;

  /**
   * An open feed.
   *
   * @param cursor where it begins; unknown for a named subscriber
   */
  public record Reading(Feed feed, OptionalLong cursor) {}

  /**
   * @param clock by which deadlines pass
   */
  public MessageReader(Backend backend, DeliveryReader reader, Topics topics, InstantSource clock) {
    this.backend = backend;
    this.reader = reader;
    this.topics = topics;
    this.clock = clock;
  }

  TopicIndex index() {
    return backend.await(topics.index());
  }

  /**
   * Opens the feed of a reader that keeps its own cursor.
   *
   * @throws ApiException with CURSOR_TOO_OLD or CURSOR_AHEAD
   */
  public Reading open(MessageRows rows, StartPoint start, Gate gate) {
    long cursor = rows.cursorOf(start);
    if (start instanceof StartPoint.After(long position, String id) && !id.isEmpty()) {
      requireSameHistory(
          position,
          HashPrefix.parse(id).orElseGet(() -> new HashPrefix(Ids.transaction(id).hex())));
    }
    boolean isChosen = start instanceof StartPoint.Since || start instanceof StartPoint.Last;
    return new Reading(
        new AnonymousGate(rows.feed(cursor, isChosen), gate), OptionalLong.of(cursor));
  }

  /** A subscriber with a mistyped name would silently pass over the messages that it needs. */
  public void requireKnownSigners(MessageSelection selection) {
    if (selection.signers().validKeysOnly() && !topics.admitted().areKnown()) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER,
          "key:valid: an open network knows no valid keys, so this would select nothing; name the"
              + " IDs of the trusted origins instead");
    }
    for (String name : selection.signers().names()) {
      if (!topics.admitted().hasName(name)) {
        throw new ApiException(
            ErrorCode.BAD_PARAMETER,
            "origin: this node knows no member '%s' (expected: a certified name, or an ID of 64 hex digits)"
                .formatted(name));
      }
    }
  }

  public MessageRows rows(MessageSelection selection) {
    return new MessageRows(reader, index(), selection);
  }

  /**
   * Finds the newest messages whose ID or envelope has a hash that begins in this way, oldest
   * first.
   *
   * @throws ApiException with NOT_FOUND if the time is over before anything is found
   */
  public List<Delivered> find(MessageSelection selection, HashPrefix prefix, int max) {
    TopicIndex index = index();
    List<Delivered> rejected =
        Backend.read(() -> backend.store().rejections().ofMessages()).stream()
            .map(RejectedItems::rowOf)
            .filter(row -> index.selects(selection, row.message().orElseThrow()))
            .filter(row -> prefix.matches(idOf(row)))
            .limit(max)
            .toList();
    if (!rejected.isEmpty()) {
      return rejected;
    }
    long deadline = System.nanoTime() + HashPrefix.SEARCH_TIMEOUT.toNanos();
    List<Delivered> found = new ArrayList<>();
    long checked = 0;
    for (long unread = index.last(); unread > 0 && found.size() < max && checked < MAX_CHECKED; ) {
      if (found.isEmpty() && System.nanoTime() - deadline > 0) {
        throw prefix.timedOut();
      }
      long through = unread;
      TopicIndex.OlderPage page = Backend.read(() -> index.readBack(selection, through));
      for (IndexEntry entry : page.entries()) {
        found.addAll(0, matches(entry, prefix, max - found.size()));
      }
      unread = page.unreadThrough();
      checked += found.isEmpty() ? 0 : through - unread;
    }
    return Collections.unmodifiableList(found);
  }

  private static List<Delivered> matches(IndexEntry entry, HashPrefix prefix, int max) {
    return LongStream.rangeClosed(entry.first(), entry.last())
        .filter(position -> prefix.matches(entry, position))
        .limit(max)
        .mapToObj(position -> Delivered.of(entry, position))
        .toList();
  }

  /** Returns the hash of a transaction, or the ID of a message. */
  public static TxId idOf(Delivered row) {
    return row.message().map(entry -> entry.idAt(row.sequence())).orElse(row.id());
  }

  /** A node cannot notice by itself that its whole disk was set back. */
  private void requireSameHistory(long position, HashPrefix expected) {
    if (rowAt(new MessageSelection(TopicFilter.ALL, true), position)
        .flatMap(Delivered::message)
        .map(entry -> entry.idAt(position))
        .filter(id -> !expected.matches(id))
        .isPresent()) {
      throw new ApiException(
          ErrorCode.CURSOR_AHEAD,
          "cursor: %d is another message on this node; the cursor belongs to another data folder, or the disk was set back: begin with after=0 and compare IDs"
              .formatted(position));
    }
  }

  /** Returns the row at a position, if it is selected and not pruned. */
  public Optional<Delivered> rowAt(MessageSelection selection, long position) {
    TopicIndex index = index();
    return Backend.read(() -> index.read(selection, Math.max(0, position - 1))).entries().stream()
        .filter(entry -> entry.first() <= position && position <= entry.last())
        .findFirst()
        .map(entry -> Delivered.of(entry, position));
  }

  /** Returns the topic of the message at a position, unless it is pruned. */
  public Optional<String> topicAt(long position) {
    return rowAt(new MessageSelection(TopicFilter.ALL, true), position)
        .flatMap(Delivered::message)
        .map(entry -> MessageSelection.topicOf(entry.listing()));
  }

  /** Returns an opener that leaves payloads above 1 MiB on the disk until they are read. */
  public MessageOpener opener() {
    return new MessageOpener(reader, topics, clock, Frame.MAX_WHOLE);
  }

  /** Returns an opener that loads every payload, for an application in the node's process. */
  public MessageOpener loadingOpener() {
    return new MessageOpener(reader, topics, clock, Integer.MAX_VALUE);
  }

  /** Returns what this node keeps of each origin in the requested topics that a caller may read. */
  public TopicSummaries summaries(TopicQuery query, List<TopicFilter> readable) {
    TopicIndex index = index();
    List<TopicFilter> filters = query.within(readable);
    return Backend.read(() ->
        query.isPaged()
            ? index.summaries(filters, query.after(), query.limit())
            : index.summaries(filters));
  }

  public Origin originOf(PeerId key) {
    return topics.originOf(key);
  }

  public long lastPosition() {
    return topics.lastPosition();
  }

  public TopicStatus status() {
    return topics.status();
  }

  /** Returns a feed of transactions that has no envelopes, unless its reader asks for them. */
  public Feed transactions(Feed all, boolean withEnvelopes) {
    return withEnvelopes ? all : withoutEnvelopes(all, all::next);
  }

  /** Leaves out the envelopes of a feed that is read in another way than usual. */
  public Feed withoutEnvelopes(Feed all, PlainTransactions.Read read) {
    return new PlainTransactions(all, read, this::isEnvelope);
  }

  /** Whether a delivered transaction begins like an envelope. */
  public boolean isEnvelope(Delivered row) {
    return isEnvelope(row.sequence(), row.id());
  }

  public boolean isEnvelope(long sequence, TxId id) {
    return Backend.read(() -> topics.isEnvelope(sequence, id));
  }

  /**
   * Returns the entry of a delivered envelope. Lists of transactions must work without the index,
   * so it is also empty while that cannot be read.
   */
  public Optional<IndexEntry> entryOf(long sequence, TxId hash) {
    try {
      return topics.isOpen() && topics.lastPosition() > 0
          ? index().entryAt(sequence).filter(entry -> entry.hash().equals(hash))
          : Optional.empty();
    } catch (StoreException unreadable) {
      return Optional.empty();
    }
  }

  /**
   * Returns the entry of an envelope, which may have been published only a moment ago.
   *
   * @throws ApiException with NOT_FOUND
   */
  public IndexEntry awaitEntry(TxId hash) throws InterruptedException {
    long sequence =
        Backend.read(() -> backend.store().deliveryOf(hash))
            .orElseThrow(() -> ApiException.notFound(hash))
            .sequence();
    long deadline = System.nanoTime() + INDEXING_TIMEOUT.toNanos();
    if (isEnvelope(sequence, hash)) {
      long seen;
      do {
        seen = index().last();
        Optional<IndexEntry> entry = entryOf(sequence, hash);
        if (entry.isPresent()) {
          return entry.get();
        }
      } while (deadline - System.nanoTime() > 0
          && index().awaitAfter(seen, deadline - System.nanoTime()));
    }
    throw new ApiException(
        ErrorCode.NOT_FOUND, "this node has delivered no messages of transaction " + hash.hex());
  }

  /** Returns the topic of a stored envelope, which need not be in the index yet. */
  public Optional<String> topicOf(TxId id) {
    return reader.storedParts(id).flatMap(parts -> Envelope.topicOf(parts.part().apply(0)));
  }
}
