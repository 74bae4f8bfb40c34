package dev.sorcha.peer.api.service.values;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.publishing.Publications;
import dev.sorcha.peer.base.lifecycle.Errors;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.topics.Topics;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import dev.sorcha.peer.topics.order.Origin;
import dev.sorcha.peer.topics.publishing.PublishResult;
import dev.sorcha.peer.values.Entry;
import dev.sorcha.peer.values.KeyRange;
import dev.sorcha.peer.values.Table;
import dev.sorcha.peer.values.TableChanges;
import dev.sorcha.peer.values.TableId;
import dev.sorcha.peer.values.ValueRule;
import dev.sorcha.peer.values.Values;
import dev.sorcha.peer.values.Write;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Writes and reads tables of values, and turns each failure into an {@link ApiException}. The
 * caller checks rights. A method that takes a topic fails with BAD_TOPIC or VALUES_OFF first.
 */
public final class ValueTables {

  public static final int PAGE_TABLES = 500;

  private static final int MAX_NAMED_ORIGINS = 8;

  private final Optional<Values> values;
  private final Backend backend;
  private final Topics topics;

  /**
   * A page of the list of tables.
   *
   * @param next the cursor of the following page, if there is one
   */
  public record Page(List<Table> tables, Optional<String> next) {}

  /**
   * @param values empty if the node keeps no tables
   */
  public ValueTables(Optional<Values> values, Backend backend, Topics topics) {
    this.values = values;
    this.backend = backend;
    this.topics = topics;
  }

  /** Refuses a topic whose tables this node does not keep. */
  public void requireKept(String topic) {
    var _ = keeperOf(topic);
  }

  private Values keeperOf(String topic) {
    Publications.requireTopic(topic);
    return values
        .filter(it -> it.patterns().matches(topic))
        .orElseThrow(() ->
            new ApiException(
                ErrorCode.VALUES_OFF,
                "this node keeps no values of %s: add the topic to its setting Topics.Values (or the option --values), and restart it"
                    .formatted(topic)));
  }

  /**
   * Writes to this node's own table, and returns when the result is on disk.
   *
   * @throws ApiException with NOT_OWNER, TOO_LARGE, BUSY or a refusal of publishing
   */
  public Write.Done write(Write write) {
    return doneOf(write.topic(), outcomeOf(keeperOf(write.topic()).write(write)));
  }

  /**
   * Drops a table, even one of this node's own whose topic it no longer keeps.
   *
   * @param origin a certified name or an ID; empty for this node
   * @throws ApiException with TABLE_UNKNOWN, BUSY or a refusal of publishing
   */
  public Write.Done drop(String topic, Optional<String> origin) {
    Publications.requireTopic(topic);
    Values keeper = values.orElseGet(() -> keeperOf(topic));
    Write.Result result =
        idOf(keeper, origin)
            .map(it -> outcomeOf(keeper.drop(new TableId(topic, it))))
            .filter(it -> !(it instanceof Write.NotOwner))
            .orElseThrow(() -> unknown(topic, origin));
    return doneOf(topic, result);
  }

  private Write.Result outcomeOf(CompletableFuture<Write.Result> write) {
    return await(
        write,
        "the write has not finished in time, so its outcome is unknown; it is safe to repeat");
  }

  private static Write.Done doneOf(String topic, Write.Result result) {
    return switch (result) {
      case Write.Done done -> done;
      case Write.NotOwner(boolean isPaused) -> throw notOwner(topic, isPaused);
      case Write.WrongVersion(String detail) ->
          throw new ApiException(ErrorCode.BAD_PARAMETER, detail);
      case Write.TooLarge(String detail) -> throw new ApiException(ErrorCode.TOO_LARGE, detail);
      case Write.Unpublished(PublishResult failure) -> throw refusalOf(failure);
    };
  }

  private static ApiException notOwner(String topic, boolean isPaused) {
    String form =
        isPaused
            ? "this node's table %1$s is paused, because it may be out of date; 'sorcha-peer"
                + " health' says what it waits for, and 'sorcha-peer values replace %1$s FILE'"
                + " overrides that"
            : "this node does not own a table %1$s; create one with 'sorcha-peer values replace"
                + " %1$s FILE', or with the call that replaces a table";
    return new ApiException(ErrorCode.NOT_OWNER, form.formatted(topic));
  }

