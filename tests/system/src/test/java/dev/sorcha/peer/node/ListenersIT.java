package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.api.Bearer;
import dev.sorcha.peer.base.config.ListenerSettings;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.wire.node.v1.GetNodeRequest;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests listeners beyond loopback, with TLS. They are bound to all addresses and called on one. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("system")
final class ListenersIT {

  @TempDir private Path root = Path.of("");
  private Optional<PeerNode> node = Optional.empty();

  @AfterEach
  void stop() {
    node.ifPresent(PeerNode::close);
  }

  private PeerNode start(ListenerSettings listeners) throws StartException {
    PeerNode started =
        PeerNode.start(
            NodeSettings.defaults("alder", folder())
                .with(changes -> {
                  changes.listenHost = "127.0.0.1";
                  changes.anyPorts();
                  changes.listeners = listeners;
                }),
            StartupLog.SILENT);
    node = Optional.of(started);
    return started;
  }

  private Path folder() {
    return root.resolve("alder");
  }

  private static ListenerSettings on(
      String address, Optional<Path> certificate, Optional<Path> key) {
    return ListenerSettings.DEFAULT
        .withApiAddress(address)
        .withApiGrpcAddress(address)
        .withTelemetryAddress(address)
        .withCertificate(certificate)
        .withKey(key)
        .withHostNames(List.of("node-1.example.org"));
  }

  private JsonNode nodeFile() throws IOException {
    return JsonMapper.shared().readTree(Files.readAllBytes(folder().resolve("node.json")));
  }

  private String token() throws IOException {
    return Files.readString(folder().resolve("api.token")).strip();
  }

