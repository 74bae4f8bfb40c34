package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.model.ReloadJson;
import dev.sorcha.peer.api.service.admin.Admin;
import dev.sorcha.peer.base.facts.Reloaded;
import io.javalin.http.Context;

/** Route that reads the node's configuration again. */
final class ReloadRoute {

  private final Admin admin;

  ReloadRoute(Services services) {
    this.admin = services.admin();
  }

  void reload(Context ctx) {
    Reloaded result = admin.reload();
    HttpListener.json(
        ctx,
        200,
        new ReloadJson.Answer(
            ReloadJson.SCHEMA, result.changed(), result.needRestart(), result.mistakes()));
  }
}
