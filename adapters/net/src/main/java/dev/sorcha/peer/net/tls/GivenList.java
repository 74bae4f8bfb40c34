package dev.sorcha.peer.net.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.security.auth.x500.X500Principal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A revocation list from the operator's file, and what is known about its signer. The list of a
 * trusted authority is verified when the file is read. That of an intermediate authority is
 * verified when a peer shows the authority's certificate. Thread-safe.
 */
final class GivenList {

  /** Limit for the file's size: some 500,000 entries. */
  private static final long MAX_BYTES = 20L << 20;

  /** Limit for the remembered signature checks. An authority has few keys. */
  private static final int MAX_KEYS = 16;

  private static final Logger LOG = LoggerFactory.getLogger(GivenList.class);

  private final RevocationList crl;
  private final Optional<X509Certificate> trustedSigner;

  /** Empty if the list is verified and too large to share, which frees its bytes. */
  private final Optional<RevocationList.Signed> signed;

  private final Map<PublicKey, Boolean> triedKeys = new ConcurrentHashMap<>();
  private final AtomicBoolean isOffered = new AtomicBoolean();

  /** The certificates of the signer and its issuers; empty until they are known. */
  private volatile List<X509Certificate> signer;

  private volatile Optional<String> problem = Optional.empty();

  private GivenList(RevocationList.Signed list, Optional<X509Certificate> trustedSigner) {
    this.crl = list.list();
    this.trustedSigner = trustedSigner;
    this.signer = trustedSigner.stream().toList();
    boolean isShareable = list.der().remaining() <= SharedList.MAX_LIST_BYTES;
    this.signed = Optional.of(list).filter(_ -> isShareable || trustedSigner.isEmpty());
  }

  RevocationList crl() {
    return crl;
  }

  /** Whether a certificate among the trusted ones has signed it. */
  boolean isTrusted() {
    return trustedSigner.isPresent();
  }

  /**
   * Whether an authority with the issuer's name has signed it.
   *
   * @param authority its certificate, and then those of its issuers
   */
  boolean isFrom(List<X509Certificate> authority) {
    PublicKey key = authority.getFirst().getPublicKey();
    if (trustedSigner.isPresent()) {
      return trustedSigner.get().getPublicKey().equals(key);
    }
    if (triedKeys.size() > MAX_KEYS) {
      triedKeys.clear();
    }
    boolean hasSigned = triedKeys.computeIfAbsent(key, signed.orElseThrow()::isSignedBy);
    if (hasSigned) {
      signer = List.copyOf(authority);
    }
    return hasSigned;
  }

  boolean isReplacedBy(SharedList other) {
    return other.crl().replaces(crl)
        && other.crl().issuer().equals(crl.issuer())
        && isFrom(other.signer());
  }

  /** What the operator must do so that the list reaches the other nodes. */
  Optional<String> problem() {
    return problem;
  }

  /** Passes the list on as soon as its signer is known. */
  void shareOnce(SharedLists lists) {
    List<X509Certificate> known = signer;
    if (known.isEmpty() || isOffered.getAndSet(true)) {
      return;
    }
    try {
      SharedList list =
          SharedList.of(
              signed.orElseThrow(() -> new IOException("it is larger than 1 MiB")), known);
      lists.add(list);
      problem = lists.outranked(list);
    } catch (IOException unfit) {
      LOG.warn(
          "revocation-list-not-shared issuer=\"{}\" reason=\"{}; give it to every node\"",
          crl.issuer().getName(),
          unfit.getMessage());
    }
  }

  /** Reads a file with one or more lists in PEM or DER. */
  static List<GivenList> readAll(Path path, List<X509Certificate> authorities) throws IOException {
    if (Files.size(path) > MAX_BYTES) {
      throw new IOException(path + ": " + Files.size(path) + " bytes (expected: <= 20 MiB)");
    }
    byte[] file = Files.readAllBytes(path);
    List<RevocationList.Signed> parsed;
    try {
      parsed = RevocationList.parseAll(file);
    } catch (IOException unreadable) {
      throw new IOException(path + ": " + unreadable.getMessage(), unreadable);
    }
    List<GivenList> lists = new ArrayList<>();
    for (RevocationList.Signed signed : parsed) {
      X500Principal issuer = signed.list().issuer();
      Optional<X509Certificate> signer =
          authorities.stream()
              .filter(one -> one.getSubjectX500Principal().equals(issuer))
              .filter(one -> signed.isSignedBy(one.getPublicKey()))
              .findFirst();
      if (signer.isEmpty() && !canBeInAPath(issuer, authorities)) {
        throw new IOException(
            "%s: the list of %s has no trusted signature".formatted(path, issuer));
      }
      if (signer.isEmpty()) {
        LOG.warn(
            "revocation-list-unverified issuer=\"{}\" reason=\"{}\"",
            issuer.getName(),
            "it is no trusted authority; the list waits for a peer with a certificate from it");
      }
      lists.add(new GivenList(signed, signer));
    }
    if (lists.isEmpty()) {
      throw new IOException(path + ": no revocation list (expected: PEM or DER)");
    }
    return List.copyOf(lists);
  }

  /** Whether this can be the name of an authority above or below the trusted ones. */
  private static boolean canBeInAPath(X500Principal name, List<X509Certificate> authorities) {
    return authorities.stream().noneMatch(one -> one.getSubjectX500Principal().equals(name))
        && authorities.stream()
            .anyMatch(
                one -> one.getBasicConstraints() != 0 || one.getIssuerX500Principal().equals(name));
  }
}
