package dev.sorcha.peer.net.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.keys.OwnCertificate;
import dev.sorcha.peer.net.keys.PeerIds;
import io.grpc.netty.GrpcSslContexts;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Both TLS providers keep the same promises. Two engines shake hands without a socket. */
final class PeerTlsTest {

  private static final int RECORDS = 1 << 16;

  @TempDir private Path folder;

  private NodeIdentity dialling;
  private NodeIdentity listening;
  private NodeIdentity other;

  @BeforeEach
  void makeIdentities() throws IOException {
    dialling = identity("dialling");
    listening = identity("listening");
    other = identity("other");
  }

  private NodeIdentity identity(String name) throws IOException {
    return NodeIdentity.loadOrCreate(Files.createDirectory(folder.resolve(name)));
  }

  private static PeerTls tls(NodeIdentity identity, SslProvider provider) {
    assumeTrue(
        provider == SslProvider.JDK || OpenSsl.isAvailable(), "no BoringSSL for this machine");
    return new PeerTls(identity, TrustRules.open(""), provider);
  }

  private SSLEngine server(SslProvider provider) throws SSLException {
    return tls(listening, provider).server().newEngine(ByteBufAllocator.DEFAULT);
  }

  private static SSLEngine client(SslContext context) {
    return context.newEngine(ByteBufAllocator.DEFAULT, "sorcha-peer", 5001);
  }

  private static PeerId peerOf(SSLEngine engine) throws SSLPeerUnverifiedException {
    return PeerIds.of((X509Certificate) engine.getSession().getPeerCertificates()[0]);
  }

  @ParameterizedTest
  @EnumSource(
      value = SslProvider.class,
      names = {"JDK", "OPENSSL"})
  void bothEndsLearnEachOthersKey(SslProvider provider) throws SSLException {
    PeerTls.Dial dial = tls(dialling, provider).dial(Optional.of(listening.id()));
    SSLEngine client = client(dial.context());
    SSLEngine server = server(provider);
    shakeHands(client, server);
    assertThat(peerOf(client)).isEqualTo(listening.id());
    assertThat(peerOf(server)).isEqualTo(dialling.id());
    assertThat(dial.trust().presented()).contains(listening.id());
    assertThat(client.getSession().getProtocol()).isEqualTo("TLSv1.3");
  }

