package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.auth.Tokens;
import dev.sorcha.peer.api.dashboard.Dashboard;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.listener.Binding;
import dev.sorcha.peer.api.listener.OpenStreams;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.api.service.publishing.Uploads;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;

/**
 * The API over HTTP, with or without TLS, with a token. {@code docs/reference/api.md} is its
 * reference.
 */
public final class HttpApi implements AutoCloseable {

  /** Interval of heartbeats on streams: they keep idle connections open and reveal lost readers. */
  private static final Duration HEARTBEAT = Duration.ofSeconds(10);

  private final Binding binding;
  private final Tokens tokens;
  private final HttpListener listener;
  private final OpenStreams streams;
  private final OpenStreams watches = OpenStreams.forWatches();
  private final Dashboard dashboard;
  private final Uploads uploads;
  private final Handlers handlers;

  /** Binds and serves. Idle streams get a heartbeat at this interval. */
  HttpApi(Services services, Tokens tokens, Binding binding, BodyMemory memory, Duration heartbeat)
      throws IOException {
    this.binding = binding;
    this.tokens = tokens;
    this.streams = new OpenStreams();
    this.uploads = new Uploads(services.submitter(), memory);
    this.dashboard = new Dashboard(services, tokens, binding, heartbeat);
    this.handlers = new Handlers(services, uploads, memory, streams, watches, dashboard, heartbeat);
    this.listener =
        HttpListener.open(
            "api-port",
            binding,
            Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("api-", 0).factory()),
            names -> Optional.of(dashboard.authorizer(names)),
            routes -> Operations.register(routes, handlers));
    dashboard.start();
  }

  /**
   * Binds and serves.
   *
   * @param memory shared with the API over gRPC
   * @throws java.net.BindException if the port is in use; the message names the port and the remedy
   */
  public static HttpApi open(Services services, Tokens tokens, Binding binding, BodyMemory memory)
      throws IOException {
    return new HttpApi(services, tokens, binding, memory, HEARTBEAT);
  }

  /** Returns the bound port. */
  public int port() {
    return listener.port();
  }

  /** Limit for open streams. */
  public static final int MAX_STREAMS = OpenStreams.MAX;

  /** The connections that one application can keep busy. */
  public static final int MAX_CONNECTIONS = HttpListener.MAX_REQUESTS;

  /** Returns the number of open connections. */
  public int connections() {
    return listener.connections();
  }

  /** Returns the number of open streams. */
  public int streams() {
    return streams.count();
  }

  /** Limit for {@link #watches}. */
  public static final int MAX_WATCHES = OpenStreams.MAX_WATCHES;

  /** Returns the number of requests that wait for a table of values to change. */
  public int watches() {
    return watches.count();
  }

  /** Limit for {@link #exchanges}. */
  public static final int MAX_EXCHANGES = 2;

  /** Returns the number of imports and computed sketches: one of each at a time. */
  public int exchanges() {
    return (handlers.imports.isBusy() ? 1 : 0) + (handlers.sketches.isBusy() ? 1 : 0);
  }

  /** Returns the submissions that are arriving. */
  public Uploads uploads() {
    return uploads;
  }

  /** Returns the address for programs of this machine. */
  public URI uri() {
    return binding.localUri(port());
  }

  /** Ends the sessions and streams of tokens that are no longer accepted. */
  public void endRevoked() {
    streams.endUnless(tokens::isCurrent);
    watches.endUnless(tokens::isCurrent);
    dashboard.endRevoked();
  }

  /** Returns the address of the dashboard. */
  public URI dashboard() {
    return uri().resolve("/admin/peers");
  }

  /** Returns a link that signs one browser in to the dashboard, once, within ten minutes. */
  public URI signInLink() {
    return dashboard.signInLink(uri());
  }

  /** Ends the streams, then the server. Takes about three seconds at most. */
  @Override
  public void close() {
    dashboard.close();
    watches.close();
    streams.close();
    listener.close();
  }
}
