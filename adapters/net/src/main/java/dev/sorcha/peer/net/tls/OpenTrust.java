package dev.sorcha.peer.net.tls;

import dev.sorcha.peer.base.facts.Admission;
import dev.sorcha.peer.base.facts.Admission.Admitted;
import dev.sorcha.peer.base.facts.Admission.Refused;
import dev.sorcha.peer.base.facts.ExcludedException;
import dev.sorcha.peer.core.boundary.Exclusion;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.keys.PeerIds;
import dev.sorcha.peer.net.network.authority.MemberCertificate;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The trust of one connection. The handshake proves that the other end holds the key, and the peer
 * ID follows from the key. A dialler that expects a peer ID accepts only its key, and asks the
 * rules of its network. A listener completes the handshake with everybody and asks the rules
 * afterwards, so that it can tell a refused peer the reason.
 */
public final class OpenTrust extends X509ExtendedTrustManager {

  private final Optional<PeerId> expected;
  private final Optional<TrustRules> rules;
  private volatile List<X509Certificate> chain = List.of();

  /**
   * Trusts every key.
   *
   * @param expected the only peer ID that may answer; empty to accept any
   */
  public OpenTrust(Optional<PeerId> expected) {
    this(expected, Optional.empty());
  }

  OpenTrust(Optional<PeerId> expected, Optional<TrustRules> rules) {
    this.expected = expected;
    this.rules = rules;
  }

  /**
   * The peer ID that answered, expected or not. Meaningful only when dialling, with one instance
   * per dial.
   */
  public Optional<PeerId> presented() {
    return chain.stream().findFirst().map(PeerIds::of);
  }

  /**
   * Decides about the peer that answered.
   *
   * @param named the network that it names, or empty
   */
  public Admission admission(String named) {
    return rules.isEmpty() || chain.isEmpty()
        ? new Admitted(Optional.empty())
        : rules.get().judge(chain, named);
  }

  /** The name that this node tells the peer, or empty. */
  public String ownName() {
    return rules.map(it -> it.claimedNames().own()).orElse("");
  }

  /** Remembers what the peer that answered calls itself. */
  public void onClaimedName(String name) {
    rules.ifPresent(it -> presented().ifPresent(peer -> it.claimedNames().onClaim(peer, name)));
  }

  /** The peer that answered has another key than the expected one. */
  public static final class WrongIdentityException extends CertificateException {
    private static final long serialVersionUID = 1L;

    WrongIdentityException(PeerId expected, PeerId presented) {
      super("another key answered: " + presented + " (expected: " + expected + ")");
    }
  }

  private void check(X509Certificate[] shown) throws CertificateException {
    if (shown.length == 0) {
      throw new CertificateException("no certificate");
    }
    chain = List.of(shown);
    PeerId id = PeerIds.of(shown[0]);
    if (expected.isPresent() && !expected.get().equals(id)) {
      throw new WrongIdentityException(expected.get(), id);
    }
    if (rules.isPresent() && rules.get().judge(chain) instanceof Refused refused) {
      throw new ExcludedException(refused);
    }
    if (rules.isPresent() && MemberCertificate.isLeaf(shown[0])) {
      throw new ExcludedException(
          new Refused(
              Exclusion.WRONG_USAGE, "a leaf cannot be dialled: use the address of a full member"));
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    check(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    check(chain);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    check(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    check(chain);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    check(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    check(chain);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
