package dev.sorcha.peer.node.topics.index;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.store.StoreException;
import dev.sorcha.peer.node.topics.envelope.TopicFilter;
import dev.sorcha.peer.node.topics.order.StreamKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/** The queries that serve leaves. Their cost follows a leaf's topics, and not the other traffic. */
public final class LeafRows {

  /** A leaf that was away for more starts compares the index from its beginning. */
  private static final int MAX_RUNS = 256;

  private static final String OF_STREAM =
      "INDEXED BY entries_by_listing WHERE listing = ? AND origin = unhex(?)";

  /** Something at a position that concerns a leaf. Times are Unix milliseconds. */
  public sealed interface Item {
    long position();

    long time();
  }

  /** An item whose topic is known. */
  public sealed interface OfTopic extends Item {
    String topic();
  }

  /** A delivered envelope, with the time of its arrival. */
  public record Stored(long position, long time, String topic, Announcement what)
      implements OfTopic {}

  /** The last of some pruned envelopes of a branch, with the latest of their arrivals. */
  public record Pruned(long position, long time, String topic, TxId hash) implements OfTopic {}

  /** A gap of this node, or pruned envelopes that no hash stands for. */
  public record Unknown(long position, long time) implements Item {}

  private final IndexFile file;

  public LeafRows(IndexFile file) {
    this.file = file;
  }

  /**
   * The first items between two positions. A leaf without topics has none.
   *
   * @param except patterns whose topics are left out
   */
  public List<Item> between(
      List<String> patterns, List<String> except, long after, long through, int max)
      throws StoreException {
    return items(patterns, except, after, through, 0, max);
  }

  /** The position before the first item of this time or later; {@code end} if there is none. */
  public long before(List<String> patterns, long millis, long end) throws StoreException {
    List<Item> first = items(patterns, List.of(), 0, end, millis, 1);
    return first.isEmpty() ? end : first.getFirst().position() - 1;
  }

  /** An upper bound for the messages after a position. It costs one look-up for each topic. */
  public long messagesAfter(List<String> patterns, long position) throws StoreException {
    String query =
        "SELECT sum(total - (SELECT earlier FROM entries INDEXED BY entries_by_listing"
            + " WHERE listing = listings.listing AND last > ?1 ORDER BY last LIMIT 1))"
            + " FROM listings WHERE last > ?1 AND "
            + SelectedRows.conditionOf(selectionOf(patterns));
    return file.query(on -> on.number(query, position));
  }

  private List<Item> items(
      List<String> patterns, List<String> except, long after, long through, long since, int max)
      throws StoreException {
    if (patterns.isEmpty()) {
      return List.of();
    }
    String listings =
        "SELECT listing FROM listings WHERE last > ?1 AND "
            + SelectedRows.conditionOf(selectionOf(patterns))
            + except.stream()
                .map(it -> " AND NOT " + SelectedRows.conditionOf(selectionOf(List.of(it))))
                .collect(Collectors.joining());
    String range = " AND last > ?1 AND last <= ?2 AND received_at >= ?3 ORDER BY last LIMIT ?4";
    String entries = "INDEXED BY entries_by_listing WHERE listing IN (" + listings + ")" + range;
    String pruned =
        "SELECT last, received_at, hash, origin, listing FROM pruned INDEXED BY pruned_by_listing"
            + " WHERE listing IN (%s UNION ALL SELECT '%s')"
                .formatted(listings, IndexRows.FORGOTTEN)
            + range;
    String notices =
        "SELECT position, noticed_at FROM notices"
            + " WHERE position > ? AND position <= ? AND noticed_at >= ?";
    return file.query(on -> {
      List<Item> items = new ArrayList<>();
      for (IndexEntry entry : IndexRows.select(on, entries, after, through, since, max)) {
        items.add(
            new Stored(
                entry.last(),
                entry.receivedAt(),
                entry.listing(),
                new Announcement(entry.hash(), entry.sizeBytes())));
      }
      on.rows(pruned, after, through, since, max).forEach(row -> items.add(prunedOf(row)));
      on.rows(notices, after, through, since)
          .forEach(row -> items.add(new Unknown(row.number(0), row.number(1))));
      return items.stream().sorted(Comparator.comparingLong(Item::position)).limit(max).toList();
    });
  }

