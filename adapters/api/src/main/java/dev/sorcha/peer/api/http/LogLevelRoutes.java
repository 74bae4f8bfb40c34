package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.httpserver.JsonBody;
import dev.sorcha.peer.api.model.LogLevelJson;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.admin.Admin;
import dev.sorcha.peer.api.service.admin.LogLevel;
import io.javalin.http.Context;
import java.io.IOException;
import java.time.Duration;

/** Routes that show the log level and change it for a limited time. */
final class LogLevelRoutes {

  /** Largest request: a document with a word and a number. */
  private static final int MAX_BYTES = 1_024;

  /** Longest change: at {@code trace} a busy node writes gigabytes a day. */
  private static final long MAX_SECONDS = Duration.ofDays(1).toSeconds();

  private final Admin admin;

  LogLevelRoutes(Services services) {
    this.admin = services.admin();
  }

  void show(Context ctx) {
    HttpListener.json(ctx, 200, LogLevelJson.Shown.of(admin.logLevel()));
  }

  void change(Context ctx) throws IOException {
    JsonBody asked =
        JsonBody.read(ctx, MAX_BYTES, "{\"level\":\"debug\",\"seconds\":600}", "level", "seconds");
    String level = asked.text("level").orElse("");
    long seconds = asked.number("seconds").orElse(0L);
    if (!LogLevel.WORDS.contains(level) || seconds < 1 || seconds > MAX_SECONDS) {
      throw bad();
    }
    HttpListener.json(
        ctx, 200, LogLevelJson.Shown.of(admin.setLogLevel(level, Duration.ofSeconds(seconds))));
  }

  private static ApiException bad() {
    return new ApiException(
        ErrorCode.BAD_PARAMETER,
        "body (expected: JSON such as {\"level\":\"debug\",\"seconds\":600}; levels: "
            + String.join(", ", LogLevel.WORDS)
            + "; seconds: 1.."
            + MAX_SECONDS
            + ")");
  }
}
