package dev.sorcha.peer.net.tls;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import javax.security.auth.x500.X500Principal;

/**
 * Finds the paths from a peer's certificate to the trusted authorities. A path begins with the
 * peer's own certificate, may pass through others that the peer sent, and then follows the trusted
 * certificates upwards as far as they go. An issuing authority is therefore a trust anchor only if
 * its own issuer is not trusted.
 *
 * <p>The JDK's path builder is not used because it does not say why it found no path.
 */
final class CertificatePaths {

  /** Limits the search. Renewed and cross-signed authorities give a few paths, not dozens. */
  private static final int MAX_STEPS = 256;

  private final Map<X500Principal, List<X509Certificate>> trusted;

  CertificatePaths(List<X509Certificate> trusted) {
    this.trusted =
        trusted.stream()
            .distinct()
            .collect(Collectors.groupingBy(X509Certificate::getSubjectX500Principal));
  }

  /**
   * Returns the paths whose names fit together. The signatures on the peer's certificates are not
   * verified yet.
   *
   * @param chain the peer's own certificate first, then its issuers in any order
   */
  List<List<X509Certificate>> from(List<X509Certificate> chain) {
    Search search = new Search(chain.subList(1, chain.size()));
    search.throughPeer(List.of(chain.getFirst()));
    return search.paths;
  }

  /**
   * Returns a verified path from an authority to the first trusted one, which may be itself.
   *
   * @param chain the authority's certificate first, then its issuers in any order
   */
  Optional<List<X509Certificate>> fromAuthority(List<X509Certificate> chain) {
    X509Certificate first = chain.getFirst();
    return trusted.getOrDefault(first.getSubjectX500Principal(), List.of()).stream()
        .filter(one -> isSameAuthority(one, first))
        .findFirst()
        .map(List::of)
        .or(() ->
            from(chain).stream()
                .map(path ->
                    path.subList(
                        0, 1 + (int) path.stream().takeWhile(it -> !isTrusted(it)).count()))
                .filter(path ->
                    path.stream().allMatch(it -> it.getBasicConstraints() >= 0 || isTrusted(it)))
                .filter(CertificatePaths::hasValidSignatures)
                .findFirst());
  }

  /** Whether two certificates have the same name and the same key. */
  static boolean isSameAuthority(X509Certificate one, X509Certificate other) {
    return one.getSubjectX500Principal().equals(other.getSubjectX500Principal())
        && one.getPublicKey().equals(other.getPublicKey());
  }

  /** Verifies from the anchor downwards, so that no work is done with an outsider's key. */
  static boolean hasValidSignatures(List<X509Certificate> path) {
    for (int i = path.size() - 1; i > 0; i--) {
      if (!isSignedBy(path.get(i - 1), path.get(i))) {
        return false;
      }
    }
    return true;
  }

  private static boolean isSignedBy(X509Certificate certificate, X509Certificate issuer) {
    try {
      certificate.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException otherKey) {
      return false;
    }
  }

  private List<X509Certificate> trustedIssuers(X509Certificate certificate) {
    return trusted.getOrDefault(certificate.getIssuerX500Principal(), List.of());
  }

  private boolean isTrusted(X509Certificate certificate) {
    return trusted
        .getOrDefault(certificate.getSubjectX500Principal(), List.of())
        .contains(certificate);
  }

  private static List<X509Certificate> append(List<X509Certificate> path, X509Certificate next) {
    List<X509Certificate> longer = new ArrayList<>(path);
    longer.add(next);
    return longer;
  }

  /** Whether an authority is in the path already, perhaps with another of its certificates. */
  private static boolean hasAuthority(List<X509Certificate> path, X509Certificate authority) {
    return path.stream().skip(1).anyMatch(one -> isSameAuthority(one, authority));
  }

  private final class Search {

    private final List<X509Certificate> sent;
    private final List<List<X509Certificate>> paths = new ArrayList<>();
    private int steps;

    Search(List<X509Certificate> sent) {
      this.sent = sent;
    }

    void throughPeer(List<X509Certificate> path) {
      X509Certificate last = path.getLast();
      for (X509Certificate issuer : trustedIssuers(last)) {
        if (!hasAuthority(path, issuer)) {
          throughTrusted(append(path, issuer));
        }
      }
      for (X509Certificate issuer : sent) {
        if (issuer.getSubjectX500Principal().equals(last.getIssuerX500Principal())
            && !isTrusted(issuer)
            && !hasAuthority(path, issuer)) {
          throughPeer(append(path, issuer));
        }
      }
    }

    private void throughTrusted(List<X509Certificate> path) {
      if (++steps > MAX_STEPS) {
        return;
      }
      X509Certificate last = path.getLast();
      List<X509Certificate> issuers =
          trustedIssuers(last).stream()
              .filter(issuer -> !hasAuthority(path, issuer) && isSignedBy(last, issuer))
              .toList();
      if (issuers.isEmpty()) {
        paths.add(path);
      }
      issuers.forEach(issuer -> throughTrusted(append(path, issuer)));
    }
  }
}
