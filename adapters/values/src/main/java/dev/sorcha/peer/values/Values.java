package dev.sorcha.peer.values;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.base.worker.Turns;
import dev.sorcha.peer.base.worker.WorkerRunner;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.Topics;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import dev.sorcha.peer.topics.index.OriginFilter;
import dev.sorcha.peer.topics.order.Origin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The tables of values of one node. Any thread may use it, and its reads may block on the disk. */
public final class Values implements AutoCloseable {

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(3);
  private static final int TABLES_PER_PAGE = 256;

  /**
   * A table with values, as they were at one moment.
   *
   * @param json an object in the form of {@link TableJson}
   */
  public record Content(Table table, ByteString json) {}

  /**
   * The IDs of the members for which a paused table waits.
   *
   * @param ahead those of them that are known to have messages which this node lacks
   */
  public record Awaited(List<PeerId> members, List<PeerId> ahead) {}

  /** A number of tables, with the first of them. */
  public record Tally(int count, Optional<Table> first) {
    static final Tally NONE = new Tally(0, Optional.empty());

    Tally plus(Table table) {
      return new Tally(count + 1, first.or(() -> Optional.of(table)));
    }
  }

  /**
   * What is wrong with this node's copies of tables.
   *
   * @param oversized those that have met a limit since their last stored snapshot
   * @param incomplete those that have missed a change or their first snapshot for other reasons
   * @param overdue the number of those that lack two repeats
   * @param unexplained those of them whose owner has been within reach for some minutes
   */
  public record Survey(Tally oversized, Tally incomplete, int overdue, Tally unexplained) {
    public static final Survey NONE = new Survey(Tally.NONE, Tally.NONE, 0, Tally.NONE);
  }

  /**
   * What health checks need to know.
   *
   * @param paused the topics of this node's paused tables
   * @param awaited those of them that can resume without {@code replace}
   * @param unrepeated some topics whose repeat was refused, with the reason
   * @param problem why the tables do not follow the messages; empty if they do
   */
  public record Facts(
      List<String> paused,
      Map<String, Awaited> awaited,
      Survey survey,
      Map<String, String> unrepeated,
      String problem) {
    public static final Facts NONE = new Facts(List.of(), Map.of(), Survey.NONE, Map.of(), "");
  }

  private final Topics topics;
  private final TopicContext context;
  private final TopicFilter patterns;
  private final Turns turns = new Turns();
  private final ValueStatus status = new ValueStatus();
  private final TableVersions versions = new TableVersions(this);
  private final ValueFile file;
  private final ValueWriter writer;
  private final ValueWorker worker;

  /**
   * @param patterns the topics whose tables this node keeps
   * @param repeat how often it repeats the snapshots of its own; empty for never
   */
  public Values(
      Topics topics,
      MessageSource source,
      TopicFilter patterns,
      Supplier<Optional<Duration>> repeat) {
    this.topics = topics;
    this.context = topics.context();
    this.patterns = patterns;
    this.file = new ValueFile(context.dataDir(), turns::wake);
    this.writer = new ValueWriter(topics, patterns, repeat, file, status, turns::wake);
    var resumer = new ValueResumer(topics, file, status, turns::wake);
    this.worker = new ValueWorker(topics, patterns, source, file, writer, resumer, status);
  }

  /** Starts the worker, which waits for the disk. */
  public void start(WorkerRunner runner) {
    topics.watchIndex(turns::wake);
    var _ = topics.caughtUp().thenRun(turns::wake);
    runner.begin(turns, worker);
  }

  /**
   * Completes when the stored messages are applied after the start or the latest error, or that has
   * failed. Earlier reads may be refused, so that no table is older than one that was read before.
   */
  public CompletableFuture<Void> started() {
    return worker.started().copy();
  }

  public TopicFilter patterns() {
    return patterns;
  }

  /**
   * Writes to one of this node's tables, after its earlier writes. Does not block. The future may
   * complete on a thread of the node, and cancelling it withdraws a write that has not begun.
   *
   * @throws IllegalArgumentException if the topic is not among the {@link #patterns}
   */
  public CompletableFuture<Write.Result> write(Write write) {
    if (!patterns.matches(write.topic())) {
      throw new IllegalArgumentException("this node keeps no values of " + write.topic());
    }
    return writer.add(write);
  }

  /**
   * Deletes a table and frees its room, like a {@link #write}. One of this node's own is deleted at
   * its readers too, if the node may still publish it. A copy returns with its owner's next
   * message. The result is {@link Write.NotOwner} if the node has no such table.
   */
  public CompletableFuture<Write.Result> drop(TableId id) {
    return writer.drop(id);
  }

  /** Returns what is known about a table; empty if it is unknown. */
  public Optional<Table> table(TableId id) throws StoreException {
    return file.read(shown -> shown.state(id, stored(id))).filter(this::isVisible);
  }

  /** Returns a table with all its values, which take up to {@link ValueRule#MAX_TABLE_BYTES}. */
  public Optional<Content> read(TableId id) throws StoreException {
    return content(id, table -> rows -> rows.snapshot(table));
  }

