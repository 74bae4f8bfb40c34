package dev.sorcha.peer.net.peerport.proxy;

import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.proxy.HttpProxyHandler;
import io.netty.handler.proxy.ProxyHandler;
import io.netty.handler.proxy.Socks4ProxyHandler;
import io.netty.handler.proxy.Socks5ProxyHandler;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The proxy for connections to peers. TLS with the peer runs inside the proxy's tunnel, so the
 * proxy sees addresses and amounts but no content.
 *
 * @param user empty for none
 * @param password empty for none
 * @param except targets that are reached without the proxy
 */
public record WebProxy(
    Kind kind, String host, int port, String user, String password, NoProxy except) {

  /** The protocol of a proxy, with the names that curl uses. */
  public enum Kind {
    HTTP(80, true),
    HTTPS(443, true),
    SOCKS4(1080, false),
    SOCKS4A(1080, true),
    SOCKS5(1080, false),
    SOCKS5H(1080, true);

    private final int port;

    /** Whether the proxy looks up the names of targets; otherwise this machine does. */
    private final boolean looksUpNames;

    Kind(int port, boolean looksUpNames) {
      this.port = port;
      this.looksUpNames = looksUpNames;
    }

    static Optional<Kind> of(String scheme) {
      for (Kind kind : values()) {
        if (kind.name().equalsIgnoreCase(scheme)) {
          return Optional.of(kind);
        }
      }
      return Optional.empty();
    }
  }

  /** Sent to proxies and web servers, because some firewalls refuse a request without one. */
  public static final String USER_AGENT = "sorcha-peer";

  private static final Pattern FORM =
      Pattern.compile(
          "(?:(?<kind>[A-Za-z0-9]+)://)?(?:(?<user>[^:]*)(?::(?<password>.*))?@)?"
              + "(?:\\[(?<v6>[0-9A-Fa-f:.]+)]|(?<host>[^\\s:/@\\[\\]]+))(?::(?<port>[0-9]{1,5}))?/?");

  private static final Logger log = LoggerFactory.getLogger(WebProxy.class);

  /** Many nodes in a process report an unusable variable only once. */
  private static final AtomicBoolean REPORTED = new AtomicBoolean();

  /** Reads the proxy from the environment; an unusable value is logged. */
  public static Optional<WebProxy> of(Map<String, String> environment) {
    return of(
        environment,
        why -> {
          if (REPORTED.compareAndSet(false, true)) {
            log.warn(why);
          }
        });
  }

  /**
   * Reads the proxy from {@code HTTPS_PROXY}, in upper or lower case and in every form that curl
   * accepts.
   *
   * @param unusable receives one line if the variable names no usable proxy. It never contains the
   *     value, which may hold a password
   */
  public static Optional<WebProxy> of(Map<String, String> environment, Consumer<String> unusable) {
    String given = variable(environment, "HTTPS_PROXY");
    if (given.isEmpty()) {
      return Optional.empty();
    }
    Optional<WebProxy> proxy = read(given, NoProxy.of(variable(environment, "NO_PROXY")));
    if (proxy.isEmpty()) {
      unusable.accept(
          "HTTPS_PROXY names no usable proxy, so this node connects without one (expected:"
              + " [http|https|socks4|socks4a|socks5|socks5h]://[USER[:PASSWORD]@]HOST[:PORT])");
    }
    return proxy;
  }

  /** The variable in upper case, or in lower case if that is empty. */
  private static String variable(Map<String, String> environment, String name) {
    String upper = environment.getOrDefault(name, "").strip();
    return upper.isEmpty()
        ? environment.getOrDefault(name.toLowerCase(Locale.ROOT), "").strip()
        : upper;
  }

  private static Optional<WebProxy> read(String text, NoProxy except) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    Optional<Kind> kind = Kind.of(orEmpty(parts.group("kind"), "http"));
    String host = orEmpty(parts.group("v6"), orEmpty(parts.group("host"), ""));
    int port =
        parts.group("port") == null
            ? kind.map(it -> it.port).orElse(0)
            : Integer.parseInt(parts.group("port"));
    return kind.filter(known -> port >= 1 && port <= 65_535)
        .map(known ->
            new WebProxy(
                known,
                host,
                port,
                decoded(orEmpty(parts.group("user"), "")),
                decoded(orEmpty(parts.group("password"), "")),
                except));
  }

  private static String orEmpty(@Nullable String text, String otherwise) {
    return text == null ? otherwise : text;
  }

  /** Decodes escapes such as %40 in credentials; text with an invalid escape stays unchanged. */
  private static String decoded(String text) {
    try {
      return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException plain) {
      return text;
    }
  }

  public boolean serves(String target, int targetPort) {
    return !except.has(target, targetPort);
  }

  /** Whether the proxy looks up the names of targets. */
  public boolean looksUpNames() {
    return kind.looksUpNames;
  }

  /**
   * Adds the handlers of the proxy to an empty pipeline.
   *
   * @param address one of the addresses of the proxy
   * @return the handler that asks the proxy for the tunnel
   * @throws SSLException if this machine has no TLS for a proxy that needs it
   */
  public ProxyHandler install(ChannelPipeline pipeline, InetSocketAddress address)
      throws SSLException {
    if (kind == Kind.HTTPS) {
      pipeline.addLast(
          SslContextBuilder.forClient()
              .sslProvider(SslProvider.JDK)
              .build()
              .newHandler(pipeline.channel().alloc(), host, port));
    }
    ProxyHandler handler = handler(address);
    pipeline.addLast(handler);
    return handler;
  }

  private ProxyHandler handler(InetSocketAddress address) {
    HttpHeaders headers = new DefaultHttpHeaders().set(HttpHeaderNames.USER_AGENT, USER_AGENT);
    boolean named = !user.isEmpty() || !password.isEmpty();
    return switch (kind) {
      case HTTP, HTTPS ->
          named
              ? new HttpProxyHandler(address, user, password, headers)
              : new HttpProxyHandler(address, headers);
      case SOCKS4, SOCKS4A ->
          named ? new Socks4ProxyHandler(address, user) : new Socks4ProxyHandler(address);
      case SOCKS5, SOCKS5H ->
          named ? new Socks5ProxyHandler(address, user, password) : new Socks5ProxyHandler(address);
    };
  }

  /** Omits user and password. */
  @Override
  public String toString() {
    String shown = host.indexOf(':') >= 0 ? "[" + host + "]" : host;
    return kind.name().toLowerCase(Locale.ROOT) + "://" + shown + ":" + port;
  }
}
