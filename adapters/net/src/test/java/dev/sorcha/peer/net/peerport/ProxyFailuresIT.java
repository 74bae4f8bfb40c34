package dev.sorcha.peer.net.peerport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIOException;

import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.net.peerport.carrier.Connector;
import dev.sorcha.peer.net.peerport.carrier.ProxyCarrier;
import dev.sorcha.peer.net.peerport.carrier.ProxyErrors;
import dev.sorcha.peer.net.peerport.membership.MembershipClient;
import dev.sorcha.peer.net.peerport.proxy.NameLookUps;
import dev.sorcha.peer.net.peerport.proxy.NoProxy;
import dev.sorcha.peer.net.peerport.proxy.WebProxy;
import dev.sorcha.peer.net.peerport.rest.RestCalls;
import dev.sorcha.peer.ports.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Failures of the proxy differ from those of the peer behind it. */
@Tag("system")
final class ProxyFailuresIT {

  /** Never dialled: the proxies of these tests open no connection. */
  private static final PeerAddress PEER = new PeerAddress("192.0.2.1", 5001);

  @TempDir Path folder;
  @AutoClose private TwoPorts ports;

  @BeforeEach
  void open() throws IOException {
    ports = new TwoPorts(folder);
  }

  private Failure failureThrough(WebProxy proxy) throws InterruptedException {
    RestCalls calls =
        ports.rest(
            new Connector(
                Sockets::dialling,
                List.of(new ProxyCarrier(proxy, Sockets::dialling, NameLookUps.SYSTEM))));
    calls.dial(PEER, Optional.empty());
    Input outcome = ports.outcomes.poll(20, TimeUnit.SECONDS);
    calls.close();
    assertThat(outcome).isInstanceOf(Input.DialFailed.class);
    return ((Input.DialFailed) outcome).failure();
  }

  @ParameterizedTest
  @CsvSource({
    "407 Proxy Authentication Required, PROXY",
    "403 Forbidden,                     PROXY",
    "502 Bad Gateway,                   UNREACHABLE",
    "503 Service Unavailable,           UNREACHABLE"
  })
  void classifiesRefusalsOfTheProxy(String status, Failure.Kind kind) throws Exception {
    try (ServerSocket listener = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      Thread.ofVirtual().start(() -> answer(listener, status));
      Failure failure = failureThrough(TestOptions.proxyAt(listener.getLocalPort()));
      assertThat(failure.kind()).isEqualTo(kind);
      assertThat(failure.detail()).contains(status.substring(0, 3));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "401 Unauthorized,                  alice, refused the user name or password",
    "407 Proxy Authentication Required, alice, refused the user name or password",
    "407 Proxy Authentication Required, '',    requires a user name and password",
    "403 Forbidden,                     alice, did not open the connection"
  })
  void saysWhyTheProxyRefused(String status, String user, String words) throws Exception {
    try (ServerSocket listener = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      Thread.ofVirtual().start(() -> answer(listener, status));
      String password = user.isEmpty() ? "" : "secret";
      Failure failure =
          failureThrough(
              new WebProxy(
                  WebProxy.Kind.HTTP,
                  "127.0.0.1",
                  listener.getLocalPort(),
                  user,
                  password,
                  NoProxy.NONE));

      assertThat(failure.kind()).isEqualTo(Failure.Kind.PROXY);
      assertThat(failure.detail()).contains("the proxy " + words, status).doesNotContain("secret");
    }
  }

  @ParameterizedTest
  @CsvSource({"401 Unauthorized, true", "502 Bad Gateway, false"})
  void callToTheAuthorityBlamesTheProxyOnlyForItsOwnErrors(String status, boolean blamed)
      throws Exception {
    try (ServerSocket listener = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      Thread.ofVirtual().start(() -> answer(listener, status));
      ProxyCarrier proxy =
          new ProxyCarrier(
              TestOptions.proxyAt(listener.getLocalPort()), Sockets::dialling, NameLookUps.SYSTEM);
      MembershipClient client =
          ports.members(new Connector(Sockets::dialling, List.of(proxy)), PEER);

      IOException failed = catchIOException(client::locate);

      assertThat(failed).hasMessageContaining(status).hasMessageNotContaining("io exception");
      assertThat(failed instanceof MembershipClient.ProxyException).isEqualTo(blamed);
    }
  }

