package dev.sorcha.peer.api.model;

import dev.sorcha.peer.base.facts.InvitationStatus;
import dev.sorcha.peer.base.facts.Member;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The JSON documents about invitations to a private network. */
public final class InvitationJson {

  private InvitationJson() {}

  /**
   * An invitation. Times are Unix milliseconds.
   *
   * @param usedBy the node that took its last use, or null while uses are left
   * @param members all nodes that have joined with it
   * @param state open, used, expired or withdrawn
   * @param rights null unless it is for leaves
   */
  public record Invitation(
      String name,
      String role,
      long created,
      long until,
      String by,
      @Nullable String usedBy,
      String id,
      int uses,
      List<String> members,
      String state,
      NetworkJson.@Nullable Rights rights) {

    public static List<Invitation> allOf(List<InvitationStatus> invitations) {
      return invitations.stream().map(Invitation::of).toList();
    }

    public static Invitation of(InvitationStatus invitation) {
      List<String> members = invitation.usedBy().stream().map(PeerId::hex).toList();
      return new Invitation(
          invitation.name(),
          Member.role(invitation.readOnly(), invitation.leaf().isPresent()),
          invitation.created().toEpochMilli(),
          invitation.until().toEpochMilli(),
          invitation.by(),
          members.size() >= invitation.uses() ? members.getLast() : null,
          invitation.id(),
          invitation.uses(),
          members,
          invitation.state().word(),
          invitation.leaf().map(NetworkJson.Rights::of).orElse(null));
    }
  }

  public record Invitations(String schema, List<Invitation> invitations) {}

  /**
   * A new invitation.
   *
   * @param restoredAt when the authority was restored from a backup, in Unix milliseconds, if it
   *     may not know the names that it gave after that backup; otherwise null
   * @param notices its other consequences, as text
   */
  public record Invited(
      String schema,
      String name,
      String role,
      long seconds,
      String invitation,
      int uses,
      @Nullable Long restoredAt,
      @Nullable List<String> notices) {

    /** Converts a date of the wall clock for {@code restoredAt}. */
    public static @Nullable Long millis(Optional<Instant> date) {
      return date.map(Instant::toEpochMilli).orElse(null);
    }
  }
}
