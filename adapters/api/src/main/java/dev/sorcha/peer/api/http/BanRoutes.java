package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.httpserver.JsonBody;
import dev.sorcha.peer.api.model.BanJson;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.Ids;
import dev.sorcha.peer.api.service.admin.Admin;
import dev.sorcha.peer.api.service.admin.NodeMonitor;
import dev.sorcha.peer.core.boundary.Ban;
import dev.sorcha.peer.core.model.PeerNames;
import io.javalin.http.Context;
import java.io.IOException;
import java.time.Duration;

/** Routes that list, add and lift bans. */
final class BanRoutes {

  /** Largest request: a document with a number and a reason. */
  private static final int MAX_BYTES = 2_048;

  /** Longest temporary ban. */
  private static final Duration MAX_DURATION = Duration.ofDays(3_650);

  private final Admin admin;
  private final NodeMonitor monitor;

  BanRoutes(Services services) {
    this.admin = services.admin();
    this.monitor = services.monitor();
  }

  void list(Context ctx) {
    PeerNames names = monitor.names();
    HttpListener.json(
        ctx,
        200,
        new BanJson.Listed(
            BanJson.LIST_SCHEMA,
            admin.bans().stream().map(ban -> BanJson.Row.of(ban, names)).toList()));
  }

  void ban(Context ctx) throws IOException {
    JsonBody asked =
        JsonBody.read(
            ctx, MAX_BYTES, "{\"seconds\":3600,\"reason\":\"floods\"}", "seconds", "reason");
    Ban made =
        admin.ban(
            Ids.peer(ctx.pathParam("id")),
            asked.number("seconds").map(BanRoutes::time),
            reason(asked.text("reason").orElse("").strip()));
    HttpListener.json(
        ctx, 200, new BanJson.Made(BanJson.BAN_SCHEMA, BanJson.Row.of(made, monitor.names())));
  }

  void unban(Context ctx) {
    HttpListener.json(
        ctx,
        200,
        new BanJson.Lifted(
            BanJson.LIFTED_SCHEMA, admin.unban(Ids.peer(ctx.pathParam("id"))).hex()));
  }

  private static Duration time(long seconds) {
    if (seconds < 1 || seconds > MAX_DURATION.toSeconds()) {
      throw bad(
          "seconds: "
              + seconds
              + " (expected: 1.."
              + MAX_DURATION.toSeconds()
              + ", or omit it for a permanent ban)");
    }
    return Duration.ofSeconds(seconds);
  }

  private static String reason(String reason) {
    if (reason.length() > Ban.MAX_REASON || reason.chars().anyMatch(Character::isISOControl)) {
      throw bad(
          "reason (expected: at most "
              + Ban.MAX_REASON
              + " characters, none of them a control character)");
    }
    return reason;
  }

  private static ApiException bad(String detail) {
    return new ApiException(ErrorCode.BAD_PARAMETER, detail);
  }
}