  private static ApiException refusalOf(PublishResult failure) {
    if (failure instanceof PublishResult.Refused(var code, String detail)) {
      return new ApiException(ErrorCode.of(code), detail);
    }
    String cause =
        failure instanceof PublishResult.Busy(String detail) ? detail : "publishing failed";
    return new ApiException(
        ErrorCode.BUSY, cause + "; the outcome is unknown, and the write is safe to repeat");
  }

  /**
   * Returns what is known about a table.
   *
   * @param origin a certified name or an ID; empty for this node
   * @throws ApiException with TABLE_UNKNOWN
   */
  public Table table(String topic, Optional<String> origin) {
    return find(topic, origin).orElseThrow(() -> unknown(topic, origin));
  }

  /** Whether a watcher has the present state of a table. */
  public boolean isCurrent(String topic, Optional<String> origin, SeenTable known) {
    return known.matches(find(topic, origin));
  }

  /** Waits until a table differs from the known one, and returns false after the timeout. */
  public boolean awaitOther(
      String topic, Optional<String> origin, SeenTable known, Duration timeout)
      throws InterruptedException {
    Values keeper = keeperOf(topic);
    long deadline = System.nanoTime() + timeout.toNanos();
    for (long seen = keeper.changeCount();
        isCurrent(topic, origin, known);
        seen = keeper.changeCount()) {
      long left = deadline - System.nanoTime();
      if (left <= 0 || !keeper.awaitChange(seen, left)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns a table as it is now, which may be newer than the given one.
   *
   * @param key if present, the result has at most this key
   * @throws ApiException with BAD_PARAMETER or TABLE_UNKNOWN
   */
  public Values.Content read(Table table, Optional<String> key) {
    TableId id = table.id();
    Values keeper = keeperOf(id.topic());
    Optional<ByteString> bytes = checked(() -> key.map(Entry::keyOf));
    return Backend.read(() -> bytes.isPresent() ? keeper.read(id, bytes.get()) : keeper.read(id))
        .orElseThrow(() -> unknown(id.topic(), Optional.of(id.origin().hex())));
  }

  /** The same for a page of its keys. */
  public KeyRange.Page read(Table table, KeyRange range) {
    TableId id = table.id();
    return Backend.read(() -> keeperOf(id.topic()).read(id, range))
        .orElseThrow(() -> unknown(id.topic(), Optional.of(id.origin().hex())));
  }

  /** Returns some of the tables that this node writes. It waits for the disk only briefly. */
  public List<Table> ownTables() {
    return values.map(it -> it.versions().own()).orElse(List.of());
  }

  /** Returns those of the patterns in which this node, as a leaf, may receive no topic. */
  public List<String> unreceived(List<String> patterns) {
    Optional<LeafRights> rights = values.flatMap(it -> topics.originOf(it.ownId()).leaf());
    return patterns.stream()
        .filter(pattern ->
            rights
                .filter(it ->
                    it.receive().stream()
                        .noneMatch(right -> overlaps(TopicFilter.parse(right), pattern)))
                .isPresent())
        .toList();
  }

  /** See {@link Values#readChanges}. The result may be newer than the given table. */
  public Optional<TableChanges> readChanges(Table table, SeenTable known, long maxBytes) {
    Values keeper = keeperOf(table.id().topic());
    return Backend.read(() -> keeper.readChanges(table.id(), known.etag(), maxBytes));
  }

  private Optional<Table> find(String topic, Optional<String> origin) {
    Values keeper = started(keeperOf(topic));
    return idOf(keeper, origin)
        .flatMap(it -> Backend.read(() -> keeper.table(new TableId(topic, it))));
  }

  private static Optional<PeerId> idOf(Values keeper, Optional<String> origin) {
    return origin.isEmpty()
        ? Optional.of(keeper.ownId())
        : checked(() -> keeper.origin(origin.get()));
  }

  private ApiException unknown(String topic, Optional<String> origin) {
    Values keeper = keeperOf(topic);
    Origin own = topics.originOf(keeper.ownId());
    if (own.leaf()
        .filter(it -> !it.mayReceive(topic) && (origin.isPresent() || !it.mayPublish(topic)))
        .isPresent()) {
      return new ApiException(
          ErrorCode.TABLE_UNKNOWN,
          "this leaf has no right to receive %1$s, so no such table will reach it; on the authority, run 'sorcha-peer network rights %2$s --add-receive %1$s'"
              .formatted(topic, own.label()));
    }
    List<String> others =
        Backend.read(() -> keeper.tables(topic, "", _ -> true, MAX_NAMED_ORIGINS + 1)).stream()
            .filter(table -> table.id().topic().equals(topic))
            .map(this::originOf)
            .map(it -> it.name().isEmpty() ? it.id().hex() : it.name())
            .toList();
    String named = others.stream().limit(MAX_NAMED_ORIGINS).collect(Collectors.joining(", "));
    boolean isUnknownName = origin.filter(it -> keeper.origin(it).isEmpty()).isPresent();
    return new ApiException(
        ErrorCode.TABLE_UNKNOWN,
        "this node has no table %s of %s%s; %s"
            .formatted(
                topic,
                origin.orElse("its own"),
                isUnknownName
                    ? ", which is neither a full ID nor a certified name that it knows"
                    : " yet",
                others.isEmpty()
                    ? "no origin's table of this topic has reached it"
                    : "name an origin that has one: "
                        + named
                        + (others.size() > MAX_NAMED_ORIGINS ? " and others" : "")));
  }

  /**
   * Lists the tables that a caller may read, by topic and origin.
   *
   * @param after the cursor of an earlier page, or empty
   * @throws ApiException with BAD_CURSOR
   */
  public Page list(String after, List<TopicFilter> readable) {
    if (!after.matches("|[^,]+,[0-9a-f]{64}")) {
      throw new ApiException(
          ErrorCode.BAD_CURSOR, "after (expected: the value of next in the previous page)");
    }
    if (values.isEmpty()) {
      return new Page(List.of(), Optional.empty());
    }
    Values keeper = started(values.get());
    String[] place = (after + ",").split(",", -1);
    Predicate<Table> isReadable =
        table -> readable.stream().anyMatch(it -> it.matches(table.id().topic()));
    List<Table> found =
        Backend.read(() -> keeper.tables(place[0], place[1], isReadable, PAGE_TABLES + 1));
    if (found.size() <= PAGE_TABLES) {
      return new Page(found, Optional.empty());
    }
    TableId last = found.get(PAGE_TABLES - 1).id();
    return new Page(
        found.subList(0, PAGE_TABLES), Optional.of(last.topic() + "," + last.origin().hex()));
  }

  /** Returns the patterns in {@code Topics.Values} that cover a topic that a caller may read. */
  public List<String> patterns(List<TopicFilter> readable) {
    return values.stream()
        .flatMap(it -> it.patterns().patterns().stream())
        .filter(pattern -> readable.stream().anyMatch(right -> overlaps(right, pattern)))
        .toList();
  }

  private static boolean overlaps(TopicFilter right, String pattern) {
    return right.matches(pattern)
        || right.patterns().stream().anyMatch(TopicFilter.parse(pattern)::matches);
  }

  public Origin originOf(Table table) {
    return topics.originOf(table.id().origin());
  }

  public ValueRule.Role roleOf(Table table) {
    return keeperOf(table.id().topic()).roleOf(table);
  }

  /** Without this wait, a reader would be refused after a start or an error. */
  private Values started(Values keeper) {
    await(
        keeper.started(),
        "the node is still reading its stored messages after a start or an error");
    return keeper;
  }

  private <T> T await(CompletableFuture<T> result, String ifSlow) {
    try {
      return backend.await(result);
    } catch (ApiException failed) {
      throw failed.code() == ErrorCode.BUSY ? new ApiException(ErrorCode.BUSY, ifSlow) : failed;
    }
  }

  /** Makes something from a caller's input, such as a {@link Write}, or throws BAD_PARAMETER. */
  public static <T> T checked(Supplier<T> making) {
    try {
      return making.get();
    } catch (IllegalArgumentException invalid) {
      throw new ApiException(ErrorCode.BAD_PARAMETER, Errors.messageOf(invalid));
    }
  }
}
