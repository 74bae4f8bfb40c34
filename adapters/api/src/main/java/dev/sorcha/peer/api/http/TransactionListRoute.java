package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.httpserver.Parameter;
import dev.sorcha.peer.api.model.DeliveryJson;
import dev.sorcha.peer.api.model.PreviewJson;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.DeliveryFinder;
import dev.sorcha.peer.api.service.reading.MessageOpener;
import dev.sorcha.peer.api.service.reading.StartPoint;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.topics.index.IndexEntry;
import io.javalin.http.Context;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Lists stored transactions for a person. Unlike a stream, it passes over gaps without a word. */
final class TransactionListRoute {

  private static final int DEFAULT_LAST = 20;
  private static final int DEFAULT_LIMIT = 100;

  /** A page ends with the body that reaches this size. */
  private static final int MAX_PAGE_BYTES = 1 << 20;

  private final Services services;

  TransactionListRoute(Services services) {
    this.services = services;
  }

  void list(Context ctx) {
    DeliveryFinder finder = services.reader().finder();
    StartPoint start =
        StartParameters.parse(ctx, "afterHash").orElse(new StartPoint.Last(DEFAULT_LAST));
    int usual = start instanceof StartPoint.Last(int count) ? count : DEFAULT_LIMIT;
    int limit = Parameter.number(ctx, "limit", usual, 1, StartPoint.Last.MAX);
    int bodyBytes = DeliveryRows.bodyBytes(ctx);
    long cursor =
        switch (start) {
          case StartPoint.Newest() -> services.reader().lastSequence();
          case StartPoint.After after -> after.position();
          case StartPoint.Since(long millis) -> finder.cursorAt(millis);
          case StartPoint.Last(int count) -> finder.cursorBeforeLast(count);
        };
    List<Delivered> found =
        StartParameters.prefix(ctx)
            .map(finder::find)
            .orElseGet(() -> services.reader().list(cursor, 0, limit));
    DeliveryRows rows = new DeliveryRows(services, found, bodyBytes);
    List<DeliveryJson.Row> page = new ArrayList<>();
    for (long bytes = 0; page.size() < found.size() && bytes < MAX_PAGE_BYTES; ) {
      DeliveryJson.Row row = rows.get(page.size(), 0);
      Optional<IndexEntry> entry =
          row.envelope() == null
              ? Optional.empty()
              : services.messages().entryOf(row.sequence(), found.get(page.size()).id());
      page.add(entry.map(it -> row.with(summaryOf(it, bodyBytes > 0))).orElse(row));
      bytes += Math.min(bodyBytes, page.getLast().size());
    }
    long next = page.isEmpty() ? cursor : page.getLast().sequence();
    HttpListener.json(ctx, 200, new DeliveryJson.Page(DeliveryJson.Page.SCHEMA, page, next));
  }

  /** Opening a large envelope reads all of it, which is too much for one row of a list. */
  private PreviewJson.EnvelopeSummary summaryOf(IndexEntry entry, boolean withText) {
    if (!withText || entry.sizeBytes() > Frame.MAX_WHOLE) {
      return PreviewJson.EnvelopeSummary.of(entry);
    }
    try (MessageOpener opener = services.messages().opener()) {
      return PreviewJson.EnvelopeSummary.of(entry, opener.openStored(entry, entry.first()));
    }
  }
}
