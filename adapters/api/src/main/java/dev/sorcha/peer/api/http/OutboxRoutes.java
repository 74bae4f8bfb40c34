package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.httpserver.JsonBody;
import dev.sorcha.peer.api.model.ApiJson;
import dev.sorcha.peer.api.model.OutboxJson;
import dev.sorcha.peer.api.service.Ids;
import dev.sorcha.peer.api.service.admin.Admin;
import dev.sorcha.peer.api.service.admin.DeadLetterSelection;
import dev.sorcha.peer.api.service.admin.RowQuery;
import dev.sorcha.peer.api.service.reading.DeliveryReader;
import dev.sorcha.peer.core.boundary.DeadLetter;
import dev.sorcha.peer.core.boundary.DeadLetterMatch;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.Transaction;
import io.javalin.http.Context;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Routes for the outbox and the dead letters: list, export, retry and discard. */
final class OutboxRoutes {
  private static final String LINES_TYPE = "application/jsonl";

  /** The largest selection: 1,000 hashes and their punctuation. */
  private static final int MAX_SELECTION_BYTES = 128 << 10;

  private final Admin admin;
  private final OutboxJson.Envelopes envelopes;
  private final DeliveryReader reader;

  OutboxRoutes(Services services) {
    this.admin = services.admin();
    this.envelopes = services.messages()::entryOf;
    this.reader = services.reader();
  }

  void queue(Context ctx) {
    HttpListener.json(ctx, 200, OutboxJson.Queue.of(admin.outbox(rows(ctx)), envelopes));
  }

  void list(Context ctx) {
    HttpListener.json(
        ctx, 200, OutboxJson.Letters.of(admin.deadLetters(match(ctx), rows(ctx)), envelopes));
  }

  void show(Context ctx) {
    DeadLetter letter = admin.deadLetter(Ids.transaction(ctx.pathParam("hash")));
    HttpListener.json(
        ctx,
        200,
        new OutboxJson.One(OutboxJson.ONE_SCHEMA, OutboxJson.Letter.of(letter, envelopes)));
  }

  void retry(Context ctx) throws IOException {
    changed(ctx, admin.retry(selection(ctx)));
  }

  void discard(Context ctx) throws IOException {
    changed(ctx, admin.discard(selection(ctx)));
  }

  private static void changed(Context ctx, int count) {
    HttpListener.json(ctx, 200, new OutboxJson.Change(OutboxJson.CHANGE_SCHEMA, count));
  }

  /** Exports all matching dead letters with their bytes, one line of JSON each. */
  void export(Context ctx) throws IOException {
    DeadLetterMatch match = match(ctx);
    if (HttpListener.stream(ctx, LINES_TYPE)) {
      return;
    }
    OutputStream out = ctx.res().getOutputStream();
    Report.DeadLetters page = admin.deadLetters(match, new RowQuery(0, RowQuery.MAX));
    while (true) {
      for (DeadLetter letter : page.rows()) {
        out.write(
            ApiJson.bytes(
                new OutboxJson.Line(
                    OutboxJson.ONE_SCHEMA, OutboxJson.Letter.of(letter, envelopes), data(letter))));
        out.write('\n');
      }
      if (!page.more()) {
        out.flush();
        return;
      }
      long after = page.rows().getLast().sequence();
      page = admin.deadLetters(match, new RowQuery(after, RowQuery.MAX));
    }
  }

  private @Nullable String data(DeadLetter letter) {
    Optional<Transaction> body = reader.findStored(letter.id());
    return body.isPresent() ? Base64.getEncoder().encodeToString(body.get().bytes()) : null;
  }

  private static DeadLetterMatch match(Context ctx) {
    return DeadLetterSelection.withReason(parameter(ctx, "reason"));
  }

  private static RowQuery rows(Context ctx) {
    return RowQuery.of(parameter(ctx, "after"), parameter(ctx, "limit"));
  }

  private static String parameter(Context ctx, String name) {
    return Objects.requireNonNullElse(ctx.queryParam(name), "");
  }

  /** Reads a selection of dead letters from the body. */
  private static DeadLetterMatch selection(Context ctx) throws IOException {
    JsonBody body =
        JsonBody.read(ctx, MAX_SELECTION_BYTES, "{\"hashes\":[\"…\"]}", "hashes", "reason", "all");
    return DeadLetterSelection.toChange(
        body.texts("hashes"), body.text("reason").orElse(""), body.flag("all").orElse(false));
  }
}