  /**
   * @param name that the certificate must have; empty for any
   */
  private static SSLSocket connect(int port, Path trusted, String name) throws Exception {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    store.setCertificateEntry("api", KeyFiles.readCertificates(trusted).getFirst());
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    Socket plain = new Socket(InetAddress.ofLiteral("127.0.0.1"), port);
    SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(plain, name, port, true);
    if (!name.isEmpty()) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      socket.setSSLParameters(parameters);
    }
    socket.startHandshake();
    return socket;
  }

  private static String ask(Socket socket, String... lines) throws IOException {
    try (socket) {
      socket.setSoTimeout(30_000);
      socket
          .getOutputStream()
          .write(
              (String.join("\r\n", lines) + "\r\nConnection: close\r\n\r\n")
                  .getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void optionalHostNameKeepsACertificateAndIsPartOfANewOne() throws Exception {
    ListenerSettings before = on("0.0.0.0", Optional.empty(), Optional.empty());
    ListenerSettings after = before.withOptionalHostNames(List.of("added.example.org"));
    Path certificate = folder().resolve("api.crt");
    start(before).close();
    String copy = Files.readString(certificate);

    start(after).close();
    assertThat(certificate).hasContent(copy);

    Files.delete(certificate);
    int port = start(after).api().orElseThrow().getPort();
    assertThat(
            ask(
                connect(port, certificate, "added.example.org"),
                "GET /api/v1/status HTTP/1.1",
                "Host: added.example.org",
                "Authorization: Bearer " + token()))
        .startsWith("HTTP/1.1 200 ");
  }

  @Test
  void apiBeyondLoopbackNeedsTlsAndToken() throws Exception {
    URI api = start(on("0.0.0.0", Optional.empty(), Optional.empty())).api().orElseThrow();
    assertThat(api).hasScheme("https").hasHost("127.0.0.1");
    assertThat(nodeFile().path("api").asString()).isEqualTo(api.toString());
    Path trusted = Path.of(nodeFile().path("apiCertificate").asString());
    String bearer = "Authorization: Bearer " + token();

    for (String name : List.of("127.0.0.1", "localhost", "node-1.example.org")) {
      assertThat(
              ask(
                  connect(api.getPort(), trusted, name),
                  "GET /api/v1/status HTTP/1.1",
                  "Host: " + name + ":" + api.getPort(),
                  bearer))
          .as(name)
          .startsWith("HTTP/1.1 200 ");
    }
    assertThat(
            ask(
                connect(api.getPort(), trusted, "localhost"),
                "GET /api/v1/status HTTP/1.1",
                "Host: 192.0.2.7:443"))
        .startsWith("HTTP/1.1 401 ");
    assertThat(
            ask(
                connect(api.getPort(), trusted, "localhost"),
                "GET /api/v1/status HTTP/1.1",
                "Host: evil.test:" + api.getPort(),
                bearer))
        .startsWith("HTTP/1.1 421 ")
        .contains("Api.HostNames");
    assertThatThrownBy(() -> connect(api.getPort(), trusted, "evil.test"))
        .hasMessageContaining("evil.test");
    Socket plain = new Socket(InetAddress.ofLiteral("127.0.0.1"), api.getPort());
    assertThat(ask(plain, "GET /api/v1/status HTTP/1.1", "Host: localhost", bearer))
        .doesNotContain("200");
  }

  @Test
  void loopbackOfIpv6IsPlain() throws Exception {
    URI api = start(on("::1", Optional.empty(), Optional.empty())).api().orElseThrow();

    assertThat(api).hasScheme("http").hasHost("[::1]");
    assertThat(nodeFile().path("apiGrpc").asString()).startsWith("[::1]:");
    assertThat(nodeFile().has("apiCertificate")).isFalse();
    assertThat(
            ask(
                new Socket(InetAddress.ofLiteral("::1"), api.getPort()),
                "GET /api/v1/status HTTP/1.1",
                "Host: [::1]:" + api.getPort(),
                "Authorization: Bearer " + token()))
        .startsWith("HTTP/1.1 200 ");
  }

  @Test
  void addressOfAnotherMachineIsRefusedWithTheOptionToChange() {
    assertThatThrownBy(() -> start(on("192.0.2.77", Optional.empty(), Optional.empty())))
        .isInstanceOf(StartException.class)
        .hasMessageContaining("192.0.2.77")
        .hasMessageContaining("--telemetry-address");
  }

  @Test
  void grpcBeyondLoopbackNeedsTlsAndToken() throws Exception {
    start(on("0.0.0.0", Optional.empty(), Optional.empty()));
    String address = nodeFile().path("apiGrpc").asString();
    Path trusted = Path.of(nodeFile().path("apiCertificate").asString());

    ManagedChannel secure =
        NettyChannelBuilder.forTarget(
                "dns:///" + address,
                TlsChannelCredentials.newBuilder().trustManager(trusted.toFile()).build())
            .build();
    ManagedChannel plain =
        NettyChannelBuilder.forTarget("dns:///" + address).usePlaintext().build();
    try {
      assertThat(withToken(secure).getNode(GetNodeRequest.getDefaultInstance()).getName())
          .isEqualTo("alder");
      assertThatThrownBy(() ->
              NodeServiceGrpc.newBlockingStub(secure).getNode(GetNodeRequest.getDefaultInstance()))
          .hasMessageContaining("UNAUTHENTICATED");
      assertThatThrownBy(() -> withToken(plain).getNode(GetNodeRequest.getDefaultInstance()))
          .isInstanceOf(StatusRuntimeException.class);
    } finally {
      secure.shutdownNow();
      plain.shutdownNow();
    }
  }

  private NodeServiceGrpc.NodeServiceBlockingStub withToken(ManagedChannel channel)
      throws IOException {
    return NodeServiceGrpc.newBlockingStub(channel)
        .withDeadlineAfter(30, TimeUnit.SECONDS)
        .withInterceptors(Bearer.of(token()));
  }

  /** A scraper uses the name of a container, which nobody configures in the node. */
  @Test
  void telemetryBeyondLoopbackIsPlainAndTakesAnyName() throws Exception {
    URI telemetry =
        start(on("0.0.0.0", Optional.empty(), Optional.empty())).telemetry().orElseThrow();

    assertThat(telemetry).hasScheme("http");
    assertThat(
            ask(
                new Socket(InetAddress.ofLiteral("127.0.0.1"), telemetry.getPort()),
                "GET /metrics HTTP/1.1",
                "Host: node-1:5003"))
        .startsWith("HTTP/1.1 200 ");
  }

  /** Above 128 connections the node closes idle ones; inside TLS it must know which are. */
  @Test
  void silentConnectionsDoNotEndAStream() throws Exception {
    PeerNode alder = start(on("0.0.0.0", Optional.empty(), Optional.empty()));
    int port = alder.api().orElseThrow().getPort();
    List<Socket> silent = new ArrayList<>();
    try (SSLSocket stream = connect(port, folder().resolve("api.crt"), "localhost")) {
      stream.setSoTimeout(30_000);
      BufferedReader lines =
          new BufferedReader(
              new InputStreamReader(stream.getInputStream(), StandardCharsets.UTF_8));
      stream
          .getOutputStream()
          .write(
              ("GET /api/v1/transactions/stream HTTP/1.1\r\n"
                      + "Host: localhost\r\n"
                      + "Authorization: Bearer "
                      + token()
                      + "\r\n\r\n")
                  .getBytes(StandardCharsets.US_ASCII));
      assertThat(lines.readLine()).startsWith("HTTP/1.1 200 ");
      for (int i = 0; i < 150; i++) {
        silent.add(new Socket(InetAddress.ofLiteral("127.0.0.1"), port));
      }

      Nodes.submit(alder, Nodes.transaction(10, 1));

      assertThat(lines.lines().anyMatch(line -> line.startsWith("event: transaction"))).isTrue();
    } finally {
      for (Socket socket : silent) {
        socket.close();
      }
    }
  }

  @Test
  void ownCertificateStaysUntilANameIsMissing() throws Exception {
    start(on("0.0.0.0", Optional.empty(), Optional.empty())).close();
    String first = Files.readString(folder().resolve("api.crt"));
    start(on("0.0.0.0", Optional.empty(), Optional.empty())).close();
    assertThat(folder().resolve("api.crt")).hasContent(first);

    start(on("127.0.0.2", Optional.empty(), Optional.empty())).close();
    assertThat(folder().resolve("api.crt")).hasContent(first);
    start(on("::", Optional.empty(), Optional.empty())).close();
    assertThat(folder().resolve("api.crt")).hasContent(first);
  }

  @Test
  void renewedCertificateIsShownWithoutARestart() throws Exception {
    Path certificate = root.resolve("tls.crt");
    Path key = root.resolve("tls.key");
    X509Certificate first = issue(certificate, key);
    int port =
        start(on("127.0.0.1", Optional.of(certificate), Optional.of(key)))
            .api()
            .orElseThrow()
            .getPort();
    assertThat(shown(port)).isEqualTo(first);

    // Between the two files the node has a certificate without its key, and keeps the old ones.
    X509Certificate second = issue(certificate, key);

    await().ignoreExceptions().atMost(Nodes.SOON).until(() -> second.equals(shown(port)));
    assertThat(first).isNotEqualTo(second);
  }

  private X509Certificate issue(Path certificate, Path key) throws Exception {
    Certificates.Authority authority = Certificates.Authority.root("lab");
    Certificates.Wish wish = new Certificates.Wish(Certificates.ec("secp256r1"));
    X509Certificate issued = authority.sign(wish);
    KeyFiles.writeCertificates(certificate, List.of(issued, authority.certificate()));
    KeyFiles.writeKey(key, wish.key.getPrivate(), new char[0]);
    return issued;
  }

  /** Clients of this machine trust {@code api.crt}, which the node renews, too. */
  private Certificate shown(int port) throws Exception {
    try (SSLSocket socket = connect(port, folder().resolve("api.crt"), "")) {
      return socket.getSession().getPeerCertificates()[0];
    }
  }
}
