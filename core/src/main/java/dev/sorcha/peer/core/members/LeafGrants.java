package dev.sorcha.peer.core.members;

import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TopicPatterns;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The statements about one leaf's rights. The change with the highest version wins, but its signer
 * may have been restored or behind, so every withdrawal applies on top of it.
 *
 * @param signed the rights by the admissions and the winning change, before the withdrawals
 * @param admitted the patterns that its first admission lets it receive
 */
public record LeafGrants(
    PeerId member,
    Instant joined,
    LeafRights signed,
    Optional<Claim.Rights> change,
    List<Claim.WithdrawnRight> withdrawals,
    List<String> admitted) {
  public LeafGrants {
    withdrawals = List.copyOf(withdrawals);
    admitted = List.copyOf(admitted);
  }

  /** The rights in force. */
  public LeafRights rights() {
    LeafRights rights = signed;
    for (Claim.WithdrawnRight withdrawal : withdrawals) {
      rights = narrowed(rights, withdrawal);
    }
    return rights;
  }

  /** Patterns have no exceptions, so an affected one shrinks to the parts that were kept. */
  private static LeafRights narrowed(LeafRights rights, Claim.WithdrawnRight by) {
    List<String> before = rights.patterns(by.kind());
    List<String> after =
        before.stream()
            .flatMap(pattern ->
                TopicPatterns.overlap(pattern, by.pattern())
                        && !TopicPatterns.matches(by.except(), pattern)
                    ? by.except().stream().filter(kept -> TopicPatterns.overlap(pattern, kept))
                    : Stream.of(pattern))
            .distinct()
            .limit(TopicPatterns.MAX_PATTERNS)
            .toList();
    return after.equals(before) ? rights : rights.with(by.kind(), after);
  }

  /**
   * When the leaf could first receive any topic of a pattern; empty if no statement shows that it
   * ever could. A grant without a date counts from the admission.
   */
  public Optional<Instant> firstGrantOf(String pattern) {
    Optional<List<Instant>> dates = change.flatMap(Claim.Rights::granted);
    return Stream.concat(
            IntStream.range(0, signed.receive().size())
                .filter(i -> TopicPatterns.overlap(signed.receive().get(i), pattern))
                .mapToObj(i -> dates.map(it -> it.get(i)).orElse(joined)),
            withdrawals.stream()
                .filter(it ->
                    it.kind() == LeafRights.Kind.RECEIVE
                        && TopicPatterns.overlap(it.pattern(), pattern))
                .map(Claim.WithdrawnRight::granted))
        .min(Comparator.naturalOrder())
        // A stored change may lack withdrawals. Only the admission then shows what it took away.
        .or(() -> Optional.of(joined).filter(_ -> wasAdmittedTo(pattern)));
  }

  private boolean wasAdmittedTo(String pattern) {
    return admitted.stream().anyMatch(it -> TopicPatterns.overlap(it, pattern));
  }

  /** The {@linkplain #firstGrantOf first grant} of a pattern, if it followed the admission. */
  public Optional<Instant> addedAt(String pattern) {
    return change.flatMap(_ -> firstGrantOf(pattern)).filter(joined::isBefore);
  }

  /**
   * The claims that give the leaf these rights. Withdrawals come first, so that an interruption
   * leaves no wider rights than were meant.
   *
   * @param removed patterns to withdraw even if the leaf is not known to have them
   * @param ids turns a description of a right into the ID of its withdrawal
   */
  public List<Claim> changeTo(
      LeafRights after, LeafRights removed, UnaryOperator<String> ids, Instant now) {
    Map<String, Claim> byId = new LinkedHashMap<>();
    for (Claim.WithdrawnRight earlier : withdrawals) {
      if (!narrowed(after, earlier).equals(after)) {
        byId.put(earlier.id(), withdrawal(earlier.id(), earlier.kind(), earlier.pattern(), after));
      }
    }
    for (LeafRights lost : List.of(rights().beyond(after), removed.beyond(after))) {
      for (LeafRights.Kind kind : LeafRights.Kind.values()) {
        for (String pattern : lost.patterns(kind)) {
          String id = ids.apply(kind.word() + " " + pattern);
          byId.put(id, withdrawal(id, kind, pattern, after));
        }
      }
    }
    return Stream.concat(byId.values().stream(), Stream.of(claimOf(after, now))).toList();
  }

  private Claim withdrawal(String id, LeafRights.Kind kind, String pattern, LeafRights kept) {
    return new Claim.WithdrawnRight(
        member, id, kind, pattern, kept.patterns(kind), firstGrantOf(pattern).orElse(joined));
  }

  private Claim.Rights claimOf(LeafRights rights, Instant now) {
    return new Claim.Rights(
        member,
        rights,
        Optional.of(rights.receive().stream().map(it -> firstGrantOf(it).orElse(now)).toList()));
  }
}
