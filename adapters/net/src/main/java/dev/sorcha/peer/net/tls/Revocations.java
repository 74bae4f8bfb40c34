package dev.sorcha.peer.net.tls;

import dev.sorcha.peer.base.facts.Admission.Refused;
import dev.sorcha.peer.base.files.WatchedFile;
import dev.sorcha.peer.core.boundary.Exclusion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.security.auth.x500.X500Principal;

/**
 * The revocation lists (CRLs) of a company's own authorities: a file with one or more lists in PEM
 * or DER, which is read again when it changes. Nothing is downloaded.
 *
 * <p>The list of a trusted authority is verified when the file is read. That of an intermediate
 * authority is verified when a peer shows the authority's certificate.
 *
 * <p>RFC 5280, 6.3.3, leaves the status of a certificate undetermined if its issuer has no current
 * list. Such a certificate is accepted unless an outdated list names it, because otherwise one
 * failed download would disconnect all nodes at once. {@link #outdated} tells the operator.
 */
final class Revocations {

  /** Limit for the file's size: some 500,000 entries. */
  private static final long MAX_BYTES = 20L << 20;

  /** Limit for the remembered signature checks of one list. An authority has few keys. */
  private static final int MAX_KEYS = 16;

  /** The lists, the oldest first. */
  private final WatchedFile<List<SignedList>> file;

  /**
   * A list and what is known about its signature.
   *
   * @param unverified the signed bytes, unless a trusted authority signed them
   * @param signers the other keys that were tried, with the result
   */
  private record SignedList(
      RevocationList crl,
      Optional<RevocationList.Signed> unverified,
      Map<PublicKey, Boolean> signers) {

    boolean trusted() {
      return unverified.isEmpty();
    }

    boolean isAuthentic(X509Certificate issuer) {
      if (signers.size() > MAX_KEYS) {
        signers.clear();
      }
      return trusted()
          || signers.computeIfAbsent(issuer.getPublicKey(), unverified.orElseThrow()::isSignedBy);
    }
  }

  Revocations(Path path, List<X509Certificate> authorities) throws IOException {
    this.file = new WatchedFile<>(path, at -> read(at, authorities));
  }

  /** Why the file could not be read again; empty if it is in force. */
  Optional<String> fileProblem() {
    return file.problem();
  }

  boolean refresh() {
    return file.refresh();
  }

  /**
   * Returns why the lists refuse a path; empty if they do not.
   *
   * @param path certificates with verified signatures, from the peer's own to the trust anchor
   */
  Optional<Refused> problem(List<X509Certificate> path) {
    List<SignedList> lists = file.content();
    Optional<Refused> forged = Optional.empty();
    for (int i = 0; i < path.size(); i++) {
      X509Certificate certificate = path.get(i);
      // The key of the anchor's issuer is unknown, so its list is taken at its word.
      List<SignedList> usable = lists;
      if (i + 1 < path.size()) {
        X509Certificate issuer = path.get(i + 1);
        X500Principal name = issuer.getSubjectX500Principal();
        usable =
            lists.stream()
                .filter(list -> list.trusted() || (isOf(list, name) && list.isAuthentic(issuer)))
                .toList();
        if (lists.stream().anyMatch(list -> isOf(list, name))
            && usable.stream().noneMatch(list -> isOf(list, name))) {
          forged = Optional.of(invalidSignature(name));
        }
      }
      if (isRevoked(certificate, usable)) {
        return Optional.of(
            new Refused(
                Exclusion.REVOKED,
                "the authority revoked the certificate of "
                    + certificate.getSubjectX500Principal().getName()));
      }
    }
    return forged;
  }

  /** Returns one line for each list whose {@code nextUpdate} has passed. */
  List<String> outdated(Instant now) {
    return file.content().stream()
        .map(SignedList::crl)
        .filter(crl -> crl.nextUpdate().filter(now::isAfter).isPresent())
        .map(crl ->
            "the revocation list of '%s' was due for an update on %s"
                .formatted(crl.issuer().getName(), crl.nextUpdate().orElseThrow()))
        .toList();
  }

  private static boolean isOf(SignedList list, X500Principal issuer) {
    return list.crl().issuer().equals(issuer);
  }

  private static Refused invalidSignature(X500Principal issuer) {
    return new Refused(
        Exclusion.BROKEN_CHAIN,
        "the revocation list of %s was not signed with that authority's key: fetch it again"
            .formatted(issuer.getName()));
  }

  /** A revocation is final, except that a later delta list can release a hold (RFC 5280, 5.3.1). */
  private static boolean isRevoked(X509Certificate certificate, List<SignedList> lists) {
    boolean onHold = false;
    for (SignedList list : lists) {
      Optional<RevocationList.Entry> entry = list.crl().entryOf(certificate);
      if (entry.isPresent()) {
        if (entry.get() == RevocationList.Entry.REVOKED) {
          return true;
        }
        onHold = entry.get() == RevocationList.Entry.ON_HOLD;
      }
    }
    return onHold;
  }

  private static List<SignedList> read(Path path, List<X509Certificate> authorities)
      throws IOException {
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
    List<SignedList> lists = new ArrayList<>();
    for (RevocationList.Signed signed : parsed) {
      X500Principal issuer = signed.list().issuer();
      boolean trusted = authorities.stream().anyMatch(one -> signed.isSignedBy(one.getPublicKey()));
      if (!trusted && !canBeInAPath(issuer, authorities)) {
        throw new IOException(
            "%s: the list of %s has no trusted signature".formatted(path, issuer));
      }
      lists.add(
          new SignedList(
              signed.list(),
              trusted ? Optional.empty() : Optional.of(signed),
              new ConcurrentHashMap<>()));
    }
    if (lists.isEmpty()) {
      throw new IOException(path + ": no revocation list (expected: PEM or DER)");
    }
    lists.sort(Comparator.comparing(list -> list.crl().thisUpdate()));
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
