package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.model.HopsJson;
import dev.sorcha.peer.api.model.TraceJson;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.Ids;
import dev.sorcha.peer.api.service.admin.Admin;
import dev.sorcha.peer.api.service.admin.NodeMonitor;
import dev.sorcha.peer.api.service.reading.DeliveryReader;
import dev.sorcha.peer.base.facts.Trail;
import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.model.TxId;
import io.javalin.http.Context;

/** Route for a transaction's trace. */
final class TraceRoute {

  private final NodeMonitor monitor;
  private final Admin admin;
  private final DeliveryReader reader;

  TraceRoute(Services services) {
    this.monitor = services.monitor();
    this.admin = services.admin();
    this.reader = services.reader();
  }

  void show(Context ctx) {
    TxId id = Ids.transaction(ctx.pathParam("hash"));
    Trail trace = monitor.trace(id);
    boolean held = reader.findStored(id).isPresent();
    if (trace.steps().isEmpty() && !held) {
      throw new ApiException(
          ErrorCode.NOT_FOUND, "transaction " + id.hex() + " is unknown to this node");
    }
    NodeStatus now = admin.status();
    HttpListener.json(
        ctx,
        200,
        TraceJson.of(
            new TraceJson.Facts(
                id.hex(),
                monitor.facts().id(),
                monitor.facts().name(),
                held,
                now,
                NodeClock.PROCESS.instant()),
            trace));
  }

  /** Asks linked peers for their records; peers that share them answer. */
  void hops(Context ctx) {
    TxId id = Ids.transaction(ctx.pathParam("hash"));
    HttpListener.json(ctx, 200, HopsJson.of(admin.hops(id)));
  }
}
