package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.httpserver.ApiAuthorizer;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.httpserver.JsonBody;
import dev.sorcha.peer.api.httpserver.Parameter;
import dev.sorcha.peer.api.model.Notices;
import dev.sorcha.peer.api.model.SubscriberJson;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.DeliveryReader;
import dev.sorcha.peer.api.service.reading.MessageQuery;
import dev.sorcha.peer.api.service.reading.MessageReader;
import dev.sorcha.peer.api.service.reading.StartPoint;
import dev.sorcha.peer.api.service.subscribers.Acknowledgements;
import dev.sorcha.peer.api.service.subscribers.SharedSubscription;
import dev.sorcha.peer.api.service.subscribers.StoredSubscribers;
import dev.sorcha.peer.api.service.subscribers.SubscriberControl;
import dev.sorcha.peer.api.service.subscribers.Verdicts;
import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.topics.index.MessageSelection;
import io.javalin.http.Context;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The routes for named subscribers, except those for their rejections. */
final class SubscriberRoutes {

  /** Largest request: a document with a number or a verdict. */
  private static final int MAX_BYTES = 2_048;

  /** Largest acknowledgement or release: a document with a list of numbers. */
  private static final int MAX_ACK_BYTES = 21 * SharedSubscription.MAX;

  private final DeliveryReader reader;
  private final StoredSubscribers subscribers;
  private final Acknowledgements acknowledgements;
  private final Verdicts verdicts;
  private final SubscriberControl control;

  SubscriberRoutes(Services services) {
    this.reader = services.reader();
    this.subscribers = services.subscribers();
    this.acknowledgements = services.acknowledgements();
    this.verdicts = services.verdicts();
    this.control = services.subscriberControl();
  }

  void list(Context ctx) {
    List<SubscriberJson.Row> rows =
        control.list().stream()
            .map(SubscriberJson.Row::of)
            .filter(row -> ApiAuthorizer.callerOf(ctx).mayUse(row.name()))
            .toList();
    HttpListener.json(
        ctx, 200, new SubscriberJson.All(SubscriberJson.LIST_SCHEMA, reader.lastSequence(), rows));
  }

  void acknowledge(Context ctx) throws IOException {
    String name = ctx.pathParam("name");
    ApiAuthorizer.callerOf(ctx).requireRead(subscribers, name);
    JsonBody body = JsonBody.readIgnoringUnknown(ctx, MAX_ACK_BYTES, "{\"sequence\":7}");
    List<Long> single = body.numbers("sequences");
    OptionalLong rewoundAt = Parameter.millis(ctx, "rewoundAt");
    Optional<Long> gap = body.number("gap");
    long cursor;
    if (!single.isEmpty()) {
      cursor = acknowledgements.acknowledge(name, single, rewoundAt);
    } else if (gap.isPresent() && body.number("sequence").isEmpty()) {
      cursor = acknowledgements.confirmGap(name, gap.get());
    } else {
      cursor =
          acknowledgements.acknowledge(
              name, JsonBody.required("sequence", body.number("sequence")), rewoundAt);
    }
    HttpListener.json(
        ctx, 200, new SubscriberJson.Acknowledgement(SubscriberJson.ACK_SCHEMA, name, cursor));
  }

  void release(Context ctx) throws IOException {
    String name = ctx.pathParam("name");
    ApiAuthorizer.callerOf(ctx).requireRead(subscribers, name);
    JsonBody body =
        JsonBody.read(
            ctx,
            MAX_ACK_BYTES,
            "{\"sequences\":[7],\"delayMillis\":1000}",
            "sequences",
            "delayMillis");
    int released =
        acknowledgements.release(
            name, body.numbers("sequences"), body.number("delayMillis").orElse(0L));
    HttpListener.json(
        ctx, 200, new SubscriberJson.Release(SubscriberJson.RELEASE_SCHEMA, name, released));
  }

  void extend(Context ctx) throws IOException {
    String name = ctx.pathParam("name");
    ApiAuthorizer.callerOf(ctx).requireRead(subscribers, name);
    JsonBody body = JsonBody.read(ctx, MAX_ACK_BYTES, "{\"sequences\":[7]}", "sequences");
    int extended = acknowledgements.extend(name, body.numbers("sequences"));
    HttpListener.json(
        ctx, 200, new SubscriberJson.Extension(SubscriberJson.Extension.SCHEMA, name, extended));
  }

