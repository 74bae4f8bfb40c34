package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.httpserver.ApiAuthorizer;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.httpserver.Parameter;
import dev.sorcha.peer.api.model.DeliveryJson;
import dev.sorcha.peer.api.model.PreviewJson;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.DeliveryFinder;
import dev.sorcha.peer.api.service.reading.MessageOpener;
import dev.sorcha.peer.api.service.reading.SearchTerm;
import dev.sorcha.peer.api.service.reading.StartPoint;
import dev.sorcha.peer.api.service.reading.TransactionSearch;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.topics.index.IndexEntry;
import io.javalin.http.Context;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Lists stored transactions for a person. Unlike a stream, it passes over gaps without a word. */
final class TransactionListRoute {

  private static final int DEFAULT_LAST = 20;
  private static final int DEFAULT_LIMIT = 100;

  /** A page ends with the body that reaches this size. */
  private static final int MAX_PAGE_BYTES = 1 << 20;

  private static final Duration SEARCH_STEP = Duration.ofSeconds(2);

  private final Services services;
  private final TransactionSearch search;

  TransactionListRoute(Services services) {
    this.services = services;
    this.search = new TransactionSearch(services.reader(), services.messages(), SEARCH_STEP);
  }

  void list(Context ctx) {
    String text = ctx.queryParam("q");
    if (text != null) {
      search(ctx, new SearchTerm(text));
      return;
    }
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
    List<DeliveryJson.Row> page = pageOf(found, bodyBytes);
    respond(ctx, page, page.isEmpty() ? cursor : page.getLast().sequence());
  }

  private void search(Context ctx, SearchTerm term) {
    Parameter.requireDecodable(ctx);
    long before =
        Optional.ofNullable(ctx.queryParam("before"))
            .map(text -> HttpDeliveries.cursor("before", text))
            .orElse(Long.MAX_VALUE);
    int limit = Parameter.number(ctx, "limit", DEFAULT_LIMIT, 1, StartPoint.Last.MAX);
    int bodyBytes = DeliveryRows.bodyBytes(ctx);
    try {
      var step = search.step(ApiAuthorizer.callerOf(ctx).shareOwner(), term, before, limit);
      List<DeliveryJson.Row> page = pageOf(step.matches(), bodyBytes);
      boolean isCut = page.size() < step.matches().size();
      respond(ctx, page, isCut ? page.getLast().sequence() : step.next().orElse(0));
    } catch (InterruptedException stopping) {
      throw ApiException.interrupted();
    }
  }

  private static void respond(Context ctx, List<DeliveryJson.Row> page, long next) {
    HttpListener.json(ctx, 200, new DeliveryJson.Page(DeliveryJson.Page.SCHEMA, page, next));
  }

  private List<DeliveryJson.Row> pageOf(List<Delivered> found, int bodyBytes) {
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
    return page;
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
