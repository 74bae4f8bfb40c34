package dev.sorcha.peer.api.httpserver;

import dev.sorcha.peer.api.listener.ListenerNames;
import dev.sorcha.peer.api.model.ApiJson;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.base.facts.ShareOwner;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.HttpURI;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * First handler of a listener. It checks host, origin and authorisation in this order, so that a
 * foreign page learns nothing about tokens. Every answer, refusals included, forbids browsers to
 * frame it, to guess its type and to cache it. An authorised request then needs a slot of its
 * application in {@link RequestShares}.
 */
final class RequestFilter extends Handler.Wrapper {

  private static final String VALIDATION_PATH = "/api/v1/validation";

  private final ListenerNames names;
  private final Optional<ApiAuthorizer> authorizer;
  private final String prefix;
  private final RequestShares shares = new RequestShares();

  /**
   * @param authorizer authorisation; empty if the listener serves no secrets
   * @param prefix path before all others behind a reverse proxy, or empty
   */
  RequestFilter(ListenerNames names, Optional<ApiAuthorizer> authorizer, String prefix) {
    this.prefix = prefix;
    this.names = names;
    this.authorizer = authorizer;
  }

  @Override
  public boolean handle(Request arrived, Response response, Callback end) throws Exception {
    DrainingRequest request = new DrainingRequest(arrived, response);
    Callback callback = request.before(end);
    protect(response);
    List<String> hosts = request.getHeaders().getValuesList(HttpHeader.HOST);
    String target = request.getHttpURI().getAuthority();
    if (hosts.size() != 1 || !isHere(hosts.getFirst()) || (target != null && !isHere(target))) {
      return refuse(
          request,
          response,
          callback,
          ErrorCode.WRONG_HOST,
          "Host (expected: " + names.expected() + ")");
    }
    for (HttpField origin : request.getHeaders().getFields(HttpHeader.ORIGIN)) {
      if (!names.isOurPage(String.valueOf(origin.getValue()), hosts.getFirst())) {
        return refuse(
            request,
            response,
            callback,
            ErrorCode.FOREIGN_ORIGIN,
            "Origin (expected: none, that of this listener, or one with a name in Api.HostNames)");
      }
    }
    Request asked = withoutPrefix(request);
    Optional<ApiAuthorizer.Refusal> refusal = authorize(asked).or(() -> admit(asked, response));
    if (refusal.isPresent()) {
      return refuse(request, response, callback, refusal.get().code(), refusal.get().detail());
    }
    return super.handle(served(asked), response, callback);
  }

  private Optional<ApiAuthorizer.Refusal> authorize(Request request) {
    return authorizer.flatMap(rules -> rules.refusal(request));
  }

  /** Takes a slot until the response is complete. Empty if the request may pass. */
  private Optional<ApiAuthorizer.Refusal> admit(Request request, Response response) {
    ShareOwner caller = ApiAuthorizer.shareOwnerOf(request);
    boolean isValidator =
        String.valueOf(request.getHttpURI().getPath()).startsWith(VALIDATION_PATH);
    ShareOwner owner = isValidator ? caller.asValidator() : caller;
    IdleConnectionEvictor.keepOpen(request, response);
    try {
      boolean mustWait = !shares.tryEnter(owner);
      if (mustWait && !shares.awaitTurn(owner)) {
        response.getHeaders().put(HttpFields.CONNECTION_CLOSE);
        return Optional.of(
            new ApiAuthorizer.Refusal(
                ErrorCode.BUSY,
                "too many requests with this token are open, so this one was not carried out"));
      }
      Request.addCompletionListener(request, _ -> shares.leave(owner));
      // The token may have been revoked during the wait.
      return mustWait ? authorize(request) : Optional.empty();
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      return Optional.of(
          new ApiAuthorizer.Refusal(ErrorCode.SHUTTING_DOWN, "the node is shutting down"));
    }
  }

  /**
   * A listener that serves no secrets to the network accepts all names: scrapers and probes use
   * that of a container or service.
   */
  private boolean isHere(String authority) {
    return names.isHere(authority) || (authorizer.isEmpty() && names.areBeyondLoopback());
  }

  /** Removes the prefix, which only requests through a reverse proxy have. */
  private Request withoutPrefix(Request request) {
    String path = String.valueOf(request.getHttpURI().getPath());
    if (prefix.isEmpty() || !(path + "/").startsWith(prefix + "/")) {
      return request;
    }
    request.setAttribute(HttpListener.PREFIX, prefix);
    String rest = path.substring(prefix.length());
    return Request.serveAs(
        request,
        HttpURI.build(request.getHttpURI()).path(rest.isEmpty() ? "/" : rest).asImmutable());
  }

  /**
   * Turns HEAD into GET; the server omits the content (RFC 9110, 9.3.2). Otherwise the router would
   * answer 200 without calling the route.
   */
  private static Request served(Request request) {
    if (!HttpMethod.HEAD.is(request.getMethod())) {
      return request;
    }
    request.setAttribute(HttpListener.HEAD_ONLY, true);
    return new Request.Wrapper(request) {
      @Override
      public String getMethod() {
        return HttpMethod.GET.asString();
      }
    };
  }

  /** Sets the security headers of every answer. Handlers of pages replace the policy. */
  private static void protect(Response response) {
    response
        .getHeaders()
        .put("X-Content-Type-Options", "nosniff")
        .put("X-Frame-Options", "DENY")
        .put("Referrer-Policy", "no-referrer")
        .put("Cross-Origin-Resource-Policy", "same-origin")
        .put("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'")
        .put(HttpHeader.CACHE_CONTROL, "no-store");
  }

  private static boolean refuse(
      Request request, Response response, Callback callback, ErrorCode code, String detail) {
    if (code == ErrorCode.UNAUTHORIZED) {
      response.getHeaders().put(HttpHeader.WWW_AUTHENTICATE, "Bearer");
    }
    request.consumeAvailable();
    write(response, callback, code.httpStatus(), code, detail);
    return true;
  }

  /** Answers in place of Jetty: requests that are not HTTP, and failures outside of all routes. */
  static boolean onError(Request request, Response response, Callback callback) {
    int status = response.getStatus();
    ErrorCode code =
        switch (status) {
          case 404 -> ErrorCode.NO_SUCH_PATH;
          case 405 -> ErrorCode.METHOD_NOT_ALLOWED;
          case 413 -> ErrorCode.TOO_LARGE;
          case 503 -> ErrorCode.SHUTTING_DOWN;
          default -> status < 500 ? ErrorCode.BAD_REQUEST : ErrorCode.INTERNAL;
        };
    write(response, callback, status, code, problem(status));
    return true;
  }

  /** Jetty's own messages may repeat parts of the request, so they are not passed on. */
  private static String problem(int status) {
    return switch (status) {
      case 400 -> "the request is not valid HTTP, or a name in its path has a forbidden character";
      case 414 -> "the URL is too long";
      case 431 -> "the request has too many headers, or they are too large";
      default -> "the request failed: " + HttpStatus.getMessage(status);
    };
  }

  private static void write(
      Response response, Callback callback, int status, ErrorCode code, String detail) {
    response.setStatus(status);
    if (code.retryAfterSeconds() > 0) {
      response.getHeaders().put(HttpHeader.RETRY_AFTER, code.retryAfterSeconds());
    }
    response.getHeaders().put(HttpHeader.CONTENT_TYPE, ApiJson.PROBLEM_TYPE);
    response.write(true, ByteBuffer.wrap(ProblemDetails.bytes(status, code, detail)), callback);
  }
}
