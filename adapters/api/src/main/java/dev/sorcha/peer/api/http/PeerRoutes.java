package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.model.NameJson;
import dev.sorcha.peer.api.model.PeerJson;
import dev.sorcha.peer.api.service.Ids;
import dev.sorcha.peer.api.service.admin.Admin;
import dev.sorcha.peer.api.service.admin.NodeMonitor;
import dev.sorcha.peer.api.service.admin.PeerPage;
import dev.sorcha.peer.api.service.admin.PeerQuery;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.PeerId;
import io.javalin.http.Context;
import java.util.Objects;

/** Routes for the peer table: list, check and remove peers. */
final class PeerRoutes {

  private final NodeMonitor monitor;
  private final Admin admin;
  private final PeerPing pings;

  PeerRoutes(Services services) {
    this.monitor = services.monitor();
    this.admin = services.admin();
    this.pings = new PeerPing(services);
  }

  void list(Context ctx) {
    PeerPage page =
        admin.peers(
            PeerQuery.of(
                parameter(ctx, "state"), parameter(ctx, "after"), parameter(ctx, "limit")));
    HttpListener.json(
        ctx, 200, PeerJson.Page.of(page, monitor.facts().failureThreshold(), monitor.names()));
  }

  void names(Context ctx) {
    HttpListener.json(ctx, 200, NameJson.All.of(monitor.names()));
  }

  void refresh(Context ctx) {
    Report.Refreshing begun = admin.refreshPeers();
    HttpListener.json(
        ctx,
        202,
        new PeerJson.Refresh(PeerJson.REFRESH_SCHEMA, begun.checks(), begun.bootstrapDials()));
  }

  void ping(Context ctx) {
    HttpListener.json(ctx, 200, pings.ping(ctx.pathParam("id")));
  }

  void remove(Context ctx) {
    PeerId removed = admin.removePeer(Ids.peer(ctx.pathParam("id")));
    HttpListener.json(ctx, 200, new PeerJson.Removal(PeerJson.REMOVAL_SCHEMA, removed.hex()));
  }

  private static String parameter(Context ctx, String name) {
    return Objects.requireNonNullElse(ctx.queryParam(name), "");
  }
}