  void changeTopics(Context ctx) throws IOException {
    String name = ctx.pathParam("name");
    ApiAuthorizer.callerOf(ctx).requireRead(subscribers, name);
    JsonBody body =
        JsonBody.read(ctx, MAX_ACK_BYTES, "{\"topics\":[\"orders\"]}", "topics", "strangers");
    MessageSelection selection =
        MessageQuery.select(
            String.join(",", body.texts("topics")), body.flag("strangers").orElse(false));
    ApiAuthorizer.callerOf(ctx).requireRead(selection.topics());
    HttpListener.json(
        ctx, 200, SubscriberJson.TopicsChanged.of(control.changeTopics(name, selection)));
  }

  void judge(Context ctx) throws IOException {
    String name = ctx.pathParam("name");
    ApiAuthorizer.callerOf(ctx).requireUse(subscribers, name);
    JsonBody body =
        JsonBody.readIgnoringUnknown(
            ctx, MAX_BYTES, "{\"hash\":\"…\",\"accepted\":false,\"reason\":\"…\"}");
    String hash = JsonBody.required("hash", body.text("hash"));
    boolean accepted = JsonBody.required("accepted", body.flag("accepted"));
    String words = body.text("reason").orElse("");
    Verdicts.Written written = verdicts.write(name, hash, accepted, words);
    HttpListener.json(
        ctx,
        200,
        new SubscriberJson.Judged(
            SubscriberJson.VERDICT_SCHEMA,
            name,
            written.id().hex(),
            accepted,
            words,
            written.rejected()));
  }

  void reportFailure(Context ctx) throws IOException {
    String name = ctx.pathParam("name");
    ApiAuthorizer.callerOf(ctx).requireRead(subscribers, name);
    JsonBody body =
        JsonBody.read(ctx, MAX_ACK_BYTES, "{\"sequence\":7,\"error\":\"…\"}", "sequence", "error");
    boolean isPending =
        control.reportFailure(
            name,
            JsonBody.required("sequence", body.number("sequence")),
            JsonBody.required("error", body.text("error")));
    HttpListener.json(
        ctx,
        200,
        new SubscriberJson.FailureNoted(SubscriberJson.FailureNoted.SCHEMA, name, isPending));
  }

  void skip(Context ctx) throws IOException {
    String name = ctx.pathParam("name");
    Optional<Long> sequence =
        JsonBody.readIfAny(ctx, MAX_BYTES, "{\"sequence\":7}", "sequence")
            .flatMap(body -> body.number("sequence"));
    Delivered row = control.skip(name, sequence.map(OptionalLong::of).orElse(OptionalLong.empty()));
    HttpListener.json(
        ctx,
        200,
        new SubscriberJson.Skipped(
            SubscriberJson.Skipped.SCHEMA, name, row.sequence(), MessageReader.idOf(row).hex()));
  }

  void move(Context ctx) throws IOException {
    String name = ctx.pathParam("name");
    JsonBody body = JsonBody.read(ctx, MAX_BYTES, "{\"to\":\"oldest\"}", "to", "since", "after");
    List<StartPoint> starts = new ArrayList<>();
    body.text("to").map(SubscriberRoutes::endOf).ifPresent(starts::add);
    body.number("since").map(StartPoint.Since::new).ifPresent(starts::add);
    body.number("after").ifPresent(after -> starts.add(new StartPoint.After(after, "")));
    if (starts.size() != 1) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER, "body (expected: one of to, since and after)");
    }
    SubscriberControl.Moved moved = control.move(name, starts.getFirst());
    HttpListener.json(
        ctx,
        200,
        new SubscriberJson.Moved(
            SubscriberJson.Moved.SCHEMA,
            name,
            moved.view().subscriber().acknowledged(),
            moved.view().behind(),
            moved.previous(),
            moved.isPruned(),
            Notices.ofMove(moved)));
  }

  private static StartPoint endOf(String word) {
    return switch (word) {
      case "oldest" -> new StartPoint.After(0, "");
      case "newest" -> new StartPoint.Newest();
      default -> throw new ApiException(ErrorCode.BAD_PARAMETER, "to (expected: oldest or newest)");
    };
  }

  void resume(Context ctx) {
    ApiAuthorizer.callerOf(ctx).requireResume(subscribers, ctx.pathParam("name"));
    Subscriber resumed = subscribers.resume(ctx.pathParam("name"));
    HttpListener.json(
        ctx,
        200,
        new SubscriberJson.Resumption(
            SubscriberJson.RESUMPTION_SCHEMA,
            resumed.name(),
            resumed.acknowledged(),
            resumed.gap().orElse(null)));
  }

  void remove(Context ctx) {
    String name = ctx.pathParam("name");
    HttpListener.json(ctx, 200, SubscriberJson.Removal.of(control.remove(name)));
  }
}
