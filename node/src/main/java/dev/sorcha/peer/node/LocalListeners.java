package dev.sorcha.peer.node;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.auth.ApiToken;
import dev.sorcha.peer.api.auth.Tokens;
import dev.sorcha.peer.api.grpc.GrpcApi;
import dev.sorcha.peer.api.http.HttpApi;
import dev.sorcha.peer.api.http.TelemetryApi;
import dev.sorcha.peer.api.listener.Binding;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.api.service.admin.HealthProbes;
import dev.sorcha.peer.api.service.publishing.BodyQuota;
import dev.sorcha.peer.api.service.publishing.Uploads;
import dev.sorcha.peer.base.config.ListenerSettings;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.facts.Resource;
import dev.sorcha.peer.base.lifecycle.Errors;
import dev.sorcha.peer.base.lifecycle.OpenParts;
import dev.sorcha.peer.net.keys.ServerCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * The node's listeners for applications and operators: the API over HTTP and gRPC, the dashboard,
 * and telemetry. All addresses are those for programs of this machine.
 *
 * @param certificate of all listeners that use TLS; empty if none does
 * @param fileProblems describes the files of tokens and certificates that cannot be read
 * @param signInLink creates a new sign-in link
 * @param resources bounded resources of both APIs
 */
record LocalListeners(
    URI api,
    int apiGrpcPort,
    String apiGrpc,
    URI telemetry,
    Optional<ServerCertificate> certificate,
    Supplier<List<String>> fileProblems,
    URI dashboard,
    Supplier<URI> signInLink,
    List<Resource> resources) {

  /**
   * Starts the three listeners; {@code parts} closes them.
   *
   * @param onTelemetry receives the address of telemetry before the APIs open
   */
  static LocalListeners start(
      NodeSettings settings,
      Path dataDir,
      Services services,
      Consumer<URI> onTelemetry,
      Supplier<String> metrics,
      HealthProbes health,
      OpenParts parts,
      StartupLog log)
      throws StartException {
    ListenerSettings listeners = settings.listeners();
    try {
      ApiFiles files = ApiFiles.load(listeners, dataDir, ApiToken.loadOrCreate(dataDir));
      Optional<SSLContext> tls = files.tls();
      Optional<SSLContext> apiTls = tls.filter(context -> files.apiTls());
      TelemetryApi probes =
          parts.add(
              TelemetryApi.open(
                  binding(
                      listeners,
                      listeners.telemetryAddress(),
                      settings.telemetryPort(),
                      tls.filter(context -> listeners.telemetryTls())),
                  metrics,
                  health));
      URI telemetry = probes.uri();
      onTelemetry.accept(telemetry);
      Tokens tokens = files.tokens();
      BodyMemory memory = new BodyMemory(settings.gossip().maxTransactionBytes());
      HttpApi http =
          parts.add(
              HttpApi.open(
                  services,
                  tokens,
                  binding(listeners, listeners.apiAddress(), settings.apiPort(), apiTls),
                  memory));
      GrpcApi grpc =
          parts.add(
              GrpcApi.open(
                  services,
                  tokens,
                  binding(listeners, listeners.apiGrpcAddress(), settings.apiGrpcPort(), apiTls),
                  memory,
                  health::isReady));
      parts.add(
          files.watch(() -> {
            http.endRevoked();
            grpc.endRevoked();
          }));
      log.stage(
          "api",
          "ok",
          http.uri() + "  gRPC " + grpc.address() + "  token in " + dataDir.resolve("api.token"));
      files.trust().ifPresent(how -> log.stage("api", "ok", how));
      log.stage("telemetry", "ok", telemetry + "  metrics and probes");
      return new LocalListeners(
          http.uri(),
          grpc.port(),
          grpc.address(),
          telemetry,
          files.certificate(),
          files::problems,
          http.dashboard(),
          http::signInLink,
          resources(http, grpc, memory));
    } catch (IOException problem) {
      throw new StartException("listen", 75, Errors.messageOf(problem), problem);
    }
  }

  private static List<Resource> resources(HttpApi http, GrpcApi grpc, BodyMemory memory) {
    return List.of(
        new Resource(
            "api_streams",
            () -> http.streams() + grpc.streams(),
            HttpApi.MAX_STREAMS + GrpcApi.MAX_STREAMS),
        new Resource(
            "api_connections",
            () -> http.connections() + grpc.connections(),
            HttpApi.MAX_CONNECTIONS + GrpcApi.MAX_CONNECTIONS),
        new Resource(
            "api_uploads",
            () -> http.uploads().largeCount() + grpc.uploads().largeCount(),
            2 * Uploads.MAX_LARGE),
        new Resource("api_watches", http::watches, HttpApi.MAX_WATCHES),
        new Resource("api_exchanges", http::exchanges, HttpApi.MAX_EXCHANGES),
        new Resource(
            "api_part_bytes",
            () -> http.uploads().quota().used() + grpc.uploads().quota().used(),
            2L * BodyQuota.MAX_BYTES),
        new Resource("api_body_bytes", memory::used, memory.limit()),
        new Resource("api_message_bytes", grpc::messageBytes, grpc.maxMessageBytes()),
        new Resource("api_whole_body_bytes", grpc::largeBodyBytes, grpc.maxLargeBodyBytes()));
  }

  private static Binding binding(
      ListenerSettings listeners, String address, int port, Optional<SSLContext> tls) {
    return new Binding(
        InetAddress.ofLiteral(address),
        port,
        tls,
        listeners.allHostNames(),
        listeners.pathPrefix());
  }
}
