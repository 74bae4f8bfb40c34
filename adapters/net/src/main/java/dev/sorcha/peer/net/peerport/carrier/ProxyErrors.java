package dev.sorcha.peer.net.peerport.carrier;

import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.net.peerport.proxy.WebProxy;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.proxy.HttpProxyHandler.HttpProxyConnectException;
import io.netty.handler.proxy.ProxyConnectException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Rewords the errors of a proxy so that they begin with the cause, because tables cut them off. */
public final class ProxyErrors {

  /** Netty's handlers write "PROTOCOL, SCHEME, PROXY => TARGET, RESPONSE". */
  private static final Pattern RESPONSE = Pattern.compile(" => \\S+, (.*)");

  /** HTTP prescribes 407, but tinyproxy responds to a wrong password with 401. */
  private static final Pattern CREDENTIALS =
      Pattern.compile("status: 40[17]|authStatus|unexpected authMethod");

  private static final Pattern QUOTED = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"");

  /** Commas separate both challenges and their parameters, but only a parameter has "=" next. */
  private static final Pattern SCHEME =
      Pattern.compile("(?:^|,)\\s*+([\\w.+-]{1,32}+)(?=[\\s,]|$)(?!\\s*=)");

  private static final int MAX_SCHEMES_SHOWN = 4;

  private ProxyErrors() {}

  /**
   * Whether the proxy refused to authenticate this node. The kind of the failure does not show that
   * if a firewall also refused the direct connection.
   */
  public static boolean isAboutAuthentication(Failure failure) {
    return failure.detail().contains("the proxy ") && CREDENTIALS.matcher(failure.detail()).find();
  }

  /** Returns the error for a proxy whose name is unknown, or that accepts no connection. */
  static Throwable unreachable(WebProxy proxy, Throwable cause) {
    return described("does not answer", proxy, String.valueOf(cause.getMessage())).initCause(cause);
  }

  static Throwable explain(WebProxy proxy, Throwable error) {
    if (!(error instanceof ProxyConnectException)) {
      return error;
    }
    Matcher response = RESPONSE.matcher(String.valueOf(error.getMessage()));
    if (!response.find()) {
      return unreachable(proxy, error.getCause() == null ? error : error.getCause());
    }
    String detail = response.group(1);
    if (!CREDENTIALS.matcher(detail).lookingAt()) {
      return described("did not open the connection", proxy, detail);
    }
    return described(authenticationProblem(proxy, offeredSchemes(error), detail), proxy, detail);
  }

  private static String authenticationProblem(WebProxy proxy, List<String> schemes, String detail) {
    if (!schemes.isEmpty() && schemes.stream().noneMatch("Basic"::equalsIgnoreCase)) {
      return "requires %s authentication, but this node supports only Basic"
          .formatted(String.join(" or ", schemes.stream().limit(MAX_SCHEMES_SHOWN).toList()));
    }
    if (proxy.user().isEmpty() && proxy.password().isEmpty()) {
      return "requires a user name and password";
    }
    return detail.startsWith("unexpected authMethod")
        ? "accepts no password authentication, and this node supports no other kind"
        : "refused the user name or password";
  }

  private static List<String> offeredSchemes(Throwable error) {
    HttpHeaders headers = error instanceof HttpProxyConnectException http ? http.headers() : null;
    if (headers == null) {
      return List.of();
    }
    return headers.getAll(HttpHeaderNames.PROXY_AUTHENTICATE).stream()
        .flatMap(value -> SCHEME.matcher(QUOTED.matcher(value).replaceAll("")).results())
        .map(scheme -> scheme.group(1))
        .distinct()
        .toList();
  }

  private static ProxyConnectException described(String problem, WebProxy proxy, String detail) {
    return new ProxyConnectException("the proxy %s (%s, %s)".formatted(problem, proxy, detail));
  }
}
