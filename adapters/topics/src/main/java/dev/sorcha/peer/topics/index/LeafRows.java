package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TopicPatterns;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import dev.sorcha.peer.topics.index.Scopes.Table;
import dev.sorcha.peer.topics.order.StrandKey;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The queries that serve leaves. Their cost follows a leaf's topics, and not the other traffic. */
public final class LeafRows {

  /** A leaf that was away for more starts compares the index from its beginning. */
  private static final int MAX_RUNS = 256;

  /** The items that a search holds in memory at once. */
  private static final int SEARCH_PAGE = 1_000;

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
  public record Stored(IndexEntry entry) implements OfTopic {
    @Override
    public long position() {
      return entry.last();
    }

    @Override
    public long time() {
      return entry.receivedAt();
    }

    @Override
    public String topic() {
      return entry.listing();
    }

    public Announcement what() {
      return new Announcement(entry.hash(), entry.sizeBytes());
    }
  }

  /** The last of some pruned envelopes of a timeline, with the latest of their arrivals. */
  public record Pruned(long position, long time, String topic, TxId hash) implements OfTopic {}

  /** A gap of this node, or pruned envelopes that no hash stands for. */
  public record Unknown(long position, long time) implements Item {}

  private final IndexFile file;
  private final TopicIndex index;

