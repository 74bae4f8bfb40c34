package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.httpserver.JsonBody;
import dev.sorcha.peer.api.model.ApiJson;
import dev.sorcha.peer.api.model.DrainJson;
import dev.sorcha.peer.api.service.admin.Admin;
import dev.sorcha.peer.api.service.admin.DrainTimeout;
import dev.sorcha.peer.core.boundary.Report;
import io.javalin.http.Context;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;

/**
 * Drains a node and reports once a second as a line of JSON; the last line lists the remaining
 * transactions. Closing the connection does not stop the drain.
 */
final class DrainRoute {
  private static final String LINES_TYPE = "application/jsonl";

  /** Largest request: a document with one number. */
  private static final int MAX_BYTES = 1_024;

  private final Admin admin;

  DrainRoute(Services services) {
    this.admin = services.admin();
  }

  void drain(Context ctx) throws IOException {
    Duration timeout = atMost(ctx);
    HttpListener.stream(ctx, LINES_TYPE);
    OutputStream out = ctx.res().getOutputStream();
    Report.Waiting left =
        admin.drain(timeout, waiting -> write(out, DrainJson.Line.draining(waiting)));
    write(out, DrainJson.Line.drained(left));
  }

  private static void write(OutputStream out, DrainJson.Line line) throws IOException {
    out.write(ApiJson.bytes(line));
    out.write('\n');
    out.flush();
  }

  private static Duration atMost(Context ctx) throws IOException {
    Optional<JsonBody> asked =
        JsonBody.readIfAny(ctx, MAX_BYTES, "{\"atMostMillis\":60000}", "atMostMillis");
    return asked.isEmpty()
        ? DrainTimeout.DEFAULT
        : DrainTimeout.ofMillis(
            JsonBody.required("atMostMillis", asked.get().number("atMostMillis")));
  }
}
