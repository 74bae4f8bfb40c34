package dev.sorcha.peer.net.tls;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.network.authority.MemberCertificate;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Mutual TLS 1.3 for the peer port: by BoringSSL if its library is present, otherwise by the JDK
 * (design/adr/0019). Sessions are never resumed: the peer ID is read from every connection's own
 * handshake.
 */
public final class PeerTls {

  private static final String VERSION = "TLSv1.3";

  /**
   * Netty keeps the key in a store in memory. The default type, PKCS #12, hashes the empty password
   * 10,000 times to encrypt the key, and again to read it.
   */
  private static final String KEY_STORE = "JKS";

  private final TrustRules rules;
  private final SslProvider provider;
  private final DialTrust trusts = new DialTrust();

  /**
   * Contexts by protocol, shared by all dials: making one takes as long as a handshake. Guarded by
   * this.
   */
  private final Map<String, SslContext> shared = new HashMap<>();

  /** Guarded by this, as are the contexts that carry it. */
  private NodeIdentity identity;

  private @Nullable SslContext server;

  /** Uses BoringSSL if this machine has it, otherwise the JDK. */
  public PeerTls(NodeIdentity identity, TrustRules rules) {
    this(identity, rules, OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK);
  }

  PeerTls(NodeIdentity identity, TrustRules rules, SslProvider provider) {
    this.identity = identity;
    this.rules = rules;
    this.provider = provider;
  }

  /** The rules of this node's network. */
  public TrustRules rules() {
    return rules;
  }

  /** End of the certificate that this node shows. */
  public synchronized Instant certificateUntil() {
    return identity.certificate().getNotAfter().toInstant();
  }

  /** When the certificate of this node begins. */
  public synchronized Instant certificateFrom() {
    return identity.certificate().getNotBefore().toInstant();
  }

  /** Shows renewed certificates from the next connection on. Open connections stay. */
  public synchronized void renew(NodeIdentity renewed) {
    identity = renewed;
    server = null;
    shared.clear();
  }

  /**
   * Context of the listener, which requires a certificate from every client. It stays the same
   * until the certificates are renewed.
   */
  public synchronized SslContext server() throws SSLException {
    if (server == null) {
      SslContextBuilder builder =
          provider == SslProvider.JDK
              ? SslContextBuilder.forServer(new OwnKey(identity))
              : SslContextBuilder.forServer(identity.key(), identity.chain());
      server =
          built(
              builder.clientAuth(ClientAuth.REQUIRE),
              new OpenTrust(Optional.empty()),
              ApplicationProtocolNames.HTTP_2,
              ApplicationProtocolNames.HTTP_1_1);
    }
    return server;
  }

  private synchronized SslContext client(X509TrustManager trust, String protocol)
      throws SSLException {
    SslContextBuilder builder = SslContextBuilder.forClient();
    return built(
        provider == SslProvider.JDK
            ? builder.keyManager(new OwnKey(identity))
            : builder.keyManager(identity.key(), identity.chain()),
        trust,
        protocol);
  }

  /**
   * @param application protocols offered by ALPN, best first; a peer that offers none is accepted,
   *     too
   */
  private SslContext built(SslContextBuilder builder, X509TrustManager trust, String... application)
      throws SSLException {
    SslContext context =
        GrpcSslContexts.configure(builder, provider)
            .applicationProtocolConfig(
                new ApplicationProtocolConfig(
                    ApplicationProtocolConfig.Protocol.ALPN,
                    ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                    ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                    application))
            .trustManager(trust)
            .protocols(VERSION)
            .keyStoreType(KEY_STORE)
            .build();
    if (context.sessionContext() instanceof OpenSslSessionContext sessions) {
      sessions.setSessionCacheEnabled(false);
    }
    return context;
  }

  /** The TLS context of one dial, and the trust that remembers which peer answered. */
  public record Dial(SslContext context, OpenTrust trust, boolean offersHttp2) {}

  /**
   * Prepares one dial.
   *
   * @param expected the only peer ID that may answer; empty to accept any
   */
  public Dial dial(Optional<PeerId> expected) throws SSLException {
    return dial(expected, ApplicationProtocolNames.HTTP_2);
  }

  /**
   * Prepares one dial over HTTP/1.1.
   *
   * @param expected the only peer ID that may answer; empty to accept any
   */
  public Dial dialRest(Optional<PeerId> expected) throws SSLException {
    return dial(expected, ApplicationProtocolNames.HTTP_1_1);
  }

  /**
   * Prepares a dial that accepts this key whatever its certificate says: to the authority's node,
   * whose key an invitation or the network's description names.
   */
  public Dial dialPinned(PeerId expected) throws SSLException {
    return dial(new OpenTrust(Optional.of(expected)), ApplicationProtocolNames.HTTP_2);
  }

  /** Prepares such a dial over HTTP/1.1. */
  public Dial dialPinnedRest(PeerId expected) throws SSLException {
    return dial(new OpenTrust(Optional.of(expected)), ApplicationProtocolNames.HTTP_1_1);
  }

  private Dial dial(Optional<PeerId> expected, String protocol) throws SSLException {
    return dial(new OpenTrust(expected, Optional.of(rules)), protocol);
  }

  private Dial dial(OpenTrust trust, String protocol) throws SSLException {
    // The JDK's engine does not pass through {@link DialTrust}, so each dial needs a context of its
    // own.
    return new Dial(
        provider == SslProvider.JDK ? client(trust, protocol) : marked(trust, protocol),
        trust,
        protocol.equals(ApplicationProtocolNames.HTTP_2));
  }

  private SslContext marked(OpenTrust trust, String protocol) throws SSLException {
    return new DelegatingSslContext(shared(protocol)) {
      @Override
      protected void initEngine(SSLEngine engine) {
        trusts.expect(engine, trust);
      }
    };
  }

  private synchronized SslContext shared(String protocol) throws SSLException {
    SslContext known = shared.get(protocol);
    if (known == null) {
      known = client(trusts, protocol);
      shared.put(protocol, known);
    }
    return known;
  }

  /** Whether this node's certificate is a leaf's. */
  public synchronized boolean isLeaf() {
    return MemberCertificate.isLeaf(identity.certificate());
  }
}
