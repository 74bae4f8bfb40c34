package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.auth.Grant;
import dev.sorcha.peer.api.httpserver.ApiAuthorizer;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.httpserver.JsonBody;
import dev.sorcha.peer.api.httpserver.Parameter;
import dev.sorcha.peer.api.model.TopicJson;
import dev.sorcha.peer.api.model.WaitJson;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.admin.TopicWaits;
import dev.sorcha.peer.api.service.reading.MessageQuery;
import dev.sorcha.peer.api.service.reading.MessageReader;
import dev.sorcha.peer.api.service.reading.TopicQuery;
import dev.sorcha.peer.topics.index.MessageSelection;
import io.javalin.http.Context;
import java.io.IOException;
import java.util.Objects;

/** The routes that list topics, and show and end their waits. */
final class TopicRoutes {
  /** Enough for the longest filter. */
  private static final int MAX_REQUEST_BYTES = 8_192;

  private final MessageReader reader;
  private final TopicWaits waits;

  TopicRoutes(Services services) {
    this.reader = services.messages();
    this.waits = services.waits();
  }

  void list(Context ctx) {
    TopicQuery query =
        TopicQuery.parse(
            text(ctx, "topics", ""),
            text(ctx, "after", ""),
            Parameter.number(ctx, "limit", 0, 1, TopicQuery.MAX_LIMIT));
    var readable = ApiAuthorizer.callerOf(ctx).readableTopics();
    HttpListener.json(ctx, 200, TopicJson.TopicList.of(reader, query, readable));
  }

  void waiting(Context ctx) {
    Grant caller = ApiAuthorizer.callerOf(ctx);
    MessageSelection selection = waitsIn(text(ctx, "topics", caller.readablePatterns()));
    caller.requireRead(selection.topics());
    int limit = Parameter.number(ctx, "limit", TopicWaits.DEFAULT_LIMIT, 1, TopicWaits.MAX_LIMIT);
    var strands = waits.list(selection, limit + 1);
    HttpListener.json(ctx, 200, WaitJson.WaitList.of(strands, limit, waits.through()));
  }

  void release(Context ctx) throws IOException {
    JsonBody body =
        JsonBody.read(
            ctx, MAX_REQUEST_BYTES, "{\"topics\":\"stock.*\"}", "topics", "origin", "through");
    MessageSelection selection = waitsIn(JsonBody.required("topics", body.text("topics")));
    long messages =
        waits.release(
            selection, body.text("origin"), body.number("through").orElse(Long.MAX_VALUE));
    HttpListener.json(ctx, 200, WaitJson.ReleasedMessages.of(messages));
  }

  private static String text(Context ctx, String name, String absent) {
    return Objects.requireNonNullElse(ctx.queryParam(name), absent);
  }

  private static MessageSelection waitsIn(String topics) {
    MessageSelection selection = MessageQuery.select(topics, true);
    if (!selection.signers().isAny()) {
      throw new ApiException(
          ErrorCode.BAD_TOPIC, "topics: only readers of messages can use origin: and key:");
    }
    return selection;
  }
}