  /** A row whose origin or topic is forgotten stands for other streams too. */
  private static Item prunedOf(Row row) {
    boolean isOfOneStream = row.bytes(3).length > 0 && !row.text(4).equals(IndexRows.FORGOTTEN);
    return isOfOneStream && row.bytes(2).length > 0
        ? new Pruned(row.number(0), row.number(1), row.text(4), TxId.ofDigest(row.bytes(2)))
        : new Unknown(row.number(0), row.number(1));
  }

  /** The members' messages in some topics, of which there must be at least one. */
  public static MessageSelection selectionOf(List<String> patterns) {
    return new MessageSelection(new TopicFilter(patterns), false);
  }

  /** The topics in which members' messages follow a position. */
  public List<String> topicsAfter(long position) throws StoreException {
    String query = "SELECT DISTINCT listing FROM entries NOT INDEXED WHERE last > ?";
    return file.query(on -> on.rows(query, position)).stream()
        .map(row -> row.text(0))
        .filter(listing -> !MessageSelection.isOfStrangers(listing))
        .toList();
  }

  /** The first entry of a stream whose envelope has this sequence in the log, or a later one. */
  public Optional<IndexEntry> firstFrom(long sequence, PeerId origin, String topic)
      throws StoreException {
    String clauses =
        "INDEXED BY entries_by_sequence WHERE sequence >= ? AND origin = unhex(?) AND listing = ?"
            + " ORDER BY sequence LIMIT 1";
    return file.query(on -> IndexRows.select(on, clauses, sequence, origin.hex(), topic)).stream()
        .findFirst();
  }

  /** The first entries of a member's stream after a position. */
  public List<IndexEntry> ofStream(StreamKey stream, long after, int max) throws StoreException {
    String clauses = OF_STREAM + " AND last > ? ORDER BY last LIMIT ?";
    return file.query(
        on -> IndexRows.select(on, clauses, stream.topic(), stream.origin().hex(), after, max));
  }

  /** The position before a stream's first entry in any of these epochs; 0 if it has none. */
  public long beforeEpochs(StreamKey stream, List<Long> epochs) throws StoreException {
    String query =
        "SELECT last - 1 FROM entries "
            + OF_STREAM
            + " AND epoch IN (SELECT value FROM json_each(?)) ORDER BY last LIMIT 1";
    return file.query(
        on -> on.number(query, stream.topic(), stream.origin().hex(), epochs.toString()));
  }

  /** The entry of an envelope, if the index has a copy of that. */
  public Optional<IndexEntry> withCopy(TxId hash) throws StoreException {
    String clauses = "WHERE sequence IN (SELECT sequence FROM copies WHERE hash = unhex(?))";
    return file.query(on -> IndexRows.select(on, clauses, hash.hex())).stream().findFirst();
  }

  /** Whether a leaf has ever read this file. */
  public boolean hasRuns() throws StoreException {
    return file.query(on -> on.number("SELECT count(*) FROM runs") > 0);
  }

  /** Records a start of the index, whose new positions follow this one. */
  public void addRun(long id, long position) throws StoreException {
    file.write(on -> {
      on.update("INSERT INTO runs VALUES (?, ?, ?)", Row.withChecksum(id, position));
      on.update("DELETE FROM runs WHERE rowid <= (SELECT max(rowid) FROM runs) - ?", MAX_RUNS);
    });
  }

  /** The position up to which a cursor holds after all later starts; empty for an unknown run. */
  public OptionalLong resolve(LogPosition cursor) throws StoreException {
    String query = "SELECT * FROM runs WHERE rowid >= (SELECT rowid FROM runs WHERE id = ?)";
    return file.query(on ->
        on.rows(query, cursor.run()).stream()
            .map(Row::checked)
            .mapToLong(run -> run.number(0) == cursor.run() ? cursor.position() : run.number(1))
            .min());
  }
}
