package dev.sorcha.peer.core.health;

import dev.sorcha.peer.core.boundary.Inventory;
import dev.sorcha.peer.core.boundary.NodeSummary;
import dev.sorcha.peer.core.boundary.NodeSummary.ArchiveContents;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Whether the archives that are online hold the same transactions.
 *
 * @param sameThrough the number of transactions at their last match
 */
public record ArchiveAgreement(State state, long sameThrough) {
  public enum State {
    SAME,
    /** Two of them differ although both are idle. */
    DIFFERENT,
    UNKNOWN;

    /** The name in JSON. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Empty unless two archives are online. */
  public static Optional<ArchiveAgreement> of(List<MemberHealth> members) {
    List<MemberHealth> archives =
        members.stream().filter(it -> archiveSummary(it).isPresent()).toList();
    if (archives.size() < 2) {
      return Optional.empty();
    }
    List<ArchiveContents> all = archives.stream().flatMap(it -> contentsOf(it).stream()).toList();
    // One archive that has matched each of the others speaks for all.
    long through = all.stream().mapToLong(ArchiveContents::sameThrough).max().orElse(0);
    if (archives.stream().anyMatch(it -> difference(it, archives).isPresent())) {
      return Optional.of(new ArchiveAgreement(State.DIFFERENT, through));
    }
    if (all.size() < archives.size()) {
      return Optional.of(new ArchiveAgreement(State.UNKNOWN, 0));
    }
    if (all.stream().map(ArchiveContents::inventory).distinct().count() == 1) {
      return Optional.of(
          new ArchiveAgreement(State.SAME, all.getFirst().inventory().transactions()));
    }
    return Optional.of(new ArchiveAgreement(through > 0 ? State.SAME : State.UNKNOWN, through));
  }

  /** Gives each idle archive a problem if it lacks something that another idle one has. */
  static List<MemberHealth> withProblems(List<MemberHealth> members) {
    List<MemberHealth> archives =
        members.stream().filter(it -> idleInventory(it).isPresent()).toList();
    return members.stream()
        .map(it ->
            difference(it, archives)
                .map(MemberProblemCode.ARCHIVE_DIFFERS::problem)
                .map(it::with)
                .orElse(it))
        .toList();
  }

  private static Optional<String> difference(MemberHealth member, List<MemberHealth> archives) {
    return idleInventory(member)
        .flatMap(own ->
            archives.stream()
                .flatMap(it -> idleInventory(it).stream())
                .filter(other -> !other.equals(own) && other.transactions() >= own.transactions())
                .max(Comparator.comparingLong(Inventory::transactions))
                .map(other ->
                    other.transactions() == own.transactions()
                        ? "another archive has as many transactions, but not the same ones"
                        : "it has "
                            + Text.count(own.transactions(), "transaction")
                            + ", and another archive has "
                            + other.transactions()));
  }

  private static Optional<Inventory> idleInventory(MemberHealth member) {
    return contentsOf(member).filter(ArchiveContents::isIdle).map(ArchiveContents::inventory);
  }

  private static Optional<ArchiveContents> contentsOf(MemberHealth member) {
    return archiveSummary(member).flatMap(NodeSummary::contents);
  }

  private static Optional<NodeSummary> archiveSummary(MemberHealth member) {
    return member
        .summary()
        .map(aged -> aged.shared().summary())
        .filter(it -> it.archive() && member.isOnline() && !member.isLeaf());
  }
}
