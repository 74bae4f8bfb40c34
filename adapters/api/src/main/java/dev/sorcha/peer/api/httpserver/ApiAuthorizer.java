package dev.sorcha.peer.api.httpserver;

import dev.sorcha.peer.api.auth.Grant;
import dev.sorcha.peer.api.auth.SessionStreams;
import dev.sorcha.peer.api.auth.Sessions;
import dev.sorcha.peer.api.auth.Tokens;
import dev.sorcha.peer.api.listener.ListenerNames;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.publishing.SubmissionSource;
import dev.sorcha.peer.base.facts.ShareOwner;
import io.javalin.http.Context;
import java.util.Locale;
import java.util.Optional;
import org.eclipse.jetty.http.HttpCookie;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;

/**
 * Authorises callers of the API: those with a token, and dashboard pages with a session. Each route
 * then checks that the caller has its right.
 *
 * <p>A browser sends the session's cookie by itself, also for foreign pages (threat L2). So a
 * request with a cookie needs the session's key in a header, which foreign pages cannot set. A
 * request that changes something must also come from a page of this listener and carry JSON, which
 * a form cannot.
 */
public final class ApiAuthorizer {

  /** Header with the session's key. */
  public static final String KEY_HEADER = "X-Session-Key";

  /** The route that signs a browser in, which needs no authorisation. */
  public static final String SESSION_PATH = "/api/v1/session";

  private static final String JSON_TYPE = "application/json";

  /** Attribute of an authorised request with the caller's {@link Grant}. */
  private static final String GRANT = "grant";

  /** Attribute of a page's request with the {@link SessionStreams} of its session. */
  private static final String STREAMS = "session-streams";

  private final Tokens tokens;
  private final Sessions sessions;
  private final ListenerNames names;

  public ApiAuthorizer(Tokens tokens, Sessions sessions, ListenerNames names) {
    this.tokens = tokens;
    this.sessions = sessions;
    this.names = names;
  }

  /** Reason for refusing a request. */
  record Refusal(ErrorCode code, String detail) {}

  /**
   * Checks a request whose host and origin {@link RequestFilter} has accepted; empty if it may
   * pass.
   */
  Optional<Refusal> refusal(Request request) {
    if (isOpenToAll(request)) {
      return Optional.empty();
    }
    String shown = header(request, HttpHeader.AUTHORIZATION.asString());
    Optional<Grant> byToken = tokens.authenticate(shown);
    if (byToken.isPresent()) {
      request.setAttribute(GRANT, byToken.get());
      return Optional.empty();
    }
    String key = header(request, KEY_HEADER);
    if (shown.isEmpty() && !key.isEmpty()) {
      Optional<Sessions.Access> bySession = sessions.access(cookie(request), key);
      if (bySession.isPresent()) {
        request.setAttribute(GRANT, bySession.get().grant());
        request.setAttribute(STREAMS, bySession.get().streams());
        return ofSession(request);
      }
    }
    return Optional.of(
        new Refusal(ErrorCode.UNAUTHORIZED, "Authorization (expected: " + Tokens.EXPECTED + ")"));
  }

  /**
   * Whether the path needs no authorisation: the dashboard's files and the description of the API
   * hold no secrets, and signing in opens a session.
   */
  private static boolean isOpenToAll(Request request) {
    String path = Request.getPathInContext(request);
    boolean reads = isRead(request);
    return (reads
            && (path.equals("/")
                || path.equals("/admin")
                || path.startsWith("/admin/")
                || path.equals("/openapi.json")))
        || (request.getMethod().equals("POST") && path.equals(SESSION_PATH));
  }

  /** Returns the grant of a request; empty if its route needs none. */
  public static Optional<Grant> grantOf(Context ctx) {
    return Optional.ofNullable((Grant) ctx.req().getAttribute(GRANT));
  }

  /** Returns the streams of a request's session; empty if it came with a token. */
  static Optional<SessionStreams> sessionOf(Context ctx) {
    return Optional.ofNullable((SessionStreams) ctx.req().getAttribute(STREAMS));
  }

  /** Returns whose share an authorised request uses. Those without a token have one together. */
  static ShareOwner shareOwnerOf(Request request) {
    return request.getAttribute(GRANT) instanceof Grant grant
        ? grant.shareOwner()
        : new ShareOwner("", false);
  }

  /** Returns the grant of a request for data of the node, which always has one. */
  public static Grant callerOf(Context ctx) {
    return grantOf(ctx).orElseThrow();
  }

  /** Returns the source of the submissions in a request. */
  public static SubmissionSource submitterOf(Context ctx) {
    return new SubmissionSource(
        callerOf(ctx).name(), Optional.ofNullable(ctx.header("traceparent")));
  }

  private Optional<Refusal> ofSession(Request request) {
    if (isRead(request)) {
      return Optional.empty();
    }
    if (!names.isOurPage(
        header(request, HttpHeader.ORIGIN.asString()),
        header(request, HttpHeader.HOST.asString()))) {
      return Optional.of(
          new Refusal(ErrorCode.FOREIGN_ORIGIN, "Origin (expected: that of this listener)"));
    }
    String type = header(request, HttpHeader.CONTENT_TYPE.asString()).toLowerCase(Locale.ROOT);
    if (!type.split(";", 2)[0].strip().equals(JSON_TYPE)) {
      return Optional.of(
          new Refusal(ErrorCode.WRONG_CONTENT_TYPE, "Content-Type (expected: " + JSON_TYPE + ")"));
    }
    return Optional.empty();
  }

  private static boolean isRead(Request request) {
    return request.getMethod().equals("GET") || request.getMethod().equals("HEAD");
  }

  /** Returns the session's cookie for this port, or an empty text. */
  private String cookie(Request request) {
    return Request.getCookies(request).stream()
        .filter(cookie -> cookie.getName().equals(names.cookieName()))
        .map(HttpCookie::getValue)
        .findFirst()
        .orElse("");
  }

  private static String header(Request request, String name) {
    String value = request.getHeaders().get(name);
    return value == null ? "" : value;
  }
}