  @ParameterizedTest
  @EnumSource(
      value = SslProvider.class,
      names = {"JDK", "OPENSSL"})
  @Tag("system")
  void rsaKeysWorkOnBothEnds(SslProvider provider) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(2_048);
    Path rsa = Files.createDirectory(folder.resolve("rsa"));
    KeyFiles.writeKey(
        rsa.resolve("node.key"), generator.generateKeyPair().getPrivate(), new char[0]);
    listening = NodeIdentity.loadOrCreate(rsa);
    PeerTls.Dial dial = tls(listening, provider).dial(Optional.of(listening.id()));
    SSLEngine client = client(dial.context());
    SSLEngine server = server(provider);
    shakeHands(client, server);
    assertThat(peerOf(client)).isEqualTo(listening.id());
    assertThat(peerOf(server)).isEqualTo(listening.id());
  }

  @ParameterizedTest
  @EnumSource(
      value = SslProvider.class,
      names = {"JDK", "OPENSSL"})
  void dialWithoutExpectedPeerAcceptsAnyKey(SslProvider provider) throws SSLException {
    PeerTls.Dial dial = tls(dialling, provider).dial(Optional.empty());
    shakeHands(client(dial.context()), server(provider));
    assertThat(dial.trust().presented()).contains(listening.id());
  }

  @ParameterizedTest
  @EnumSource(
      value = SslProvider.class,
      names = {"JDK", "OPENSSL"})
  void dialRefusesAndNamesAnUnexpectedKey(SslProvider provider) throws SSLException {
    PeerTls.Dial dial = tls(dialling, provider).dial(Optional.of(other.id()));
    SSLEngine client = client(dial.context());
    assertThatThrownBy(() -> shakeHands(client, server(provider))).isInstanceOf(SSLException.class);
    assertThat(dial.trust().presented()).contains(listening.id());
  }

  /** The clock of either machine may be wrong. */
  @ParameterizedTest
  @EnumSource(
      value = SslProvider.class,
      names = {"JDK", "OPENSSL"})
  void bothEndsAcceptExpiredCertificates(SslProvider provider) throws Exception {
    dialling = expired(dialling);
    listening = expired(listening);
    SSLEngine client = client(tls(dialling, provider).dial(Optional.empty()).context());
    SSLEngine server = server(provider);
    shakeHands(client, server);
    assertThat(peerOf(client)).isEqualTo(listening.id());
    assertThat(peerOf(server)).isEqualTo(dialling.id());
  }

  private static NodeIdentity expired(NodeIdentity identity) throws Exception {
    Instant from = Instant.parse("2001-01-01T00:00:00Z");
    Instant until = Instant.parse("2002-01-01T00:00:00Z");
    return identity.with(List.of(OwnCertificate.issue(identity.key(), from, until)));
  }

  /** Two concurrent dials share the costly context, but not the expected peer. */
  @ParameterizedTest
  @EnumSource(
      value = SslProvider.class,
      names = {"JDK", "OPENSSL"})
  void concurrentDialsExpectTheirOwnPeers(SslProvider provider) throws SSLException {
    PeerTls tls = tls(dialling, provider);
    PeerTls.Dial right = tls.dial(Optional.of(listening.id()));
    PeerTls.Dial wrong = tls.dial(Optional.of(other.id()));
    SSLEngine one = client(right.context());
    SSLEngine two = client(wrong.context());
    assertThatThrownBy(() -> shakeHands(two, server(provider))).isInstanceOf(SSLException.class);
    shakeHands(one, server(provider));
    assertThat(peerOf(one)).isEqualTo(listening.id());
  }

  /**
   * A resumed session would show no certificate, and no trust manager would check the expected
   * peer.
   */
  @ParameterizedTest
  @EnumSource(
      value = SslProvider.class,
      names = {"JDK", "OPENSSL"})
  void everyConnectionShowsItsCertificate(SslProvider provider) throws SSLException {
    PeerTls tls = tls(dialling, provider);
    SslContext listener = tls(listening, provider).server();
    for (int i = 0; i < 3; i++) {
      PeerTls.Dial dial = tls.dial(Optional.of(listening.id()));
      SSLEngine client = client(dial.context());
      shakeHands(client, listener.newEngine(ByteBufAllocator.DEFAULT));
      assertThat(dial.trust().presented()).contains(listening.id());
    }
  }

  @ParameterizedTest
  @EnumSource(
      value = SslProvider.class,
      names = {"JDK", "OPENSSL"})
  void refusesClientWithoutCertificate(SslProvider provider) throws SSLException {
    SslContext bare =
        GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
            .trustManager(new OpenTrust(Optional.empty()))
            .protocols("TLSv1.3")
            .build();
    assertThatThrownBy(() -> shakeHands(client(bare), server(provider)))
        .isInstanceOf(SSLException.class);
  }

  /** Passes records between both engines until both are done or one refuses. */
  private static void shakeHands(SSLEngine client, SSLEngine server) throws SSLException {
    ByteBuffer toServer = ByteBuffer.allocate(RECORDS);
    ByteBuffer toClient = ByteBuffer.allocate(RECORDS);
    client.beginHandshake();
    server.beginHandshake();
    int quiet = 0;
    while (quiet < 3) {
      boolean out = writes(client, toServer);
      boolean in = reads(server, toServer);
      boolean back = writes(server, toClient);
      boolean home = reads(client, toClient);
      quiet = out || in || back || home ? 0 : quiet + 1;
    }
  }

  private static boolean writes(SSLEngine engine, ByteBuffer out) throws SSLException {
    work(engine);
    SSLEngineResult result = engine.wrap(ByteBuffer.allocate(0), out);
    work(engine);
    return result.bytesProduced() > 0;
  }

  private static boolean reads(SSLEngine engine, ByteBuffer in) throws SSLException {
    in.flip();
    boolean moved = false;
    while (in.hasRemaining()) {
      SSLEngineResult result = engine.unwrap(in, ByteBuffer.allocate(RECORDS));
      work(engine);
      if (result.bytesConsumed() == 0) {
        break;
      }
      moved = true;
    }
    in.compact();
    return moved;
  }

  private static void work(SSLEngine engine) {
    for (Runnable task = engine.getDelegatedTask();
        task != null;
        task = engine.getDelegatedTask()) {
      task.run();
    }
  }
}