  /** A semicolon separates two headers. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Negotiate;NTLM;Digest realm="a", qop="auth" | alice | requires Negotiate or NTLM or Digest authentication
          NTLM TlRMTQ==, Negotiate                    | ''    | requires NTLM or Negotiate authentication
          Digest realm="a, Basic b", basic = c        | alice | requires Digest authentication, but this node supports only Basic
          NTLM;basic realm="a"                        | alice | refused the user name or password
          A, B, C, D, E, Basic realm="a"              | ''    | requires a user name and password
          =,"                                         | alice | refused the user name or password
          """)
  void blamesThePasswordOnlyIfTheProxyTakesOne(String challenges, String user, String words)
      throws Exception {
    try (ServerSocket listener = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      String head = ("407 No;" + challenges).replace(";", "\r\nProxy-Authenticate: ");
      Thread.ofVirtual().start(() -> answer(listener, head));

      Failure failure =
          failureThrough(
              new WebProxy(
                  WebProxy.Kind.HTTP,
                  "127.0.0.1",
                  listener.getLocalPort(),
                  user,
                  "",
                  NoProxy.NONE));

      assertThat(failure.kind()).isEqualTo(Failure.Kind.PROXY);
      assertThat(failure.detail()).startsWith("the proxy " + words);
      assertThat(ProxyErrors.isAboutAuthentication(failure)).isTrue();
    }
  }

  @Test
  void namesASocksProxyThatTakesNoPassword() throws Exception {
    try (ScriptedServer socks =
        new ScriptedServer(
            "127.0.0.1",
            0,
            client -> {
              client.getOutputStream().write(new byte[] {5, (byte) 0xff});
              client.getInputStream().readAllBytes();
            })) {
      Failure failure =
          failureThrough(
              new WebProxy(
                  WebProxy.Kind.SOCKS5,
                  "127.0.0.1",
                  socks.port(),
                  "alice",
                  "secret",
                  NoProxy.NONE));

      assertThat(failure.detail()).startsWith("the proxy accepts no password authentication");
    }
  }

  /** Answers the first request with this status, and returns it. */
  private static String answer(ServerSocket listener, String status) {
    byte[] request = new byte[4_096];
    try (Socket client = listener.accept()) {
      client.getInputStream().read(request);
      client
          .getOutputStream()
          .write(
              ("HTTP/1.1 " + status + "\r\nContent-Length: 0\r\n\r\n")
                  .getBytes(StandardCharsets.US_ASCII));
      client.getInputStream().read();
    } catch (IOException over) {
      // The test is over.
    }
    return new String(request, StandardCharsets.US_ASCII);
  }

  @Test
  void sendsAUserWithoutAPassword() throws Exception {
    try (ServerSocket listener = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      CompletableFuture<String> request = new CompletableFuture<>();
      Thread.ofVirtual().start(() -> request.complete(answer(listener, "403 Forbidden")));
      failureThrough(
          new WebProxy(
              WebProxy.Kind.HTTP, "127.0.0.1", listener.getLocalPort(), "alice", "", NoProxy.NONE));

      String credentials =
          Base64.getEncoder().encodeToString("alice:".getBytes(StandardCharsets.US_ASCII));
      assertThat(request.get(20, TimeUnit.SECONDS))
          .containsIgnoringCase("proxy-authorization: Basic " + credentials)
          .containsIgnoringCase("user-agent: sorcha-peer");
    }
  }

  @Test
  void namesAProxyThatDoesNotListen() throws Exception {
    int port = Ports.unused();
    Failure failure = failureThrough(TestOptions.proxyAt(port));
    assertThat(failure.kind()).isEqualTo(Failure.Kind.PROXY);
    assertThat(failure.detail()).contains("the proxy does not answer", ":" + port);
  }
}
