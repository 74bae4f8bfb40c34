package dev.sorcha.peer.api.dashboard;

import dev.sorcha.peer.api.auth.Grant;
import dev.sorcha.peer.api.auth.Right;
import dev.sorcha.peer.api.auth.Sessions;
import dev.sorcha.peer.api.auth.Tokens;
import dev.sorcha.peer.api.httpserver.ApiAuthorizer;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.httpserver.JsonBody;
import dev.sorcha.peer.api.listener.Binding;
import dev.sorcha.peer.api.listener.ListenerNames;
import dev.sorcha.peer.api.model.dashboard.SessionJson;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import io.javalin.http.Context;
import java.io.IOException;
import java.util.Optional;

/** Routes that sign browsers in to the dashboard and out, and create sign-in links. */
public final class SessionRoutes {

  /** Largest request: a document with one code. */
  private static final int MAX_BYTES = 1_024;

  private final Sessions sessions;
  private final Tokens tokens;

  private final Binding binding;

  SessionRoutes(Sessions sessions, Tokens tokens, Binding binding) {
    this.sessions = sessions;
    this.tokens = tokens;
    this.binding = binding;
  }

  /**
   * Returns the address at which a code signs a browser in. The code is in the fragment, which
   * browsers never send to a server or proxy.
   *
   * @param listener address of the listener, without a slash at its end
   */
  static String url(String listener, String code) {
    return listener + "/admin/peers#sign-in=" + code;
  }

  public void link(Context ctx) {
    HttpListener.json(
        ctx,
        201,
        new SessionJson.Link(
            SessionJson.LINK_SCHEMA,
            url(address(ctx), sessions.newCode(ApiAuthorizer.callerOf(ctx))),
            Sessions.LINK_TTL.toSeconds()));
  }

  /** Returns the address by which the caller reached this listener, perhaps through a proxy. */
  private String address(Context ctx) {
    String host = String.valueOf(ctx.header("Host"));
    return (isEncrypted(ctx) ? "https://" : "http://")
        + (names(ctx).isOwn(host) ? names(ctx).own() : host)
        + HttpListener.path(ctx, "");
  }

  /** Whether the client uses TLS, which can end at a reverse proxy. */
  private boolean isEncrypted(Context ctx) {
    return binding.tls().isPresent()
        || "https".equalsIgnoreCase(ctx.header("X-Forwarded-Proto"))
        || String.valueOf(ctx.header("Origin")).startsWith("https://");
  }

  /** Returns the attributes of the cookie. Other nodes behind a proxy have other paths. */
  private String attributes(Context ctx) {
    String path = HttpListener.path(ctx, "");
    return "; Path="
        + (path.isEmpty() ? "/" : path)
        + "; HttpOnly; SameSite=Strict"
        + (isEncrypted(ctx) ? "; Secure" : "");
  }

  /** Opens a session in exchange for the code of a link or the API's token. */
  public void open(Context ctx) throws IOException {
    String shown = ctx.header("Authorization");
    Optional<Grant> grant = shown == null ? Optional.empty() : tokens.authenticate(shown);
    // The dashboard of a token that may read nothing would only show errors.
    grant.ifPresent(holder -> holder.require(Right.READ));
    Sessions.Session session =
        grant.isPresent()
            ? sessions.open(grant.get())
            : sessions
                .redeem(code(ctx))
                .orElseThrow(() ->
                    new ApiException(
                        ErrorCode.BAD_SIGN_IN,
                        "code (expected: that of an unused link, not older"
                            + " than "
                            + Sessions.LINK_TTL.toMinutes()
                            + " minutes)"));
    endReplaced(ctx);
    ctx.header("Set-Cookie", names(ctx).cookieName() + "=" + session.cookie() + attributes(ctx));
    HttpListener.json(ctx, 200, new SessionJson.Opened(SessionJson.SESSION_SCHEMA, session.key()));
  }

  /** A browser has one cookie, so it could never again sign out of its earlier session. */
  private void endReplaced(Context ctx) {
    String cookie = ctx.cookie(names(ctx).cookieName());
    String key = ctx.header(ApiAuthorizer.KEY_HEADER);
    if (cookie != null && key != null && sessions.access(cookie, key).isPresent()) {
      sessions.end(cookie);
    }
  }

  public void close(Context ctx) {
    Optional.ofNullable(ctx.cookie(names(ctx).cookieName())).ifPresent(sessions::end);
    ctx.header("Set-Cookie", names(ctx).cookieName() + "=" + attributes(ctx) + "; Max-Age=0");
    ctx.status(204);
  }

  private static String code(Context ctx) throws IOException {
    JsonBody asked = JsonBody.read(ctx, MAX_BYTES, "{\"code\":\"…\"}", "code");
    return JsonBody.required("code", asked.text("code"));
  }

  private ListenerNames names(Context ctx) {
    return new ListenerNames(binding, ctx.req().getLocalPort());
  }
}
