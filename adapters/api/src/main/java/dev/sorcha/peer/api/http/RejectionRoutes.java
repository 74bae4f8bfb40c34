package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.auth.Grant;
import dev.sorcha.peer.api.auth.Right;
import dev.sorcha.peer.api.httpserver.ApiAuthorizer;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.httpserver.JsonBody;
import dev.sorcha.peer.api.httpserver.Parameter;
import dev.sorcha.peer.api.model.DeliveryJson;
import dev.sorcha.peer.api.model.Notices;
import dev.sorcha.peer.api.model.RejectionJson;
import dev.sorcha.peer.api.model.TopicJson;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.DeliveryReader;
import dev.sorcha.peer.api.service.reading.MessageOpener;
import dev.sorcha.peer.api.service.reading.MessageReader;
import dev.sorcha.peer.api.service.reading.RejectedItems;
import dev.sorcha.peer.api.service.subscribers.Rejections;
import dev.sorcha.peer.api.service.subscribers.StoredSubscribers;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.store.delivery.CountedRejections;
import dev.sorcha.peer.store.delivery.Rejection;
import io.javalin.http.Context;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The routes that keep, list, retry and discard what subscribers have rejected. */
final class RejectionRoutes {

  private static final int MAX_REQUEST_BYTES = 64 << 10;

  private static final String SELECTION = "{\"positions\":[7]}";

  /** The part of a transaction that a list shows. */
  private static final int MAX_BODY_BYTES = 64 << 10;

  /** A page ends with the rejection that reaches this size. */
  private static final int MAX_PAGE_BYTES = 1 << 20;

  private final DeliveryReader reader;
  private final MessageReader messages;
  private final StoredSubscribers subscribers;
  private final Rejections rejections;

  RejectionRoutes(Services services) {
    this.reader = services.reader();
    this.messages = services.messages();
    this.subscribers = services.subscribers();
    this.rejections = services.rejections();
  }

  void reject(Context ctx) throws IOException {
    String name = permitted(ctx);
    JsonBody body =
        JsonBody.read(
            ctx, MAX_REQUEST_BYTES, "{\"position\":7,\"reason\":\"…\"}", "position", "reason");
    long position = JsonBody.required("position", body.number("position"));
    ApiAuthorizer.callerOf(ctx).requireRead(rejections, name, position);
    if (Parameter.flag(ctx, "expired")) {
      rejections.countExpired(name, position);
      changed(ctx, 0, null);
      return;
    }
    boolean isKept =
        rejections.add(
            name, position, body.text("reason").orElse(""), Parameter.flag(ctx, "countExcess"));
    changed(ctx, isKept ? 1 : 0, null);
  }

  void list(Context ctx) {
    String name = ctx.pathParam("name");
    ApiAuthorizer.callerOf(ctx).requireView(subscribers, name);
    long after =
        HttpDeliveries.cursor("after", Objects.requireNonNullElse(ctx.queryParam("after"), "0"));
    boolean withPositions = Parameter.flag(ctx, "positions");
    if (withPositions) {
      ApiAuthorizer.callerOf(ctx).require(Right.READ);
    }
    List<RejectionJson.Row> rows = new ArrayList<>();
    long bytes = 0;
    try (MessageOpener opener = messages.opener()) {
      for (Rejection rejection : readable(ApiAuthorizer.callerOf(ctx), name, after)) {
        RejectionJson.Row row = rowOf(rejection, opener);
        rows.add(row);
        bytes +=
            row.message() == null
                ? Math.min(MAX_BODY_BYTES, rejection.item().sizeBytes())
                : row.message().size();
        if (bytes >= MAX_PAGE_BYTES) {
          break;
        }
      }
    }
    List<RejectionJson.Counted> counted =
        rejections.counted(name).stream()
            .filter(it -> mayRead(ApiAuthorizer.callerOf(ctx), it))
            .map(RejectionJson.Counted::of)
            .toList();
    HttpListener.json(
        ctx,
        200,
        new RejectionJson.Page(
            RejectionJson.Page.SCHEMA,
            name,
            rows,
            counted,
            withPositions ? rejections.positions(name) : null));
  }

