package dev.sorcha.peer.api.dashboard;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.auth.Sessions;
import dev.sorcha.peer.api.auth.Tokens;
import dev.sorcha.peer.api.httpserver.ApiAuthorizer;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.listener.Binding;
import dev.sorcha.peer.api.listener.ListenerNames;
import dev.sorcha.peer.api.listener.OpenStreams;
import dev.sorcha.peer.api.model.dashboard.DashboardJson;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.admin.NodeMonitor;
import io.javalin.http.Context;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * The dashboard's part of the local API: its files, sign-in, live data and the history of a day.
 * For everything else the dashboard uses the same routes as the commands.
 */
public final class Dashboard implements AutoCloseable {
  private static final Duration PERIOD = Duration.ofSeconds(1);

  private final NodeMonitor monitor;
  private final Tokens tokens;
  private final SessionRoutes signIn;
  private final Sessions sessions = new Sessions(InstantSource.system());
  private final OpenStreams streams = new OpenStreams();
  private final DashboardFiles files;
  private final NodeSampler sampler;
  private final LiveStream live;
  private final SuccessCriteria criteria;

  public Dashboard(Services services, Tokens tokens, Binding binding, Duration heartbeat) {
    this.monitor = services.monitor();
    this.tokens = tokens;
    this.signIn = new SessionRoutes(sessions, tokens, binding);
    this.files = new DashboardFiles(binding.pathPrefix());
    this.sampler = new NodeSampler(services, InstantSource.system(), PERIOD);
    this.criteria = new SuccessCriteria(services, sampler);
    this.live = new LiveStream(services, sampler, streams, heartbeat);
  }

  /** Returns the authorisation of a listener with these names. */
  public ApiAuthorizer authorizer(ListenerNames names) {
    return new ApiAuthorizer(tokens, sessions, names);
  }

  public DashboardFiles files() {
    return files;
  }

  public SessionRoutes signIn() {
    return signIn;
  }

  public LiveStream live() {
    return live;
  }

  public SuccessCriteria criteria() {
    return criteria;
  }

  public void config(Context ctx) {
    HttpListener.json(
        ctx,
        200,
        new DashboardJson.Config(DashboardJson.CONFIG_SCHEMA, monitor.facts().configuration()));
  }

  /** Starts to sample the node. */
  public void start() {
    sampler.start();
  }

  /** See {@link SessionRoutes#url}. */
  public URI signInLink(URI listener) {
    return URI.create(SessionRoutes.url(listener.toString(), sessions.newCode(tokens.own())));
  }

  /** Ends what was opened with tokens that are no longer accepted. */
  public void endRevoked() {
    sessions.endUnless(tokens::isCurrent);
    streams.endUnless(tokens::isCurrent);
  }

  public void history(Context ctx) {
    String step = ctx.queryParam("step");
    List<SampleHistory.Sample> samples =
        switch (step == null ? "second" : step) {
          case "second" -> sampler.history().seconds();
          case "minute" -> sampler.history().minutes();
          default ->
              throw new ApiException(ErrorCode.BAD_PARAMETER, "step (expected: second or minute)");
        };
    HttpListener.json(
        ctx,
        200,
        new DashboardJson.Columns(
            DashboardJson.HISTORY_SCHEMA,
            column(samples, SampleHistory.Sample::at),
            column(samples, SampleHistory.Sample::sentBytes),
            column(samples, SampleHistory.Sample::receivedBytes),
            column(samples, SampleHistory.Sample::submitted),
            column(samples, SampleHistory.Sample::received),
            column(samples, SampleHistory.Sample::reachable),
            column(samples, SampleHistory.Sample::outbox)));
  }

  private static List<Long> column(
      List<SampleHistory.Sample> samples, ToLongFunction<SampleHistory.Sample> value) {
    return samples.stream().mapToLong(value).boxed().toList();
  }

  @Override
  public void close() {
    sampler.close();
    streams.close();
  }
}
