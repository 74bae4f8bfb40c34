package dev.sorcha.peer.net.tls;

import dev.sorcha.peer.base.facts.Admission.Refused;
import dev.sorcha.peer.base.files.WatchedFile;
import dev.sorcha.peer.core.boundary.Exclusion;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/**
 * The revocation lists (CRLs) of a company's own authorities: those in the operator's file, which
 * is read again when it changes, and those that nodes {@linkplain SharedLists pass on}. Nothing is
 * downloaded. A list covers only the certificates that its signer's key has issued.
 *
 * <p>RFC 5280, 6.3.3, leaves the status of a certificate undetermined if its issuer has no current
 * list. Such a certificate is accepted unless an outdated list names it, because otherwise one
 * failed download would disconnect all nodes at once. {@link #outdated} tells the operator.
 */
final class Revocations {

  private final Optional<WatchedFile<List<GivenList>>> file;
  private final Optional<SharedLists> shared;

  /** The version of the shared lists at the last refresh. */
  private volatile long refreshedAt;

  Revocations(Path path, List<X509Certificate> authorities) throws IOException {
    this(Optional.of(path), authorities, Optional.empty());
  }

  Revocations(Optional<Path> path, List<X509Certificate> authorities, Optional<SharedLists> shared)
      throws IOException {
    this.file =
        path.isPresent()
            ? Optional.of(new WatchedFile<>(path.get(), at -> GivenList.readAll(at, authorities)))
            : Optional.empty();
    this.shared = shared;
  }

  Optional<SharedLists> shared() {
    return shared;
  }

  /** One line for each file that could not be read or written, and each list that cannot spread. */
  List<String> fileProblems() {
    return Stream.of(
            file.flatMap(WatchedFile::problem).stream(),
            given().stream().flatMap(it -> it.problem().stream()),
            shared.stream().flatMap(it -> it.problems().stream()))
        .flatMap(lines -> lines)
        .toList();
  }

  /** Reads the file again, shares its lists, and returns whether any list has changed. */
  boolean refresh() {
    boolean hasFileChanged = file.filter(WatchedFile::refresh).isPresent();
    long before = refreshedAt;
    shared.ifPresent(lists -> {
      given().forEach(it -> it.shareOnce(lists));
      lists.save();
      refreshedAt = lists.version();
    });
    return hasFileChanged || refreshedAt != before;
  }

  private List<GivenList> given() {
    return file.map(WatchedFile::content).orElse(List.of());
  }

  private List<SharedList> passedOn() {
    return shared.map(SharedLists::all).orElse(List.of());
  }

  /**
   * Returns why the lists refuse a path; empty if they do not.
   *
   * @param path certificates with verified signatures, from the peer's own to the trust anchor
   */
  Optional<Refused> problem(List<X509Certificate> path) {
    Optional<Refused> forged = Optional.empty();
    for (int i = 0; i < path.size(); i++) {
      X509Certificate certificate = path.get(i);
      X500Principal name = certificate.getIssuerX500Principal();
      List<X509Certificate> issuers = path.subList(i + 1, path.size());
      List<GivenList> named =
          given().stream().filter(it -> it.crl().issuer().equals(name)).toList();
      List<RevocationList> usable = new ArrayList<>();
      if (issuers.isEmpty()) {
        // The key of the anchor's issuer may be unknown. Its list is then taken at its word.
        named.stream()
            .filter(it -> !it.isTrusted() || it.isFrom(List.of(certificate)))
            .forEach(it -> usable.add(it.crl()));
      } else {
        passedOn().stream()
            .filter(it -> it.isFrom(issuers.getFirst()))
            .forEach(it -> usable.add(it.crl()));
        List<GivenList> authentic = named.stream().filter(it -> it.isFrom(issuers)).toList();
        authentic.forEach(it -> usable.add(it.crl()));
        if (authentic.isEmpty() && named.stream().anyMatch(it -> !it.isTrusted())) {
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

  /** Returns one line for each list whose {@code nextUpdate} has passed, and has no successor. */
  List<String> outdated(Instant now) {
    List<SharedList> passedOn = passedOn();
    // An authority that has ended or is revoked makes no further lists.
    Stream<RevocationList> expected =
        passedOn.stream()
            .filter(it -> now.isBefore(it.signer().getFirst().getNotAfter().toInstant()))
            .filter(it -> problem(it.signer()).isEmpty())
            .map(SharedList::crl);
    Stream<RevocationList> own =
        given().stream()
            .filter(it -> passedOn.stream().noneMatch(it::isReplacedBy))
            .map(GivenList::crl);
    return Stream.concat(own, expected)
        .filter(crl -> crl.nextUpdate().filter(now::isAfter).isPresent())
        .map(crl ->
            "the revocation list of '%s' was due for an update on %s"
                .formatted(crl.issuer().getName(), crl.nextUpdate().orElseThrow()))
        .distinct()
        .toList();
  }

  private static Refused invalidSignature(X500Principal issuer) {
    return new Refused(
        Exclusion.BROKEN_CHAIN,
        "the revocation list of %s was not signed with that authority's key: fetch it again"
            .formatted(issuer.getName()));
  }

  /**
   * A revocation holds while any list has it. A hold ends with a later delta list that releases it
   * (RFC 5280, 5.3.1), or with a later complete list that leaves it out.
   */
  private static boolean isRevoked(X509Certificate certificate, List<RevocationList> lists) {
    Optional<RevocationList> holding = Optional.empty();
    for (RevocationList list :
        lists.stream().sorted(Comparator.comparing(RevocationList::thisUpdate)).toList()) {
      Optional<RevocationList.Entry> entry = list.entryOf(certificate);
      if (entry.isEmpty()) {
        holding = holding.filter(earlier -> !list.replaces(earlier));
      } else if (entry.get() == RevocationList.Entry.REVOKED) {
        return true;
      } else {
        holding = Optional.of(list).filter(_ -> entry.get() == RevocationList.Entry.ON_HOLD);
      }
    }
    return holding.isPresent();
  }
}
