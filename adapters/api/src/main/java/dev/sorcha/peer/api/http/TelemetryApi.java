package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.httpserver.Parameter;
import dev.sorcha.peer.api.listener.Binding;
import dev.sorcha.peer.api.model.ProbeJson;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.admin.HealthProbes;
import dev.sorcha.peer.core.health.FindingCode;
import dev.sorcha.peer.core.health.MachineRules;
import io.javalin.http.Context;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves metrics and probes on their own port. They need no token, because scrapers have none.
 * Metrics name subscribers, so the port listens on loopback unless the operator opens it.
 *
 * <p>{@code /livez} fails only for problems that a restart solves. {@code /readyz} succeeds if the
 * node accepts submissions, even without peers: otherwise nodes that wait for each other would
 * never start. {@code ?minPeers=N} adds a condition for peers, and {@code ?topics=true} one for the
 * topic index. No probe waits for the event loop.
 */
public final class TelemetryApi implements AutoCloseable {

  /** Size of the largest configurable peer table. */
  private static final int MAX_PEERS = 10_000_000;

  /** Content type of Prometheus' text format. */
  private static final String METRICS_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  interface Endpoint {
    void serve(Context ctx, Supplier<String> metrics, HealthProbes health);
  }

  /** The GET routes of this listener, by path. */
  static final Map<String, Endpoint> ROUTES =
      Map.of(
          "/metrics",
          (ctx, metrics, _) -> ctx.contentType(METRICS_TYPE).result(metrics.get()),
          "/startupz",
          (ctx, _, health) -> answer(ctx, "started", "starting", List.of(loop(health)), List.of()),
          "/livez",
          (ctx, _, health) ->
              answer(ctx, "alive", "dead", List.of(loop(health), storage(health)), List.of()),
          "/readyz",
          (ctx, _, health) -> ready(ctx, health));

  private final Binding binding;
  private final HttpListener listener;

  private TelemetryApi(Binding binding, HttpListener listener) {
    this.binding = binding;
    this.listener = listener;
  }

  /**
   * Binds and serves.
   *
   * @param metrics supplies the page in Prometheus' text format, and may block
   * @throws java.net.BindException if the port is in use; the message names the port and the remedy
   */
  public static TelemetryApi open(Binding binding, Supplier<String> metrics, HealthProbes health)
      throws IOException {
    return new TelemetryApi(
        binding,
        HttpListener.open(
            "telemetry-port",
            binding,
            // Probes must answer even if a stalled disk blocks every carrier of virtual threads.
            // The limit on connections bounds this pool.
            Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("telemetry").factory()),
            names -> Optional.empty(),
            routes ->
                ROUTES.forEach(
                    (path, route) -> routes.get(path, ctx -> route.serve(ctx, metrics, health)))));
  }

  private static void ready(Context ctx, HealthProbes health) {
    List<ProbeJson.Check> checks =
        new ArrayList<>(
            List.of(
                ProbeJson.Check.of("accepting", health.refusing()),
                loop(health),
                storage(health),
                peers(ctx, health)));
    if (Parameter.flag(ctx, "topics")) {
      checks.add(ProbeJson.Check.of("topics", health.topicsUnready()));
    }
    List<ProbeJson.Found> findings =
        health.verdict().roots().stream().map(ProbeJson.Found::of).toList();
    answer(ctx, "ready", "not ready", checks, findings);
  }

  private static ProbeJson.Check loop(HealthProbes health) {
    return ProbeJson.Check.of("loop", MachineRules.loop(health.loopSilence()));
  }

  private static ProbeJson.Check storage(HealthProbes health) {
    return ProbeJson.Check.of("storage", MachineRules.storage(health.storeAlive()));
  }

  private static ProbeJson.Check peers(Context ctx, HealthProbes health) {
    int required = required(ctx.queryParam("minPeers"));
    int current = health.reachablePeers();
    if (current >= required) {
      return new ProbeJson.Check("peers", true, required, current, null);
    }
    FindingCode code = current == 0 ? FindingCode.NET_OFFLINE : FindingCode.NET_DEGRADED;
    return new ProbeJson.Check("peers", false, required, current, code.word());
  }

  /** Parses the minimum, which is at most the size of a peer table. */
  private static int required(@Nullable String text) {
    try {
      int number = text == null ? 0 : Integer.parseInt(text);
      if (number >= 0 && number <= MAX_PEERS) {
        return number;
      }
    } catch (NumberFormatException notANumber) {
      throw badParameter(text);
    }
    throw badParameter(text);
  }

  private static ApiException badParameter(@Nullable String text) {
    String shown = String.valueOf(text);
    return new ApiException(
        ErrorCode.BAD_PARAMETER,
        "minPeers: '"
            + shown.substring(0, Math.min(40, shown.length()))
            + "' (expected: 0.."
            + MAX_PEERS
            + ")");
  }

  private static void answer(
      Context ctx,
      String good,
      String bad,
      List<ProbeJson.Check> checks,
      List<ProbeJson.Found> findings) {
    boolean ok = checks.stream().allMatch(ProbeJson.Check::ok);
    HttpListener.json(ctx, ok ? 200 : 503, new ProbeJson.Probed(ok ? good : bad, checks, findings));
  }

  /** Returns the address for programs of this machine. */
  public URI uri() {
    return binding.localUri(port());
  }

  /** Returns the bound port. */
  public int port() {
    return listener.port();
  }

  @Override
  public void close() {
    listener.close();
  }
}