  /** A count names no topics, so the messages at both of its ends stand for them. */
  private boolean mayRead(Grant caller, CountedRejections counted) {
    return caller.has(Right.READ)
        || Stream.of(counted.firstPosition(), counted.lastPosition())
            .map(messages::topicAt)
            .allMatch(it -> it.filter(topic -> caller.has(Right.READ, topic)).isPresent());
  }

  /**
   * Returns the next rejections that the caller may read, and none only at the end. A subscriber
   * keeps those of topics that it no longer reads.
   */
  private List<Rejection> readable(Grant caller, String name, long after) {
    List<Rejection> page = rejections.list(name, after);
    while (!page.isEmpty()) {
      List<Rejection> shown = page.stream().filter(caller::mayRead).toList();
      if (!shown.isEmpty()) {
        return shown;
      }
      page = rejections.list(name, page.getLast().position());
    }
    return page;
  }

  /** A message above 1 MiB is listed without its payload. */
  private RejectionJson.Row rowOf(Rejection rejection, MessageOpener opener) {
    Delivered row = RejectedItems.rowOf(rejection);
    TopicJson.Message message = null;
    DeliveryJson.Row transaction = null;
    if (row.message().isEmpty()) {
      Optional<byte[]> body =
          reader.storedParts(row.id()).map(parts -> parts.first(MAX_BODY_BYTES));
      transaction = DeliveryJson.Row.of(row, 0, messages.isEnvelope(row), body);
    } else {
      message =
          opener
              .open(row, 0)
              .map(it ->
                  it.content().payload().size() <= Frame.MAX_WHOLE
                      ? TopicJson.Message.of(it)
                      : TopicJson.Message.withoutPayload(it))
              .orElse(null);
    }
    return new RejectionJson.Row(
        rejection.position(),
        row.id().hex(),
        rejection.reason(),
        rejection.rejectedAt(),
        rejection.isRetrying(),
        message,
        transaction);
  }

  void retry(Context ctx) throws IOException {
    String name = ctx.pathParam("name");
    List<Long> positions =
        positions(JsonBody.read(ctx, MAX_REQUEST_BYTES, SELECTION, "positions", "all"));
    // Counted first, because the subscriber may resolve them at once.
    int expired = rejections.countExpiredAmong(name, positions);
    changed(
        ctx,
        rejections.retry(name, positions),
        expired == 0 ? null : List.of(Notices.expiredRetries(expired)));
  }

  void discard(Context ctx) throws IOException {
    String name = ctx.pathParam("name");
    JsonBody body =
        JsonBody.read(ctx, MAX_REQUEST_BYTES, SELECTION, "positions", "all", "withoutCopy");
    Optional<Long> counted = body.number("withoutCopy");
    int count = rejections.discard(name, positions(body));
    counted.ifPresent(sum -> rejections.resetCounts(name, sum));
    changed(ctx, count, null);
  }

  /** Returns none for all. */
  private static List<Long> positions(JsonBody body) {
    List<Long> positions = body.numbers("positions");
    if (positions.isEmpty() != body.flag("all").orElse(false)) {
      throw new ApiException(ErrorCode.BAD_PARAMETER, "body (expected: either positions or all)");
    }
    return positions;
  }

  private static void changed(Context ctx, int count, @Nullable List<String> notices) {
    HttpListener.json(
        ctx,
        200,
        new RejectionJson.Changed(
            RejectionJson.Changed.SCHEMA, ctx.pathParam("name"), count, notices));
  }

  private String permitted(Context ctx) {
    String name = ctx.pathParam("name");
    ApiAuthorizer.callerOf(ctx).requireRead(subscribers, name);
    return name;
  }
}
