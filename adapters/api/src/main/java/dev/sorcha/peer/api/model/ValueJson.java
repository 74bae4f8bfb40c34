package dev.sorcha.peer.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.sorcha.peer.api.service.values.ValueTables;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import dev.sorcha.peer.values.Table;
import dev.sorcha.peer.values.Write;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The JSON documents about tables of values. Times are Unix milliseconds. */
public final class ValueJson {

  private ValueJson() {}

  /** A value that is not UTF-8, in Base64. Wherever this stands, a string may stand instead. */
  public record Data(String data) {}

  /** The same, or null for a deletion. */
  public record DataOrNull(String data) {}

  /**
   * A request that replaces a table.
   *
   * @param version the last one that any node is known to have
   */
  public record Replacement(Map<String, Data> values, @Nullable Long version) {}

  /** A request that sets and deletes keys. */
  public record Change(Map<String, DataOrNull> values) {}

  /**
   * What a write has done, or would do.
   *
   * @param keys their number afterwards
   * @param published false for a dry run, and for a change without effect
   */
  public record Written(
      String schema,
      String topic,
      long version,
      int added,
      int changed,
      int deleted,
      int keys,
      boolean published) {

    public static Written of(String topic, Write.Done done) {
      Write.Counts counts = done.counts();
      return new Written(
          "values-written/v1",
          topic,
          done.version(),
          counts.added(),
          counts.changed(),
          counts.deleted(),
          counts.keys(),
          done.isPublished());
    }
  }

  /**
   * A table with its values.
   *
   * @param complete whether the values are exactly those that the origin had at this version
   * @param confirmedAt the origin's time of the last message that this node has accepted
   * @param keys their number in the whole table, also if only one was requested
   * @param base only if the response has changes: the etag of the table to which they apply
   * @param deleted only with {@code base}: the keys to remove from that table
   * @param next only for a page that another follows: the value of {@code from} for that one
   * @param values must be the last member. With {@code base}, it has only the keys to set
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Content(
      String schema,
      String topic,
      TopicJson.Signer origin,
      long version,
      boolean complete,
      long confirmedAt,
      int keys,
      String etag,
      @Nullable String base,
      @Nullable List<String> deleted,
      @Nullable String next,
      Map<String, Data> values) {

    /** Returns the JSON up to the colon of {@code values}. An object and a brace must follow. */
    public static byte[] head(
        TableRow row,
        String etag,
        @Nullable String base,
        @Nullable List<String> deleted,
        @Nullable String next) {
      byte[] empty =
          ApiJson.bytes(
              new Content(
                  "values/v1",
                  row.topic(),
                  row.origin(),
                  row.version(),
                  row.complete(),
                  row.confirmedAt(),
                  row.keys(),
                  etag,
                  base,
                  deleted,
                  next,
                  Map.of()));
      return Arrays.copyOf(empty, empty.length - "{}}".length());
    }
  }

  /**
   * A table without its values.
   *
   * @param bytes the size of its snapshot
   * @param role what this node is to it: owner, paused or reader
   */
  public record TableRow(
      String topic,
      TopicJson.Signer origin,
      long version,
      boolean complete,
      long confirmedAt,
      int keys,
      long bytes,
      String role) {

    public static TableRow of(Table table, ValueTables tables) {
      return new TableRow(
          table.id().topic(),
          TopicJson.Signer.of(tables.originOf(table)),
          table.version(),
          table.isComplete(),
          table.confirmedAt(),
          table.totals().keys(),
          table.totals().bytes(),
          tables.roleOf(table).word());
    }
  }

  /**
   * Some tables, by topic and origin.
   *
   * @param patterns the topics whose tables this node keeps
   * @param next the value of {@code after} for the following page, if there is one
   * @param unreceived the patterns in which this node, as a leaf, has no right to receive
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record TableList(
      String schema,
      List<String> patterns,
      List<TableRow> tables,
      @Nullable String next,
      List<String> unreceived) {

    public TableList {
      // A node of 0.5.0 leaves them out.
      unreceived = Objects.requireNonNullElse(unreceived, List.of());
    }

    public static TableList of(ValueTables tables, String after, List<TopicFilter> readable) {
      ValueTables.Page page = tables.list(after, readable);
      return new TableList(
          "value-tables/v1",
          tables.patterns(readable),
          page.tables().stream().map(table -> TableRow.of(table, tables)).toList(),
          page.next().orElse(null),
          tables.unreceived(tables.patterns(readable)));
    }
  }
}
