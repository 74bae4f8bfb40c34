package dev.sorcha.peer.node.local;

import com.google.protobuf.UnsafeByteOperations;
import dev.sorcha.peer.api.model.ValueJson;
import dev.sorcha.peer.api.service.values.SeenTable;
import dev.sorcha.peer.api.service.values.ValueTables;
import dev.sorcha.peer.client.NodeCalls.TableUpdate;
import dev.sorcha.peer.client.ValueTable;
import dev.sorcha.peer.client.ValuesReceipt;
import dev.sorcha.peer.values.Entry;
import dev.sorcha.peer.values.Table;
import dev.sorcha.peer.values.TableJson;
import dev.sorcha.peer.values.Values;
import dev.sorcha.peer.values.Write;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;

/** Converts between the client's tables of values and those of the services. */
final class LocalValues {

  /** It is short because nothing ends it when the client closes or the node stops. */
  private static final Duration WAIT = Duration.ofSeconds(2);

  private LocalValues() {}

  static ValuesReceipt replace(
      ValueTables tables, String topic, Map<String, byte[]> values, long knownVersion) {
    return write(tables, topic, true, entries(values, Optional::of), knownVersion);
  }

  static ValuesReceipt update(
      ValueTables tables, String topic, Map<String, Optional<byte[]>> changes) {
    return write(tables, topic, false, entries(changes, Function.identity()), 0);
  }

  private static <T> List<Entry> entries(
      Map<String, T> values, Function<T, Optional<byte[]>> toBytes) {
    return ValueTables.checked(() ->
        values.entrySet().stream()
            .map(it ->
                Entry.of(
                    it.getKey(),
                    toBytes.apply(it.getValue()).map(UnsafeByteOperations::unsafeWrap)))
            .toList());
  }

  private static ValuesReceipt write(
      ValueTables tables, String topic, boolean replaces, List<Entry> entries, long knownVersion) {
    Write.Done done =
        tables.write(
            ValueTables.checked(
                () -> new Write(topic, replaces, entries, knownVersion, false, "")));
    Write.Counts counts = done.counts();
    return new ValuesReceipt(
        done.version(),
        counts.added(),
        counts.changed(),
        counts.deleted(),
        counts.keys(),
        done.isPublished());
  }

  /** See {@link dev.sorcha.peer.client.Transport#readValues}. */
  static ValueTable read(ValueTables tables, String topic, String origin, String key) {
    return of(tables.read(tables.table(topic, given(origin)), given(key)), tables);
  }

  /** See {@link dev.sorcha.peer.client.Transport#watchValues}. */
  static Optional<TableUpdate> watch(
      ValueTables tables, String topic, String origin, Optional<ValueTable> last) {
    SeenTable seen =
        last.map(it -> new SeenTable(it.etag(), OptionalLong.of(it.confirmedAt().toEpochMilli())))
            .orElse(SeenTable.NONE);
    try {
      var _ = tables.awaitOther(topic, given(origin), seen, WAIT);
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
    }
    Table table = tables.table(topic, given(origin));
    if (seen.matches(Optional.of(table))) {
      return Optional.empty();
    }
    return Optional.of(
        tables
            .readChanges(table, seen, table.totals().bytes())
            .map(it -> new TableUpdate(of(it.content(), tables), false, it.deleted()))
            .orElseGet(() ->
                new TableUpdate(
                    of(tables.read(table, Optional.empty()), tables), true, List.of())));
  }

  private static Optional<String> given(String text) {
    return Optional.of(text).filter(it -> !it.isEmpty());
  }

  private static ValueTable of(Values.Content content, ValueTables tables) {
    Map<String, byte[]> values = new LinkedHashMap<>();
    try (JsonParser parser =
        TableJson.PARSERS.createParser(ObjectReadContext.empty(), content.json().newInput())) {
      var _ = parser.nextToken();
      for (var next = TableJson.nextEntry(parser);
          next.isPresent();
          next = TableJson.nextEntry(parser)) {
        values.put(next.get().key().toStringUtf8(), next.get().value().orElseThrow().toByteArray());
      }
    }
    var row = ValueJson.TableRow.of(content.table(), tables);
    return new ValueTable(
        row.topic(),
        LocalMessages.of(row.origin()),
        row.version(),
        row.complete(),
        Instant.ofEpochMilli(row.confirmedAt()),
        content.table().etag(),
        values);
  }
}