  /** Returns a table with the value of one key, if it has that. See {@link Entry#keyOf}. */
  public Optional<Content> read(TableId id, ByteString key) throws StoreException {
    return content(
        id,
        _ ->
            rows -> {
              TableJson.Writer json = new TableJson.Writer();
              rows.entries(id).find(key).ifPresent(json::add);
              return json.end();
            });
  }

  /** Returns a table with a page of its values. */
  public Optional<KeyRange.Page> read(TableId id, KeyRange range) throws StoreException {
    return file.read(shown -> {
      Optional<Table> table = shown.stateOfRows(id, stored(id)).filter(this::isVisible);
      if (table.isEmpty()) {
        return Optional.empty();
      }
      KeyRange.Rows page = file.query(rows -> rows.entries(id).range(range));
      return Optional.of(new KeyRange.Page(new Content(table.get(), page.json()), page.next()));
    });
  }

  private Optional<Content> content(TableId id, Function<Table, ValueFile.Query<ByteString>> json)
      throws StoreException {
    return file.read(shown -> {
      Optional<Table> table = shown.stateOfRows(id, stored(id)).filter(this::isVisible);
      return table.isEmpty()
          ? Optional.empty()
          : Optional.of(new Content(table.get(), file.query(json.apply(table.get()))));
    });
  }

  /**
   * Returns what has changed since a table had this etag.
   *
   * @return empty if the node does not remember that, or if the JSON would exceed the limit
   */
  public Optional<TableChanges> readChanges(TableId id, String etag, long maxBytes)
      throws StoreException {
    return file.read(shown -> {
      Optional<Table> table = shown.stateOfRows(id, stored(id)).filter(this::isVisible);
      return table.isEmpty()
          ? Optional.empty()
          : file.query(rows -> status.recentChanges().read(rows, table.get(), etag, maxBytes));
    });
  }

  private Optional<Table> stored(TableId id) throws StoreException {
    return file.query(rows -> rows.table(id));
  }

  /** Changes alone would show a table in which most keys seem to have no value. */
  private boolean isVisible(Table table) {
    return table.hasSnapshot() && patterns.matches(table.id().topic());
  }

  /**
   * Lists known tables by topic and origin.
   *
   * @param afterTopic with the origin's ID in hex, the place after which to begin; may be empty
   */
  public List<Table> tables(String afterTopic, String afterOrigin, Predicate<Table> wanted, int max)
      throws StoreException {
    List<Table> found = new ArrayList<>();
    List<Table> page = page(afterTopic, afterOrigin);
    while (!page.isEmpty()) {
      page.stream().filter(this::isVisible).filter(wanted).forEach(found::add);
      TableId last = page.getLast().id();
      page = found.size() < max ? page(last.topic(), last.origin().hex()) : List.of();
    }
    return found.stream().limit(max).toList();
  }

  private List<Table> page(String topic, String origin) throws StoreException {
    return file.read(shown -> {
      List<Table> page = new ArrayList<>();
      for (Table table : file.query(rows -> rows.tablesAfter(topic, origin, TABLES_PER_PAGE))) {
        shown.state(table.id(), Optional.of(table)).ifPresent(page::add);
      }
      return page;
    });
  }

  List<Table> ownTables() throws StoreException {
    return file.read(_ -> file.query(rows -> rows.tablesOf(ownId()))).stream()
        .filter(this::isVisible)
        .toList();
  }

  /** Returns the versions of some tables. It waits for the disk only briefly. */
  public TableVersions.Listed versions() {
    return versions.current();
  }

  /** The origin of this node's own tables. */
  public PeerId ownId() {
    return context.ownId();
  }

  /**
   * Finds an origin by its certified name, its ID or one of its keys. A name that was given again
   * stands for the present member.
   *
   * @return empty for an unknown name
   * @throws IllegalArgumentException with a message for the user
   */
  public Optional<PeerId> origin(String nameOrId) {
    return context.resolve(OriginFilter.of(List.of(nameOrId), false)).ids().stream()
        .map(topics::originOf)
        .min(Comparator.comparing(origin -> origin.standing() == Origin.Standing.REMOVED))
        .map(Origin::id);
  }

  public ValueRule.Role roleOf(Table table) {
    return ValueRule.roleOf(table, context.ownId(), context.signer().id());
  }

  /** A number that rises after any table has changed. Take it before a read. */
  public long changeCount() {
    return status.changeCount();
  }

  /** Waits for another {@link #changeCount}, and returns false after the timeout. */
  public boolean awaitChange(long seen, long nanos) throws InterruptedException {
    return status.awaitChange(seen, nanos);
  }

  /** Does not block. */
  public Facts facts() {
    return status.facts();
  }

  /** Saves the tables. The topics must still be open. */
  @Override
  public void close() {
    worker.stop();
    turns.wake();
    try {
      var _ = turns.join(STOP_TIMEOUT);
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
    }
  }
}
