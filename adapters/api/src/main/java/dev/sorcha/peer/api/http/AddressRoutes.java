package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.model.AddressJson;
import dev.sorcha.peer.api.model.ApiJson;
import dev.sorcha.peer.api.service.admin.Admin;
import dev.sorcha.peer.api.service.admin.NodeMonitor;
import dev.sorcha.peer.core.boundary.AddressView;
import dev.sorcha.peer.core.health.PeerRoute;
import io.javalin.http.Context;

/** The node's public address, and whether peers can dial it. */
final class AddressRoutes {

  private final NodeMonitor monitor;
  private final Admin admin;

  AddressRoutes(Services services) {
    this.monitor = services.monitor();
    this.admin = services.admin();
  }

  void show(Context ctx) {
    answer(ctx, 200, admin.address(false));
  }

  void check(Context ctx) {
    answer(ctx, 202, admin.address(true));
  }

  private void answer(Context ctx, int status, AddressView view) {
    HttpListener.json(
        ctx,
        status,
        new AddressJson.Address(
            AddressJson.SCHEMA,
            monitor.facts().peerAddress(),
            view.advertised(),
            view.source(),
            AddressJson.word(view.verdict()),
            view.reason(),
            view.advice(),
            view.fix(),
            view.good(),
            view.findings().stream().map(AddressJson.Findings::of).toList(),
            view.dialBacks().stream().map(AddressJson.DialBack::of).toList(),
            ApiJson.millis(view.lookedUpAt()),
            view.asking(),
            PeerRoute.of(admin.status().peers(), monitor.carriers()).stream()
                .map(route -> AddressJson.PeerConnection.of(route, monitor.prefersStreams()))
                .toList(),
            monitor.isConfiguredAsBranch() && !admin.network().view().issues()));
  }
}
