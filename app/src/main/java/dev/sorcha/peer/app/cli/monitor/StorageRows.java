package dev.sorcha.peer.app.cli.monitor;

import dev.sorcha.peer.api.model.StorageJson;
import dev.sorcha.peer.api.model.SubscriberJson;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.Counts;
import dev.sorcha.peer.app.cli.terminal.Formats;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Formats the rows of a node's status about its subscribers and its storage. */
final class StorageRows {

  private static final int MAX_NAMED = 3;

  private StorageRows() {}

  static List<List<String>> of(SubscriberJson.All all) {
    List<SubscriberJson.Row> subscribers = all.subscribers();
    if (subscribers.isEmpty()) {
      return List.of();
    }
    SubscriberJson.Row slowest =
        Collections.max(subscribers, Comparator.comparingLong(SubscriberJson.Row::behind));
    List<String> stuck =
        subscribers.stream()
            .filter(row -> row.state().equals("stuck"))
            .map(row -> Cells.text(row.name()))
            .toList();
    String text =
        Formats.count(subscribers.size(), "subscriber")
            + (slowest.behind() == 0
                ? ", none behind"
                : ", up to " + Formats.count(slowest.behind(), Counts.unitOf(slowest)) + " behind")
            + (stuck.isEmpty()
                ? ""
                : "; stuck: " + stuck.stream().limit(MAX_NAMED).collect(Collectors.joining(", ")))
            + (stuck.size() > MAX_NAMED ? ", and others" : "");
    return List.of(List.of("", text));
  }

  static List<List<String>> of(StorageJson.Storage storage, Instant now) {
    List<List<String>> rows = new ArrayList<>();
    StorageJson.Retention retention =
        Document.orEmpty(storage.retention(), StorageJson.Retention.class);
    rows.add(List.of("stored", stored(retention)));
    Long configured = retention.configuredMillis();
    if (configured != null) {
      rows.add(List.of("retention", retention(configured, retention.capacityMillis())));
    }
    rows.add(List.of("disk", disk(Document.orEmpty(storage.disk(), StorageJson.Disk.class))));
    StorageJson.Scrub scrub = Document.orEmpty(storage.scrub(), StorageJson.Scrub.class);
    StorageJson.Repairs repairs = Document.orEmpty(storage.repairs(), StorageJson.Repairs.class);
    rows.add(List.of("scrub", scrub(scrub, now) + repairs(repairs)));
    return rows;
  }

  private static String stored(StorageJson.Retention retention) {
    String covered = Formats.amount(Duration.ofMillis(retention.coveredMillis()));
    String limit = Cells.text(retention.limitedBy());
    return Formats.count(retention.transactions(), "transaction")
        + ", "
        + Formats.size(retention.bytes())
        + (covered.isEmpty() ? "" : ", covering " + covered)
        + (limit.equals("none") ? "" : "; limited by " + limit);
  }

  private static String retention(long configuredMillis, @Nullable Long capacityMillis) {
    String configured = Formats.amount(Duration.ofMillis(configuredMillis));
    if (capacityMillis == null) {
      return "set to " + configured;
    }
    Duration capacity = Duration.ofMillis(capacityMillis);
    String room = Formats.amount(capacity);
    if (capacityMillis < configuredMillis) {
      return "set to %s, but at today's rate there is room for only %s".formatted(configured, room);
    }
    return "set to %s; at today's rate there is room for %s"
        .formatted(configured, capacity.toDays() > 365 ? "over a year" : room);
  }

  private static String disk(StorageJson.Disk disk) {
    return Formats.size(disk.usedBytes())
        + " used"
        + (disk.totalBytes() == 0
            ? ""
            : ", "
                + Formats.size(disk.freeBytes())
                + " of "
                + Formats.size(disk.totalBytes())
                + " free")
        + (disk.low()
            ? "; low: submissions need " + Formats.size(disk.neededBytes()) + " free"
            : "");
  }

  private static String scrub(StorageJson.Scrub scrub, Instant now) {
    if (scrub.running()) {
      return String.format(Locale.ROOT, "running, %.0f %% checked", scrub.progress() * 100);
    }
    return Cells.time(scrub.lastCompletedAt())
        .map(time -> "completed " + Formats.relative(time, now))
        .orElse("not completed since the start");
  }

  private static String repairs(StorageJson.Repairs repairs) {
    return (repairs.found() == 0
            ? ""
            : "; %d damaged, %d repaired".formatted(repairs.found(), repairs.repaired()))
        + (repairs.rebuiltFiles() == 0
            ? ""
            : "; " + Formats.count(repairs.rebuiltFiles(), "file") + " rebuilt");
  }
}
