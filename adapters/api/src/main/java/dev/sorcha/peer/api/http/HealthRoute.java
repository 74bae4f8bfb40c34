package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.httpserver.JsonBody;
import dev.sorcha.peer.api.model.HealthJson;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.admin.Admin;
import dev.sorcha.peer.api.service.admin.NodeMonitor;
import dev.sorcha.peer.core.health.FindingCode;
import io.javalin.http.Context;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Routes for the node's findings, and for its metrics under the names of the original services. */
final class HealthRoute {

  private static final int MAX_REQUEST_BYTES = 1_024;

  private final NodeMonitor monitor;
  private final Admin admin;

  HealthRoute(Services services) {
    this.monitor = services.monitor();
    this.admin = services.admin();
  }

  /** Serves the "JSON metrics export" of the original services. */
  void metrics(Context ctx) {
    Map<String, Object> answer = new LinkedHashMap<>();
    answer.put("schema", HealthJson.METRICS_SCHEMA);
    answer.putAll(monitor.originalMetrics());
    HttpListener.json(ctx, 200, answer);
  }

  void dismiss(Context ctx) throws IOException {
    JsonBody body =
        JsonBody.read(ctx, MAX_REQUEST_BYTES, "{\"code\":\"history.lost\"}", "code", "cause");
    FindingCode code =
        body.text("code")
            .flatMap(FindingCode::of)
            .filter(FindingCode.dismissible()::contains)
            .orElseThrow(HealthRoute::notDismissible);
    HttpListener.json(
        ctx, 200, HealthJson.Dismissal.of(code, admin.dismiss(code, body.text("cause"))));
  }

  private static ApiException notDismissible() {
    List<String> codes = FindingCode.dismissible().stream().map(FindingCode::word).toList();
    return new ApiException(
        ErrorCode.BAD_PARAMETER, "code (expected: " + String.join(" or ", codes) + ")");
  }

  void show(Context ctx) {
    HttpListener.json(ctx, 200, HealthJson.Answer.of(monitor.health()));
  }
}
