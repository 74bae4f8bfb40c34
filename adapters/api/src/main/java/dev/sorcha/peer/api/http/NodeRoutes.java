package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.model.NodeJson;
import dev.sorcha.peer.api.model.StorageJson;
import dev.sorcha.peer.api.service.admin.Admin;
import io.javalin.http.Context;
import java.time.Instant;

/** Routes for the node's status. */
final class NodeRoutes {

  private final Services services;
  private final Admin admin;

  NodeRoutes(Services services) {
    this.services = services;
    this.admin = services.admin();
  }

  void status(Context ctx) {
    HttpListener.json(ctx, 200, NodeJson.status(services, admin.status()));
  }

  void storage(Context ctx) {
    long nowMillis = System.currentTimeMillis();
    HttpListener.json(
        ctx,
        200,
        StorageJson.Storage.of(
            admin.storeStatus(),
            admin.storeUsage(),
            admin.retentionCapacity(Instant.ofEpochMilli(nowMillis)),
            admin.status().history(),
            nowMillis));
  }
}
