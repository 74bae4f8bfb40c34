package dev.sorcha.peer.core.health;

import dev.sorcha.peer.core.boundary.NodeSummary;
import java.util.Locale;
import java.util.Optional;

/** Compares a node's own table of values with the copies that the other members last reported. */
public final class SiteVersions {

  /** How a site's copy relates to the owner's table, the most notable first. */
  public enum State {
    NEWER,
    OLDER,
    /** A leaf may receive the table, but does not have it. */
    MISSING,
    /** The member has no summary, or one that does not list all its tables. */
    UNKNOWN,
    SAME;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** What a site has. The version is empty if the state is missing or unknown. */
  public record Copy(State state, Optional<NodeSummary.TableVersion> version) {}

  private SiteVersions() {}

  /**
   * Judges the copy at one member.
   *
   * @param reported what the member's summary says
   * @param isExpected whether the member is meant to keep the table
   * @return empty if it neither has the table nor is meant to
   */
  public static Optional<Copy> of(
      NodeSummary.TableVersion own, NodeSummary.Tables reported, boolean isExpected) {
    Optional<NodeSummary.TableVersion> theirs =
        reported.listed().stream().filter(it -> it.table() == own.table()).findFirst();
    if (theirs.isPresent()) {
      long version = theirs.get().version();
      State state =
          version == own.version()
              ? State.SAME
              : version > own.version() ? State.NEWER : State.OLDER;
      return Optional.of(new Copy(state, theirs));
    }
    if (!reported.listsAll()) {
      return Optional.of(new Copy(State.UNKNOWN, theirs));
    }
    return isExpected ? Optional.of(new Copy(State.MISSING, theirs)) : Optional.empty();
  }
}
