package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.httpserver.Parameter;
import dev.sorcha.peer.api.model.HopsJson;
import dev.sorcha.peer.api.model.TraceJson;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.Ids;
import dev.sorcha.peer.api.service.admin.NodeMonitor;
import dev.sorcha.peer.api.service.whereabouts.Locator;
import dev.sorcha.peer.api.service.whereabouts.Whereabouts;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.TxId;
import io.javalin.http.Context;

/** Routes for a transaction's trace. */
final class TraceRoute {

  private final NodeMonitor monitor;
  private final Locator locator;

  TraceRoute(Services services) {
    this.monitor = services.monitor();
    this.locator = services.locator();
  }

  void show(Context ctx) {
    TxId id = Ids.transaction(ctx.pathParam("hash"));
    boolean asks = Parameter.asksPeers(ctx);
    Report.TransactionStatus status = locator.statusOf(id);
    if (!status.held() && monitor.trace(id).steps().isEmpty()) {
      throw new ApiException(
          ErrorCode.NOT_FOUND, "transaction " + id.hex() + " is unknown to this node");
    }
    Whereabouts where = locator.locate(status, asks);
    HttpListener.json(ctx, 200, TraceJson.of(monitor.facts().id(), monitor.facts().name(), where));
  }

  /** Also answers for a transaction that this node does not know. */
  void hops(Context ctx) {
    TxId id = Ids.transaction(ctx.pathParam("hash"));
    HttpListener.json(ctx, 200, HopsJson.of(locator.locate(locator.statusOf(id), true)));
  }
}