  public LeafRows(IndexFile file, TopicIndex index) {
    this.file = file;
    this.index = index;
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

  /**
   * The position before the first item that has this time or a later one, and that passes a test;
   * {@code end} if there is none.
   */
  public long before(List<String> patterns, long millis, Predicate<Item> isWanted, long end)
      throws StoreException {
    List<Item> items = items(patterns, List.of(), 0, end, millis, 1);
    while (!items.isEmpty()) {
      for (Item item : items) {
        if (isWanted.test(item)) {
          return (item instanceof Stored(var entry) ? entry.first() : item.position()) - 1;
        }
      }
      items = items(patterns, List.of(), items.getLast().position(), end, millis, SEARCH_PAGE);
    }
    return end;
  }

  private List<Item> items(
      List<String> patterns, List<String> except, long after, long through, long since, int max)
      throws StoreException {
    if (patterns.isEmpty()) {
      return List.of();
    }
    List<Item> items = new ArrayList<>();
    Optional<List<IndexEntry>> recent = index.tail.between(after, through, Integer.MAX_VALUE);
    if (recent.isPresent()) {
      // Leaves that keep up all read the same entries in memory.
      recent.get().stream()
          .filter(it -> it.receivedAt() >= since && !MessageSelection.isOfStrangers(it.listing()))
          .filter(it -> TopicPatterns.matches(patterns, it.listing()))
          .filter(it -> !TopicPatterns.matches(except, it.listing()))
          .limit(max)
          .forEach(entry -> items.add(new Stored(entry)));
    } else {
      items.addAll(file.query(on -> inFile(on, patterns, except, after, through, since, max)));
    }
    if (index.notices().stream().anyMatch(it -> after < it.through() && it.through() <= through)) {
      String notices =
          "SELECT position, noticed_at FROM notices"
              + " WHERE position > ? AND position <= ? AND noticed_at >= ?";
      file.query(on -> on.rows(notices, after, through, since))
          .forEach(row -> items.add(new Unknown(row.number(0), row.number(1))));
    }
    return items.stream().sorted(Comparator.comparingLong(Item::position)).limit(max).toList();
  }

  private static List<Item> inFile(
      IndexConnection on,
      List<String> patterns,
      List<String> except,
      long cursor,
      long through,
      long since,
      int max)
      throws SQLException {
    long after = Math.max(cursor, Milestones.beforeTime(on, since));
    String columns = "SELECT last, received_at, hash, origin, listing FROM pruned ";
    String forgotten = "WHERE listing = ? AND last > ? AND last <= ? AND received_at >= ?";
    List<Item> items = new ArrayList<>();
    on.rows(columns + forgotten, PrunedRows.FORGOTTEN, after, through, since)
        .forEach(row -> items.add(prunedOf(row)));
    List<String> wanted =
        patterns.stream().filter(it -> !TopicPatterns.matches(except, it)).toList();
    if (wanted.isEmpty()) {
      return items;
    }
    SelectedRows rows = new SelectedRows(on, selectionOf(wanted));
    Optional<SelectedRows> read =
        Optional.of(except.stream().filter(it -> TopicPatterns.matches(wanted, it)).toList())
            .filter(it -> !it.isEmpty())
            .map(it -> new SelectedRows(on, selectionOf(it)));
    String clauses = "WHERE " + IndexRows.AT_POSITIONS + " AND received_at >= ?2 ORDER BY last";
    rows.find(
            Table.ENTRIES,
            after,
            through,
            max,
            read,
            at -> IndexRows.select(on, clauses, at.toString(), since))
        .forEach(entry -> items.add(new Stored(entry)));
    rows.find(
            Table.PRUNED,
            after,
            through,
            max,
            read,
            at -> on.rows(columns + clauses, at.toString(), since))
        .forEach(row -> items.add(prunedOf(row)));
    return items;
  }

  /** A row whose origin or topic is forgotten stands for other strands too. */
  private static Item prunedOf(Row row) {
    boolean isOfOneStrand = row.bytes(3).length > 0 && !row.text(4).equals(PrunedRows.FORGOTTEN);
    return isOfOneStrand && row.bytes(2).length > 0
        ? new Pruned(row.number(0), row.number(1), row.text(4), TxId.ofDigest(row.bytes(2)))
        : new Unknown(row.number(0), row.number(1));
  }

  /** The members' messages in some topics, of which there must be at least one. */
  public static MessageSelection selectionOf(List<String> patterns) {
    return new MessageSelection(new TopicFilter(patterns), false);
  }

  /** The topics in which members' messages follow a position. */
  public List<String> topicsAfter(long position) throws StoreException {
    Optional<List<IndexEntry>> recent =
        index.tail.between(position, Long.MAX_VALUE, Integer.MAX_VALUE);
    String query = "SELECT DISTINCT listing FROM entries WHERE last > ?";
    Stream<String> listings =
        recent.isPresent()
            ? recent.get().stream().map(IndexEntry::listing).distinct()
            : file.query(on -> on.rows(query, position)).stream().map(row -> row.text(0));
    return listings.filter(listing -> !MessageSelection.isOfStrangers(listing)).toList();
  }

  /** The first entry of a strand whose envelope has this sequence in the log, or a later one. */
  public Optional<IndexEntry> firstFrom(long sequence, PeerId origin, String topic)
      throws StoreException {
    return file.query(on ->
        firstOf(
            on,
            new StrandKey(origin, topic, true),
            Milestones.beforeSequence(on, sequence),
            "sequence >= ?2",
            sequence));
  }

  /** Whether any envelope of a member is stored. */
  public boolean hasEntriesOf(PeerId origin) throws StoreException {
    var signer = new OriginFilter(List.of(origin.hex()), false);
    var selection = new MessageSelection(TopicFilter.ALL, false, signer);
    return file.query(
        on -> new SelectedRows(on, selection).first(Table.ENTRIES, 0, Long.MAX_VALUE) > 0);
  }

  /** The first entries of a member's strand after a position. */
  public List<IndexEntry> ofStrand(StrandKey strand, long after, int max) throws StoreException {
    return file.query(on -> rowsOf(on, strand).entries(after, Long.MAX_VALUE, max));
  }

  /**
   * The position before the first entry that a strand has in order in any of these epochs; 0 if it
   * has none. A late one may follow newer epochs. This search passes the strand's earlier entries.
   */
  public long beforeEpochs(StrandKey strand, List<Long> epochs) throws StoreException {
    String condition = "kind = 'NEXT' AND epoch IN (SELECT value FROM json_each(?2))";
    return file.query(on -> firstOf(on, strand, 0, condition, epochs.toString()))
        .map(entry -> entry.last() - 1)
        .orElse(0L);
  }

  private static Optional<IndexEntry> firstOf(
      IndexConnection on, StrandKey strand, long after, String condition, Object value)
      throws SQLException {
    String clauses =
        "NOT INDEXED WHERE "
            + IndexRows.AT_POSITIONS
            + " AND "
            + condition
            + " ORDER BY last LIMIT 1";
    return rowsOf(on, strand)
        .find(
            Table.ENTRIES,
            after,
            Long.MAX_VALUE,
            1,
            Optional.empty(),
            at -> IndexRows.select(on, clauses, at.toString(), value))
        .stream()
        .findFirst();
  }

  private static SelectedRows rowsOf(IndexConnection on, StrandKey strand) {
    var origin = new OriginFilter(List.of(strand.origin().hex()), false);
    return new SelectedRows(
        on, new MessageSelection(new TopicFilter(List.of(strand.topic())), false, origin));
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
